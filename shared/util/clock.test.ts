import { expect, test } from "vitest";
import { type Clock, every } from "./clock.ts";

test.each(["between calls", "during a call"])("every() ends when it is cancelled %s", (when) => {
  const due = new Set<() => void>();
  const clock: Clock = {
    now: () => 0,
    after: (_ms, fire) => {
      due.add(fire);
      return { cancel: () => void due.delete(fire) };
    },
  };
  let calls = 0;
  const timer = every(clock, 10, () => {
    if (++calls === 2 && when === "during a call") timer.cancel();
  });
  for (let period = 1; period <= 4; period++) {
    for (const fire of [...due]) if (due.delete(fire)) fire();
    if (period === 2 && when === "between calls") timer.cancel();
  }
  expect([calls, due.size]).toEqual([2, 0]);
});
