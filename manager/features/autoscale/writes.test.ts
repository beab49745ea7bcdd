/** What clients may do to a service with `skep.scale`, through the leader's writes. */
import { describe, expect, test } from "vitest";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { StackResult } from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { updateRequest } from "../../api/requests.ts";
import { renderService } from "../../gateway/render-service.ts";
import { gatewayForTest } from "../../gateway/testing/gateway.ts";
import { FEATURES } from "../../process/features.ts";
import { historyOfStack } from "../stacks/versions.ts";
import { policyOf } from "./policy.ts";

const { signal } = new AbortController();
const SCALED = { "skep.scale": "2..20", "skep.scale.cpu": "0.5" };
const REDIS = {
  "skep.scale": "0..5",
  "skep.scale.redis": "jobs",
  "skep.scale.redis.url": "redis://192.0.2.9",
  "skep.scale.redis.target": "5",
};

function web(
  Labels: Record<string, string> = SCALED,
  more: ServiceSpec = {},
  Image = "web:1",
): ServiceSpec {
  const ContainerSpec = { Image, ...more.TaskTemplate?.ContainerSpec };
  return {
    Name: "s_web",
    Mode: { Replicated: {} },
    ...more,
    Labels: { [STACK_LABEL]: "s", ...Labels },
    TaskTemplate: { ...more.TaskTemplate, ContainerSpec },
  };
}
const replicas = (Replicas: number): ServiceSpec => ({ Mode: { Replicated: { Replicas } } });
const mounting = (Source: string): ServiceSpec => ({
  TaskTemplate: { ContainerSpec: { Mounts: [{ Type: "volume", Source, Target: "/d" }] } },
});

async function cluster() {
  const { store, control } = await gatewayForTest(FEATURES);
  const { writes } = control;
  const stored = (): Service => store.view((tx) => [...tx.all("service")][0] as Service);
  const shown = () =>
    renderService(stored(), { insertDefaults: false }) as Record<
      "Spec" | "PreviousSpec",
      ServiceSpec
    >;
  const onCluster = async (action: string, given: object) => {
    const request = { action, subject: "s", argumentsJson: jsonBytes(given) };
    return (await writes.actOnCluster(request, signal)).answerJson;
  };
  return {
    store,
    writes,
    stored,
    shown,
    onCluster,
    count: () => wantedReplicas(stored()),
    create: (spec: ServiceSpec) =>
      writes.create(
        { kind: "service", specJson: jsonBytes(spec), registryAuth: new Uint8Array() },
        signal,
      ),
    update: async (spec: ServiceSpec, more: object = {}) => {
      const { id, meta } = stored();
      const request = { id, versionIndex: meta.versionIndex, specJson: jsonBytes(spec), ...more };
      return (await writes.update(updateRequest({ kind: "service", ...request }), signal)).warnings;
    },
    deploy: async (spec: ServiceSpec): Promise<StackResult> =>
      JSON.parse(
        Buffer.from(await onCluster("deploy-stack", { Spec: { Services: [spec] } })).toString(),
      ),
    act: (action: string, given: object = {}) =>
      writes.actOnService(
        { serviceId: stored().id, action, argumentsJson: jsonBytes(given), client: "" },
        signal,
      ),
    step: (to: number) =>
      store.update((tx) => {
        const scale = { replicas: to, isPinned: false, sinceMs: 1, reason: "load" };
        tx.update("service", { ...stored(), scale });
      }),
  };
}

async function atEight(spec = web()) {
  const one = await cluster();
  await one.deploy(spec);
  await one.step(8);
  return one;
}

describe("refuses", () => {
  const limit = { TaskTemplate: { Resources: { Limits: { NanoCPUs: 1e9 } } } };
  test.each<[Record<string, string>, ServiceSpec, string]>([
    [{ ...SCALED, "skep.scale": "20..2" }, {}, "write 2..20"],
    [{ ...SCALED, "skep.scale": "5" }, {}, "write both ends, like 1..5"],
    [{ ...SCALED, "skep.scale": "0..0" }, {}, "skep autoscale pin"],
    [{ ...SCALED, "skep.scale": "-1..5" }, {}, "like 2..20"],
    [{ ...SCALED, "skep.scale": "0..5" }, {}, "nothing would wake the service"],
    [{ "skep.scale": "1..5" }, {}, "expected a signal too"],
    [{ "skep.scale.cpu": "0.5" }, {}, "expected the label skep.scale too"],
    [{ ...SCALED, "skep.scale.cpu": "70%" }, {}, "expected --reserve-cpu or --limit-cpu"],
    [{ ...SCALED, "skep.scale.memory": "70%" }, limit, "expected --reserve-memory"],
    [{ ...SCALED, "skep.scale.cpu": "70" }, limit, "write 70%"],
    [{ ...SCALED, "skep.scale.memory": "70" }, {}, "write 70%"],
    [{ ...SCALED, "skep.scale.memory": "256" }, {}, "write 256m"],
    [{ ...SCALED, "skep.scale.cpu": "95%" }, limit, "at most 90% of the limit"],
    [{ ...SCALED, "skep.scale.cpu": "0%" }, limit, "like 70%"],
    [{ ...SCALED, "skep.scale.requests": "5" }, {}, "expected the label skep.http too"],
    [{ ...SCALED, "skep.scale.promql": "up" }, {}, "like skep.scale.promql.url=http://"],
    [{ ...REDIS, "skep.scale.redis.target": "0" }, {}, "a number above 0"],
    [{ ...REDIS, "skep.scale.redis": "redis://queue" }, {}, "goes in skep.scale.redis.url"],
    [{ ...REDIS, "skep.scale.redis.url": "redis://:pw@queue" }, {}, "no place for a password"],
    [{ ...REDIS, "skep.scale.redis.url": "http://queue" }, {}, "like redis://queue:6379/0"],
    [{ ...REDIS, "skep.scale.redis.url": "redis://queue:70000" }, {}, "like redis://queue:6379/0"],
    [{ ...REDIS, "skep.scale.redis.secret": "pw" }, {}, "expected a secret that exists"],
    [{ ...REDIS, "skep.scale.redis": " , " }, {}, "expected a key"],
    [{ ...REDIS, "skep.scale.queue": "mail" }, {}, "like bullmq:mail"],
    [{ ...REDIS, "skep.scale.queue": "rq:a,resque:b" }, {}, "like bullmq:mail"],
    [{ ...REDIS, "skep.scale.queue": "bullmq:mail:wait" }, {}, "like bullmq:mail"],
    [
      { ...REDIS, "skep.scale.queue.prefix": "shop" },
      {},
      "expected the label skep.scale.queue too",
    ],
    [
      { "skep.scale": "0..3", "skep.scale.queue": "rq:a" },
      {},
      "like skep.scale.redis.url=redis://",
    ],
    [SCALED, { Mode: { Global: {} } }, "a global service has one task on each node"],
    [SCALED, { Mode: { ReplicatedJob: {} } }, "a job runs to its end"],
    [SCALED, mounting("data"), "volume data has its home on one node"],
    [{ ...SCALED, "skep.address": "net=10.0.0.9" }, {}, "expected at most 1 replica, not 20"],
  ])("%j with %j", async (labels, more, message) => {
    const { create, stored } = await cluster();
    const refusal = create(web(labels, more));
    await expect(refusal).rejects.toThrow(message);
    await expect(refusal).rejects.toThrow('Labels["skep.');
    expect(stored()).toBeUndefined();
  });

  test("the removal of a secret that only a label names, also without its stack's prefix", async () => {
    const { store, writes, create, update } = await cluster();
    const specJson = jsonBytes({ Name: "s_pw", Data: "c2VzYW1l" });
    await writes.create({ kind: "secret", specJson, registryAuth: new Uint8Array() }, signal);
    const secrets = () => store.view((tx) => [...tx.all("secret")]);
    const remove = () => writes.remove({ kind: "secret", id: secrets()[0].id }, signal);
    await create(web({ ...REDIS, "skep.scale.redis.secret": "pw" }));
    await expect(remove()).rejects.toThrow("'s_pw' is in use by the following service: s_web");
    await update(web(REDIS));
    await remove();
    expect(secrets()).toEqual([]);
  });

  test("a maximum above the limit on tasks, and such a pin", async () => {
    const { create, onCluster, act } = await cluster();
    await onCluster("task-limit", { MaxTasks: 10 });
    await expect(create(web())).rejects.toThrow('Labels["skep.scale"]: 20: expected at most 10');
    await create(web({ ...SCALED, "skep.scale": "2..10" }));
    await expect(act("pin", { Replicas: 11 })).rejects.toThrow("expected at most 10");
  });

  test("a pin of several replicas on one volume, and a pin without a range", async () => {
    const { create, act, update } = await cluster();
    await create(web({ ...REDIS, "skep.scale": "0..1" }, mounting("data")));
    await expect(act("pin", { Replicas: 2 })).rejects.toThrow("has its home on one node");
    await update(web({}, mounting("data")));
    await expect(act("pin", { Replicas: 1 })).rejects.toThrow("skep service scale s_web=N");
  });
});

test("labels are read as people type them", async () => {
  const { create, stored } = await cluster();
  const typed = { "skep.scale": "2 - 20", "skep.scale.cpu": "70 %", "skep.scale.memory": "1,5 GB" };
  const Resources = { Reservations: { NanoCPUs: 5e8 }, Limits: { NanoCPUs: 2e9 } };
  const labels = { ...REDIS, ...typed, "skep.scale.redis.url": "queue:6380" };
  await create(web(labels, { TaskTemplate: { Resources } }));
  expect(policyOf(stored().spec)).toMatchObject({
    range: { min: 2, max: 20 },
    usage: [{ target: 0.35 }, { target: 1.5 * 2 ** 30 }],
    queries: [{ question: { url: { host: "queue", port: 6380 } } }],
  });
});

test("queues need no key, and share their prefix", async () => {
  const { create, stored } = await cluster();
  const { "skep.scale.redis": _, ...server } = REDIS;
  const queues = { "skep.scale.queue": "BullMQ: mail, rq:a:B", "skep.scale.queue.prefix": "shop" };
  await create(web({ ...server, ...queues }));
  expect(policyOf(stored().spec)?.queries[0]?.question.queues).toEqual([
    { library: "bullmq", name: "mail", prefix: "shop" },
    { library: "rq", name: "a:B", prefix: "shop" },
  ]);
});

describe("queues without a server's label", () => {
  const worker = (Env: string[], labels = {}) =>
    web(
      { "skep.scale": "0..10", "skep.scale.queue": "bullmq:mail", ...labels },
      { TaskTemplate: { ContainerSpec: { Env } } },
    );

  test.each([
    [["URL=redis://queue"], { url: { host: "queue", port: 6379, path: "/0", user: "" } }],
    [["A=redis://queue", "B=redis://:pw@queue:6379/0", "C=http://x"], { password: "pw" }],
    [["URL=redis://:a%2Fb@c=%@queue/2"], { url: { path: "/2" }, password: "a/b@c=%" }],
    [["URL=rediss://ann:pw@r.test:6380"], { url: { isTls: true, user: "ann", port: 6380 } }],
  ])("follow the address in %j, and say so once", async (env, question) => {
    const { deploy, update, stored } = await cluster();
    const { Warnings } = await deploy(worker(env));
    expect(Warnings).toMatchObject([{ Message: expect.stringContaining("Redis of the variable") }]);
    expect(policyOf(stored().spec)?.queries).toMatchObject([{ question, target: 5 }]);
    expect(await update(worker([...env, "V=2"]))).toEqual([]);
  });

  test.each([
    [["A=redis://:sesame@queue/0", "B=redis://:sesame@queue/1"], '"A" and "B" have different'],
    [["A=redis://:sesame@localhost"], 'the address in the variable "A"'],
    [["A=redis://:sesame@queue?db=2"], 'the address in the variable "A"'],
    [["A=redis://queue", "B=redis://:sesame/@queue"], 'the address in the variable "B"'],
    [["REDIS_HOST=queue"], "no variable of the service"],
  ])("refuse an update to %j, without showing a password", async (env, why) => {
    const { create, update } = await cluster();
    await create(worker(["A=redis://queue"]));
    const { message } = await update(worker(env)).catch((error) => error);
    expect(message).toContain(why);
    expect(message).toContain("expected the label skep.scale.redis.url too");
    expect(message).not.toContain("sesame");
  });

  test("send a variable's password to no server that a label names", () => {
    const spec = worker(["A=redis://:sesame@cache"], { "skep.scale.redis.url": "redis://queue" });
    const [{ question }] = policyOf(spec).queries;
    expect([question.url.host, question.password]).toEqual(["queue", undefined]);
  });
});

test.each([
  ["bull:mail:prioritized", "skep.scale.queue=bullmq:mail"],
  ["jobs,{shop}:mail:wait", "skep.scale.queue=bullmq:mail and skep.scale.queue.prefix={shop}"],
  ["queue:default", "skep.scale.queue=sidekiq:default"],
  ["celery", "skep.scale.queue=celery:celery"],
  ["rq:queue:active", "skep.scale.queue=rq:active"],
])("the request that sets the key %s gets a hint at %s", async (key, hint) => {
  const { create, update } = await cluster();
  await create(web(REDIS));
  const labels = { ...REDIS, "skep.scale.redis": key };
  expect((await update(web(labels))).map((text) => text.split("replace it with ")[1])).toEqual([
    hint,
  ]);
  expect(await update(web(labels, {}, "web:2"))).toEqual([]);
});

test.each<[ServiceSpec, number]>([
  [{}, 2],
  [replicas(5), 5],
  [replicas(50), 20],
  [mounting("data-{{.Task.Slot}}"), 2],
])("a new service with %j starts with %i replicas", async (more, wanted) => {
  const { create, shown } = await cluster();
  await create(web(SCALED, more));
  expect(shown().Spec.Mode).toEqual(replicas(wanted).Mode);
});

describe.each<[string, ServiceSpec]>([
  ["without replicas", {}],
  ["with replicas", replicas(3)],
])("8 replicas stay, from a file %s,", (_name, more) => {
  test("through an update, a restart and both rollbacks of the service", async () => {
    const { update, act, count, shown } = await atEight(web(SCALED, more));
    await update(web(SCALED, more, "web:2"));
    expect(shown()).toMatchObject({ Spec: replicas(8), PreviousSpec: replicas(8) });
    await update(shown().Spec, { rollback: "previous" });
    expect(shown().Spec).toMatchObject({ ...replicas(8), TaskTemplate: web().TaskTemplate });
    await act("restart");
    await act("rollback", { To: 3 });
    expect(count()).toBe(8);
  });

  test("through deploys and a rollback of the stack, and steps add no version", async () => {
    const { deploy, onCluster, count, step, store } = await atEight(web(SCALED, more));
    const again = await deploy(web(SCALED, more));
    expect(again).toMatchObject({ Changes: [{ Action: "none" }], Warnings: [] });
    await deploy(web(SCALED, more, "web:2"));
    expect(count()).toBe(8);
    await step(9);
    await onCluster("roll-back-stack", {});
    expect(count()).toBe(9);
    expect(store.view((tx) => historyOfStack(tx, "s").versions)).toHaveLength(3);
  });
});

test("a client that read the spec before a step is not out of sequence", async () => {
  const { shown, stored, step, update, count } = await atEight();
  const [{ Spec }, { versionIndex }] = [shown(), stored().meta];
  await step(9);
  await update({ ...Spec, Labels: { ...Spec.Labels, a: "b" } }, { versionIndex });
  expect([count(), stored().spec.Labels?.["a"]]).toEqual([9, "b"]);
});

test("a spec that comes back with the shown count changes nothing in the stack", async () => {
  const { shown, update, store, deploy } = await atEight();
  expect(await update(shown().Spec)).toEqual([]);
  expect((await deploy(shown().Spec)).Changes).toMatchObject([{ Action: "none" }]);
  expect(store.view((tx) => historyOfStack(tx, "s").versions)).toHaveLength(1);
});

test("docker service scale gets a warning, and leaves the spec to roll back to", async () => {
  const { shown, update, stored } = await atEight();
  await update(web(SCALED, {}, "web:2"));
  const before = stored();
  const warnings = await update({ ...shown().Spec, ...replicas(5) });
  expect(warnings).toEqual([expect.stringContaining("skep autoscale pin s_web 5")]);
  expect(stored()).toBe(before);
});

test("a pin outlasts deploys and a new range, and unpin returns to the range", async () => {
  const { act, deploy, count, stored } = await atEight();
  await act("pin", { Replicas: 30 });
  expect(stored().specVersion).toBe(1);
  await deploy(web({ ...SCALED, "skep.scale": "2..4" }, {}, "web:2"));
  expect(count()).toBe(30);
  await act("unpin");
  expect(count()).toBe(4);
});

test("a running service keeps its count when it gets the label, and when it loses it", async () => {
  const { deploy, update, shown, count, step, stored } = await cluster();
  await deploy(web({}, replicas(5)));
  await deploy(web());
  expect(count()).toBe(5);
  await step(8);
  await update({ ...shown().Spec, Labels: web({}).Labels ?? {} });
  expect([count(), stored().scale]).toEqual([8, undefined]);
  await deploy(web());
  expect((await deploy(web({}))).Warnings).toMatchObject([
    { Message: expect.stringMatching(/keeps its 8 replicas/) },
  ]);
  expect(count()).toBe(8);
  await deploy(web());
  const { Warnings } = await deploy(web({}, replicas(3)));
  expect(JSON.stringify(Warnings)).toContain("goes from 8 replicas to 3");
});
