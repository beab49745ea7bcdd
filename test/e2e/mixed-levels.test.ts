/** Runs a release beside this build: neither may store what the other would read differently. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { addressFlags, SKEPD, TestCluster, type TestNode, wipe } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 30_000;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--name", "db"];
const LABELS = { "skep.backup": "none" };
const LABELLED = [...CREATE, ...Object.entries(LABELS).map((pair) => `--label=${pair.join("=")}`)];
const IDLE = ["--replicas=0", "busybox"];
const NEEDS_NEW = `uses feature level ${FEATURE_LEVEL}`;
const USE_NEW = ["service", "update", "--detach", "--label-add", "skep.api=full", "db"];

const skipped = unavailable("docker") || releaseUnavailable("0.6.0");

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
  const manager = (number: number): TestNode => cluster.named(`manager-${number}`);
  const worker = (): TestNode => cluster.named("worker-1");

  beforeAll(async () => {
    release = await releaseProgram("0.6.0");
    cluster = await TestCluster.start({ managers: 3, workers: 1, program: release });
  }, 600_000);
  afterAll(() => cluster?.stop());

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

  test("a new follower forwards a label of the old leader's level", async () => {
    await upgrade(manager(2));
    expect(await cluster.leader()).not.toBe(manager(2));
    expect(await levels()).toContain("manager-1 Ready 0.6.0 6");
    await manager(2).dockerOk(...LABELLED, ...IDLE);
    expect(await labelsAt(manager(1))).toEqual(LABELS);
  });

  test("a label of this build's level waits for the older managers", async () => {
    const { stderr } = await manager(2).docker(...USE_NEW);
    expect(stderr).toContain("manager-1 runs Skep 0.6.0 (level 6)");
  });

  test("a manager that was downgraded unseen takes what the new ones have stored", async () => {
    await upgrade(manager(1));
    await upgrade(manager(3));
    await manager(3).stop();
    await cluster.leader();
    await manager(2).dockerOk("service", "update", "--detach", "--label-add", "a=b", "db");
    expect(await manager(2).skepOk("info")).toMatch(/^Level: +6$/m);
    await restart(manager(3), release);
    await expect
      .poll(() => labelsAt(manager(3)), { timeout: WAIT_MS })
      .toEqual({ a: "b", ...LABELS });
    expect(manager(3).log()).not.toContain("every manager skips it");
  });

  test("a worker of the previous release becomes a manager", async () => {
    await manager(2).dockerOk("node", "promote", "worker-1");
    await expect.poll(() => labelsAt(worker()), { timeout: WAIT_MS }).toMatchObject(LABELS);
  });

  test("0.6.0 opens a backup of this build, and its restored data", async () => {
    await manager(2).dockerOk("node", "demote", "worker-1");
    await eventually("the demoted worker is removed", WAIT_MS, () =>
      manager(2).dockerOk("node", "rm", "--force", "worker-1"),
    );
    const file = join(cluster.folder, "level-6.backup");
    await manager(2).skepOk("backup", "create", file);
    await restoreOnWorker(file, SKEPD);
    await restart(worker(), release);
    await expect.poll(() => labelsAt(worker()), { timeout: WAIT_MS }).toMatchObject(LABELS);
    await restoreOnWorker(file, release);
    await expect.poll(() => labelsAt(worker()), { timeout: WAIT_MS }).toMatchObject(LABELS);
    await worker().stop();
  });

  test("after a new feature, 0.6.0 refuses a manager's data, says why, and changes nothing", async () => {
    const node = manager(3);
    await upgrade(node);
    await eventually("the label is taken", WAIT_MS, () => manager(2).dockerOk(...USE_NEW));
    await expect.poll(() => labelsAt(node), { timeout: WAIT_MS }).toHaveProperty(["skep.api"]);
    await node.stop();
    const before = digests(join(node.plan.dataRoot, "swarm", "raft"));
    await restart(node, release);
    await logs(node, NEEDS_NEW);
    await node.stop();
    expect(digests(join(node.plan.dataRoot, "swarm", "raft"))).toEqual(before);
    await upgrade(node);
  });

  test("after a new feature, 0.6.0 refuses the backup", async () => {
    const file = join(cluster.folder, "level-7.backup");
    await manager(2).skepOk("backup", "create", file);
    await expect(restoreOnWorker(file, release)).rejects.toThrow(
      `this state needs feature level ${FEATURE_LEVEL}`,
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
