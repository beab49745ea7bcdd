import { expect, test } from "vitest";
import { type ChartSubject, partName, subjectQuery } from "./chart-subject.ts";

test.each<[ChartSubject["kind"], boolean, string, string | undefined]>([
  ["cluster", false, "", "node"],
  ["cluster", true, "by=node", "node"],
  ["service", false, "service=x", "task"],
  ["service", true, "tasks=x", "task"],
  ["node", false, "node=x", undefined],
  ["node", true, "node=x", undefined],
])("%s, split: %s", (kind, isSplit, query, part) => {
  const subject = { kind, isSplit, id: "x", by: "node" } as const;
  expect(subjectQuery(subject)).toBe(query);
  expect(partName(subject)).toBe(part);
});
