/** Sends requests to a plan, which runs the managers' own gateway, control and duties. */

import { expect, onTestFinished, test } from "vitest";
import { SKEPD } from "../../shared/domain/api/api-caller.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { node } from "../../test/lib/objects.ts";
import { PlannedCluster } from "../features/plan/planned-cluster-driver.ts";
import { FEATURES } from "../process/features.ts";
import { replicated, SMALL_HEAP, type Stored, worldOf } from "./testing.ts";

const LIMIT = "/skep/v1/task-limit";

interface Answer {
  readonly status: number;
  readonly value: Record<string, unknown>;
}

async function clusterOf(stored: Stored) {
  const image = (await worldOf(stored)).store.image();
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* image.chunks();
  }
  const origin = { now: 1e12, index: image.index, raftId: 1, nodeId: "m" as NodeId, members: [] };
  const plan = await PlannedCluster.open(
    { ...origin, hostNetworks: [], memory: SMALL_HEAP },
    chunks(),
    FEATURES,
  );
  onTestFinished(() => plan.close());
  const call = async (method: string, url: string, document?: object): Promise<Answer> => {
    const body = new TextEncoder().encode(JSON.stringify(document) ?? "");
    const answer = await plan.ask({
      kind: "request",
      caller: SKEPD,
      method,
      url,
      body,
      registryAuth: "",
    });
    return JSON.parse(JSON.stringify(answer));
  };
  const specOf = (Name: string, spec: ServiceSpec): ServiceSpec => ({
    Name,
    ...spec,
    TaskTemplate: { ContainerSpec: { Image: "app" }, ...spec.TaskTemplate },
  });
  return {
    plan,
    call,
    create: (name: string, spec: ServiceSpec) =>
      call("POST", "/services/create", specOf(name, spec)),
    async update(name: string, spec: ServiceSpec, query = ""): Promise<Answer> {
      const { Index } = (await call("GET", `/services/${name}`)).value["Version"] as { Index: 0 };
      return call("POST", `/services/${name}/update?version=${Index}${query}`, specOf(name, spec));
    },
  };
}

const replicas = (Replicas: number): ServiceSpec => ({ Mode: { Replicated: { Replicas } } });
const refusal = (text: string): object => ({
  status: 400,
  value: { message: expect.stringContaining(text) },
});
const WORKERS = ["a", "b", "c"].map((id) => node(id));

test("refuses a million replicas with the limit and the ways out, and changes nothing", async () => {
  const { plan, update } = await clusterOf({
    services: [replicated("web", 2), replicated("db", 1)],
  });
  expect(await update("web", replicas(1e6))).toMatchObject(
    refusal(
      "Mode.Replicated.Replicas: 1000000: expected at most 999, because the cluster's limit is " +
        "1000 tasks (for the 112 MiB of heap on host-m) and other services ask for 1 (db: 1). Ask " +
        "for fewer tasks, give the managers more memory, or raise the limit with `skep settings set task-limit",
    ),
  );
  expect(await plan.ask({ kind: "report", caller: SKEPD })).toMatchObject({
    value: { Objects: [] },
  });
});

test.each<[string, NonNullable<ServiceSpec["Mode"]>]>([
  ["Mode.Replicated.Replicas: 3:", { Replicated: { Replicas: 3 } }],
  ["Mode.ReplicatedJob.MaxConcurrent: 3:", { ReplicatedJob: { MaxConcurrent: 3 } }],
  ["Mode.ReplicatedJob.TotalCompletions: 3:", { ReplicatedJob: { TotalCompletions: 3 } }],
  ["Mode.Global: 4 tasks, one on each node:", { Global: {} }],
  ["Mode.GlobalJob: 4 tasks, one on each node:", { GlobalJob: {} }],
])("refuses %s", async (text, Mode) => {
  const { create } = await clusterOf({ maxTasks: 2, nodes: WORKERS });
  expect(await create("web", { Mode })).toMatchObject(refusal(`${text} expected at most 2,`));
});

test("counts only the tasks that a job or a global service can get", async () => {
  const { create, update } = await clusterOf({ maxTasks: 3, nodes: WORKERS });
  const job = { Mode: { ReplicatedJob: { MaxConcurrent: 1e6, TotalCompletions: 2 } } };
  expect((await create("job", job)).status).toBe(201);
  const TaskTemplate = { Placement: { Constraints: ["node.hostname==host-a"] } };
  expect((await create("agent", { Mode: { Global: {} }, TaskTemplate })).status).toBe(201);
  expect(await update("agent", { Mode: { Global: {} } })).toMatchObject(refusal("Mode.Global: 4"));
});

test("adds services up, to the limit exactly", async () => {
  const { create } = await clusterOf({ maxTasks: 10 });
  for (const name of ["a", "b"]) expect((await create(name, replicas(5))).status).toBe(201);
  expect(await create("c", replicas(1))).toMatchObject(refusal("1: expected at most 0,"));
  expect((await create("c", replicas(0))).status).toBe(201);
});

test("above the limit, accepts every change but a raise, also by a rollback", async () => {
  const { call, update } = await clusterOf({ maxTasks: 10, services: [replicated("web", 1e6)] });
  expect((await update("web", { ...replicas(1e6), Labels: { a: "b" } })).status).toBe(200);
  expect((await call("POST", "/skep/v1/services/web/restart")).status).toBeLessThan(300);
  expect((await update("web", replicas(500))).status).toBe(200);
  expect(await update("web", replicas(501))).toMatchObject(refusal("501: expected at most 500,"));
  expect(await update("web", replicas(500), "&rollback=previous")).toMatchObject(
    refusal("Mode.Replicated.Replicas: 1000000:"),
  );
});

test("sets the limit, warns of one that memory does not hold, and goes back", async () => {
  const { call } = await clusterOf({ services: [replicated("web", 5)] });
  const set = async (MaxTasks: number) => (await call("POST", LIMIT, { MaxTasks })).value;
  expect(await set(2_000)).toMatchObject({
    MaxTasks: 2_000,
    Source: "set",
    Warnings: [expect.stringContaining("above the 1000 that fit the 112 MiB of heap on host-m")],
  });
  const Warnings = [expect.stringContaining("web asks for 5 tasks and gets no new ones beyond 3")];
  expect(await set(3)).toMatchObject({ MaxTasks: 3, Tasks: 5, Warnings });
  expect((await call("GET", "/skep/v1/swarm-info")).value).toMatchObject({
    Warnings: expect.arrayContaining(Warnings),
  });
  expect(await set(0)).toMatchObject({ MaxTasks: 1_000, Source: "memory", Warnings: [] });
});

test.each([{}, { MaxTasks: -1 }, { MaxTasks: 1.5 }, { MaxTasks: "many" }, { MaxTasks: 1e30 }])(
  "refuses the limit %j",
  async (body) => {
    const { call } = await clusterOf({});
    expect(await call("POST", LIMIT, body)).toMatchObject(refusal("MaxTasks: "));
  },
);
