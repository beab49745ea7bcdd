import { describe, expect, test } from "vitest";
import { readTaskText } from "../migration/task-texts.ts";
import { countOwedNodes, replicasOf } from "./replicas.ts";
import { roleOf } from "./role.ts";
import { describeVerdict, headlineOf, verdictOf } from "./verdict.ts";

const NODES = {
  a: { name: "host-a", state: "ready", availability: "active" },
  b: { name: "host-b", state: "ready", availability: "active" },
  dead: { name: "host-dead", state: "down", availability: "active" },
  drained: { name: "host-drained", state: "ready", availability: "drain" },
};
const nodeOf = (id) => NODES[id];
const CRASH = { message: "task: non-zero exit (3)" };
const UPDATING = { update: { state: "updating", message: "update in progress" } };

/** A task is "SLOT STATE [DESIRED]", or that with more fields. The oldest comes first. */
function judge(service, rows, problems = []) {
  const facts = { id: "s", name: "web", mode: "replicated", replicas: 1, ...service };
  const tasks = rows.map((row, at) => {
    const [text, more] = [row].flat();
    const [slot, state, desired = "running"] = text.split(" ");
    const node = state === "pending" ? "" : "a";
    const times = { sinceMs: at, createdMs: at };
    return {
      id: `t${at}`,
      slot: Number(slot),
      node,
      version: 1,
      state,
      desired,
      ...times,
      reason: readTaskText(more?.message ?? "", ""),
      ...more,
    };
  });
  return verdictOf(facts, replicasOf(facts, tasks.toReversed(), nodeOf), nodeOf, problems);
}

const problem = (kind, more = {}) => ({
  ...{ id: "p", kind, severity: "critical", title: "web has a problem", startedMs: 0 },
  services: [{ id: "s" }],
  ...more,
});

describe("a service is as it should be", () => {
  const global = { mode: "global", replicas: undefined };
  test.each([
    ["is well (1 of 1 replica)", {}, [["1 failed shutdown", CRASH], "1 running"]],
    ["is asleep: it has no replicas", { replicas: 0 }, ["1 running remove"]],
    ["is asleep: no node takes it", global, []],
    ["is asleep: it waits for its next run", { role: "scheduled" }, ["0 complete complete"]],
    [
      "is asleep (0 of 1 replica): it waits for its next run",
      { role: "periodic" },
      ["1 complete shutdown", "1 ready ready"],
    ],
    [
      "has ended (0 of 1 replica): its task exited with code 0",
      { role: "command" },
      ["1 complete shutdown"],
    ],
    [
      "is well (1 of 9 replicas)",
      { role: "command", mode: "replicated-job", replicas: 9 },
      ["0 complete complete", "1 running complete"],
    ],
    [
      "is well (1 of 1 replica)",
      global,
      [
        "0 running",
        ["0 failed shutdown", { node: "drained" }],
        ["0 shutdown shutdown", { node: "b" }],
      ],
    ],
  ])("if it %s", (text, service, tasks) => {
    const verdict = judge(service, tasks);
    expect([describeVerdict(verdict), verdict.isOk]).toEqual([`web ${text}`, true]);
  });

  test("beside problems that say nothing of its tasks", () => {
    const back = { update: { state: "rollback_completed", message: "" } };
    const problems = ["failed-backup", "lost-node", "update"].map((kind) => problem(kind));
    expect(judge(back, ["1 running"], problems)).toMatchObject({ state: "well", isOk: true });
  });
});

test.each([
  ["has only tasks that are being removed", "remove", 2],
  ["has begun", "shutdown", 0],
])("counts the nodes of a global job that %s", (_, desired, owed) => {
  const tasks = [{ node: "drained", state: "ready", desired }];
  const withTraits = (id) => ({ ...nodeOf(id), traits: {} });
  expect(countOwedNodes({ mode: "global-job" }, tasks, Object.keys(NODES), withTraits)).toBe(owed);
});

test.each([
  ["starting", "it waits for its tasks", {}, []],
  ["starting", "its task starts on host-a", {}, ["1 starting"]],
  [
    "starting",
    "pulling image: 1 of 9 MB (host-a)",
    {},
    [["1 preparing", { message: "pulling image: 1 of 9 MB" }]],
  ],
  [
    "starting",
    "it waits for db: healthy",
    { waitsFor: "waits for db: healthy" },
    [["1 pending", { message: "x" }]],
  ],
  ["starting", "it waits for its tasks", { mode: "global", replicas: 2 }, ["0 running"]],
  [
    "starting",
    "its task starts on host-a",
    {},
    [
      ["1 failed shutdown", CRASH],
      ["1 starting", { version: 2 }],
    ],
  ],
  [
    "starting",
    "its task starts on host-a",
    { role: "scheduled", mode: "replicated-job" },
    [["0 failed shutdown", CRASH], "0 complete complete", "0 starting complete"],
  ],
  ["updating", "its task starts on host-a", UPDATING, ["1 running", "1 starting"]],
  [
    "updating",
    "its last task still stops on host-a",
    UPDATING,
    ["1 running shutdown", ["1 pending ready", { message: "no suitable node" }]],
  ],
  [
    "updating",
    "its update waits for db: healthy",
    { heldBy: "waits for db: healthy" },
    ["1 running"],
  ],
  ["down", "no suitable node", {}, [["1 pending", { message: "no suitable node" }]]],
  [
    "down",
    "volume v is gone from host-a",
    {},
    [["1 preparing", { message: "volume v is gone from host-a." }]],
  ],
  ["down", "its node host-dead is down", {}, [["1 running", { node: "dead" }]]],
  ["down", "its task fails its health check on host-a", {}, [["1 running", { unhealthy: true }]]],
  [
    "down",
    "its task stops, because host-a shuts down",
    {},
    [["1 running", { reason: { kind: "node-shutdown" } }]],
  ],
  [
    "down",
    "its task exited with code 3, and starts again",
    {},
    [["1 failed shutdown", CRASH], "1 ready ready"],
  ],
  ["down", "its task was stopped, and is not restarted", {}, ["1 shutdown shutdown"]],
  [
    "down",
    "its task exited with code 3, and is not restarted",
    { role: "command" },
    [["1 failed shutdown", CRASH]],
  ],
  ["ended", "its task exited with code 0, and is not restarted", {}, ["1 complete shutdown"]],
  [
    "degraded",
    "its task exited with code 0, and is not restarted",
    { replicas: 2 },
    ["1 running", "1 running", "2 complete shutdown"],
  ],
])("a service is %s, and not as it should be: %s", (state, reason, service, tasks) => {
  expect(judge(service, tasks)).toMatchObject({ state, reason, isOk: false });
});

describe("a problem", () => {
  test("keeps a crash loop down while its newest task runs", () => {
    const loop = problem("crash-loop");
    const services = [{ ...loop.services[0], steadyReplicas: 0 }];
    const verdict = judge({}, ["1 running"], [{ ...loop, services }]);
    expect(verdict).toMatchObject({ state: "down", ready: 0, problem: "p", isOk: false });
  });

  test("ends the word starting", () => {
    const verdict = judge({}, ["1 starting"], [problem("missing-replicas")]);
    expect(verdict).toMatchObject({ state: "down", reason: "its task starts on host-a" });
  });

  test("says that a command was a server", () => {
    const verdict = judge(
      { role: "command" },
      ["1 complete shutdown"],
      [problem("missing-replicas")],
    );
    expect(verdict).toMatchObject({ state: "ended", isOk: false });
  });
});

test("the headline names what is not as it should be", () => {
  const [well, starting] = [judge({}, ["1 running"]), judge({}, [])];
  const updating = judge({ name: "db", ...UPDATING }, ["1 running"]);
  expect(
    [[], [well], [well, starting], [starting, updating, starting], [judge({}, ["1 failed"])]].map(
      headlineOf,
    ),
  ).toEqual([
    { kind: "ok", text: "All is well" },
    { kind: "ok", text: "All is well" },
    { kind: "busy", text: "web is starting" },
    { kind: "busy", text: "2 services are starting, and db is updating" },
    { kind: "unsure", text: "web is down" },
  ]);
});

test("only a stack's service that may exit, and that nobody connects to, is a command", () => {
  const once = { TaskTemplate: { RestartPolicy: { Condition: "on-failure" } } };
  const inStack = { ...once, Labels: { "com.docker.stack.namespace": "shop" } };
  const published = { ...inStack, EndpointSpec: { Ports: [{ TargetPort: 80 }] } };
  const roles = [{}, once, inStack, published].map((spec) => roleOf(spec));
  expect(roles).toEqual(["server", "server", "command", "server"]);
  expect(roleOf(published, true)).toBe("command");
});

describe("a service with a traffic check", () => {
  const serves = (slot, more) => [`${slot} running`, { check: { passes: true }, ...more }];
  const fails = (slot) => [`${slot} running`, { check: { passes: false, detail: "status 503" } }];
  const late = [problem("failing-check")];
  test.each([
    ["all", "well", [serves(1), serves(2)], []],
    ["all", "starting", [serves(1), fails(2)], []],
    ["all", "degraded", [serves(1), fails(2)], late],
    ["all", "down", [fails(1), fails(2)], late],
    ["one", "well", [serves(1), fails(2)], []],
    ["one", "starting", [fails(1), fails(2)], []],
    ["one", "degraded", [serves(1, { node: "dead" }), fails(2)], []],
    ["one", "down", [serves(1, { node: "dead" }), fails(2)], late],
    ["one", "degraded", [serves(1), serves(2)], late],
  ])("where %s should serve is %s, row %#", (serve, state, rows, problems) => {
    expect(judge({ serve, replicas: 2 }, rows, problems).state).toBe(state);
  });
});
