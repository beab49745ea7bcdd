/** The live state and its history, on real managers that are killed and restarted. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ApiClient, targetFrom } from "../../cli/connection/api-client.ts";
import type { ProblemList } from "../../shared/domain/verdict/problem.ts";
import type { LiveLine, LiveState, Timeline } from "../../shared/features/live/protocol.ts";
import type { DiskList } from "../../shared/features/problems/disks-topic.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { collectLines } from "../lib/live-lines.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

type StateLine = Extract<LiveLine, { kind: "state" }>;

/** Follows the stream until the cluster stops. */
async function follow(node: TestNode): Promise<readonly LiveLine[]> {
  return collectLines(await new ApiClient(targetFrom(node.host)).stream("/skep/v1/live"));
}

/** A dead node's tasks keep their last state. */
const running = ({ tasks }: LiveState): readonly string[] =>
  tasks
    .filter(({ state, desired }) => state === "running" && desired === "running")
    .map(({ id }) => id);

describe.skipIf(unavailable("docker"))("the live state", () => {
  let cluster: TestCluster;
  let managers: readonly TestNode[];

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 1 });
    managers = cluster.nodes.filter(({ plan }) => plan.role === "manager");
  });
  afterAll(() => cluster?.stop());

  const stateOf = async (node: TestNode, time: number): Promise<LiveState> => {
    const { state } = await node.api<StateLine>("/skep/v1/live/at", { query: { time } });
    // Each manager sees the others for itself.
    return { ...state, nodes: state.nodes.map(({ reachability: _, ...rest }) => rest) };
  };
  const textsOf = async (node: TestNode): Promise<readonly string[]> => {
    const { events } = await node.api<Timeline>("/skep/v1/live/timeline");
    return events.map(({ text }) => text);
  };
  const runs = (count: number, node: TestNode): Promise<LiveState> =>
    eventually(`${count} tasks run`, 20_000, async () => {
      const state = await stateOf(node, Date.now());
      return running(state).length === count && state;
    });

  test("shows a new service on every manager, and no worker has it", async () => {
    const streams = await Promise.all(managers.map(follow));
    const create = ["--quiet", "--name", "shop", "--replicas", "3", "--restart-delay", "100ms"];
    await cluster.first.dockerOk("service", "create", ...create, "host", "sleep", "100000");
    await eventually("all streams show it", 5_000, () =>
      streams.every((lines) =>
        lines.some(
          (line) =>
            line.kind === "changes" &&
            line.changes.set?.services?.some(({ name }) => name === "shop"),
        ),
      ),
    );
    const worker = cluster.named("worker-1");
    await expect(worker.api("/skep/v1/live")).rejects.toThrow("This node is not a swarm manager");
  });

  test("keeps the name that the setting cluster-name gives it", async () => {
    const name = () => cluster.first.skepOk("settings", "get", "cluster-name");
    const rename = (text: string) => cluster.first.skep("settings", "set", "cluster-name", text);
    expect(await name()).toBe("default");
    await rename("Zürich 2");
    await cluster.first.dockerOk("swarm", "update", "--task-history-limit", "4");
    expect((await rename("a\nb")).stderr).toContain("1 to 64 letters");
    expect(await name()).toBe("Zürich 2");
  });

  const problemsOf = async (node: TestNode) =>
    (await node.api<ProblemList>("/skep/v1/problems")).problems;
  let failedJob: ProblemList["problems"][number];

  test("lists a failed job with its log on every manager, and each node's disk", async () => {
    const lines = await follow(cluster.node(1));
    const job = ["--name", "sweep", "--mode", "replicated-job", "--restart-condition", "none"];
    const command = ["host", "sh", "-c", "echo no broom; exit 2"];
    await cluster.first.dockerOk("service", "create", "--detach", ...job, ...command);
    for (const node of managers) {
      failedJob = await eventually(`${node.name} lists it`, 20_000, async () =>
        (await problemsOf(node)).find(({ evidence }) => evidence.logLines?.includes("no broom")),
      );
    }
    expect(failedJob).toMatchObject({ title: "sweep has failed", evidence: { exitCode: 2 } });
    await eventually("the stream has it", 10_000, () =>
      lines.some((line) => line.kind === "problems" && line.problems.length > 0),
    );
    const { nodes } = await cluster.node(1).api<DiskList>("/skep/v1/disks");
    expect(Object.values(nodes).map(([disk]) => disk?.use)).toEqual(Array(4).fill("skepd"));
  });

  test("shows what was before the leader died and all managers were restarted", async () => {
    const before = await runs(3, cluster.first);
    const then = Date.now();
    const dead = await cluster.leader();
    await dead.crash();
    const others = managers.filter((node) => node !== dead);
    const [survivor = cluster.first] = others;
    const leader = await cluster.leader();
    await survivor.dockerOk("service", "scale", "--detach", "shop=1");
    await runs(1, survivor);
    await dead.start();
    await eventually(
      "the dead one knows",
      20_000,
      async () => running(await stateOf(dead, Date.now())).length === 1,
    );
    await Promise.all(managers.map((node) => node.stop()));
    await Promise.all(managers.map((node) => node.start()));
    for (const node of managers) {
      await eventually(`${node.name} shows it`, 20_000, async () => {
        expect(await stateOf(node, then)).toEqual(before);
        expect(await problemsOf(node)).toContainEqual(failedJob);
        const texts = await textsOf(node);
        expect(texts).toContain("shop was scaled from 3 to 1 task");
        const { events } = await node.api<Timeline>("/skep/v1/live/timeline");
        expect(events.flatMap(({ deploy }) => deploy ?? [])).toEqual([
          { version: 1, changed: [], by: expect.stringContaining(cluster.first.name) },
          { version: 1, changed: [], by: expect.stringContaining(cluster.first.name) },
          { version: 2, changed: ["Replicas 3 → 1"], by: expect.stringContaining(survivor.name) },
        ]);
        expect(texts).toContainEqual(
          expect.stringMatching(`^${leader.name} leads the cluster, after ${dead.name}`),
        );
        return true;
      });
    }
  });
});
