import { expect, test } from "vitest";
import { anonymousVolumes } from "./anonymous-volumes.ts";

const A = "a".repeat(64);
const B = "b".repeat(64);
const USAGE = {
  Volumes: [
    { Name: A, Labels: null, UsageData: { RefCount: 0, Size: 5 } },
    { Name: B, Labels: { keep: "yes" }, UsageData: { RefCount: 0, Size: -1 } },
    { Name: "c".repeat(64), Labels: null, UsageData: { RefCount: 1, Size: 5 } },
    { Name: "data", Labels: null, UsageData: { RefCount: 0, Size: 5 } },
    { Name: "d".repeat(64) },
  ],
};

const BOTH = [
  { name: A, bytes: 5 },
  { name: B, bytes: 0 },
];

test.each<[Record<string, readonly string[]>, readonly object[]]>([
  [{}, BOTH],
  [{ label: ["keep"] }, [{ name: B, bytes: 0 }]],
  [{ label: ["keep=no"] }, []],
  [{ "label!": ["keep=yes"] }, [{ name: A, bytes: 5 }]],
  [{ "label!": ["keep=yes", "other"] }, BOTH],
])("finds unused anonymous volumes with the filters %j", (given, expected) => {
  const filters = new Map(Object.entries(given));
  expect(anonymousVolumes(USAGE, filters)).toEqual(expected);
  expect(anonymousVolumes(undefined, filters)).toEqual([]);
});
