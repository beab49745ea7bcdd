/** Runs the last release beside this build until the level rises, and refuses it afterwards. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BASE_LEVEL, FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { MINUTE_MS } from "../../shared/util/time-units.ts";
import { addressFlags, SKEPD, TestCluster, type TestNode, wipe } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { LAST_RELEASE, releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT = { timeout: 30_000, interval: 200 };
const WAIT_MS = WAIT.timeout;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--name", "db"];
const LABELS = { "skep.backup": "none" };
const LABELLED = [...CREATE, ...Object.entries(LABELS).map((pair) => `--label=${pair.join("=")}`)];
const IDLE = ["--replicas=0", "busybox"];
const NEEDS_NEW = `uses feature level ${FEATURE_LEVEL}`;
const STAYS = `${BASE_LEVEL}, does not rise to ${FEATURE_LEVEL} while`;
const SHIFT_UPTIME = fileURLToPath(new URL("../lib/shift-uptime.cjs", import.meta.url));

const skipped = unavailable("docker") || releaseUnavailable(LAST_RELEASE);

async function restart(node: TestNode, program: string): Promise<void> {
  await node.stop();
  node.program = program;
  await node.start();
}

const logs = (node: TestNode, words: string): Promise<boolean> =>
  eventually(`${node.name} logs "${words}"`, WAIT_MS, () => node.log().includes(words));

describe.skipIf(skipped)("mixed levels", { timeout: 120_000 }, () => {
  let cluster: TestCluster;
  let release: string;
  let shiftMs = 0;
  const manager = (number: number): TestNode => cluster.named(`manager-${number}`);
  const worker = (): TestNode => cluster.named("worker-1");

  beforeAll(async () => {
    release = await releaseProgram(LAST_RELEASE);
    cluster = await TestCluster.start({ managers: 3, workers: 1, program: release });
    pass(0);
    const preload = [`NODE_OPTIONS=--require=${SHIFT_UPTIME}`, `SHIFT_UPTIME_FILE=${shiftFile()}`];
    for (const node of cluster.nodes) node.environment = preload;
  }, 600_000);
  afterAll(() => cluster?.stop());

  const shiftFile = (): string => join(cluster.folder, "uptime-shift");

  function pass(minutes: number): void {
    shiftMs += minutes * MINUTE_MS;
    writeFileSync(`${shiftFile()}.next`, String(shiftMs));
    renameSync(`${shiftFile()}.next`, shiftFile());
  }

  const levelAt = async (node: TestNode): Promise<string | undefined> =>
    /^Level: +(.*)$/m.exec(await node.skepOk("info"))?.[1];

  async function allManagersSay(text: string): Promise<void> {
    for (const number of [1, 2, 3])
      await expect.poll(() => levelAt(manager(number)), WAIT).toBe(text);
  }

  async function joinAnew(program: string) {
    await worker().stop();
    wipe(worker());
    await restart(worker(), program);
    const token = await manager(2).dockerOk("swarm", "join-token", "--quiet", "worker");
    const join = ["swarm", "join", "--token", token, ...addressFlags(worker())];
    return worker().docker(...join, manager(2).controlAddr);
  }

  const levels = async (): Promise<readonly string[]> => {
    const format = "{{.Hostname}} {{.Status}} {{.SkepVersion}} {{.Level}}";
    return (await manager(2).skepOk("node", "ls", "--format", format)).split("\n");
  };

  async function upgrade(node: TestNode): Promise<void> {
    await restart(node, SKEPD);
    await eventually(`${node.name} is upgraded`, WAIT_MS, async () => {
      if (node.plan.role === "manager") await node.api("/readyz");
      return (await levels()).includes(`${node.name} Ready ${SKEP_VERSION} ${FEATURE_LEVEL}`);
    });
  }

  async function restoreOnWorker(file: string, program: string): Promise<void> {
    await worker().stop();
    wipe(worker());
    await restart(worker(), program);
    await worker().skepOk("backup", "restore", file, ...addressFlags(worker()));
  }

  const labelsAt = async (node: TestNode): Promise<unknown> =>
    JSON.parse(await node.dockerOk("service", "inspect", "--format={{json .Spec.Labels}}", "db"));

  test("the last release keeps the setting that holds the level", async () => {
    await manager(1).skepOk("settings", "set", "feature-level", "hold");
    await manager(1).dockerOk("swarm", "update", "--task-history-limit=3");
    expect(await manager(1).skepOk("settings", "get", "feature-level")).toBe("hold");
  });

  test("a new follower forwards a label of the old leader's level", async () => {
    await upgrade(manager(2));
    expect(await cluster.leader()).not.toBe(manager(2));
    expect(await levels()).toContain(`manager-1 Ready ${LAST_RELEASE} ${BASE_LEVEL}`);
    await manager(2).dockerOk(...LABELLED, ...IDLE);
    expect(await labelsAt(manager(1))).toEqual(LABELS);
  });

  test("a manager that was downgraded unseen takes what the new ones have stored", async () => {
    await upgrade(manager(1));
    await upgrade(manager(3));
    await manager(3).stop();
    await cluster.leader();
    await manager(2).dockerOk("service", "update", "--detach", "--label-add", "a=b", "db");
    await restart(manager(3), release);
    await expect.poll(() => labelsAt(manager(3)), WAIT).toEqual({ a: "b", ...LABELS });
    expect(manager(3).log()).not.toContain("every manager skips it");
  });

  test("a worker of the previous release becomes a manager", async () => {
    await manager(2).dockerOk("node", "promote", "worker-1");
    await expect.poll(() => labelsAt(worker()), WAIT).toMatchObject(LABELS);
  });

  test("the last release opens a backup of this build, and its restored data", async () => {
    await manager(2).dockerOk("node", "demote", "worker-1");
    await eventually("the demoted worker is removed", WAIT_MS, () =>
      manager(2).dockerOk("node", "rm", "--force", "worker-1"),
    );
    const file = join(cluster.folder, "before-rise.backup");
    await manager(2).skepOk("backup", "create", file);
    await restoreOnWorker(file, SKEPD);
    await restart(worker(), release);
    await expect.poll(() => labelsAt(worker()), WAIT).toMatchObject(LABELS);
    await restoreOnWorker(file, release);
    await expect.poll(() => labelsAt(worker()), WAIT).toMatchObject(LABELS);
    await worker().stop();
  });

  test("the setting holds the level, and then a worker of the last release does", async () => {
    await upgrade(manager(3));
    pass(60);
    await allManagersSay(`${STAYS} the setting feature-level is hold`);
    expect(await joinAnew(release)).toMatchObject({ code: 0 });
    await manager(2).skepOk("settings", "set", "feature-level", "auto");
    pass(60);
    await allManagersSay(`${STAYS} worker-1 runs Skep ${LAST_RELEASE} (level ${BASE_LEVEL})`);
  });

  test("the level rises ten minutes after the last node's upgrade", async () => {
    await upgrade(worker());
    await allManagersSay(`${BASE_LEVEL}, rises to ${FEATURE_LEVEL} in 10 min`);
    pass(8);
    await allManagersSay(`${BASE_LEVEL}, rises to ${FEATURE_LEVEL} in 2 min`);
    pass(2);
    await allManagersSay(`${FEATURE_LEVEL}`);
  });

  test("then the last release refuses a manager's data, says why, and changes nothing", async () => {
    const node = manager(3);
    await node.stop();
    const before = digests(join(node.plan.dataRoot, "swarm", "raft"));
    await restart(node, release);
    await logs(node, NEEDS_NEW);
    await node.stop();
    expect(digests(join(node.plan.dataRoot, "swarm", "raft"))).toEqual(before);
    await upgrade(node);
  });

  test("then a worker of the last release is refused, whether it returns or joins", async () => {
    await restart(worker(), release);
    const format = "--format={{.Status.State}}: {{.Status.Message}}";
    await expect
      .poll(() => manager(2).dockerOk("node", "inspect", format, "worker-1"), WAIT)
      .toMatch(`disconnected: it runs Skep ${LAST_RELEASE}, which is too old: upgrade it`);
    await upgrade(worker());
    expect((await joinAnew(release)).stderr).toContain(NEEDS_NEW);
  });

  test("then the last release restores only the backup from before the upgrade", async () => {
    const file = join(cluster.folder, "exported.backup");
    await manager(2).skepOk("backup", "create", file);
    await expect(restoreOnWorker(file, release)).rejects.toThrow(
      `this state needs feature level ${FEATURE_LEVEL}`,
    );
    const backups = await manager(1).api("/skep/v1/backup/local");
    const { Name } = backups.find(({ UpgradeFrom }) => UpgradeFrom === LAST_RELEASE);
    await manager(1).skepOk("backup", "export", "--force", Name, file);
    await restoreOnWorker(file, release);
    await expect.poll(() => labelsAt(worker()), WAIT).toEqual(LABELS);
  });

  test("this build restores that backup at its level, which the former nodes hold", async () => {
    await restoreOnWorker(join(cluster.folder, "exported.backup"), SKEPD);
    await expect.poll(() => levelAt(worker()), WAIT).toContain(STAYS);
  });

  test("the last release restores the leader's backup from just before the rise, in place", async () => {
    const managers = [1, 2, 3].map(manager);
    const lists = await Promise.all(managers.map((one) => one.api("/skep/v1/backup/local")));
    const { Name, at } = lists
      .flatMap((list, at) => list.map((one) => ({ ...one, at })))
      .filter(({ UpgradeFrom }) => UpgradeFrom === LAST_RELEASE)
      .reduce((newest, one) => (one.Index > newest.Index ? one : newest));
    for (const one of managers) await one.stop();
    const node = managers[at];
    await restart(node, release);
    await node.skepOk("backup", "restore", "--local", Name, "--yes");
    await expect
      .poll(() => node.dockerOk("node", "ls", "--format={{.Hostname}}"), WAIT)
      .toContain("worker-1");
    // The level was still held at each manager's upgrade.
    expect(await node.api("/swarm")).not.toHaveProperty(
      ["Spec", "Labels", "skep.feature-level"],
      "hold",
    );
  });
});

function digests(folder: string): Readonly<Record<string, string>> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const digest = (file: string): string =>
    createHash("sha256").update(readFileSync(file)).digest("hex");
  return Object.fromEntries(files.map((file) => [file, digest(file)]));
}
