import { expect, test, vi } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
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

test("the runtime learns of the earlier task, also from an agent that has restarted", async () => {
  const { clock, runtime, worker: start } = bench();
  const folder = await tempFolder();
  const whole = { complete: true, specs: [specOf(DB)] };
  const first = await start(folder);
  first.worker.apply(change([task("t1")], whole));
  await clock.advance(10_000);
  await first.kill();
  const prepare = vi.spyOn(runtime, "prepare");
  const second = await start(folder);
  second.worker.apply(change([task("t1", "shutdown"), task("t2")], whole));
  await clock.advance(30_000);
  expect(prepare.mock.calls.map(([one]) => [one.task.id, one.keepsImageOf])).toEqual([
    ["t2", "t1"],
  ]);
  await second.kill();
});
