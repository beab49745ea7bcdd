import { expect, test } from "vitest";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { SPARE_AFTER_MS, SPARE_LIFE_MS, SpareProgram } from "./spare-program.ts";

class Fake {
  isRunning = true;
  kill(): void {
    this.isRunning = false;
  }
}

/** One program has been used. */
async function afterOneUse() {
  const [clock, end] = [new HandClock(), new AbortController()];
  const started: Fake[] = [];
  const start = () => started[started.push(new Fake()) - 1] as Fake;
  const spare = new SpareProgram(start, { clock, signal: end.signal });
  /** Returns the number of the program that it got. */
  const use = () =>
    spare.use(async (program) => {
      program.kill();
      return started.indexOf(program);
    });
  await use();
  const running = () => started.filter(({ isRunning }) => isRunning).length;
  return { clock, end, started, spare, use, running };
}

test("the next use gets a program that was started before it", async () => {
  const { clock, started, use } = await afterOneUse();
  await clock.advance(SPARE_AFTER_MS);
  expect(started).toHaveLength(2);
  expect(await use()).toBe(1);
  expect(started).toHaveLength(2);
});

test("uses at the same time get a program each, and leave one spare", async () => {
  const { clock, use, running } = await afterOneUse();
  await clock.advance(SPARE_AFTER_MS);
  expect(await Promise.all([use(), use(), use()])).toEqual([1, 2, 3]);
  await clock.advance(SPARE_AFTER_MS);
  expect(running()).toBe(1);
});

test("a spare that has died is not used", async () => {
  const { clock, started, use } = await afterOneUse();
  await clock.advance(SPARE_AFTER_MS);
  started[1]?.kill();
  expect(await use()).toBe(2);
});

test("an unused spare ends, and none follows", async () => {
  const { clock, started, running } = await afterOneUse();
  await clock.advance(SPARE_AFTER_MS);
  await clock.advance(10 * SPARE_LIFE_MS);
  expect([started.length, running()]).toEqual([2, 0]);
});

test("a spare's life does not end the work that uses it", async () => {
  const { clock, spare } = await afterOneUse();
  await clock.advance(SPARE_AFTER_MS);
  await spare.use(async (program) => {
    await clock.advance(SPARE_LIFE_MS);
    expect(program.isRunning).toBe(true);
  });
});

test.each([0, SPARE_AFTER_MS])("nothing stays if the signal aborts after %i ms", async (ms) => {
  const { clock, end, use, running } = await afterOneUse();
  await clock.advance(ms);
  end.abort();
  await use();
  await clock.advance(SPARE_AFTER_MS);
  expect(running()).toBe(0);
});
