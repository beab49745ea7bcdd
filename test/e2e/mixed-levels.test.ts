/** Runs a release beside this build: neither may store what the other would read differently. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { addressFlags, SKEPD, TestCluster, type TestNode } from "../lib/cluster.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 30_000;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--name", "db"];
const LABELLED = [...CREATE, "--label", "skep.failover=5m", "--constraint", "node.role==worker"];
const SLEEP = ["host", "sleep", "1000"];
const NO_MANAGER =
  "runs Skep 0.2.0 (level 2) and cannot be a manager of this swarm, which uses feature level 3";
const NEEDS_NEW = "uses feature level 3: this manager needs Skep 0.3.0 or later";

const skipped = unavailable("docker") || releaseUnavailable("0.2.0");

async function restart(node: TestNode, program: string): Promise<void> {
  await node.stop();
  node.program = program;
  await node.start();
}

const logs = (node: TestNode, words: string): Promise<boolean> =>
  eventually(`${node.name} logs "${words}"`, WAIT_MS, () => node.log().includes(words));

describe.skipIf(skipped)("mixed levels", { ...LONG, timeout: 120_000 }, () => {
  let cluster: TestCluster;
  let release: string;
  const manager = (number: number): TestNode => cluster.named(`manager-${number}`);
  const worker = (): TestNode => cluster.named("worker-1");

  beforeAll(async () => {
    release = await releaseProgram("0.2.0");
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

  test("a new follower refuses a new label for an old leader, and names the old managers", async () => {
    await upgrade(manager(2));
    expect(await cluster.leader()).not.toBe(manager(2));
    expect(await levels()).toContain("manager-1 Ready 0.2.0 2");
    const { stderr } = await manager(2).docker(...LABELLED, ...SLEEP);
    expect(stderr).toContain("the label skep.failover needs feature level 3 on every manager");
    expect(stderr).toContain("the manager manager-1 runs Skep 0.2.0 (level 2)");
    expect(stderr).toContain("the manager manager-3 runs Skep 0.2.0 (level 2)");
  });

  test("a command that the old leader lacks is refused with the leader's version", async () => {
    const call = { method: "POST", body: { Policy: "home" } } as const;
    await expect(manager(2).api("/skep/v1/volumes/policy", call)).rejects.toThrow(
      "runs Skep 0.2.0 (level 2) and does not know this command",
    );
  });

  test("a new leader refuses it while an old manager is down", async () => {
    await upgrade(manager(1));
    await manager(3).stop();
    await cluster.leader();
    const { stderr } = await manager(2).docker(...LABELLED, ...SLEEP);
    expect(stderr).toContain("but the manager manager-3 runs Skep 0.2.0 (level 2)");
    expect(await manager(2).dockerOk("service", "ls", "--quiet")).toBe("");
  });

  test("a manager that was downgraded unseen takes no entry of the new level", async () => {
    await upgrade(manager(3));
    await manager(3).stop();
    await cluster.leader();
    await manager(2).dockerOk(...LABELLED, ...SLEEP);
    await restart(manager(3), release);
    await logs(manager(3), "can't be read");
    await manager(2).dockerOk("service", "update", "--detach", "--label-add", "a=b", "db");
    expect(manager(3).log()).not.toContain("every manager skips it");
    await eventually("docker info warns", WAIT_MS, async () => {
      const warnings = await manager(2).dockerOk("info", "--format", "{{.Swarm.Warnings}}");
      return warnings.includes("WARNING: The manager manager-3 runs Skep 0.2.0");
    });
    await upgrade(manager(3));
    const labels = ["service", "inspect", "--format", "{{json .Spec.Labels}}", "db"];
    expect(JSON.parse(await manager(3).dockerOk(...labels))).toEqual({
      a: "b",
      "skep.failover": "5m",
    });
  });

  test("an old worker gets no task with skep.api=read", async () => {
    const read = ["--label", "skep.api=read", "--constraint", "node.role==worker"];
    await manager(2).dockerOk(...CREATE.slice(0, -1), "proxy", ...read, ...SLEEP);
    const errors = ["service", "ps", "--no-trunc", "--format", "{{.Error}}", "proxy"];
    await eventually("the task says why it waits", WAIT_MS, async () =>
      (await manager(2).dockerOk(...errors)).includes("Skep is too old for this task on 1 node"),
    );
    await manager(2).dockerOk("service", "rm", "proxy");
  });

  test("an old worker runs the service, and is not promoted", async () => {
    expect(await manager(2).skepOk("info")).toMatch(/^Level: +3$/m);
    const tasks = ["service", "ps", "--format", "{{.Node}} {{.CurrentState}}", "db"];
    await eventually("db runs", WAIT_MS, async () =>
      (await manager(2).dockerOk(...tasks)).startsWith("worker-1 Running"),
    );
    const { stderr } = await manager(2).docker("node", "promote", "worker-1");
    expect(stderr).toContain(`node worker-1 ${NO_MANAGER}`);
  });

  test("0.2.0 refuses a manager's data, says why, and changes nothing", async () => {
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

  test("0.2.0 refuses the backup, and the data that this build restores from it", async () => {
    const file = join(cluster.folder, "level-3.backup");
    await manager(2).skepOk("backup", "create", file);
    const restore = ["backup", "restore", file, ...addressFlags(worker())];
    const { stderr } = await worker().skep(...restore);
    expect(stderr).toContain("of a kind that this version does not know");
    await restart(worker(), SKEPD);
    await worker().skepOk(...restore);
    await restart(worker(), release);
    await logs(worker(), "uses feature level 4: this manager needs Skep 0.4.0 or later");
  });
});

describe.skipIf(unavailable("docker", "rsync") || releaseUnavailable("0.3.0"))(
  "levels 3 and 4",
  { timeout: 120_000 },
  () => {
    let cluster: TestCluster;
    let release: string;
    const [first, second] = [(): TestNode => cluster.node(0), (): TestNode => cluster.node(1)];
    const level = async (): Promise<string | undefined> =>
      /^Level: +(\d+)$/m.exec(await first().skepOk("info"))?.[1];

    async function install(node: TestNode, program: string): Promise<void> {
      await restart(node, program);
      const line = `${node.name} Ready ${program === SKEPD ? SKEP_VERSION : "0.3.0"}`;
      const format = "{{.Hostname}} {{.Status}} {{.SkepVersion}}";
      await eventually(`${line} is listed`, WAIT_MS, async () =>
        (await first().skepOk("node", "ls", "--format", format)).includes(line),
      );
    }

    beforeAll(async () => {
      release = await releaseProgram("0.3.0");
      cluster = await TestCluster.start({ managers: 2, workers: 0, program: release });
      await first().dockerOk("node", "update", "--availability", "pause", second().name);
      const create = CREATE.filter((word) => word !== "--detach");
      const flags = ["--quiet", "--update-monitor", "100ms", "--mount", "source=rows,target=/data"];
      await first().dockerOk(...create, ...flags, ...SLEEP);
      await first().dockerOk("node", "update", "--availability", "active", second().name);
    }, 600_000);
    afterAll(() => cluster?.stop());

    test("a volume and commands pass between the versions, and the cluster stays at level 3", async () => {
      await install(first(), SKEPD);
      const exec = (from: TestNode): Promise<string> => from.dockerOk("exec", "db.1", "echo", "hi");
      expect(await exec(second())).toBe("hi");
      await first().skepOk("volume", "move", "rows", second().name);
      expect(await exec(first())).toBe("hi");
      const { stderr } = await first().skep("volume", "use", "rows", first().name);
      expect(stderr).toMatch(/manager-2 runs Skep 0\.3\.0 \(level 3\)/);
      expect(await level()).toBe("3");
    });

    test("the upgrade of the last manager records the old copy, which needs level 4", async () => {
      await install(second(), SKEPD);
      await eventually("the level rises", WAIT_MS, async () => (await level()) === "4");
      await first().skepOk("volume", "use", "rows", first().name);
    });

    test("0.3.0 refuses a manager's data, says why, and changes nothing", async () => {
      const node = second();
      await node.stop();
      const before = digests(join(node.plan.dataRoot, "swarm", "raft"));
      await restart(node, release);
      await logs(node, "uses feature level 4");
      await node.stop();
      expect(digests(join(node.plan.dataRoot, "swarm", "raft"))).toEqual(before);
    });
  },
);

function digests(folder: string): Readonly<Record<string, string>> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const digest = (file: string): string =>
    createHash("sha256").update(readFileSync(file)).digest("hex");
  return Object.fromEntries(files.map((file) => [file, digest(file)]));
}
