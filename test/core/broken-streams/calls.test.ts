import { expect, test } from "vitest";
import { ROUTE_TABLE } from "../../../shared/domain/gen/routes.ts";
import { allCalls, uncovered } from "./calls.ts";

const NAMES = { nodes: ["m", "w"], tasks: ["t"], imageId: "i", localBackup: "b" };

test("each write has an example in calls.ts, or is listed in plain-writes.ts", () => {
  expect(uncovered(NAMES)).toEqual([]);
});

test("a new write is reported until it has either", () => {
  const row = { method: "POST", path: "/skep/v1/new" };
  expect(uncovered(NAMES, [...ROUTE_TABLE, row])).toEqual(["POST /skep/v1/new"]);
});

test("a read needs no example, and the page's reads also go through the page", () => {
  const calls = allCalls(NAMES).filter(({ path }) => path === "/nodes/w");
  expect(calls.map(({ door }) => door)).toEqual(["manager", "page"]);
});
