import { expect, test } from "vitest";
import type { ApiNode, ApiService } from "../../shared/domain/api/api-types.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { progressOf, waitUntilConverged } from "./converge.ts";
import type { MarkedTask } from "./rollout.ts";

const service = (over: Partial<ApiService> = {}): ApiService => ({
  ID: "s",
  Version: { Index: 1 },
  Spec: { Mode: { Replicated: { Replicas: 2 } } },
  ...over,
});
let slots = 0;
const task = (state: string, err = "", desired = "running"): MarkedTask => ({
  ID: `t${++slots}`,
  Slot: slots,
  NodeID: state === "pending" ? "" : "n",
  isUpToDate: true,
  ServiceID: "s",
  Status: { State: state, Err: err },
  DesiredState: desired,
});
const node: ApiNode = {
  ID: "n",
  Version: { Index: 1 },
  Spec: { Availability: "active" },
  Status: { State: "ready" },
};

test.each<[string, ApiService, MarkedTask[], object]>([
  [
    "all run",
    service(),
    [task("running"), task("running")],
    { running: 2, desired: 2, done: true },
  ],
  [
    "one waits",
    service(),
    [task("running"), task("pending", "no suitable node")],
    { running: 1, done: false, reason: "no suitable node" },
  ],
  [
    "old tasks do not count",
    service(),
    [task("running"), task("running", "", "shutdown")],
    { running: 1, done: false },
  ],
  [
    "tasks of an earlier spec do not count",
    service(),
    [task("running"), { ...task("running"), isUpToDate: false }],
    { running: 1, desired: 2, done: false },
  ],
  [
    "a task beside its successor is no second replica",
    service(),
    [task("running"), task("running")].map((one) => ({ ...one, Slot: 1 })),
    { running: 1, done: false },
  ],
  [
    "an update waits for another service",
    service({ UpdateStatus: { State: "updating", Message: "waits for db: healthy" } }),
    [{ ...task("running"), isUpToDate: false }],
    { done: false, reason: "it waits for db: healthy" },
  ],
  [
    "a job's task still runs",
    service({ Spec: { Mode: { ReplicatedJob: {} } } }),
    [task("running", "", "complete")],
    { running: 0, desired: 1, done: false },
  ],
  [
    "an update goes on",
    service({ UpdateStatus: { State: "updating" } }),
    [task("running"), task("running")],
    { done: false, failed: "" },
  ],
  [
    "an update was paused",
    service({ UpdateStatus: { State: "paused", Message: "because" } }),
    [task("running")],
    { failed: "service update paused: because" },
  ],
  [
    "a job's tasks complete",
    service({ Spec: { Mode: { ReplicatedJob: { TotalCompletions: 1 } } } }),
    [task("complete", "", "complete")],
    { running: 1, desired: 1, done: true },
  ],
  [
    "a global service without tasks yet",
    service({ Spec: { Mode: { Global: {} } } }),
    [],
    { done: false },
  ],
  [
    "no replicas are asked for",
    service({ Spec: { Mode: { Replicated: { Replicas: 0 } } } }),
    [],
    { done: true },
  ],
])("service progress: %s", (_name, present, tasks, expected) => {
  expect(progressOf(present, tasks, [node])).toMatchObject(expected);
});

/** Waits at managers whose rollback has ended before the first poll. */
function waitAfterRollback(wait: object, present?: object, then: object = { Origin: "new-files" }) {
  const UpdateStatus = { State: "rollback_completed", StartedAt: "2026-01-02T00:00:00Z" };
  const Origin = "automatic-rollback";
  const running = [task("running"), task("running")];
  const call = async (path: string, options?: { query: { filters: string } }) => {
    if (path === "/nodes") return [node];
    if (path === "/skep/v1/problems") return { problems: [] };
    if (path.endsWith("/history")) return [then, { Origin, CreatedAt: UpdateStatus.StartedAt }];
    if (path !== "/tasks") return service(present ?? { UpdateStatus });
    const failed = options?.query.filters.includes("up-to-date")
      ? []
      : [task("rejected", "No such image", "shutdown")];
    return [...running, ...failed];
  };
  let now = 0;
  const context = {
    api: () => ({ call }),
    now: () => (now += 2_000),
    signal: new AbortController().signal,
  };
  return waitUntilConverged(context, "s", { quiet: true, timeoutMs: 60_000, ...wait });
}

test.each([undefined, { State: "rollback_completed", StartedAt: "2026-01-01T00:00:00Z" }])(
  "an update fails if it was rolled back between two polls (earlier status: %j)",
  async (earlier) => {
    const before = { UpdateStatus: earlier };
    await expect(waitAfterRollback({ before })).rejects.toThrow(/rolled back.*No such image/);
  },
);

test.each([
  { goesBack: true },
  { before: { UpdateStatus: { StartedAt: "2026-01-02T00:00:00Z" } } },
])("a rollback that was asked for, or came before the command, is no failure: %j", async (wait) => {
  await expect(waitAfterRollback(wait)).resolves.toBeUndefined();
});

const using = (SecretID) => ({
  TaskTemplate: { ContainerSpec: { Secrets: [{ SecretID, SecretName: "key" }] } },
});

// A rollback passes over a spec whose update did not finish, so that one may have had any secret.
test.each([
  ["older data", using("v1")],
  ["the same data", using("v2")],
  ["no secret", {}],
])("a rollback counts although a secret's rollout has replaced its status: %s", async (_, Spec) => {
  // The rollback began on January 2.
  const waitBetween = (from, to) =>
    waitAfterRollback(
      { before: { Spec, UpdatedAt: `2026-01-${from}Z` } },
      { Spec: using("v2"), UpdatedAt: `2026-01-${to}Z` },
    );
  await expect(waitBetween("01T00:00", "03T00:00")).rejects.toThrow(/rolled back.*No such image/);
  await expect(waitBetween("02T00:00", "03T00:00")).resolves.toBeUndefined();
  await expect(waitBetween("01T00:00", "01T00:01")).resolves.toBeUndefined();
});

test("an earlier rollback with the time of a clock that was ahead is no failure", async () => {
  const before = { Spec: using("v1"), UpdatedAt: "2026-01-01T00:00Z" };
  const present = { Spec: using("v1"), UpdatedAt: "2026-01-03T00:00Z" };
  await expect(waitAfterRollback({ before }, present, {})).resolves.toBeUndefined();
});

const GONE = {
  id: "gone",
  kind: "waiting-volume",
  title: "db waits for its volume",
  cause: "The volume data is gone.",
  needsAction: true,
  next: { text: "Restore it.", command: "skep volume restore data" },
  services: [{ id: "s" }],
  nodes: [],
};
const DB = service({ Spec: { Name: "db" } });

/** Each look at the clock moves it by two seconds. */
function waitBeside(
  problems: (second: number) => object[],
  only: MarkedTask,
  timeoutMs = 60_000,
  quiet = false,
) {
  const said: string[] = [];
  let now = 0;
  const answers = {
    "/services/s": () => DB,
    "/tasks": () => [only],
    "/nodes": () => [node],
    "/skep/v1/problems": () => ({ problems: problems(now / 1000) }),
  };
  const context = {
    api: () => ({ call: async (path: string) => answers[path]() }),
    now: () => (now += 2_000),
    note: (text) => said.push(text.trimEnd()),
    signal: new AbortController().signal,
  };
  return { said, ended: waitUntilConverged(context, "s", { timeoutMs, quiet }) };
}

test("a problem that needs a person ends the wait, with its cause and next step", async () => {
  const { ended } = waitBeside(() => [GONE], task("ready", "volume data is gone"));
  await expect(ended).rejects.toMatchObject({
    exitCode: EXIT.notConverged,
    message: `db cannot converge.
db waits for its volume
  Cause:    The volume data is gone.
  Next:     Restore it.
            skep volume restore data`,
  });
});

test("any other problem is shown once, and the wait goes on until the timeout", async () => {
  const stalled = { ...GONE, kind: "missing-replicas", needsAction: undefined };
  const { ended, said } = waitBeside(() => [stalled], task("ready", "hangs"), 14_000);
  await expect(ended).rejects.toThrow(/^not converged within the time given: hangs.*Restore it/s);
  expect(said.slice(1)).toEqual(["problem: db waits for its volume. The volume data is gone."]);
});

test("a wait outlasts the problem that the command has cured", async () => {
  const { ended, said } = waitBeside((second) => (second < 12 ? [GONE] : []), task("running"));
  await ended;
  expect(said.slice(1)).toEqual([
    "Waiting for the end of an earlier problem: db waits for its volume",
    "verify: Service converged",
  ]);
});

test("a problem that stays turns no success into a failure", async () => {
  const { ended, said } = waitBeside(() => [GONE], task("running"), 10_000);
  await ended;
  expect(said.at(-2)).toBe("warning: `skep status` still lists a problem: db waits for its volume");
});

test.each([EXIT.failed, EXIT.notFound])("a wait needs no list of problems (%i)", async (code) => {
  const refuse = () => {
    throw new CliError(code, "no");
  };
  await expect(waitBeside(refuse, task("running")).ended).resolves.toBeUndefined();
  const { ended } = waitBeside(refuse, task("ready", "hangs"), 10_000);
  await expect(ended).rejects.toThrow("not converged within the time given");
});

function unreadable(code: number = EXIT.unavailable): never {
  throw new CliError(code, "no answer");
}

test.each([EXIT.unavailable, EXIT.failed])(
  "a failed reading ends no problem (%i)",
  async (code) => {
    const readings = [() => unreadable(code), () => [GONE], () => unreadable(code), () => []];
    const { ended, said } = waitBeside(() => readings.shift()(), task("running"));
    await ended;
    expect(readings).toEqual([]);
    expect(said.slice(1)).toEqual([
      "Waiting for the cluster's list of problems: no answer",
      "Waiting for the end of an earlier problem: db waits for its volume",
      "verify: Service converged",
    ]);
  },
);

test("a list that stays unreadable is a warning, also with --quiet", async () => {
  const { ended, said } = waitBeside(() => unreadable(), task("running"), 12_000, true);
  await ended;
  expect(said).toEqual([
    "warning: cannot read the cluster's problems: no answer. Check with `skep status`",
  ]);
});

test("a manager without the list is neither waited for nor warned of", async () => {
  const { ended, said } = waitBeside(() => unreadable(EXIT.notFound), task("running"));
  await ended;
  expect(said.slice(1)).toEqual(["verify: Service converged"]);
});

test("a timeout names the problem that was read last", async () => {
  const readings = [[{ ...GONE, needsAction: undefined }]];
  const { ended } = waitBeside(
    () => readings.pop() ?? unreadable(),
    task("ready", "hangs"),
    14_000,
  );
  await expect(ended).rejects.toThrow(/^not converged within the time given.*Restore it/s);
});

/** The service is scaled to two replicas, whose tasks have the spec that serves. */
function scaleBeside(reason: object, wait: object = {}) {
  const UpdateStatus = { State: "paused", Message: "waits for migrate", SkepReason: reason };
  const Spec = { Name: "web", Mode: { Replicated: { Replicas: 2 } } };
  const tasks = [task("running"), task("running")];
  const call = async (path: string, options) => {
    if (path === "/tasks") return options.query.filters.includes("up-to-date") ? [] : tasks;
    return path === "/nodes" ? [node] : service({ Spec, UpdateStatus });
  };
  const said: string[] = [];
  let now = 0;
  const context = {
    api: () => ({ call }),
    now: () => (now += 500),
    note: (text) => said.push(text.trimEnd()),
    signal: new AbortController().signal,
  };
  const before = { Spec: { ...Spec, Mode: { Replicated: { Replicas: 1 } } }, UpdateStatus };
  const how = { timeoutMs: 60_000, isEdit: true, before, ...wait };
  return waitUntilConverged(context, "s", how).then(() => said);
}

test.each(["awaits-services", "canary-waits", "more-errors"])(
  "a scaling succeeds beside an update that is paused as %s, and says that it waits",
  async (kind) => {
    expect(await scaleBeside({ kind })).toEqual([
      "overall progress: 2 out of 2 tasks",
      "The update of web still waits: waits for migrate",
    ]);
  },
);

test.each([
  ["resumes the update", { kind: "awaits-services" }, { isEdit: false }],
  [
    "changes the tasks",
    { kind: "awaits-services" },
    { before: { Spec: { TaskTemplate: { ForceUpdate: 1 } }, UpdateStatus: {} } },
  ],
  [
    "changes a label of Skep",
    { kind: "awaits-services" },
    { before: { Spec: { Name: "web", Labels: { "skep.api": "read" } }, UpdateStatus: {} } },
  ],
  [
    "resumes a version that fails its requests again",
    { kind: "more-errors" },
    { before: { Spec: { Name: "web" }, UpdateStatus: { StartedAt: "2026-01-01T00:00:00Z" } } },
  ],
  ["leads to a failed task", { kind: "task-failed", taskId: "t" }, {}],
])("a command that %s fails with the pause", async (_, reason, wait) => {
  await expect(scaleBeside(reason, wait)).rejects.toThrow("service update paused");
});
