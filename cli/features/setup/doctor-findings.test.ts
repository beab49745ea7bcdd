import { expect, test } from "vitest";
import { judgeFindings } from "./doctor-findings.ts";

const NODES = [
  { id: "id-a", name: "a", ip: "192.0.2.1", isReady: true },
  { id: "id-b", name: "b", ip: "192.0.2.2", isReady: false },
  { id: "id-c", name: "c", ip: "192.0.2.3", isReady: false },
  { id: "new-b", name: "b", ip: "192.0.2.2", isReady: true },
];

test.each([
  ["peer a", "ok", undefined],
  ["peer a", "warning", "problem"],
  ["peer id-a", "warning", "problem"],
  ["peer b", "problem", undefined],
  ["peer id-b", "problem", undefined],
  ["peer c", "problem", "warning"],
  ["peer id-c", "problem", "warning"],
  ["manager 192.0.2.1:2377", "problem", "problem"],
  ["manager 192.0.2.3:2377", "problem", "warning"],
  ["kernel", "problem", "problem"],
])("while b is replaced and c is down, %s at the level %s counts as %s", (subject, level, kept) => {
  const [found] = judgeFindings([{ subject, level, message: "" }], NODES, "id-b");
  expect(found?.level).toBe(kept);
});
