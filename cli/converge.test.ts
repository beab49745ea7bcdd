import { expect, test } from "vitest";
import type { ApiNode, ApiService, ApiTask } from "./commands/api-types.ts";
import { progressOf, waitUntilConverged } from "./converge.ts";

const service = (over: Partial<ApiService> = {}): ApiService => ({
  ID: "s",
  Version: { Index: 1 },
  Spec: { Mode: { Replicated: { Replicas: 2 } } },
  ...over,
});
const task = (state: string, err = "", desired = "running"): ApiTask => ({
  ID: "t",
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

test.each<[string, ApiService, ApiTask[], object]>([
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
function waitAfterRollback(wait: object): Promise<void> {
  const UpdateStatus = { State: "rollback_completed", StartedAt: "2026-01-02T00:00:00Z" };
  const call = async (path: string, options?: { query: { filters: string } }) => {
    if (path === "/nodes") return [node];
    if (path !== "/tasks") return service({ UpdateStatus });
    const failed = options?.query.filters.includes("up-to-date")
      ? []
      : [task("rejected", "No such image", "shutdown")];
    return [task("running"), task("running"), ...failed];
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
    await expect(waitAfterRollback({ earlier })).rejects.toThrow(/rolled back.*No such image/);
  },
);

test.each([{ goesBack: true }, { earlier: { StartedAt: "2026-01-02T00:00:00Z" } }])(
  "a rollback that was asked for, or came before the command, is no failure: %j",
  async (wait) => {
    await expect(waitAfterRollback(wait)).resolves.toBeUndefined();
  },
);
