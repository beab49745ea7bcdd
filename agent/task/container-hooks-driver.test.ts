import { expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { ContainerHooks } from "./container-hooks-driver.ts";

const NEVER = new AbortController().signal;
const commands = (...names) => names.map((name) => ({ Cmd: [name] }));

/** Each command runs until the test ends it. */
function setUp() {
  const calls = [];
  const timers = [];
  const exec = (_id, { Cmd: [name] }, signal) =>
    new Promise((end, reject) => {
      calls.push({ name, end });
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  const after = (ms, fire) => {
    timers.push({ ms, fire });
    return { cancel() {} };
  };
  const host = { runtime: { exec }, clock: { after }, logger: silentLogger, stopped: NEVER };
  return { calls, timers, hooks: new ContainerHooks(host, "t") };
}

test("commands run one after the other, once, also if the wait is interrupted", async () => {
  const { calls, hooks } = setUp();
  const changed = new AbortController();
  const first = hooks.afterStart(commands("a", "b"), changed.signal);
  changed.abort(new Error("the container changed"));
  await expect(first).rejects.toThrow("the container changed");
  const second = hooks.afterStart(commands("a", "b"), NEVER);
  calls[0].end({ exitCode: 0, output: "" });
  await expect.poll(() => calls.map(({ name }) => name)).toEqual(["a", "b"]);
  calls[1].end({ exitCode: 0, output: "" });
  await second;
});

test("a failing command rejects the task with its output, and ends the list", async () => {
  const { calls, hooks } = setUp();
  const started = hooks.afterStart(commands("chown", "b"), NEVER);
  calls[0].end({ exitCode: 2, output: "no such user\n" });
  await expect(started).rejects.toThrow("post_start hook chown exited with 2: no such user");
  expect(calls).toHaveLength(1);
});

test("a container that has ended needs no commands", async () => {
  const { calls, hooks } = setUp();
  const started = hooks.afterStart(commands("a", "b"), NEVER);
  calls[0].end(undefined);
  await started;
  expect(calls).toHaveLength(1);
});

test("a command that hangs delays the stop only for its limit", async () => {
  const { calls, timers, hooks } = setUp();
  const stopping = hooks.beforeStop(commands("a"), 7_000);
  timers.find(({ ms }) => ms === 7_000).fire();
  await stopping;
  await hooks.beforeStop(commands("a"), 7_000);
  expect(calls).toHaveLength(1);
});
