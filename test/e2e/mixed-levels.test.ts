/** Runs a release beside this build: neither may store what the other would read differently. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { addressFlags, SKEPD, TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 30_000;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--name", "db"];
const LABELS = {
  "skep.http": "db.example.com:80",
  "skep.http.auth": "secret:users",
  "skep.http.auth.except": "192.0.4.0/24",
};
const LABELLED = [...CREATE, ...Object.entries(LABELS).map((pair) => `--label=${pair.join("=")}`)];
const IDLE = ["--replicas=0", "busybox"];
const NO_MANAGER =
  "runs Skep 0.4.0 (level 4) and cannot be a manager of this swarm, which uses feature level 5";
const NEEDS_NEW = "uses feature level 5";

const skipped = unavailable("docker") || releaseUnavailable("0.4.0");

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
    release = await releaseProgram("0.4.0");
    cluster = await TestCluster.start({ managers: 3, workers: 1, program: release });
    const users = { Name: "users", Data: btoa("ada:a long password of hers\n") };
    await cluster.first.api("/secrets/create", { method: "POST", body: users });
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

  test("a new follower refuses a new label for an old leader, and names the old managers", async () => {
    await upgrade(manager(2));
    expect(await cluster.leader()).not.toBe(manager(2));
    expect(await levels()).toContain("manager-1 Ready 0.4.0 4");
    const { stderr } = await manager(2).docker(...LABELLED, ...IDLE);
    expect(stderr).toContain(
      "the label skep.http.auth.except needs feature level 5 on every manager",
    );
    expect(stderr).toContain("the manager manager-1 runs Skep 0.4.0 (level 4)");
    expect(stderr).toContain("the manager manager-3 runs Skep 0.4.0 (level 4)");
  });

  test("a new leader refuses it while an old manager is down", async () => {
    await upgrade(manager(1));
    await manager(3).stop();
    await cluster.leader();
    const { stderr } = await manager(2).docker(...LABELLED, ...IDLE);
    expect(stderr).toContain("but the manager manager-3 runs Skep 0.4.0 (level 4)");
    expect(await manager(2).dockerOk("service", "ls", "--quiet")).toBe("");
  });

  test("a manager that was downgraded unseen takes no entry of the new level", async () => {
    await upgrade(manager(3));
    await manager(3).stop();
    await cluster.leader();
    await manager(2).dockerOk(...LABELLED, ...IDLE);
    await restart(manager(3), release);
    await logs(manager(3), "needs feature level 5");
    await manager(2).dockerOk("service", "update", "--detach", "--label-add", "a=b", "db");
    expect(manager(3).log()).not.toContain("every manager skips it");
    await eventually("docker info warns", WAIT_MS, async () => {
      const warnings = await manager(2).dockerOk("info", "--format", "{{.Swarm.Warnings}}");
      return warnings.includes("WARNING: The manager manager-3 runs Skep 0.4.0");
    });
    await upgrade(manager(3));
    const labels = ["service", "inspect", "--format", "{{json .Spec.Labels}}", "db"];
    expect(JSON.parse(await manager(3).dockerOk(...labels))).toEqual({
      a: "b",
      ...LABELS,
    });
  });

  test("an old worker is not promoted", async () => {
    expect(await manager(2).skepOk("info")).toMatch(/^Level: +5$/m);
    const { stderr } = await manager(2).docker("node", "promote", "worker-1");
    expect(stderr).toContain(`node worker-1 ${NO_MANAGER}`);
  });

  test("0.4.0 refuses a manager's data, says why, and changes nothing", async () => {
    const node = manager(1);
    await node.stop();
    const before = digests(join(node.plan.dataRoot, "swarm", "raft"));
    await restart(node, release);
    await logs(node, NEEDS_NEW);
    await node.stop();
    expect(digests(join(node.plan.dataRoot, "swarm", "raft"))).toEqual(before);
    await upgrade(node);
  });

  test("Raft does not admit an old node whose stored version is the new one", async () => {
    await upgrade(worker());
    await worker().stop();
    await manager(2).dockerOk("node", "promote", "worker-1");
    await restart(worker(), release);
    await logs(worker(), `this node ${NO_MANAGER}`);
    const { Members } = await manager(2).api<{ Members: unknown[] }>("/skep/v1/raft/status");
    expect(Members).toHaveLength(3);
    await worker().dockerOk("swarm", "leave", "--force");
  });

  test("an old node does not join as a manager", async () => {
    const token = await manager(2).dockerOk("swarm", "join-token", "--quiet", "manager");
    const flags = ["--token", token, ...addressFlags(worker())];
    const { stderr } = await worker().docker("swarm", "join", ...flags, manager(2).controlAddr);
    expect(stderr).toContain(`this node ${NO_MANAGER}`);
    expect(await levels()).toHaveLength(4);
  });

  test("0.4.0 refuses the backup, and the data that this build restores from it", async () => {
    const file = join(cluster.folder, "level-5.backup");
    await manager(2).skepOk("backup", "create", file);
    const restore = ["backup", "restore", file, ...addressFlags(worker())];
    const { stderr } = await worker().skep(...restore);
    expect(stderr).toContain("this state needs feature level 5");
    await restart(worker(), SKEPD);
    await worker().skepOk(...restore);
    await restart(worker(), release);
    await logs(worker(), NEEDS_NEW);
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
