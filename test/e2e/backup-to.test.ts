/** `skep backup to` with a real sshd, an S3 server and a folder, and the headline that follows. */
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { refusalOf, type Storage, startStorage } from "../features/volume-backups/storage.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import { type Sshd, startSshd } from "../lib/hosts/sshd.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 150_000;
const EXPOSED = /^! The volume data has no backup off its machine/;

vi.setConfig({ testTimeout: 300_000 });

describe.skipIf(unavailable(...HOSTS_NEED) || lacksConda("rclone"))("skep backup to", LONG, () => {
  let hosts: Hosts;
  let manager: Host;
  let sshd: Sshd;
  let storage: Storage;
  let sftp: string;
  let sheet: string;

  const to = (place: string, ...flags: string[]) => [
    "backup",
    "to",
    place,
    "--sheet",
    sheet,
    ...flags,
  ];
  const status = async () => (await manager.skepOk("status")).replace(/\s+/g, " ");
  const passwordIn = (text: string) => /^[0-9a-f]{64}$/m.exec(text)[0];
  const password = async () =>
    passwordIn(await manager.skepOk("backup", "sheet", "--with-secrets"));

  beforeAll(async () => {
    hosts = await startHosts({ count: 2, managers: 1 });
    manager = hosts.first;
    hosts.image();
    [sshd, storage] = await Promise.all([startSshd(hosts, hosts.client), startStorage(hosts)]);
    sftp = `sftp:root@${hosts.client.address}:/srv/skep`;
    sheet = join(hosts.folder, "sheet.txt");
    await hosts.init();
    await manager.dockerOk(
      ...["service", "create", "--quiet", "--name=db", "--mount=source=data,target=/data"],
      ...["--constraint=node.role==worker", "--no-resolve-image", BUSYBOX_IMAGE],
      ...["sh", "-c", "echo rows > /data/table; sleep 1d"],
    );
  }, 600_000);
  afterAll(() => {
    storage?.stop();
    hosts?.stop();
  });

  test("says which line the server needs, and sets nothing up without it", async () => {
    expect(await status()).toMatch(/^! The volume data has no backup.*skep.* backup to PLACE/);
    const { code, stdout, stderr } = await manager.skep(...to(sftp));
    expect([code, stderr]).toEqual([1, expect.stringContaining("does not accept the key yet")]);
    expect(stdout).toContain("gets the storage's keys");
    expect(await refusalOf(manager, "backup", "schedule")).toContain("no schedule");
    await sshd.sh("cat >/root/.ssh/authorized_keys", /^restrict.*\n/m.exec(stdout)[0]);
  });

  test("then backs up the cluster, and a second run changes nothing", async () => {
    const said = await manager.skepOk(...to(sftp));
    const [, fingerprint] = (await sshd.sh(`ssh-keygen -lf ${sshd.publicKey}`)).split(" ");
    expect(said).toContain(fingerprint);
    expect(said).toMatch(/works from host-1, host-2.*Backed up the cluster/s);
    expect(statSync(sheet).mode & 0o777).toBe(0o600);
    expect(said).not.toContain(passwordIn(readFileSync(sheet, "utf8")));
    const secrets = await manager.dockerOk("secret", "ls", "--quiet");
    const again = await manager.skepOk(...to(sftp));
    expect(again).toContain(`The sheet is in ${sheet}`);
    expect(again).not.toContain("storage's keys");
    expect(await manager.dockerOk("secret", "ls", "--quiet")).toBe(secrets);
    const other = ["--password-file", storage.secrets.password];
    expect(await refusalOf(manager, ...to(sftp, ...other))).toContain("another password");
  });

  test("all is well once the volume has a backup there", async () => {
    await manager.dockerOk(
      "service",
      "update",
      "--detach",
      "--label-add=skep.backup=@yearly",
      "db",
    );
    expect(await status()).toMatch(EXPOSED);
    await manager.skepOk("volume", "backup", "data");
    expect(await status()).toMatch(/^✔ All is well.*every volume has a backup/);
  });

  test("a place that fails its test leaves the backups as they were", async () => {
    const wrong = await refusalOf(manager, ...to(sftp.replace("/srv/skep", "/proc/skep")));
    expect(wrong).toMatch(/has failed its test.*host-1: restic/s);
    await hosts.node(1).runOk("touch", "/backups");
    expect(await refusalOf(manager, ...to("/backups"))).toContain("host-2: /backups is no folder");
    expect(await manager.skepOk("backup", "sheet")).toContain(sftp);
  });

  test("a move to S3 keeps the password, and backs the volume up there", async () => {
    const s3 = readFileSync(storage.secrets.url, "utf8").trim();
    expect(await refusalOf(manager, ...to(s3))).toContain("expected --credentials-file");
    const said = await manager.skepOk(...to(s3, "--credentials-file", storage.secrets.keys));
    expect(said).toContain("sheet-2.txt");
    expect(await password()).toBe(passwordIn(readFileSync(sheet, "utf8")));
    await eventually("all is well", WAIT_MS, async () => /^✔ All is well/.test(await status()));
    expect((await manager.skepOk("volume", "snapshots", "-q", "data")).split("\n")).toHaveLength(1);
  });

  test("a folder of the node's own disk does not count", async () => {
    const { stderr } = await manager.skep(...to("/var/backups/skep"));
    expect(stderr).toContain("no mounted share on host-1, host-2");
    await manager.skepOk("volume", "backup", "data");
    expect(await status()).toMatch(/^! The volume data.*volume data off its machine.*lost with it/);
  });
});
