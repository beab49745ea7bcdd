import { expect, test } from "vitest";
import { atLevel, list, object, string } from "../util/document.ts";
import { FEATURE_LEVEL, featuresOfShape, levelOfVersion, valuesOf } from "./feature-level.ts";

test.each([
  ["", 0],
  ["0.6.9", 0],
  ["0.7.0-rc.1", 7],
  ["0.7.0", 7],
  ["0.8.0", 8],
  ["0.10.0", FEATURE_LEVEL],
  ["1.0.0", FEATURE_LEVEL],
  ["next", 0],
  ["1e9.0.0", 0],
  ["0.7", 0],
])("the version %j has level %i", (version, level) => {
  expect(levelOfVersion(version)).toBe(level);
});

test("finds a field's values inside lists", () => {
  const shape = object({ Mounts: list(object({ Source: string, Owner: atLevel(8, string) })) });
  const features = featuresOfShape(shape, ["spec"]);
  expect(features).toEqual([
    { name: "the field Mounts.Owner", level: 8, path: ["spec", "Mounts", "Owner"] },
  ]);
  const of = (stored: unknown): unknown => features.flatMap((one) => valuesOf(stored, one));
  expect(of({ spec: { Mounts: [{ Source: "a" }, { Owner: "" }, { Owner: "pg" }] } })).toEqual([
    "pg",
  ]);
  expect(of({ spec: {} })).toEqual([]);
  expect(of(undefined)).toEqual([]);
});
