import { expect, test } from "vitest";
import { Unreadable } from "../runtime/runtime.ts";
import { bench, change, specOf, task } from "./testing.ts";

/** Runs a task, whose inspections then fail. */
async function start(error: Error) {
  const { clock, runtime, last, worker: open } = bench();
  let hear: (event: object) => void;
  const watch = runtime.watch.bind(runtime);
  runtime.watch = (listener) => {
    hear = listener;
    return watch(listener);
  };
  const { worker } = await open();
  worker.apply(change([task("t")], { complete: true, specs: [specOf({ Image: "app" })] }));
  await clock.advance(5_000);
  const inspect = runtime.inspect.bind(runtime);
  runtime.inspect = () => Promise.reject(error);
  hear({ kind: "changed", taskId: "t" });
  await clock.advance(60_000);
  const container = () => inspect("t", new AbortController().signal);
  return { clock, worker, hear, container, status: () => last.get("t") };
}

test("a container that the engine can't describe runs on until the managers stop it", async () => {
  const { clock, worker, container, status } = await start(new Unreadable("input/output error"));
  expect([status().state, (await container()).state]).toEqual(["running", "running"]);
  worker.apply(change([task("t", "shutdown")]));
  await clock.advance(60_000);
  expect([status().state, (await container()).state]).toEqual(["shutdown", "exited"]);
});

test.each([
  ["ends a task that the engine can't describe", new Unreadable("input/output error"), "failed"],
  ["ends no task while the engine is away", new Error("connect ECONNREFUSED"), "running"],
])("the event of an exit %s", async (_name, error, state) => {
  const { clock, hear, status } = await start(error);
  hear({ kind: "changed", taskId: "t", exit: { exitCode: 135 } });
  await clock.advance(60_000);
  expect(status().state).toBe(state);
});
