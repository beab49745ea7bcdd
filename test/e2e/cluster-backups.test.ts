/** A cluster backs itself up to S3 and to its managers' disks, also through failures and an upgrade. */
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { clusterSnapshots } from "../../agent/features/cluster-backups/snapshots.ts";
import { oldSkep } from "../compat/stored-objects.ts";
import {
  createSecrets,
  KEY,
  PASSWORD,
  refusalOf,
  type Storage,
  startStorage,
} from "../features/volume-backups/storage.ts";
import { addressFlags, SKEPD, wipe } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { RELEASES, releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 90_000;
const SECRETS = ["--repository", "url", "--password", "password", "--credentials", "keys"];

const localBackups = (host: Host) => host.api("/skep/v1/backup/local");
const backupsLine = async (host: Host) =>
  (await host.skep("status")).stdout.split("\n").find((line) => line.includes("Backups:"));

describe.skipIf(unavailable(...HOSTS_NEED) || lacksConda("rclone"))("three managers", LONG, () => {
  let hosts: Hosts;
  let storage: Storage;
  let first: Host;

  const restic = (host: Host, command: string) => {
    const { url, password, keys } = storage.secrets;
    const open = `restic --no-cache --no-lock -q -r "$(cat ${url})/_cluster" -p ${password}`;
    return host.runOk("sh", "-c", `set -a; . ${keys}; ${open} ${command}`);
  };
  const backups = async (host: Host) =>
    clusterSnapshots(JSON.parse(await restic(host, "snapshots --json")));
  const allReady = () =>
    eventually("all managers are ready", BOUND_MS, async () => {
      const format = "{{.Status}} {{.ManagerStatus}}";
      const rows = await first.dockerOk("node", "ls", "--format", format);
      return rows.match(/Ready (Leader|Reachable)/g)?.length === 3;
    });

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 3, flags: ["--local-backup-interval=2s"] });
    first = hosts.first;
    hosts.image();
    storage = await startStorage(hosts);
    await hosts.init();
    await createSecrets(first, storage);
    const context = join(hosts.folder, "context");
    mkdirSync(context);
    writeFileSync(join(context, "Dockerfile"), `FROM ${BUSYBOX_IMAGE}\nCOPY Dockerfile /built`);
    await first.engine("build", "--quiet", "--tag", "shop:1", context);
    const flags = ["--quiet", "--name", "shop", "--mount", "source=data,target=/data"];
    await first.dockerOk("service", "create", ...flags, "shop:1", "sleep", "100000");
  });
  afterAll(() => {
    storage?.stop();
    hosts?.stop();
  });

  test("send the state and a built image to S3, and write no secret to a disk", async () => {
    expect(await backupsLine(first)).toMatch(/no backup of volume data; the cluster has no backup/);
    expect(await first.skepOk("status")).toMatch(
      /^! The volume data has no backup off its machine/,
    );
    const out = await first.skepOk("backup", "schedule", "@yearly", ...SECRETS);
    console.log(out);
    expect(out).toMatch(/skep recover --repository s3:\S+ --password-file \S+ --credentials-file/);
    expect(out).not.toMatch(new RegExp(`${PASSWORD}|${KEY}`));
    expect(await first.skepOk("backup", "sheet", "--with-secrets")).toContain(`\n${PASSWORD}\n`);
    const [{ id, images }] = await backups(first);
    expect(await restic(first, `dump ${images.id} /images/index.json`)).toContain("shop:1@sha256");
    const file = join(hosts.folder, "dumped");
    await restic(first, `dump ${id} /state.backup > ${file}`);
    expect(await first.skepOk("backup", "check", file)).toContain("Backup of swarm");
    expect(await backupsLine(first)).toMatch(/volume data; the cluster's backup off its machines/);
    expect((await first.docker("secret", "rm", "keys")).stderr).toContain("the cluster's backups");
    for (const host of hosts.nodes) {
      expect(await localBackups(host)).not.toEqual([]);
      const found = await host.run("grep", "-rlF", "-e", PASSWORD, "-e", KEY, host.plan.dataRoot);
      expect(found.stdout).toBe("");
    }
  });

  test("say that a wrong password has failed a backup", async () => {
    await first.dockerOk("secret", "create", "wrong", storage.secrets.url);
    const said = await refusalOf(first, "backup", "schedule", "--password", "wrong");
    expect(said).toContain("wrong password: the secret of --password");
    await expect
      .poll(async () => (await first.skep("status")).stdout)
      .toContain("The backup of the cluster has failed");
    await first.skepOk("backup", "schedule", "--password", "password", "--keep", "20");
    await expect.poll(async () => (await first.skep("status")).code).toBe(0);
  });

  test.each(["another manager", "the leader"])(
    "make one snapshot if the leader dies while %s makes it",
    async (who) => {
      const leader = await hosts.leader();
      const other = hosts.nodes.find((host) => host !== leader);
      const body = { Node: who === "the leader" ? leader.name : other.name };
      const { Run } = await other.api("/skep/v1/backup/run", { method: "POST", body });
      const progress = () => other.api("/skep/v1/backup/run", { query: { run: Run } });
      await eventually("it copies", BOUND_MS, async () => {
        return !["queued", "opening"].includes((await progress()).State);
      });
      leader.powerOff();
      try {
        const outcome = await eventually("it has ended", BOUND_MS, async () => {
          const seen = await progress();
          return ["done", "failed"].includes(seen.State) && seen;
        });
        console.log(outcome);
        const ofRun = (await backups(other)).filter(({ runId }) => runId === Run);
        expect([outcome.State, ofRun.map(({ id }) => id)]).toEqual(["done", [outcome.Snapshot]]);
      } finally {
        await leader.powerOn();
        await allReady();
      }
    },
  );

  test("delete their local backups when they are demoted", async () => {
    const said = await refusalOf(first, "backup", "restore", "--local", "latest", "--yes");
    expect(said).toContain("several managers still run");
    for (const host of hosts.nodes.slice(1)) {
      await first.dockerOk("node", "demote", host.name);
      await eventually("the backups are gone", BOUND_MS, () => {
        return !existsSync(join(host.plan.dataRoot, "swarm/backups"));
      });
    }
  });

  test("restore a local backup from before two changes of the key, without the log", async () => {
    await first.stop();
    first.plan.flags.push("--local-backup-interval=0");
    await first.start();
    await eventually("it manages", BOUND_MS, () => first.dockerOk("service", "ls"));
    const { Name } = (await localBackups(first)).at(-1);
    const keyFile = join(hosts.folder, "unlock-key");
    await first.dockerOk("swarm", "update", "--autolock=true");
    writeFileSync(keyFile, await first.dockerOk("swarm", "unlock-key", "-q"));
    expect(await first.skepOk("backup", "sheet")).toContain("The unlock key is needed too");
    const newKey = await first.dockerOk("swarm", "unlock-key", "--rotate", "-q");
    const file = join(hosts.folder, "exported");
    const exporting = ["backup", "export", "--force", Name, file, "--unlock-key-file", keyFile];
    await expect
      .poll(async () => (await first.skep(...exporting)).stderr)
      .toContain("the unlock key is wrong");
    await first.skepOk("backup", "export", "--force", "latest", file);

    await first.stop();
    rmSync(join(first.plan.dataRoot, "swarm/raft/wal"), { recursive: true });
    await first.start();
    console.log(await first.skepOk("backup", "ls"));
    expect(await refusalOf(first, "backup", "export", Name, `${file}2`)).toContain("is locked");
    writeFileSync(keyFile, `${newKey}\n`);
    await first.skepOk(...exporting, "--data-root", first.plan.dataRoot);
    await first.skepOk(...exporting);
    const kept = await localBackups(first);
    const restoring = ["backup", "restore", "--local", Name, "--yes", "--unlock-key-file", keyFile];
    await first.skepOk(...restoring);
    // A second try begins in a running cluster.
    await first.skepOk(...restoring);
    expect(await localBackups(first)).toEqual(kept);
    expect(await first.dockerOk("service", "ls", "--format", "{{.Name}}")).toBe("shop");

    const before = await backups(first);
    await first.skepOk("backup", "schedule", "--keep", "1");
    await first.skepOk("backup", "now");
    expect((await backups(first)).slice(0, -1)).toEqual(before);
    await first.dockerOk("swarm", "leave", "--force");
    expect(await localBackups(first)).toEqual([]);
  });
});

/** The managers of 0.3.0 keep no local backups, and the later ones do. */
const UPGRADED = RELEASES.slice(RELEASES.indexOf("0.3.0"));

describe.skipIf(unavailable(...HOSTS_NEED) || releaseUnavailable(...UPGRADED)).each(UPGRADED)(
  "an upgrade from %s",
  LONG,
  (release) => {
    test("leaves one local backup, which the old release restores", async ({ onTestFinished }) => {
      const program = await releaseProgram(release);
      const hosts = await startHosts({ count: 1, engine: "none", program });
      onTestFinished(() => hosts.stop());
      const host = hosts.first;
      await hosts.init();
      const file = join(hosts.folder, "backup");
      writeFileSync(file, "text");
      await host.dockerOk("config", "create", "last-write", file);
      for (const _ of ["the upgrade", "a restart"]) {
        await host.stop();
        host.program = SKEPD;
        await host.start();
        await eventually("it has a backup", BOUND_MS, async () => (await localBackups(host))[0]);
      }
      await eventually("it manages", BOUND_MS, () => host.dockerOk("config", "ls"));
      const [{ Name }, ...more] = (await localBackups(host)).filter((one) => one.UpgradeFrom);
      expect(more).toEqual([]);
      await host.skepOk("backup", "export", "--force", Name, file);
      await host.stop();
      wipe(host);
      host.program = program;
      await host.start();
      await oldSkep(release, host, "backup", "restore", file, ...addressFlags(host));
      expect(await host.dockerOk("config", "ls", "--format", "{{.Name}}")).toBe("last-write");
    });
  },
);
