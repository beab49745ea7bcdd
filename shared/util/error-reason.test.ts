import { expect, test } from "vitest";
import { parseReason } from "./error-reason.ts";

test.each([
  ["nothing", undefined],
  ["a string", "no-leader"],
  ["a kind of a newer release", { kind: "too-warm" }],
  ["a kind that every object has", { kind: "constructor" }],
  ["a missing value", { kind: "not-found", object: "service" }],
  ["a value of another type", { kind: "held-by-task", task: 7 }],
  ["a field of another type", { kind: "bad-field", field: {} }],
  ["doubts that are no texts", { kind: "guarded", doubts: [{}] }],
])("%s is no reason", (_name, sent) => {
  expect(parseReason(sent)).toBeUndefined();
});

test("a reason keeps only the values of its kind, and each is cleaned", () => {
  const sent = { kind: "port-taken", service: "web", field: "Ports", more: "x" };
  expect(parseReason(sent, (text) => text.toUpperCase())).toEqual({
    kind: "port-taken",
    service: "WEB",
    field: "PORTS",
  });
});
