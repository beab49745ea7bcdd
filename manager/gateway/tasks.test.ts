/** Long lists of tasks, and traces. */
import { afterEach, beforeEach, expect, test } from "vitest";
import { SPAN_STATUS, type TraceReport } from "../../shared/domain/api/trace-report.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { revision, service, task } from "../../test/lib/objects.ts";
import { taskRenderer } from "./render-task.ts";
import { type GatewayForTest, gatewayForTest, NODE_ID } from "./testing/gateway.ts";
import { listen, type TestClient } from "./testing/http-client.ts";

const WEB = service("web", { TaskTemplate: { ContainerSpec: { Image: "app:1", Env: ["Ü=ß"] } } });
let gateway: GatewayForTest;
let client: TestClient;

beforeEach(async () => {
  gateway = await gatewayForTest();
  client = await listen(gateway.listener);
  await gateway.store.update((tx) => {
    tx.create("service", WEB);
    tx.create("specRevision", revision(WEB));
  });
});
afterEach(() => client.close());

const add = (...tasks: readonly Task[]): Promise<void> =>
  gateway.store.update((tx) => {
    for (const one of tasks) tx.create("task", one);
  });

async function spansOf(name: string) {
  const trace: TraceReport = (await client.ask("GET", `/skep/v1/trace/${name}`)).json;
  return trace.resourceSpans[0].scopeSpans[0].spans;
}

test.each([0, 200, 201, 600])("a list has each of %i tasks once", async (count) => {
  const ids = Array.from({ length: count }, (_, at) => `t${at}`).sort();
  await add(...ids.map((id) => task(id, "web")));
  const { json } = await client.ask("GET", "/tasks");
  expect(json).toMatchObject(ids.map((ID) => ({ ID, Spec: WEB.spec.TaskTemplate })));
});

test("a filter finds the few tasks among many that it names", async () => {
  await add(...Array.from({ length: 700 }, (_, at) => task(`t${1000 + at}`, "web")));
  const filters = encodeURIComponent(JSON.stringify({ id: ["t1250", "t1699"] }));
  const { json } = await client.ask("GET", `/tasks?filters=${filters}`);
  expect(json).toMatchObject([{ ID: "t1250" }, { ID: "t1699" }]);
});

test("a frozen state keeps its tasks while the store changes", async () => {
  const [kept, removed] = [task("t1", "web"), task("t2", "web")];
  await add(kept, removed);
  const frozen = gateway.store.freeze();
  await add(task("t10", "web"), task("z", "web"));
  await gateway.store.update((tx) => tx.remove("task", removed.id));
  expect([...frozen.all("task")].map(({ id }) => id)).toEqual(["t1", "t2"]);
  expect(frozen.get("task", removed.id)?.id).toBe("t2");
  expect(frozen.get("task", task("z", "web").id)).toBeUndefined();
});

test("a list shows the spec of a service that is removed while the list is sent", async () => {
  const one = task("t", "web");
  const render = taskRenderer(gateway.store.freeze());
  await gateway.store.update((tx) => {
    tx.remove("service", WEB.id);
    tx.remove("specRevision", revision(WEB).id);
  });
  expect(JSON.parse(render(one))).toMatchObject({ Spec: WEB.spec.TaskTemplate });
});

test("a list keeps an agent's text with quotes and line ends as it is", async () => {
  const words = '"},\\\n\u2028ü';
  const one = task("t", "web");
  const container = { containerId: words, pid: 1, exitCode: -1 };
  await add({ ...one, status: { ...one.status, message: words, err: words, container } });
  const ContainerStatus = { ContainerID: words, PID: 1, ExitCode: -1 };
  const { json } = await client.ask("GET", "/tasks");
  expect(json).toMatchObject([{ Status: { Message: words, Err: words, ContainerStatus } }]);
});

test.each(["web", "web.1", "new", "web.1.new"])("%s leads to the newest trace", async (name) => {
  await add({ ...task("earlier", "web", { state: "rejected" }), milestonesMs: [0, 1] });
  const running = task("new", "web", { nodeId: NODE_ID, state: "running" });
  await add({ ...running, milestonesMs: [1, 3, 6, 10, 15, 21, 28] });
  const took = (await spansOf(name)).map(({ name: hop, startTimeUnixNano, endTimeUnixNano }) => {
    return `${hop} ${(BigInt(endTimeUnixNano) - BigInt(startTimeUnixNano)) / 1_000_000n}`;
  });
  expect(took.join(", ")).toBe(
    "task 28, allocate 1, schedule 2, dispatch 3, prepare 4, wait 5, start 6, report 7",
  );
});

test.each([
  ["pending", [0], "schedule", SPAN_STATUS.unset],
  ["rejected", [0, 1, 2], "prepare", SPAN_STATUS.error],
] as const)(
  "the trace of a %s task ends with the reason",
  async (state, milestonesMs, name, code) => {
    await add({ ...task("t", "web", { state, err: "the reason" }), milestonesMs });
    const status = { code, message: "the reason" };
    expect((await spansOf("t")).at(-1)).toMatchObject({ name, status });
  },
);

test("a task of an earlier version has no trace", async () => {
  await add(task("t", "web", { state: "running" }));
  const { json } = await client.ask("GET", "/skep/v1/trace/t");
  expect(json.message).toContain("task web.1.t has no trace");
});

test.each(["started", 'no "db" at C:\\data', "two\nlines\n", "Größe \u{1F41D} \ud800"])(
  "a list keeps the message %j",
  (message) => {
    const one = task("t", "web");
    const render = taskRenderer(gateway.store.freeze());
    const text = Buffer.from(render({ ...one, status: { ...one.status, message } })).toString();
    expect(JSON.parse(text).Status.Message).toBe(message);
  },
);
