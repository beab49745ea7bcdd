import { expect, test } from "vitest";
import type { TaskId } from "../../shared/util/ids.ts";
import { StopHolds } from "./stop-holds.ts";

const TASK = "t" as TaskId;

function holdsForTest() {
  const released: TaskId[] = [];
  return { released, holds: new StopHolds((id) => released.push(id)) };
}

test("a task is released with its last hold", () => {
  const { holds, released } = holdsForTest();
  const [first, second] = [holds.hold(TASK), holds.hold(TASK)];
  expect([holds.takeUntold(), holds.takeUntold()]).toEqual([[TASK], []]);
  first();
  first();
  expect(released).toEqual([]);
  second();
  expect(released).toEqual([TASK]);
});

test("the managers never hear of a hold that ends before the acknowledgement", () => {
  const { holds, released } = holdsForTest();
  holds.hold(TASK)();
  expect([holds.takeUntold(), released]).toEqual([[], []]);
});

test("the next session hears of each hold again", () => {
  const { holds } = holdsForTest();
  holds.hold(TASK);
  holds.takeUntold();
  holds.noteSessionEnd();
  expect(holds.takeUntold()).toEqual([TASK]);
});
