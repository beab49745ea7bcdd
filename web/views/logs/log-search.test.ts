import { expect, test } from "vitest";
import { searchFor } from "./log-search.ts";

test.each([
  ["err", "Error: no errand", ["", "Err", "or: no ", "err", "and"]],
  ["a.b", "aXb a.b", ["aXb ", "a.b", ""]],
  ["/a.b/", "aXb a.b", ["", "aXb", " ", "a.b", ""]],
  ["/x*/", "axxb", ["a", "xx", "b"]],
  ["/(/", "a /(/", ["a ", "/(/", ""]],
  ["/", "a/b", ["a", "/", "b"]],
  ["none", "text", ["text"]],
])("%s splits %s", (query, text, parts) => {
  const search = searchFor(query);
  expect(search?.split(text)).toEqual(parts);
  expect(search?.finds(text)).toBe(parts.length > 1);
});

test("finds nothing without a query", () => {
  expect(searchFor("")).toBeUndefined();
});
