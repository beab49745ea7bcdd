import { expect, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { watchTakenPorts } from "./taken-ports-loop.ts";

test("a port that is given up opens within a second, and then nothing is polled", async () => {
  const clock = new HandClock();
  let [isHeld, looks, passes] = [true, 0, 0];
  const host = {
    taken: ["80/tcp"],
    lookForFreedPorts: async () => {
      looks++;
      if (!isHeld) host.taken = [];
      return !isHeld;
    },
  };
  const loop = watchTakenPorts({
    ...{ host, clock, logger: silentLogger, signal: new AbortController().signal },
    passes: { next: async () => void passes++ },
  });
  loop.wake();
  await clock.advance(10_000);
  expect(passes).toBe(0);
  isHeld = false;
  await clock.advance(1_000);
  expect(passes).toBe(1);
  const before = looks;
  loop.wake();
  await clock.advance(60_000);
  expect(looks).toBe(before);
});
