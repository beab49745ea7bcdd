import { expect, test } from "vitest";
import { changesBetween } from "./changes.ts";

const before = Object.entries({ gone: 1, same: 2, other: 3 });
const after = Object.entries({ added: 4, other: 5, same: 2 });
const isEqual = ({ from, to }) => from === to;

test("lists what is removed, changed and added", () => {
  expect(changesBetween(before, after, isEqual)).toEqual([
    { name: "gone", from: 1, to: undefined },
    { name: "other", from: 3, to: 5 },
    { name: "added", from: undefined, to: 4 },
  ]);
});

test("can follow the order of the later side", () => {
  const names = changesBetween(before, after, isEqual, "after").map(({ name }) => name);
  expect(names).toEqual(["added", "other", "gone"]);
});

test("lets the caller say that a missing value means the same as another", () => {
  const isSame = ({ from, to }) => (from ?? 0) === (to ?? 0);
  expect(changesBetween([["zero", 0]], [], isSame)).toEqual([]);
});
