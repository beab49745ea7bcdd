import { expect, test } from "vitest";
import { silentLogger } from "../../shared/util/logger.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { foundCluster } from "./found-driver.ts";

test("an init waits for a manager that is busy starting, and ends when it hangs", async () => {
  const clock = new HandClock(0);
  const manager = {
    listen: () => {},
    start: () => new Promise(() => {}),
    watch: () => ({ busyMs: () => Math.min(clock.now(), 100_000) }),
  };
  const ended = foundCluster({ manager, timeoutMs: 20_000, clock, log: silentLogger }).catch(
    ({ message }) => [clock.now(), message],
  );
  await clock.advance(600_000);
  expect(await ended).toEqual([120_000, "the manager's start makes no progress: see skepd's log"]);
});
