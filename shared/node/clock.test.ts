import { expect, test } from "vitest";
import { systemClock } from "./clock.ts";

const nextTurn = () => new Promise((resolve) => setImmediate(resolve));

test.each([0, -5])("a delay of %d ends in the next turn of the event loop", async (delayMs) => {
  const fired: string[] = [];
  systemClock.after(delayMs, () => fired.push("kept"));
  systemClock.after(delayMs, () => fired.push("cancelled")).cancel();
  await Promise.resolve();
  expect(fired).toEqual([]);
  await nextTurn();
  expect(fired).toEqual(["kept"]);
});
