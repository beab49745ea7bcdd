import { expect, test } from "vitest";
import { indentJson } from "./indent-json.ts";

test("indents as JSON.stringify does", () => {
  const value = { a: [1, {}, [], { "b,:": 'x "}" \\' }], c: null };
  expect(indentJson(JSON.stringify(value))).toBe(JSON.stringify(value, undefined, 2));
});

test("keeps large numbers, repeated keys and their order", () => {
  expect(indentJson('{"id":9007199254740993123, "2":1.50,"id":1e999}')).toBe(
    '{\n  "id": 9007199254740993123,\n  "2": 1.50,\n  "id": 1e999\n}',
  );
});

test("leaves other text alone", () => {
  expect(indentJson("[main] started, at: 3")).toBe("[main] started, at: 3");
});
