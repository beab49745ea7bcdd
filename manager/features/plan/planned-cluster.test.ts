import { describe, expect, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type {
  PlannedService,
  PlanReport,
  WhyReport,
} from "../../../shared/domain/api/plan-report.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { node, revision, service, task } from "../../../test/lib/objects.ts";
import type { PlanQuestion } from "../../api/ports.ts";
import type { ApiAnswer } from "../../api/route.ts";
import { clusterForTest, NODE_ID, nodeForTest } from "../../gateway/testing/gateway.ts";
import { FEATURES } from "../../process/features.ts";
import type { StateImage } from "../../raft/consensus.ts";
import type { RaftStore } from "../../store/store.ts";
import { storeForTest } from "../../store/testing.ts";
import { PlannedCluster } from "./planned-cluster-driver.ts";

const NOW = 1_700_000_000_000;

async function* chunksOf(image: StateImage): AsyncGenerator<Uint8Array> {
  yield* image.chunks();
}

interface Given {
  readonly nodes?: readonly Node[];
  readonly services?: readonly Service[];
  readonly tasks?: readonly Task[];
}

async function storeOf({ nodes = [], services = [], tasks = [] }: Given): Promise<RaftStore> {
  const { store } = storeForTest();
  await store.update((tx) => {
    const spec = { Name: "default", CAConfig: { SigningCAKey: "PRIVATE" } };
    tx.create("cluster", { ...clusterForTest(), spec });
    tx.create("node", nodeForTest(NODE_ID, { spec: { Role: "manager", Availability: "drain" } }));
    for (const one of nodes) tx.create("node", one);
    for (const one of services) {
      tx.create("service", one);
      tx.create("specRevision", revision(one));
    }
    for (const one of tasks) tx.create("task", one);
  });
  return store;
}

function openPlan(store: RaftStore): Promise<PlannedCluster> {
  const image = store.image();
  const origin = { now: NOW, index: image.index, raftId: 1, nodeId: NODE_ID, members: [] };
  return PlannedCluster.open({ ...origin, hostNetworks: [] }, chunksOf(image), FEATURES);
}

const call = (method: string, url: string, body?: object): PlanQuestion => ({
  ...{ kind: "request", caller: SKEPD, method, url, registryAuth: undefined },
  body: new TextEncoder().encode(body === undefined ? "" : JSON.stringify(body)),
});

// biome-ignore lint/suspicious/noExplicitAny: tests read documents of every shape
function bodyOf(answer: ApiAnswer): any {
  if (answer.kind === "empty") return undefined;
  if (answer.kind !== "json") throw new Error(`an answer of the kind ${answer.kind}`);
  if (answer.status >= 400) throw new Error(JSON.stringify(answer.value));
  return answer.value;
}

async function reportOf(plan: PlannedCluster): Promise<PlanReport> {
  return bodyOf(await plan.ask({ kind: "report", caller: SKEPD })) as PlanReport;
}

const web = (change: ServiceSpec = {}): ServiceSpec => ({
  Name: "web",
  TaskTemplate: { ContainerSpec: { Image: "app:1", Env: ["MODE=a"] } },
  Mode: { Replicated: { Replicas: 3 } },
  ...change,
});

const WORKERS = ["a", "b", "c"].map((id) => node(id));

describe("a plan", () => {
  test("shows a new service with its tasks' nodes, and changes nothing", async () => {
    const store = await storeOf({ nodes: WORKERS });
    const before = [...store.image().chunks()];
    const plan = await openPlan(store);
    bodyOf(await plan.ask(call("POST", "/v1.44/services/create", web())));
    const { Objects, Finished } = await reportOf(plan);
    expect(Finished).toBe(true);
    expect(Objects).toHaveLength(1);
    expect(Objects[0]).toMatchObject({ Kind: "service", Name: "web", Action: "create" });
    const { Tasks, Started, Waiting } = Objects[0] as PlannedService;
    expect(Started).toBe(3);
    expect(Waiting).toEqual([]);
    expect(Tasks.map(({ Name }) => Name)).toEqual(["web.1", "web.2", "web.3"]);
    expect(Tasks.map(({ To }) => To).sort()).toEqual(["host-a", "host-b", "host-c"]);
    expect([...store.image().chunks()]).toEqual(before);
    plan.close();
  });

  test("shows a whole stack and its rollback, without a secret's data", async () => {
    const plan = await openPlan(await storeOf({ nodes: WORKERS }));
    const Secrets = [{ SecretName: "key", File: { Name: "key" } }];
    const Services = [web({ TaskTemplate: { ContainerSpec: { Image: "app:1", Secrets } } })];
    for (const Data of ["Zmlyc3Q=", "bmV4dA=="]) {
      const Spec = {
        Services,
        Secrets: [{ Name: "key", Data }],
        Configs: [{ Name: "site", Data }],
      };
      bodyOf(await plan.ask(call("POST", "/skep/v1/stacks/shop/deploy", { Spec })));
    }
    expect(bodyOf(await plan.ask(call("POST", "/skep/v1/stacks/shop/rollback"))).To).toBe(1);
    const { Objects } = await reportOf(plan);
    expect(Objects).toMatchObject([{ Name: "key" }, { Name: "site" }, { Name: "web", Started: 3 }]);
    expect(JSON.stringify(Objects)).not.toMatch(/Zmlyc3Q|bmV4dA|"first|"next/);
    plan.close();
  });

  test("answers with a long list of tasks as one value", async () => {
    const plan = await openPlan(await storeOf({ nodes: WORKERS }));
    const spec = web({ Mode: { Replicated: { Replicas: 450 } } });
    bodyOf(await plan.ask(call("POST", "/services/create", spec)));
    expect(bodyOf(await plan.ask(call("GET", "/tasks")))).toHaveLength(450);
    plan.close();
  });

  test("follows an update to its end, and names the changed fields", async () => {
    const running = ["a", "b", "c"].map((nodeId, at) =>
      task(`t${at}`, "web", { nodeId, slot: at + 1, state: "running" }),
    );
    const spec = web({ UpdateConfig: { Parallelism: 1, Delay: 3_600e9 } });
    const store = await storeOf({
      nodes: WORKERS,
      services: [service("web", spec)],
      tasks: running,
    });
    const plan = await openPlan(store);
    const found = bodyOf(await plan.ask(call("GET", "/services/web")));
    const TaskTemplate = { ContainerSpec: { Image: "app:2", Env: ["MODE=b"] } };
    const next = { ...spec, TaskTemplate, Mode: { Replicated: { Replicas: 4 } } };
    const url = `/services/web/update?version=${found.Version.Index}`;
    bodyOf(await plan.ask(call("POST", url, next)));
    const [change] = (await reportOf(plan)).Objects as readonly PlannedService[];
    expect(change).toMatchObject({ Action: "update", Replaced: 3, Started: 1, Stopped: 0 });
    expect(change?.Changes).toEqual([
      { Field: "Mode.Replicated.Replicas", From: 3, To: 4 },
      {
        Field: "TaskTemplate.ContainerSpec.Env.MODE",
        From: "[hidden]",
        To: "[hidden]",
        IsPrivate: true,
      },
      { Field: "TaskTemplate.ContainerSpec.Image", From: "app:1", To: "app:2" },
    ]);
    // The client's wait ends.
    const after = bodyOf(await plan.ask(call("GET", "/services/web")));
    expect(after.UpdateStatus.State).toBe("completed");
    plan.close();
  });

  test("says which tasks would not fit, and why for each node", async () => {
    const store = await storeOf({ nodes: [node("a", { nanoCpus: 2e9 }), node("b")] });
    const plan = await openPlan(store);
    const Resources = { Reservations: { NanoCPUs: 3e9 } };
    const spec = web({ TaskTemplate: { ContainerSpec: { Image: "app" }, Resources } });
    bodyOf(await plan.ask(call("POST", "/services/create", spec)));
    const [change] = (await reportOf(plan)).Objects as readonly PlannedService[];
    expect(change?.Waiting).toMatchObject([
      {
        Tasks: ["web.2", "web.3"],
        Count: 2,
        Reason:
          "no suitable node (insufficient resources on 2 nodes; 1 node not available for new tasks)",
      },
    ]);
    const refusals = change?.Waiting[0]?.Nodes?.map(({ Node, Refusal }) => [Node, Refusal]);
    expect(refusals).toEqual(
      expect.arrayContaining([
        ["host-a", "3 CPUs needed, 2 free"],
        ["host-b", "3 CPUs needed, 1 free"],
        [`host-${NODE_ID}`, "its availability is drain"],
      ]),
    );
    plan.close();
  });

  test("shows nothing for an unchanged service, and no secret's data", async () => {
    const store = await storeOf({ nodes: WORKERS, services: [service("web", web())] });
    const plan = await openPlan(store);
    const { Version, Spec } = bodyOf(await plan.ask(call("GET", "/services/web")));
    bodyOf(await plan.ask(call("POST", `/services/web/update?version=${Version.Index}`, Spec)));
    expect(await reportOf(plan)).toEqual({ Objects: [], Finished: true });
    const Data = Buffer.from("swordfish").toString("base64");
    bodyOf(await plan.ask(call("POST", "/secrets/create", { Name: "key", Data })));
    const report = await reportOf(plan);
    expect(report.Objects).toMatchObject([{ Kind: "secret", Name: "key", Action: "create" }]);
    expect(JSON.stringify(report)).not.toContain(Data);
    const swarm = bodyOf(await plan.ask(call("GET", "/swarm")));
    const spec = { ...swarm.Spec, TaskDefaults: { LogDriver: { Name: "syslog" } } };
    await plan.ask(call("POST", `/swarm/update?version=${swarm.Version.Index}`, spec));
    const { Objects } = await reportOf(plan);
    expect(Objects.at(-1)?.Changes).toEqual([
      { Field: "TaskDefaults.LogDriver.Name", To: "syslog" },
    ]);
    plan.close();
  });

  test("ends with jobs that run every minute", async () => {
    const job = web({ Labels: { "skep.cron": "* * * * *" }, Mode: { ReplicatedJob: {} } });
    const plan = await openPlan(await storeOf({ nodes: WORKERS }));
    bodyOf(await plan.ask(call("POST", "/services/create", job)));
    bodyOf(await plan.ask(call("POST", "/services/create", web({ Name: "other" }))));
    const { Objects, Finished } = await reportOf(plan);
    expect(Objects).toMatchObject([
      { Name: "other", Started: 3 },
      { Name: "web", Started: 0 },
    ]);
    expect(Finished).toBe(true);
    plan.close();
  });

  test.each([
    ["stops at a canary that waits for a user", {}, { Replaced: 1, Left: 2 }],
    ["follows a canary", { "skep.update.canary.wait": "1h" }, { Replaced: 3, Left: 0 }],
  ])("%s", async (_, labels, expected) => {
    const spec = web({ Labels: { "skep.update.canary": "1", ...labels } });
    const tasks = [1, 2, 3].map((slot) =>
      task(`t${slot}`, "web", { nodeId: "a", slot, state: "running" }),
    );
    const services = [service("web", spec)];
    const plan = await openPlan(await storeOf({ nodes: WORKERS, services, tasks }));
    const { Version } = bodyOf(await plan.ask(call("GET", "/services/web")));
    const next = { ...spec, TaskTemplate: { ContainerSpec: { Image: "app:2" } } };
    bodyOf(await plan.ask(call("POST", `/services/web/update?version=${Version.Index}`, next)));
    // For the docker CLI, a pause is a failure.
    const after = bodyOf(await plan.ask(call("GET", "/services/web")));
    expect(after.UpdateStatus.State).toBe("completed");
    expect((await reportOf(plan)).Objects).toMatchObject([expected]);
    plan.close();
  });

  test("ends the services whose end others wait for", async () => {
    const TaskTemplate = {
      ContainerSpec: { Image: "app" },
      RestartPolicy: { Condition: "on-failure" as const },
    };
    const Mode = { Replicated: { Replicas: 1 } };
    const plan = await openPlan(await storeOf({ nodes: WORKERS }));
    const after = web({ Labels: { "skep.after": "Migrate:completed" } });
    const migrate = web({ Name: "migrate", TaskTemplate, Mode });
    bodyOf(await plan.ask(call("POST", "/services/create", after)));
    const [{ Waiting: waiting }] = (await reportOf(plan)).Objects as [PlannedService];
    // No node is to blame.
    expect(waiting).toEqual([
      { Tasks: ["web.1", "web.2", "web.3"], Count: 3, Reason: "waits for Migrate: completed" },
    ]);
    bodyOf(await plan.ask(call("POST", "/services/create", migrate)));
    expect((await reportOf(plan)).Objects).toMatchObject([
      { Name: "migrate", Started: 1, Waiting: [] },
      { Name: "web", Started: 3, Waiting: [] },
    ]);
    plan.close();
  });

  test("moves what a rebalance moves by itself after a node came back", async () => {
    const tasks = [1, 2].map((slot) =>
      task(`t${slot}`, "web", { nodeId: "a", slot, state: "running" }),
    );
    const Mode = { Replicated: { Replicas: 2 } };
    const auto = service("web", web({ Labels: { "skep.rebalance": "auto" }, Mode }));
    const nodes = [node("a"), node("b", { availability: "pause" })];
    const plan = await openPlan(await storeOf({ nodes, services: [auto], tasks }));
    const { Version, Spec } = bodyOf(await plan.ask(call("GET", "/nodes/b")));
    const url = `/nodes/b/update?version=${Version.Index}`;
    bodyOf(await plan.ask(call("POST", url, { ...Spec, Availability: "active" })));
    expect((await reportOf(plan)).Objects).toMatchObject([
      { Kind: "service", Action: "none", Replaced: 1 },
      { Kind: "node" },
    ]);
    plan.close();
  });

  test("moves the tasks of a drained node", async () => {
    const tasks = [task("t", "web", { nodeId: "a", state: "running" })];
    const one = service("web", web({ Mode: { Replicated: { Replicas: 1 } } }));
    const store = await storeOf({ nodes: WORKERS.slice(0, 2), services: [one], tasks });
    const plan = await openPlan(store);
    const { Version, Spec } = bodyOf(await plan.ask(call("GET", "/nodes/a")));
    const url = `/nodes/a/update?version=${Version.Index}`;
    await plan.ask(call("POST", url, { ...Spec, Availability: "drain" }));
    const { Objects } = await reportOf(plan);
    expect(Objects).toMatchObject([
      { Kind: "service", Action: "none", Tasks: [{ From: "host-a", To: "host-b" }] },
      { Kind: "node", Changes: [{ Field: "Availability", From: "active", To: "drain" }] },
    ]);
    plan.close();
  });
});

test("why names each node's reason, and the slot's earlier tasks", async () => {
  const constraint = { Placement: { Constraints: ["node.labels.disk==ssd"] } };
  const TaskTemplate = { ContainerSpec: { Image: "app" }, ...constraint };
  const store = await storeOf({
    nodes: [node("a", { labels: { disk: "ssd" } }), node("b")],
    services: [service("web", web({ TaskTemplate }))],
    tasks: [
      task("t1", "web", { nodeId: "a", state: "failed", desired: "shutdown", err: "exit 1" }),
      task("t2", "web", { nodeId: "a", state: "running" }),
    ],
  });
  const plan = await openPlan(store);
  const why = bodyOf(await plan.ask({ kind: "why", caller: SKEPD, name: "web.1" })) as WhyReport;
  expect(why).toMatchObject({ Name: "web.1", Kind: "task", Running: 1, Waiting: [] });
  expect(why.Nodes?.map(({ Node, Refusal }) => [Node, Refusal])).toEqual([
    ["host-a", undefined],
    ["host-b", "node.labels.disk==ssd is not true of it"],
    [`host-${NODE_ID}`, "its availability is drain"],
  ]);
  expect(why.Tasks.map(({ State, Err }) => [State, Err])).toEqual([
    ["failed", "exit 1"],
    ["running", undefined],
  ]);
  const unknown = await plan.ask({ kind: "why", caller: SKEPD, name: "nobody" });
  expect(unknown).toMatchObject({ status: 404 });
  plan.close();
});

test("why ignores how a job's earlier runs ended", async () => {
  const spec = web({ Name: "backup", Mode: { ReplicatedJob: {} } });
  const ended = (id: string, state: Task["status"]["state"], jobIteration: number): Task => ({
    ...task(id, "backup", { nodeId: "a", state, desired: "complete", err: "exit 1" }),
    jobIteration,
  });
  const store = await storeOf({
    nodes: [node("a")],
    services: [{ ...service("backup", spec), jobIteration: 1 }],
    tasks: [ended("t1", "failed", 0), ended("t2", "complete", 1)],
  });
  const plan = await openPlan(store);
  const why = bodyOf(await plan.ask({ kind: "why", caller: SKEPD, name: "backup" }));
  expect(why).toMatchObject({ Running: 1, Wanted: 1, Waiting: [] });
  plan.close();
});

test.each(["agent.host-a", "agent.a", "agent.a.t1"])(
  "why knows a global task as %s",
  async (name) => {
    const store = await storeOf({
      nodes: [node("a")],
      services: [service("agent", web({ Name: "agent", Mode: { Global: {} } }))],
      tasks: [task("t1", "agent", { slot: 0, nodeId: "a", state: "running" })],
    });
    const plan = await openPlan(store);
    const why = bodyOf(await plan.ask({ kind: "why", caller: SKEPD, name }));
    expect(why).toMatchObject({ Name: "agent.host-a", Kind: "task", Running: 1 });
    plan.close();
  },
);
