import { expect, test } from "vitest";
import { passGuard } from "./guard.ts";

const doubts = (length: number) => Array.from({ length }, (_, at) => `harm ${at + 1}`);

test("a refusal says that it has left doubts out, because one yes accepts all", () => {
  expect(() => passGuard(doubts(5), "refuse")).toThrow(/harm 5$/);
  expect(() => passGuard(doubts(8), "refuse")).toThrow(/harm 5\n.*only 5 of 8/);
  expect(passGuard(doubts(8), "accept")).toEqual(doubts(8));
});
