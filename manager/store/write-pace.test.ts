import { expect, test } from "vitest";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node } from "../../test/lib/objects.ts";
import { storeForTest } from "./testing.ts";
import { GATHER_MS, WRITES_AT_ONCE, WritePace } from "./write-pace.ts";

test("the first writes don't wait, and those of a crowd share entries", async () => {
  const clock = new HandClock();
  const { store, entries } = storeForTest({ clock });
  const pace = new WritePace(clock);
  const nodes = (): number => store.view((tx) => tx.count("node"));
  const join = async (at: number): Promise<void> => {
    await pace.turn();
    await store.update((tx) => tx.create("node", node(`n${at}`)));
  };
  for (let at = 0; at < WRITES_AT_ONCE; at++) await join(at);
  const before = entries.length;
  for (let at = 0; at < 100; at++) {
    void join(WRITES_AT_ONCE + at);
    await clock.advance(GATHER_MS / 10);
  }
  expect(nodes()).toBe(WRITES_AT_ONCE + 100);
  expect(entries.length - before).toBe(10);
});
