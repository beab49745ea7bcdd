import { once } from "node:events";
import { expect, test, vi } from "vitest";
import { BRIEF } from "../../shared/node/programs/run.ts";
import { startProgram } from "../../shared/node/programs/start.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { eventually } from "../../test/lib/wait.ts";
import { watchActivity } from "./activity-driver.ts";

const sh = (script) => ["sh", "-c", script];

test.each([
  ["notices the work of a silent program's child", "head -c 1000000 /dev/zero >/dev/null", 1],
  ["takes a program that only waits for idle", ":", 0],
])("%s", async (_name, work, signs) => {
  const script = `(${work}; echo ready; read line); :`;
  const child = startProgram(sh(script), { ...BRIEF, stdio: ["pipe", "pipe", "ignore"] });
  await once(child.stdout, "data");
  const clock = new HandClock();
  const sleeps = vi.spyOn(clock, "after");
  const onActive = vi.fn();
  const done = watchActivity(
    { clock, pidOf: async () => child.pid, onActive },
    once(child, "exit"),
  );
  await clock.advance(10_000);
  await eventually("it has looked", 5_000, () => sleeps.mock.calls.length === 2);
  child.stdin.end();
  await done;
  expect(onActive).toHaveBeenCalledTimes(signs);
});
