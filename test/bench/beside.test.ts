import { setImmediate as tick } from "node:timers/promises";
import { expect, test } from "vitest";
import { oneAtATime } from "./beside.ts";

async function orderOf(steps: Record<string, number>) {
  const order: string[] = [];
  await oneAtATime(Object.entries(steps), async ([name, count], giveWay) => {
    for (let step = 0; step < count; step++) {
      if (step > 0) await giveWay();
      order.push(`${name}(`);
      await tick();
      order.push(")");
    }
  });
  return order.join("");
}

test("builds alternate where they give way, and their steps never overlap", async () => {
  expect(await orderOf({ a: 2, b: 4 })).toBe("a()b()a()b()b()b()");
});

test("a build that never gives way runs to its end first", async () => {
  expect(await orderOf({ a: 1, b: 1 })).toBe("a()b()");
});

test("a failure ends the run before the next build starts", async () => {
  const started: string[] = [];
  const run = oneAtATime(["a", "b"], async (name) => {
    started.push(name);
    throw new Error("no engine");
  });
  await expect(run).rejects.toThrow("no engine");
  expect(started).toEqual(["a"]);
});
