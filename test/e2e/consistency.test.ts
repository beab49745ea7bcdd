/** Two of three managers lose fields on disk, as a manager of an older level would lose them. */
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NodeDisk } from "../../manager/raft/log/adapters/node-disk.ts";
import { KeyRing } from "../../manager/raft/log/keyring.ts";
import { RAFT_DIR, SNAPSHOT_DIR } from "../../manager/raft/log/raft-folders.ts";
import { SnapshotStore } from "../../manager/raft/log/snapshot-store.ts";
import { imageChunks, readImage } from "../../manager/store/image.ts";
import type { ApiComparison } from "../../shared/domain/api/state-comparison.ts";
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { addressFlags, TestCluster, type TestNode, wipe } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

interface RaftStatus {
  readonly Leads: boolean;
  readonly Applied: number;
  readonly SnapshotIndex: number;
  readonly Comparison: ApiComparison | null;
}

/** The manager must be stopped. */
async function dropFieldsFromSnapshot(node: TestNode): Promise<void> {
  const disk = new NodeDisk(join(node.plan.dataRoot, "swarm"));
  const ciphers = await KeyRing.open(disk, RAFT_DIR, { kind: "local" });
  const store = await SnapshotStore.open({ disk, dir: SNAPSHOT_DIR, ciphers, rng: seededRng(1) });
  for (const mark of await store.list()) {
    const reader = await store.read(mark);
    const state = await readImage(reader.chunks());
    await reader.close();
    for (const { replacedBy: _, version: __, ...rest } of [...state.all("secret")]) {
      state.put("secret", rest);
    }
    for (const { schedule: _, ...rest } of [...state.all("service")]) state.put("service", rest);
    for (const task of [...state.all("task")]) {
      const { milestonesMs: _, ...rest } = task;
      state.put("task", rest);
    }
    const writer = await store.create(reader.meta);
    for (const chunk of imageChunks(state.freeze())) await writer.write(chunk);
    await writer.finish();
  }
}

describe.skipIf(unavailable("docker"))("managers whose states differ", () => {
  let cluster: TestCluster;
  let right: TestNode;
  let wrong: readonly [TestNode, TestNode];
  let backups: string;
  let writes = 0;

  const raft = (node: TestNode): Promise<RaftStatus> => node.api("/skep/v1/raft/status");
  const repair = (node: TestNode, ...flags: readonly string[]) =>
    node.skep("raft", "repair", "--from", right.name, "--backup-dir", backups, ...flags);
  const writeConfig = (node: TestNode): Promise<unknown> =>
    node.api("/configs/create", { method: "POST", body: { Name: `c${writes++}`, Data: "eA==" } });
  const processes = async (): Promise<readonly string[]> => {
    type Task = { ID: string; Status: { State: string; ContainerStatus?: { PID: number } } };
    const tasks = await right.api<Task[]>("/tasks");
    return tasks.map(({ ID, Status }) => `${ID} ${Status.State} ${Status.ContainerStatus?.PID}`);
  };

  async function snapshotEverywhere(): Promise<void> {
    const { Applied } = await raft(await cluster.leader());
    await eventually("every manager has a new snapshot", 60_000, async () => {
      for (let n = 0; n < 5; n++) await writeConfig(right);
      const all = await Promise.all(cluster.nodes.map(raft));
      return all.every(({ SnapshotIndex }) => SnapshotIndex > Applied);
    });
  }

  async function restart(node: TestNode, meanwhile?: () => Promise<void>): Promise<void> {
    await node.stop();
    await meanwhile?.();
    await node.start();
    await eventually(`${node.name} is ready`, 30_000, () => node.api("/readyz").then(() => true));
  }

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
    right = cluster.node(2);
    wrong = [cluster.node(0), cluster.node(1)];
    backups = join(cluster.folder, "backups");
    const file = join(cluster.folder, "pw");
    await right.dockerOk("swarm", "update", "--snapshot-interval", "20");
    writeFileSync(file, "hunter1");
    const first = await right.skepOk("secret", "create", "pw", file);
    writeFileSync(file, "hunter2");
    await right.skepOk("secret", "set", "pw", file);
    const web = ["--name", "web", "--replicas", "3", "--secret", "pw", "--update-monitor", "100ms"];
    await right.dockerOk("service", "create", "-q", ...web, "host", "sleep", "100000");
    const job = ["--name", "july", "--mode", "replicated-job", "--label", "skep.cron=0 0 1 7 *"];
    await right.dockerOk("service", "create", "-d", ...job, "host", "true");
    // The rollout writes the first version once more, which would make it equal everywhere.
    const indexOf = async (secret: string): Promise<number> =>
      (await right.api<{ Version: { Index: number } }>(`/secrets/${secret}`)).Version.Index;
    await eventually(
      "the secret has rolled out",
      30_000,
      async () => (await indexOf(first)) > (await indexOf("pw")),
    );
  });
  afterAll(() => cluster?.stop());

  test("equal states are found equal while clients write", async () => {
    let writing = true;
    const writers = cluster.nodes.map(async (node) => {
      while (writing) await writeConfig(node);
    });
    try {
      for (const node of [...cluster.nodes, ...cluster.nodes]) {
        const found = await node.api<ApiComparison>("/skep/v1/raft/check", { method: "POST" });
        expect(found).toMatchObject({ Skipped: [], DifferenceCount: 0 });
      }
    } finally {
      writing = false;
      await Promise.all(writers);
    }
    const shown = await right.skepOk("raft", "status");
    expect(shown).toMatch(
      /States: +equal on 3 managers at index \d+ \(compared \d+ seconds? ago\)/,
    );
    expect(shown).toMatch(new RegExp(`manager-1 .* ${SKEP_VERSION} +${FEATURE_LEVEL}$`, "m"));
  });

  test("a restarted manager finds the difference by itself, and all report it", async () => {
    await snapshotEverywhere();
    const [node] = wrong;
    await restart(node, () => dropFieldsFromSnapshot(node));
    await eventually("the difference is reported", 60_000, async () =>
      Boolean((await raft(right)).Comparison?.DifferenceCount),
    );
    expect((await node.docker("secret", "inspect", "pw")).stderr).toContain("ambiguous");
    const shown = await node.skepOk("raft", "status");
    expect(shown).toMatch(/States: +DIFFERENT in \d+ objects/);
    expect(shown).toMatch(/secret +pw +\S{25} +replacedBy +manager-2, manager-3 +index \d+\n/);
    expect(shown).toMatch(/service +july +\S{25} +schedule .*\n +manager-1 .*, without schedule/);
    expect(right.log()).toContain("the managers' states differ");
    const metrics = await fetch(`http://${right.plan.metricsAddr}/metrics`);
    expect(await metrics.text()).toMatch(/^skep_raft_state_differences [1-9]/m);
    expect(shown + right.log()).not.toContain("hunter");
    expect((await right.skep("raft", "check")).code).toBe(1);
    await eventually("it is a problem", 60_000, async () =>
      (await right.skep("status")).stdout.includes("The managers' states differ"),
    );
  });

  test("a repair is refused without a backup, and while a manager is away", async () => {
    const unsaved = await repair(right, "--backup-dir", join(cluster.folder, "pw"));
    expect(unsaved.stderr).toContain("nothing was repaired: a backup failed: file already exists");
    // It returns with the wrong state, which the majority then has.
    const away = wrong[1];
    await restart(away, async () => {
      await dropFieldsFromSnapshot(away);
      const { code, stderr } = await repair(right);
      expect(stderr).toContain(
        `nothing was repaired: the state of ${away.name} cannot be compared`,
      );
      expect(code).toBe(1);
    });
    expect((await wrong[0].docker("secret", "inspect", "pw")).code).toBe(1);
  });

  test("a repair gives all the state of one follower, for good, and ends no task", async () => {
    await eventually("a manager with the wrong state leads", 60_000, async () => {
      if (!(await raft(right)).Leads) return true;
      await restart(right);
      return false;
    });
    const before = await processes();
    expect(before.filter((line) => line.includes(" running "))).toHaveLength(3);
    const { code, stdout, stderr } = await repair(wrong[0]);
    expect(code, stderr).toBe(0);
    expect(stdout).toMatch(/Repaired \d+ objects from manager-3.\nStates: equal on 3 managers/);
    for (const node of wrong) {
      await node.dockerOk("secret", "inspect", "pw");
      expect(await node.skepOk("cron", "ls")).toContain("july");
    }
    // One manager reads the repair from its log, the other from its snapshot.
    await restart(wrong[0]);
    await snapshotEverywhere();
    await restart(wrong[1]);
    expect(await right.skepOk("raft", "check")).toContain("equal on 3 managers");
    expect(await processes()).toEqual(before);
    for (const line of before) process.kill(Number(line.split(" ")[2]), 0);
    expect((await repair(right)).stdout).toContain("There is nothing to repair.");
  });

  test("an overwritten state can be restored from its backup", async () => {
    const [folder = ""] = readdirSync(backups);
    const files = readdirSync(join(backups, folder)).sort();
    expect(files.map((file) => file.slice(0, 9))).toEqual(cluster.nodes.map(({ name }) => name));
    const file = join(backups, folder, files[0] ?? "");
    expect(statSync(file).mode & 0o777).toBe(0o600);
    for (const node of cluster.nodes) await node.crash();
    wipe(right);
    await right.start();
    await right.skepOk("backup", "restore", file, ...addressFlags(right));
    expect((await right.docker("secret", "inspect", "pw")).stderr).toContain("ambiguous");
  });
});
