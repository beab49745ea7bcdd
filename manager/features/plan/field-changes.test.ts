import { expect, test } from "vitest";
import { fieldChanges } from "./field-changes.ts";

test.each<[string, object, object, readonly object[]]>([
  ["a value", { A: { B: 1 } }, { A: { B: 2 } }, [{ Field: "A.B", From: 1, To: 2 }]],
  [
    "an option without a value",
    {},
    { Options: { encrypted: "" } },
    [{ Field: "Options.encrypted", To: "" }],
  ],
  ["a value that becomes zero", { A: 3 }, { A: 0 }, [{ Field: "A", From: 3, To: 0 }]],
  ["nothing, spelled differently", { A: "", B: [], C: null }, { D: {}, E: 0, F: false }, []],
  [
    "variables by name",
    { C: { Env: ["A=1", "B=2"] } },
    { C: { Env: ["B=2", "A=x=y"] } },
    [{ Field: "C.Env.A", From: "1", To: "x=y" }],
  ],
  [
    "list items by name",
    { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] },
    { Ports: [{ TargetPort: 53 }, { TargetPort: 80, PublishedPort: 8081 }] },
    [
      { Field: "Ports.53.TargetPort", To: 53 },
      { Field: "Ports.80.PublishedPort", From: 8080, To: 8081 },
    ],
  ],
  ["a label without a value", {}, { Labels: { a: "" } }, [{ Field: "Labels.a", To: "" }]],
  ["an init that is refused", { C: {} }, { C: { Init: false } }, [{ Field: "C.Init", To: false }]],
  [
    "the same words, split differently",
    { Args: ["a", "b"] },
    { Args: ["a b"] },
    [{ Field: "Args", From: '["a","b"]', To: '["a b"]' }],
  ],
  ["words", { Args: ["a", "b"] }, { Args: ["a"] }, [{ Field: "Args", From: "a b", To: "a" }]],
])("names what changed: %s", (_name, before, after, expected) => {
  expect(fieldChanges(before, after)).toEqual(expected);
});
