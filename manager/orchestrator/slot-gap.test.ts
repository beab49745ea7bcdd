import { describe, expect, test } from "vitest";
import { DOWN_BECAUSE } from "../../shared/domain/nodes/node-absence.ts";
import type { Task, TaskStatus } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { INTERRUPTED } from "../../shared/domain/tasks/interrupted.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { orphanTasks } from "../dispatcher/node-writes.ts";
import { absenceExplainer } from "./failover.ts";

const SECOND = 1e9;
/** A node is down after so much silence. */
const DETECTION_S = 3;

const replicas = (Replicas: number): ServiceSpec => ({ Mode: { Replicated: { Replicas } } });
const failover = (value: string): ServiceSpec => ({ Labels: { "skep.failover": value } });
const mount = (Type: "volume" | "bind", ReadOnly = false): ServiceSpec => ({
  TaskTemplate: {
    ContainerSpec: {
      Mounts: [{ Type, Source: Type === "bind" ? "/d" : "d", Target: "/d", ReadOnly }],
    },
  },
});
const JOB: ServiceSpec = { Mode: { ReplicatedJob: {} } };
const GLOBAL: ServiceSpec = { Mode: { Global: {} } };
const NEVER = { ...replicas(1), ...failover("never") };

/** The service runs on n1, and n2 is empty. Jobs run until the test ends them. */
async function running(spec: ServiceSpec) {
  const model = new ModelCluster();
  model.fate = ({ status }) => (status.state === "running" ? "running" : undefined);
  await model.addNode("n1");
  await model.start();
  await model.createService("s", { Name: "s", ...spec });
  await model.run(120);
  await model.addNode("n2");
  await model.run(6);
  const first = model.tasks("s").filter(({ nodeId }) => nodeId === "n1");
  const seconds = (count: number) => model.run(count * 10);
  const isFirst = (task: Task) => first.some(({ id }) => id === task.id);
  return {
    model,
    seconds,
    /** Whether every task of n1 is still wanted. */
    isKept: () => model.tasks("s").filter(isFirst).filter(isWanted).length === first.length,
    others: () => model.tasks("s").filter((task) => !isFirst(task)),
    runningNodes: () =>
      model
        .tasks("s")
        .filter(({ status }) => status.state === "running")
        .map(({ nodeId }) => nodeId),
    /** n1 has been silent for `count` seconds. */
    async silence(count: number) {
      await model.nodeGoesDown("n1");
      await seconds(count - DETECTION_S);
    },
    async back() {
      await model.nodeReturns("n1");
      await seconds(2);
    },
  };
}

async function report(model: ModelCluster, status: Partial<TaskStatus>): Promise<void> {
  await model.store.update((tx) => {
    for (const task of tx.by("task", "node", "n1")) {
      if (task.status.state !== "running") continue;
      const timestampMs = model.clock.now();
      tx.update("task", { ...task, status: { ...task.status, timestampMs, ...status } });
    }
  });
  await model.clock.advance(0);
}

const POWER_CUT = { state: "failed", message: INTERRUPTED } as const;

describe("a silent node's task gets its replacement", () => {
  test.each<[string, ServiceSpec, number]>([
    ["several replicas", replicas(3), 3],
    ["several replicas that only read", { ...replicas(3), ...mount("volume", true) }, 3],
    ["several replicas with a volume", { ...replicas(3), ...mount("volume") }, 16.5],
    ["several replicas with a folder of the host", { ...replicas(3), ...mount("bind") }, 16.5],
    ["one replica", replicas(1), 16.5],
    ["a job", JOB, 16.5],
    ["one replica, skep.failover=3s", { ...replicas(1), ...failover("3s") }, 3],
    ["several replicas, skep.failover=5m", { ...replicas(3), ...failover("5m") }, 301.5],
    ["a label that an old release let pass", { ...replicas(1), ...failover("soon") }, 16.5],
  ])("%s", async (_, spec, afterS) => {
    const { model, others, silence } = await running(spec);
    const since = model.clock.now() - DETECTION_S * 1_000;
    await silence(afterS + 1);
    const delays = others().map(({ meta }) => (meta.createdMs - since) / 1_000);
    expect(delays).toEqual(Array(spec.Mode?.Replicated?.Replicas ?? 1).fill(afterS));
  });

  test("at once when the machine says that it shuts down, unless the task has data", async () => {
    const [plain, database] = [await running(replicas(1)), await running(mount("volume"))];
    for (const { model, seconds } of [plain, database]) {
      await model.nodeGoesDown("n1", DOWN_BECAUSE.shutdown);
      await seconds(1);
    }
    expect([plain.isKept(), plain.others().length]).toEqual([false, 1]);
    expect([database.isKept(), database.others().length]).toEqual([true, 0]);
  });

  test("only after a new leader has given the node time to find it", async () => {
    const { model, others, seconds, silence } = await running(replicas(1));
    await silence(15);
    await model.failOver();
    await seconds(5);
    expect(others()).toEqual([]);
    await seconds(2);
    expect(others()).toHaveLength(1);
  });

  test("also when its service has its whole share of the limit on tasks", async () => {
    const { model, others, silence } = await running(replicas(2));
    model.orchestrator?.hold(new Map([[model.service("s").id, 2]]));
    await model.changeService("s", (spec) => ({ ...spec, ...replicas(9) }));
    await silence(5);
    expect(others().map(({ slot }) => slot)).toEqual([1, 2]);
  });

  test("again when the replacement's node is lost too", async () => {
    const { model, others, seconds, silence } = await running(replicas(2));
    await silence(5);
    await model.addNode("n3");
    await model.nodeGoesDown("n2");
    await seconds(20);
    expect(model.wanted("s")).toEqual(["1:running@1", "2:running@1"]);
    expect(others().map(({ nodeId }) => nodeId)).toEqual(["n2", "n3", "n2", "n3"]);
  });

  test("as often as the restart policy lets a failing one try", async () => {
    const TaskTemplate = { RestartPolicy: { MaxAttempts: 2, Delay: SECOND } };
    const { model, others, isKept, silence } = await running({ ...replicas(1), TaskTemplate });
    model.fate = ({ nodeId }) => (nodeId === "n2" ? "failed" : "running");
    await silence(60);
    expect(others().filter(isWanted)).toEqual([]);
    expect(isKept()).toBe(true);
  });
});

describe("a node that returns", () => {
  describe.each<[string, ServiceSpec]>([
    ["several replicas", replicas(3)],
    ["one replica", replicas(1)],
    ["one replica that fails over at once", { ...replicas(1), ...failover("3s") }],
    ["a job", JOB],
    ["a global service", GLOBAL],
    ["a global job", { Mode: { GlobalJob: {} } }],
  ])("%s", (_, spec) => {
    test.each([5, 15, 18])("keeps its tasks after %i s, and the replacements go", async (gap) => {
      const { isKept, runningNodes, silence, back } = await running(spec);
      const before = runningNodes();
      await silence(gap);
      await back();
      expect(isKept()).toBe(true);
      expect(runningNodes()).toEqual(before);
    });
  });

  test.each<[string, ServiceSpec]>([
    ["several replicas", replicas(3)],
    ["one replica", replicas(1)],
    ["a job", JOB],
  ])("after 30 s loses the tasks that were replaced: %s", async (_, spec) => {
    const { runningNodes, silence, back } = await running(spec);
    const count = runningNodes().length;
    await silence(30);
    await back();
    expect(runningNodes()).toEqual(Array(count).fill("n2"));
  });

  test.each<[string, ServiceSpec]>([
    ["a global service", GLOBAL],
    ["skep.failover=never", NEVER],
    ["a task that must not restart", { TaskTemplate: { RestartPolicy: { Condition: "none" } } }],
    ["a replacement that finds no node", replicas(1)],
  ])("after two days keeps what nothing has replaced: %s", async (_, spec) => {
    const { model, others, isKept, silence, back } = await running(spec);
    await model.changeNode("n2", () => ({ spec: { Availability: "drain" } }));
    await silence(20);
    await model.clock.advance(48 * 3_600_000);
    const now = model.clock.now();
    expect(await model.store.update((tx) => orphanTasks(tx, "n1" as never, now))).toBe(0);
    await back();
    expect(isKept()).toBe(true);
    expect(others().filter(isWanted)).toEqual([]);
  });

  test("never runs a waiting replacement beside the task, even if that was placed first", async () => {
    const { model, others, silence } = await running(mount("bind"));
    await model.changeNode("n2", () => ({ spec: { Availability: "drain" } }));
    await silence(20);
    expect(others().map(({ desiredState }) => desiredState)).toEqual(["ready"]);
  });

  test("stops its task before an update's new one starts there", async () => {
    const { model, others, silence } = await running(mount("bind"));
    await model.changeNode("n2", () => ({ spec: { Availability: "drain" } }));
    await silence(20);
    await model.changeService("s", (spec) => ({ ...spec, TaskTemplate: { ForceUpdate: 1 } }));
    await model.clock.advance(600_000);
    await model.nodeReturns("n1");
    expect(others().filter(isWanted)).toMatchObject([{ desiredState: "ready", specVersion: 2 }]);
  });

  test("without its tasks leaves the replacements running", async () => {
    const { model, others, runningNodes, silence, back } = await running(replicas(2));
    await silence(8);
    await report(model, POWER_CUT);
    await back();
    expect(runningNodes()).toEqual(["n2", "n2"]);
    expect(others()).toHaveLength(2);
  });

  test("with a completed job ends the job's second start", async () => {
    const { model, runningNodes, silence, back } = await running({ ...JOB, ...failover("3s") });
    await silence(8);
    await report(model, { state: "complete" });
    await back();
    expect(runningNodes()).toEqual([]);
    expect(model.wanted("s")).toEqual(["n1:complete@1"]);
  });

  test("gets the update that a global service had meanwhile", async () => {
    const { model, seconds, silence, back } = await running(GLOBAL);
    await silence(5);
    await model.changeService("s", (spec) => ({ ...spec, TaskTemplate: { ForceUpdate: 1 } }));
    await seconds(10);
    expect(model.service("s").updateStatus?.state).toBe("completed");
    await back();
    expect(model.wanted("s").toSorted()).toEqual(["n1:running@2", "n2:running@2"]);
  });
});

describe("skep.failover=never starts no second task", () => {
  const change = (more: ServiceSpec) => (model: ModelCluster) =>
    model.changeService("s", (spec) => ({ ...spec, ...more }));
  const forced = { TaskTemplate: { ForceUpdate: 1 } };

  test.each<[string, (model: ModelCluster) => Promise<unknown>]>([
    ["by itself", async () => {}],
    ["for an update", change(forced)],
    ["for a start-first update", change({ ...forced, UpdateConfig: { Order: "start-first" } })],
    ["for a drain", (model) => model.changeNode("n1", () => ({ spec: { Availability: "drain" } }))],
    ["when the node leaves", (model) => model.nodeGoesDown("n1", DOWN_BECAUSE.left)],
    [
      "for scaling to 0 and back",
      (model) => change(replicas(0))(model).then(() => change(replicas(1))(model)),
    ],
  ])("%s, until the node is removed", async (_, act) => {
    const { model, runningNodes, seconds, silence } = await running(NEVER);
    await silence(5);
    await act(model);
    await model.run(20, 60_000);
    expect(runningNodes()).toEqual(["n1"]);
    await report(model, { state: "orphaned" });
    await model.store.update((tx) => tx.remove("node", "n1"));
    await seconds(2);
    expect(runningNodes()).toEqual(["n2"]);
  });

  test("until the node reports the task's end", async () => {
    const { model, runningNodes, silence, back } = await running(NEVER);
    await silence(60);
    await report(model, POWER_CUT);
    await back();
    expect(runningNodes()).toHaveLength(1);
  });

  test("while a stop takes more than a minute", async () => {
    const { model } = await running(NEVER);
    await change(forced)(model);
    await model.store.update((tx) => {
      const [, next] = model.tasks("s");
      if (next)
        tx.update("task", {
          ...next,
          nodeId: "n2" as never,
          status: { ...next.status, state: "ready" },
        });
    });
    await model.clock.advance(600_000);
    expect(model.tasks("s").map(({ desiredState }) => desiredState)).toEqual(["shutdown", "ready"]);
  });
});

describe("a scheduled run on a lost node", () => {
  // Five seconds after the model's clock starts.
  const HOURLY = { ...JOB, Labels: { "skep.cron": "45 16 * * * *" } };
  const results = (model: ModelCluster) =>
    model.service("s").schedule?.runs.map(({ result }) => result);

  test.each<[string, (model: ModelCluster) => Promise<unknown>]>([
    ["silence", (model) => model.nodeGoesDown("n1")],
    ["a shutdown", (model) => model.nodeGoesDown("n1", DOWN_BECAUSE.shutdown)],
    ["a leave", (model) => model.nodeGoesDown("n1", DOWN_BECAUSE.left)],
    ["a power cut that nobody noticed", (model) => report(model, POWER_CUT)],
    ["the node's removal", (model) => report(model, { state: "orphaned" })],
  ])("is lost and not started twice after %s, and the next tick runs", async (_, lose) => {
    const { model, others, seconds } = await running(HOURLY);
    await lose(model);
    await seconds(30);
    await model.failOver();
    await seconds(10);
    expect([results(model), others()]).toEqual([["lost"], []]);
    await model.clock.advance(3_600_000);
    await seconds(2);
    expect(results(model)).toEqual(["lost", "running"]);
    expect(others().map(({ status }) => status.state)).toEqual(["running"]);
  });

  test("gets its real result when the node returns", async () => {
    const { model, silence, back } = await running(HOURLY);
    await silence(30);
    await back();
    expect(results(model)).toEqual(["running"]);
    await report(model, { state: "complete" });
    expect(results(model)).toEqual(["complete"]);
  });
});

describe("max_attempts", () => {
  const LIMITED = { TaskTemplate: { RestartPolicy: { MaxAttempts: 2, Delay: SECOND } } };
  async function endThrice(...ends: Partial<TaskStatus>[]) {
    const { model, runningNodes, seconds } = await running(LIMITED);
    await model.changeNode("n2", () => ({ spec: { Availability: "drain" } }));
    for (const end of ends) {
      await report(model, end);
      await seconds(3);
    }
    return runningNodes();
  }
  const CRASH = { state: "failed", message: "started" } as const;

  test("is not used up by power cuts", async () => {
    expect(await endThrice(POWER_CUT, POWER_CUT, POWER_CUT)).toEqual(["n1"]);
  });

  test("is not needed to come back from a power cut", async () => {
    expect(await endThrice(CRASH, CRASH, POWER_CUT)).toEqual(["n1"]);
  });

  test("is used up by crashes", async () => {
    expect(await endThrice(CRASH, CRASH, CRASH)).toEqual([]);
  });
});

test.each([1, 2])(
  "a start-first update of %i goes on when a new task's node is lost",
  async (n) => {
    const { model, seconds, runningNodes } = await running(replicas(n));
    await model.changeNode("n1", () => ({ spec: { Availability: "pause" } }));
    model.fate = ({ status, nodeId }) =>
      nodeId === "n2" || status.state === "running" ? status.state : undefined;
    const UpdateConfig = { Order: "start-first" } as const;
    await model.changeService("s", (spec) => ({
      ...spec,
      UpdateConfig,
      TaskTemplate: { ForceUpdate: 1 },
    }));
    await seconds(1);
    await model.addNode("n3");
    await model.nodeGoesDown("n2");
    await seconds(30);
    expect(model.service("s").updateStatus?.state).toBe("completed");
    expect(runningNodes()).toEqual(Array(n).fill("n3"));
  },
);

test("scaling down takes the replicas that can't be reached", async () => {
  const { model, seconds, silence } = await running({ ...replicas(1), ...failover("5m") });
  await model.changeNode("n1", () => ({ spec: { Availability: "pause" } }));
  await model.changeService("s", (spec) => ({ ...spec, ...replicas(2) }));
  await seconds(1);
  await silence(5);
  await model.changeService("s", (spec) => ({ ...spec, ...replicas(1) }));
  expect(model.wanted("s")).toEqual(["2:running@2"]);
});

test.each<[ServiceSpec, string]>([
  [replicas(2), "node n1 is down; unless it returns, another task takes over"],
  [replicas(1), "node n1 is down; unless it returns, another task takes over after 15 s"],
  [
    { ...mount("volume"), Labels: { "skep.volume": "home" } },
    "node n1 is down; the task's data are there, so it waits (`skep volume ls`)",
  ],
  [GLOBAL, "node n1 is down; the task waits for it"],
  [
    NEVER,
    "node n1 is down, and with skep.failover=never nothing replaces the task; if the machine is off: docker node rm n1",
  ],
])("the task's error says what happens next: %j", async (spec, err) => {
  const { model, silence } = await running(spec);
  await silence(4);
  const task = model.tasks("s").find(({ nodeId }) => nodeId === "n1") as Task;
  expect(model.store.view((tx) => absenceExplainer(tx)(task)).status.err).toBe(err);
});

test.each([
  ["start-first", "pending"],
  ["start-first", "starting"],
  ["stop-first", "pending"],
  ["stop-first", "starting"],
] as const)("a %s update in a gap keeps a task whose stand-in is %s", async (Order, state) => {
  const spec = { ...replicas(2), UpdateConfig: { Order, Parallelism: 0 } };
  const { model, silence, seconds, isKept, back } = await running(spec);
  model.schedules = state !== "pending";
  // Neither a stand-in nor a new task gets to run.
  model.fate = ({ specVersion, status }) => {
    const last = specVersion === 1 ? "starting" : "preparing";
    return status.state === last ? last : undefined;
  };
  await silence(4);
  await model.changeService("s", (one) => ({
    ...one,
    TaskTemplate: { ContainerSpec: { Image: "web:2" } },
  }));
  await seconds(2);
  expect(isKept()).toBe(true);
  await back();
  expect(isKept()).toBe(true);
  model.schedules = true;
  model.fate = () => undefined;
  await seconds(10);
  expect(model.wanted("s")).toEqual(["1:running@2", "2:running@2"]);
});

describe("a stop-first rollback to the spec of a task whose node is down", () => {
  const image = (Image: string) => (spec) => ({
    ...spec,
    TaskTemplate: { ContainerSpec: { Image } },
  });

  /** The task of the second spec gets no node, and later ones never become healthy. */
  async function rolledBack() {
    const spec = { ...replicas(1), ...failover("3s"), UpdateConfig: { Order: "start-first" } };
    const scene = await running(image("web:1")(spec));
    const { model, silence, seconds } = scene;
    model.fate = ({ status: { state } }) =>
      ["running", "starting"].includes(state) ? state : undefined;
    model.schedules = false;
    await model.changeNode("n1", () => ({ spec: { Availability: "pause" } }));
    await model.changeService("s", image("web:2"));
    await seconds(1);
    await silence(4);
    await model.changeService("s", (one) => ({ ...image("web:1")(one), UpdateConfig: {} }));
    await seconds(1);
    model.schedules = true;
    return scene;
  }

  test("keeps that task until another one runs", async () => {
    const { model, seconds, isKept } = await rolledBack();
    await seconds(40);
    expect(isKept()).toBe(true);
    expect(model.wanted("s")).toEqual(["1:running@1", "1:starting@3"]);
    model.fate = () => undefined;
    await seconds(2);
    expect(model.wanted("s")).toEqual(["1:running@3"]);
  });

  test("keeps it for good if the node returns before that", async () => {
    const { model, seconds, back } = await rolledBack();
    await seconds(40);
    await back();
    expect(model.wanted("s")).toEqual(["1:running@1"]);
  });
});

test("a task that fits the spec again does not stop for its successor in a gap", async () => {
  const { model, seconds, isKept } = await running(replicas(1));
  const place = (Constraints: string[]) =>
    model.changeService("s", (spec) => ({ ...spec, TaskTemplate: { Placement: { Constraints } } }));
  let last = "preparing";
  model.fate = ({ status: { state } }) => ([last, "running"].includes(state) ? state : undefined);
  await model.changeNode("n1", () => ({ spec: { Availability: "pause" } }));
  await place(["node.id!=n1"]);
  await seconds(1);
  expect(model.wanted("s")).toEqual(["1:running@1", "1:preparing@2"]);
  await model.nodeGoesDown("n1");
  await place([]);
  last = "starting";
  await seconds(40);
  expect(isKept()).toBe(true);
  expect(model.wanted("s")).toEqual(["1:running@1", "1:starting@3"]);
  model.fate = () => undefined;
  await seconds(2);
  expect(model.wanted("s")).toEqual(["1:running@3"]);
});
