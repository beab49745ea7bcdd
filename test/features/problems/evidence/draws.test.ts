import { expect, test } from "vitest";
import { drawKinds, ROLES } from "./draws.ts";

const KINDS = ["a", "b", "c", "d", "e"];

test("a seed gives the same draws, however many follow", () => {
  expect(drawKinds(1, 40, KINDS, ROLES).slice(0, 8)).toEqual(drawKinds(1, 8, KINDS, ROLES));
  expect(drawKinds(2, 8, KINDS, ROLES)).not.toEqual(drawKinds(1, 8, KINDS, ROLES));
});

test("each kind comes once before any comes again", () => {
  const kinds = drawKinds(1, 10, KINDS, ROLES).map(({ kind }) => kind);
  expect([kinds.slice(0, 5).sort(), kinds.slice(5).sort()]).toEqual([KINDS, KINDS]);
});

test("draws each of the given victims, and no other", () => {
  const roles = drawKinds(1, 40, KINDS, ["leader", "bystander"]).map(({ role }) => role);
  expect(new Set(roles)).toEqual(new Set(["leader", "bystander"]));
});
