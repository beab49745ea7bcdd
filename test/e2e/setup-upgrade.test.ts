/** `skep upgrade` takes the last release's cluster to this build. See test/features/setup/README.md. */
import { readFileSync, statSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { INSTALLED } from "../../cli/features/setup/packages/layout.ts";
import { seriesAfter } from "../../cli/features/setup/upgrade/versions.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { expectBundledRuntime, NO, SUDO, startServers, YES } from "../features/setup/operator.ts";
import { watchProcessLists } from "../features/setup/process-lists.ts";
import {
  alteredPackage,
  installationOn,
  installByHand,
  joinByHand,
  RELEASE,
  releasedPackage,
  unpackSkep,
} from "../features/setup/released-cluster.ts";
import { Shop } from "../features/setup/shop.ts";
import { Tenants } from "../features/setup/tenants.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import type { Laptop } from "../lib/hosts/laptop.ts";
import { type Machine, type Machines, PASSWORD } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseUnavailable } from "../lib/release.ts";
import { SITE_IMAGE } from "../lib/site/image.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 120_000;
const CONFIG = '{ "hosts": ["unix:///run/skep/skep.sock"], "metrics-addr": "127.0.0.1:9444" }\n';
/** The manager a leads, so b is the first to be upgraded. Only d's address can't be guessed. */
const UPGRADE = "skep -H ssh://root@b upgrade root@a admin@d";

const isMissing = unavailable(...HOSTS_NEED) || releaseUnavailable(RELEASE) || lacksConda("rclone");

async function expectBackup(laptop: Laptop, file: string, version: string): Promise<void> {
  expect(statSync(laptop.file(file)).mode & 0o777).toBe(0o600);
  expect(await laptop.runOk("skep", "backup", "check", file)).toContain(`by Skep ${version}`);
}

describe.skipIf(isMissing)("skep upgrade", { ...LONG, timeout: 1_500_000 }, () => {
  let servers: Machines;
  let [a, b, c, d]: Machine[] = [];
  let released: string;
  /** Has this build's version, but its skepd never starts. */
  let hanging: string;
  let shop: Shop;
  let tenants: Tenants;

  beforeAll(async () => {
    servers = await startServers({
      machines: [
        ...["a", "b", "c"].map((name) => ({ name, system: "prepared" as const })),
        { name: "d", system: "prepared", user: "admin" },
      ],
    });
    const { laptop, machines, folder } = servers;
    [a, b, c, d] = machines;
    laptop.write("/root/password", PASSWORD, 0o600);
    released = await releasedPackage(folder);
    hanging = await alteredPackage(released, SKEP_VERSION, "setInterval(() => {}, 1000);");
    await Promise.all(machines.map((machine) => installByHand(machine, released)));
    b.write(INSTALLED.config, CONFIG);
    await a.runOk("skep", "init", "--autolock", "--advertise-addr", a.station.address);
    for (const manager of [b, c]) await joinByHand(manager, a, "manager");
    shop = new Shop(servers);
    tenants = new Tenants(servers, await unpackSkep(released));
  }, 1_500_000);
  afterAll(() => {
    shop?.stop();
    tenants?.stop();
    servers?.stop();
  });

  const run = (flags: string) =>
    servers.laptop.run("sh", "-c", `${UPGRADE} --sudo-password-file - ${flags} < password`);
  const installations = () => Promise.all(servers.machines.map(installationOn));
  const versions = (): Promise<string> =>
    a.runOk("skep", "node", "ls", "--format", "{{.Hostname}} {{.Status}} {{.SkepVersion}}");
  const allRun = (version: string) =>
    eventually(`all nodes run ${version}`, WAIT_MS, async () => {
      const expected = ["a", "b", "c", "d"].map((name) => `${name} Ready ${version}`);
      expect((await versions()).split("\n").toSorted()).toEqual(expected);
      return true;
    });

  async function expectRefusal(
    flags: string,
    words: string | RegExp,
    file = hanging,
  ): Promise<void> {
    const before = await installations();
    const { code, stderr } = await run(`${flags} --package ${file}`);
    expect(stderr).toMatch(words);
    expect(code).toBe(1);
    expect(await installations()).toEqual(before);
  }

  const underLoad = (change: () => Promise<unknown>) =>
    shop.serveDuring(() => tenants.useDuring(change));

  test("refuses a machine that is not a node of the cluster", async () => {
    await expectRefusal("--yes", "admin@d: it is in no cluster");
    await joinByHand(d, a, "worker");
    await allRun(RELEASE);
  });

  test("refuses to skip a version, to go down, and to begin without an answer", async () => {
    const next = `${seriesAfter(SKEP_VERSION)}.0`;
    const [later, earlier] = await Promise.all(
      [next, "0.2.9"].map((version) => alteredPackage(released, version)),
    );
    await expectRefusal("--yes", `${next} would skip a version`, later);
    await expectRefusal("--yes", "which is newer than 0.2.9", earlier);
    await expectRefusal("", "Add --yes in a script");
  });

  test("names a node that was installed in another way", async () => {
    const override = "/etc/systemd/system/skepd.service.d/npm.conf";
    c.write(override, "[Service]\nExecStart=\nExecStart=/usr/bin/env skepd\n");
    await c.runOk("systemctl", "daemon-reload");
    await expectRefusal("--yes", "c: its skepd.service starts another program");
    const offered = servers.laptop.terminal(`${UPGRADE} --package ${hanging}`, SUDO, NO);
    expect(await offered.ends()).toBe(1);
    expect(offered.text).toContain("Upgrade 3 nodes");
    await c.runOk("sh", "-ec", `rm ${override}; systemctl daemon-reload`);
  });

  test("refuses to begin while a manager is down", async () => {
    const key = await a.runOk("skep", "unlock-key", "--quiet");
    await c.runOk("systemctl", "stop", "skepd");
    await expectRefusal("--yes", /The manager c is (disconnected|down)/);
    await c.runOk("systemctl", "start", "skepd");
    await c.runOk("skep", "unlock", key);
    await allRun(RELEASE);
  });

  test("the release serves a site through its edges and a published port", async () => {
    await shop.deploy();
    const create = ["service", "create", "--detach", "--no-resolve-image", "--name", "stuck"];
    await a.runOk("docker", ...create, "--constraint", "node.labels.no==1", SITE_IMAGE);
  });

  test("the release runs a database with backups, and a team's stack", () => tenants.deploy(d));

  test("the release runs its PostgreSQL stack", () => tenants.deployReplicated());

  test("rolls a package that does not start back, and touches no other node", async () => {
    const own = servers.laptop.variables["SKEP_PACKAGE"];
    const broken = await alteredPackage(own, SKEP_VERSION, 'throw new Error("a broken build");');
    const others = () => Promise.all([a, c, d].map(installationOn));
    const before = await others();
    await underLoad(async () => {
      const { code, stderr } = await run(`--yes --package ${broken}`);
      expect(stderr).toMatch(/stopped at b: .* does not start \(.*a broken build.*rolled back/);
      expect(stderr).toContain("Not touched: c, a, d.");
      expect(code).toBe(1);
      await allRun(RELEASE);
    });
    expect(await others()).toEqual(before);
    expect(await installationOn(b)).toContain(`Status: install ok installed\nVersion: ${RELEASE}`);
    expect(await b.runOk("dpkg", "--audit")).toBe("");
  });

  test("rolls a package that hangs back, although the connection has ended", async () => {
    await underLoad(async () => {
      const terminal = servers.laptop.terminal(`${UPGRADE} --yes --package ${hanging}`, SUDO);
      await terminal.until("b installs", () => terminal.text.includes("installing the package"));
      terminal.pressCtrlC();
      expect(await terminal.ends()).not.toBe(0);
      expect(terminal.text).toContain("b finishes its installation automatically");
      await eventually("b has rolled back", 3 * WAIT_MS, async () =>
        (await b.runOk("cat", "/var/cache/skep/upgrade/state")).startsWith("rolled-back"),
      );
      await allRun(RELEASE);
    });
  });

  test("upgrades the followers, the leader and the worker, also after Ctrl-C", async () => {
    const { laptop, machines } = servers;
    const key = await a.runOk("skep", "unlock-key", "--quiet");
    await underLoad(async () => {
      const processes = watchProcessLists([b]);
      const first = laptop
        .terminal(`${UPGRADE} --backup before`, SUDO, YES)
        .interruptAt(/installing the package/);
      expect(await first.ends(), first.text).toBe(130);
      expect(first.text).toMatch(/b +follower.*\nc +follower.*\na +leader.*\nd +worker/);
      expect(first.text).toMatch(/exist already.*\n.*stuck/);
      const second = laptop.terminal(UPGRADE, SUDO, YES);
      await second.until("it asks", () => second.text.includes("[y/N]"));
      expect(second.text).toContain("relies on the managers' local backups");
      expect(processes().join("\n")).not.toContain(key);
      expect(await second.succeeds()).toContain(`Upgraded 3 nodes to Skep ${SKEP_VERSION}.`);
      await allRun(SKEP_VERSION);
    });
    for (const machine of machines) await expectBundledRuntime(machine);
    expect(readFileSync(b.file(INSTALLED.config), "utf8")).toBe(CONFIG);
    await expectBackup(laptop, "/root/before", RELEASE);
    expect(await a.runOk("skep", "backup", "ls")).toContain(`the last state of Skep ${RELEASE}`);
  });

  test("a second run changes nothing", async () => {
    const state = async () => [
      await installations(),
      await servers.laptop.runOk("find", ".", "-printf", "%p %T@\\n"),
    ];
    const before = await state();
    expect(await run("")).toMatchObject({
      code: 0,
      stdout: expect.stringContaining("Nothing to change"),
    });
    expect(await state()).toEqual(before);
  });

  test("deploys of the release's files change no container", () =>
    underLoad(() => tenants.deployAgain()));

  test("the team has its rights and its history", () => tenants.expectTeam());

  test("the backups go on, and one of the release restores", () => tenants.expectBackups());

  test("the manager that a context leads to is retired through another one", async () => {
    const { laptop } = servers;
    const host = "host=ssh://root@a/run/skep/skep.sock";
    await laptop.runOk("docker", "context", "create", "prod", "--docker", host);
    const retire = "skep --context prod node retire a";
    const shown = await laptop.terminal(retire, YES).succeeds();
    expect(shown).toContain('The context "prod" will lead to root@');
    const names = await laptop.runOk(
      "skep",
      "-c",
      "prod",
      "node",
      "ls",
      "--format",
      "{{.Hostname}}",
    );
    expect(names.split("\n").toSorted()).toEqual(["b", "c", "d"]);
  });
});
