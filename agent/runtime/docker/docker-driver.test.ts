/** Counts a task's requests to the engine. test/conformance/runtime tests the driver with real engines. */
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { STACK_BRIDGE } from "../../../shared/domain/network/node-local.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { engine, engineAddress } from "../../engine/testing.ts";
import { PartRemoved, type RunnableTask } from "../runtime.ts";
import { TASK_LABEL } from "./container-plan.ts";
import { DockerRuntime } from "./docker-driver.ts";
import { NodeLocalNetworks } from "./node-local-networks-driver.ts";
import { ImagePuller } from "./pull-driver.ts";

const { signal } = new AbortController();
const NEVER = "0001-01-01T00:00:00Z";
const STATUS_AFTER = { create: "created", start: "running", stop: "exited" };

function taskOf(id: string): RunnableTask {
  const task = { id, serviceName: "web", slot: 1, endpointPorts: [], assignedGeneric: [] };
  const spec = { TaskTemplate: { ContainerSpec: { Image: `sha256:${"a".repeat(64)}` } } };
  return { task: task as unknown as Task, spec, secrets: [], configs: [] };
}

/** All tasks share one container. With `status`, the engine has it from the beginning. */
async function setUp(status?: string) {
  const engine = { status, requests: [] as string[] };
  const address = await engineAddress(({ url = "" }, response) => {
    const [, , kind, ...rest] = url.replace(/\?.*/, "").split("/");
    const action = rest.at(-1) ?? "";
    engine.requests.push(`${kind} ${action}`);
    if (action === "create" && status !== undefined) response.statusCode = 409;
    else engine.status = STATUS_AFTER[action] ?? engine.status;
    const State = { Status: engine.status, StartedAt: NEVER, FinishedAt: "2026-01-01T00:00:00Z" };
    response.end(JSON.stringify({ Id: "c1", State, Config: { Labels: { [TASK_LABEL]: "t1" } } }));
  });
  const files = {} as never;
  const options = { engine: address, files, clock: systemClock, logger: silentLogger };
  const runtime = new DockerRuntime(options);
  onTestFinished(() => runtime.close());
  return { runtime, engine, id: taskOf("t1").task.id };
}

test("a task takes five requests to start, and two to stop", async () => {
  const { runtime, engine, id } = await setUp();
  expect(await runtime.prepare(taskOf(id), signal)).toMatchObject({ state: "created" });
  expect(await runtime.start(id, signal)).toMatchObject({ state: "running", containerId: "c1" });
  expect(engine.requests.splice(0)).toEqual([
    ...["images json", "containers create"],
    ...["containers json", "containers start", "containers json"],
  ]);
  await runtime.stop(id, "", 1_000, signal);
  expect(await runtime.inspect(id, signal)).toMatchObject({ state: "exited" });
  expect(engine.requests).toEqual(["containers stop", "containers json"]);
});

test("tasks that arrive together ask once for their image, and a later one asks again", async () => {
  const { runtime, engine } = await setUp();
  const questions = () => engine.requests.filter((request) => request === "images json").length;
  await Promise.all(["t1", "t2", "t3"].map((id) => runtime.prepare(taskOf(id), signal)));
  expect(questions()).toBe(1);
  await runtime.prepare(taskOf("t4"), signal);
  expect(questions()).toBe(2);
});

test("a command that the engine refuses makes it prove that it starts processes", async () => {
  const Config = { Labels: { [TASK_LABEL]: "t1" } };
  const address = await engineAddress(({ url = "" }, response) => {
    const isRefused = url.endsWith("/start");
    response.statusCode = isRefused ? 500 : 200;
    const container = { Id: "c1", Image: "i", State: { Status: "running" }, Config };
    response.end(JSON.stringify(isRefused ? { message: "conmon failed" } : container));
  });
  const options = { engine: address, files: {}, clock: systemClock, logger: silentLogger };
  const runtime = new DockerRuntime(options);
  onTestFinished(() => runtime.close());
  await runtime.prepare(taskOf("t1"), signal);
  await expect(runtime.exec("t1", { Cmd: ["true"] }, signal)).rejects.toThrow("conmon failed");
  await expect.poll(() => runtime.startFault()).toContain("conmon failed");
});

test("an adopted container is reported as it is", async () => {
  const { runtime, id } = await setUp("running");
  expect(await runtime.prepare(taskOf(id), signal)).toMatchObject({ state: "running" });
});

test("a new container that somebody else has run meanwhile is not started again", async () => {
  const { runtime, engine, id } = await setUp();
  await runtime.prepare(taskOf(id), signal);
  engine.status = "exited";
  expect(await runtime.start(id, signal)).toMatchObject({ state: "exited" });
  expect(engine.requests).not.toContain("containers start");
});

test("a container that is being removed before its start is no success", async () => {
  const { runtime, engine, id } = await setUp();
  await runtime.prepare(taskOf(id), signal);
  engine.status = "removing";
  expect(await runtime.inspect(id, signal)).toMatchObject({ state: "created", isUnusable: true });
  await expect(runtime.start(id, signal)).rejects.toThrow(PartRemoved);
});

test.each([
  ["the tag, if that has stayed", { "app:1": "old" }, "app:1"],
  ["its id, if the tag has moved", { "app:1": "other", "sha256:old": "old" }, "sha256:old"],
  ["nothing, if only another image is left", { "app:1": "other" }, "now names another one"],
])("a container that is made again gets its image by %s", async (_, images, outcome) => {
  const client = await engine(({ url = "", method }, response) => {
    const name = /images\/(.*)\/json/.exec(decodeURIComponent(url))?.[1] ?? "";
    if (method === "GET" && !images[name]) response.statusCode = 404;
    response.end(`${JSON.stringify({ Id: `sha256:${images[name]}` })}\n`);
  });
  const request = { image: "app:1", imageId: "sha256:old" };
  const got = new ImagePuller(client, Date.now, undefined, undefined).ensureFor(request, signal);
  expect(await got.then(({ name }) => name, String)).toContain(outcome);
});

test.each([
  ["its tag", "sha256:old", { "app:1": "old" }, ["app:1", 0]],
  [
    "its id, after another pull",
    "sha256:old",
    { "app:1": "new", "sha256:old": "old" },
    ["sha256:old", 0],
  ],
  ["the node's tag, after a prune of the container", undefined, { "app:1": "old" }, ["app:1", 0]],
  ["a pull, if the node has none", undefined, {}, ["app:1", 1]],
])("a task keeps an earlier task's image by %s", async (_, imageId, held, outcome) => {
  const images = { ...held };
  let pulls = 0;
  const client = await engine(({ url = "", method }, response) => {
    if (method === "POST") [images["app:1"], pulls] = ["new", pulls + 1];
    const name = /images\/(.*)\/json/.exec(decodeURIComponent(url))?.[1] ?? "";
    if (method === "GET" && !images[name]) response.statusCode = 404;
    response.end(`${JSON.stringify({ Id: `sha256:${images[name]}` })}\n`);
  });
  const puller = new ImagePuller(client, Date.now, undefined, undefined);
  const { name } = await puller.ensureFor(
    { image: "app:1", keepsImageOf: "t1", keptImageId: imageId },
    signal,
  );
  expect([name, pulls]).toEqual(outcome);
});

const BRIDGE_ID = `local-${"0".repeat(19)}`;
const BRIDGE = `skep-stack.${BRIDGE_ID}`;

test("a stack's bridge gets the default bridge's options, and another network does not", async () => {
  const kept = {
    "com.docker.network.driver.mtu": "1400",
    "com.docker.network.bridge.host_binding_ipv4": "127.0.0.1",
  };
  const Options = {
    ...kept,
    "com.docker.network.bridge.name": "docker0",
    "com.docker.network.bridge.default_bridge": "true",
  };
  const created: unknown[] = [];
  const client = await engine((request, response) => {
    void text(request).then((body) => {
      if (request.method === "POST") created.push(JSON.parse(body).Options);
      response.end(JSON.stringify({ Options }));
    });
  });
  const wanted = [STACK_BRIDGE, { Name: "lan" }].map((spec) => ({ id: BRIDGE_ID, spec }));
  await new NodeLocalNetworks(client).ensure(taskOf("t1").task.id, wanted as never, signal);
  expect(created).toEqual([kept, undefined]);
});

test("a stack's bridge has IPv6 like the default one, unless the engine has no subnet for it", async () => {
  const asked: boolean[] = [];
  const client = await engine((request, response) => {
    void text(request).then((body) => {
      if (request.method === "POST") asked.push(JSON.parse(body).EnableIPv6);
      if (request.method === "POST" && asked.at(-1)) response.statusCode = 404;
      response.end(JSON.stringify({ EnableIPv6: true, message: "no IPv6 address pool" }));
    });
  });
  const wanted = [{ id: BRIDGE_ID, spec: STACK_BRIDGE }];
  await new NodeLocalNetworks(client).ensure(taskOf("t1").task.id, wanted as never, signal);
  expect(asked).toEqual([true, false]);
});

test("a node-local network goes with its last task, also after a restart of skepd", async () => {
  const NetworkSettings = { Networks: { [BRIDGE]: {}, lan: {} } };
  const listed = ["t1", "t2"].map((Id) => ({ Id, Labels: { [TASK_LABEL]: Id }, NetworkSettings }));
  const removed: string[] = [];
  const address = await engineAddress(({ url = "", method }, response) => {
    const network = /\/networks\/(.*)/.exec(url)?.[1];
    if (method === "DELETE" && network) removed.push(network);
    const isList = url.includes("/containers/json");
    if (!isList && method === "GET") response.statusCode = 404;
    response.end(JSON.stringify(isList ? listed : {}));
  });
  const files = { keepOnly: async () => {}, remove: async () => {} } as never;
  const options = { engine: address, files, clock: systemClock, logger: silentLogger };
  const runtime = new DockerRuntime(options);
  onTestFinished(() => runtime.close());
  await runtime.list("n1" as never, signal);
  await runtime.remove(taskOf("t1").task.id, signal);
  expect(removed).toEqual([]);
  await runtime.remove(taskOf("t2").task.id, signal);
  expect(removed).toEqual([BRIDGE]);
});
