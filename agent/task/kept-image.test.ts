import { expect, test, vi } from "vitest";
import { taskError } from "../../shared/domain/task-reasons/words.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { TaskWaits } from "../runtime/runtime.ts";
import { keepsImageOf } from "./kept-image.ts";
import { bench, change, specOf, task } from "./testing.ts";

const DATA = { Type: "volume", Source: "data", Target: "/data" } as const;
const DB = { Image: "postgres:latest", Mounts: [DATA] };

function db(createdMs: number, container = {}, more = {}) {
  const own = { ...task(`t${createdMs}`), meta: { createdMs }, ...more };
  return { task: own, spec: specOf({ ...DB, ...container }).spec };
}

const READER = { Mounts: [{ ...DATA, ReadOnly: true }] };
const CHANGED = { Env: ["A=1"] };

test.each([
  ["a writer keeps the last task's image", db(3), [db(1), db(2)], "t2"],
  ["so does one after a scaling", db(3, {}, { specVersion: 2 }), [db(1)], "t1"],
  ["a first task pulls", db(3), [db(1, {}, { serviceId: "other" })], undefined],
  ["an update pulls", db(3, CHANGED), [db(1)], undefined],
  ["an image from before the last update is not kept", db(3), [db(1), db(2, CHANGED)], undefined],
  ["a reader pulls", db(3, READER), [db(1, READER)], undefined],
  ["a job pulls", db(3, {}, { jobIteration: 0 }), [db(1)], undefined],
])("%s", (_, next, earlier, kept) => {
  expect(keepsImageOf(next, () => earlier)).toBe(kept);
});

const key = (SecretID: string) => ({ Secrets: [{ SecretID, SecretName: "key" }] });

test.each([
  ["a rotated secret", db(2, key("new")).spec.TaskTemplate, "t1"],
  ["a new constraint", { Placement: { Constraints: ["node.role==manager"] } }, "t1"],
  ["a new restart policy", { RestartPolicy: { MaxAttempts: 3 } }, "t1"],
  ["a forced update", { ForceUpdate: 1 }, undefined],
])("decides a writer's image after %s", (_, change, kept) => {
  const { task, spec } = db(2, key("old"));
  const next = { task, spec: { ...spec, TaskTemplate: { ...spec.TaskTemplate, ...change } } };
  expect(keepsImageOf(next, () => [db(1, key("old"))])).toBe(kept);
});

test.each([
  ["an agent that has restarted", false],
  ["a container that was removed while the agent was down", true],
])("the runtime learns of the earlier task, also after %s", async (_, isRemoved) => {
  const { clock, runtime, worker: start } = bench();
  const folder = await tempFolder();
  const whole = { complete: true, specs: [specOf(DB)] };
  const first = await start(folder);
  first.worker.apply(change([task("t1")], whole));
  await clock.advance(10_000);
  await first.kill();
  if (isRemoved) await runtime.remove("t1", AbortSignal.timeout(1_000));
  const prepare = vi.spyOn(runtime, "prepare");
  const second = await start(folder);
  second.worker.apply(change([task("t1")], whole));
  await clock.advance(10_000);
  second.worker.apply(change([task("t1", "shutdown"), task("t2")], whole));
  await clock.advance(30_000);
  expect(prepare.mock.calls.map(([one]) => [one.task.id, one.keepsImageOf])).toEqual([
    ["t2", "t1"],
  ]);
  await second.kill();
});

test.each([
  ["keeps its image after a scaling to 0", {}, { keepsImageOf: "t1", keptImageId: "old" }],
  [
    "asks the leader after a run on another node",
    { followsOtherNode: true },
    { movedTaskId: "t2" },
  ],
])("a writer %s", async (_, assigned, kept) => {
  const { clock, runtime, worker: start } = bench();
  const whole = { complete: true, specs: [specOf(DB)] };
  const { worker, kill } = await start(await tempFolder());
  const lastSeenOf = worker.lastSeenOf.bind(worker);
  worker.lastSeenOf = (id) => ({ ...lastSeenOf(id), imageId: "old" });
  for (const tasks of [[task("t1")], []]) {
    worker.apply(change(tasks, whole));
    await clock.advance(30_000);
  }
  const prepare = vi.spyOn(runtime, "prepare");
  const next = change([task("t2")], whole);
  worker.apply({ ...next, tasks: next.tasks.map((one) => ({ ...one, ...assigned })) });
  await clock.advance(30_000);
  const [[{ keepsImageOf, keptImageId, movedTaskId }]] = prepare.mock.calls;
  expect({ keepsImageOf, keptImageId, movedTaskId }).toEqual(kept);
  await kill();
});

test("a task that waits for its image delays no shutdown, and starts once it has it", async () => {
  const { clock, runtime, worker: start } = bench();
  const { worker, kill } = await start(await tempFolder());
  const error = taskError({ kind: "no-image", image: "db@sha256:1" });
  const prepare = vi.spyOn(runtime, "prepare").mockRejectedValue(new TaskWaits(error));
  worker.apply(change([task("t1")], { complete: true, specs: [specOf(DB)] }));
  await clock.advance(3_600_000);
  expect(prepare.mock.calls.length).toBeLessThan(70);
  expect(worker.awaitedAtShutdown()).toEqual([]);
  prepare.mockRestore();
  await clock.advance(300_000);
  expect(worker.running()).toEqual(["t1"]);
  await kill();
});
