import { expect, test } from "vitest";
import { State } from "../../../manager/store/state.ts";
import type { Node, Task } from "../../../shared/domain/objects.ts";
import { node, revision, service, task } from "../../lib/objects.ts";
import { checkEntrusted } from "./entrusted.ts";

const OLD = task("old", "web", { nodeId: "n1", state: "running" });
const NEXT = task("next", "web", { nodeId: "n2", state: "running" });
const NOW = 60_000;
const down = (forMs: number): Node => ({
  ...node("n1", { state: "down" }),
  downSinceMs: NOW - forMs,
});

function check(own: Node, others: readonly Task[], version = 1, isNew = false) {
  const state = new State();
  const after: Task = isNew ? OLD : { ...OLD, desiredState: "shutdown" };
  state.put("node", own);
  state.put(
    "service",
    service("web", version > 1 ? { TaskTemplate: { ForceUpdate: 1 } } : {}, version),
  );
  state.put("specRevision", revision(service("web")));
  for (const one of [after, ...others]) state.put("task", one);
  const change = isNew
    ? ({ table: "task", kind: "create", after } as const)
    : ({ table: "task", kind: "update", before: OLD, after } as const);
  return checkEntrusted({ changes: [change], origin: { writtenMs: NOW, raftId: 1 } }, state);
}

test.each<[string, Node, Task[]]>([
  ["on a healthy node", node("n1"), []],
  ["after a short gap", down(5_000), [NEXT]],
  ["that nothing has replaced", down(50_000), []],
])("rejects the end of a task %s", (_, own, others) => {
  expect(check(own, others)?.message).toContain("no healthy container ends unasked");
});

test.each<[string, Node, Task[]]>([
  ["by a drain", node("n1", { availability: "drain" }), []],
  ["after a long gap", down(50_000), [NEXT]],
])("accepts the end of a task %s", (_, own, others) => {
  expect(check(own, others)).toBeUndefined();
});

test.each([
  ["preparing", false],
  ["ready", true],
])("an update may end a task whose successor is %s: %s", (state, isAllowed) => {
  const next = task("next", "web", { nodeId: "n2", state, specVersion: 2 });
  expect(check(node("n1"), [next], 2) === undefined).toBe(isAllowed);
});

test("rejects a new task of an older spec", () => {
  expect(check(node("n1"), [], 2, true)?.message).toContain("no older spec unasked");
});

test.each([
  ["preparing", true],
  ["rejected", true],
  ["running", false],
])("a crashed task may keep its spec while the new one is %s: %s", (state, isAllowed) => {
  const crashed = task("crashed", "web", { nodeId: "n1", state: "failed" });
  const next = task("next", "web", { nodeId: "n2", state, specVersion: 2 });
  expect(check(node("n1"), [crashed, next], 2, true) === undefined).toBe(isAllowed);
});

test.each([
  ["runs", "running", {}, true],
  ["is still pulled", "preparing", {}, false],
  ["runs what is outdated", "running", { ForceUpdate: 1 }, false],
])(
  "a new constraint may end a global task if the one that stays %s",
  (_, state, more, isAllowed) => {
    const old = service("web", { Mode: { Global: {} } });
    const Placement = { Constraints: ["node.id==n2"] };
    const TaskTemplate = { ...old.spec.TaskTemplate, Placement, ...more };
    const all = new State();
    const [before, stays] = [OLD, task("stays", "web", { nodeId: "n2", state })].map((one) => ({
      ...one,
      slot: 0,
    }));
    const after = { ...before, desiredState: "shutdown" };
    for (const id of ["n1", "n2"]) all.put("node", node(id));
    all.put("service", { ...old, specVersion: 2, spec: { ...old.spec, TaskTemplate } });
    all.put("specRevision", revision(old));
    for (const one of [after, stays]) all.put("task", one);
    const changes = [{ table: "task", kind: "update", before, after }];
    expect(checkEntrusted({ changes, origin: { writtenMs: NOW } }, all) === undefined).toBe(
      isAllowed,
    );
  },
);
