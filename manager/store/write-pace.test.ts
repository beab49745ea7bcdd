import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { UNPACED_WRITES, WritePace } from "./write-pace.ts";

/** One caller comes every `gapMs`. Returns when each came, and when it went on. */
async function callers(count: number, gapMs: number) {
  const clock = new HandClock();
  const pace = new WritePace(clock);
  const turns: { came: number; went: number }[] = [];
  for (let at = 0; at < count; at++) {
    const came = clock.now();
    void pace.turn().then(() => turns.push({ came, went: clock.now() }));
    await clock.advance(0);
    await clock.advance(gapMs);
  }
  await clock.advance(100);
  expect(turns).toHaveLength(count);
  return turns;
}

test.each([
  ["a few at once", UNPACED_WRITES, 1],
  ["five a second", 200, 200],
])("writes wait for nothing: %s", async (_, count, gapMs) => {
  expect((await callers(count, gapMs)).filter(({ came, went }) => went > came)).toEqual([]);
});

test("a flood shares ten turns a second, and no write waits longer than one", async () => {
  const turns = await callers(1_000, 5);
  expect(new Set(turns.map(({ went }) => went)).size).toBeLessThanOrEqual(UNPACED_WRITES + 52);
  expect(Math.max(...turns.map(({ came, went }) => went - came))).toBeLessThanOrEqual(100);
});
