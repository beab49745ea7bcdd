import { expect, test } from "vitest";
import { COPIES } from "./copies-topic.ts";

const OWN = { name: "data", role: "other", identity: "task:1", isTorn: false };

test("takes a node's list, without an identity for a copy of another name", () => {
  const copies = [OWN, { name: "data.old.m-0", role: "old", identity: "task:1" }];
  expect(COPIES.parseReport({ copies }, "has/data")).toEqual({
    kind: "holding",
    copies: [OWN, { name: "data.old.m-0", role: "old", identity: "", isTorn: false }],
    hasUnknownTask: false,
  });
});

test.each([
  ["a volume's name that a shell would run", "has/a;reboot", { copies: [] }],
  ["such a name of a copy", "has/data", { copies: [{ name: "$(x).old.m-0", role: "old" }] }],
  ["another volume as an old copy", "has/data", { copies: [{ name: "other", role: "old" }] }],
  ["another volume as the volume", "has/data", { copies: [{ ...OWN, name: "other" }] }],
  ["a copy twice", "has/data", { copies: [OWN, OWN] }],
  ["a time that no date can show", "measure/data", { id: "1", size: { lastWriteMs: 9e15 } }],
  ["a negative size", "measure/data", { id: "1", size: { bytes: -1 } }],
])("refuses %s", (_name, key, row) => {
  expect(() => COPIES.parseReport(row, key)).toThrow("expected");
});
