import { expect, test } from "vitest";
import { clusterNameOf, NAME_LABEL } from "./cluster-name.ts";

test.each([
  ["production", "production"],
  ["Zürich 2 - eu_west.1", "Zürich 2 - eu_west.1"],
  ["", "default"],
  [" x", "default"],
  ["two\nlines", "default"],
  ["x".repeat(65), "default"],
])("the label %j names the cluster %j", (label, name) => {
  expect(clusterNameOf({ Labels: { [NAME_LABEL]: label } })).toBe(name);
});

test("a cluster without the label is called default", () => {
  expect(clusterNameOf({})).toBe("default");
});
