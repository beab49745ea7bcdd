/**
 * Compares the levels of all that is stored with testdata/released-levels.txt. What has no level of
 * its own counts as released, so the test fails until a new kind, field or label has one.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import protobuf from "protobufjs";
import { expect, test } from "vitest";
import { BASE_LEVEL, FEATURE_LEVEL, levelOfVersion } from "../../shared/domain/feature-level.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import type { Shape } from "../../shared/util/document.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import { KINDS, TABLE_NAMES, tableNamed } from "./schema.ts";

const RELEASED = new URL("testdata/released-levels.txt", import.meta.url);
const TYPES = new protobuf.Root().loadSync(
  fileURLToPath(new URL("../../proto/types.proto", import.meta.url)),
  { alternateCommentMode: true },
);
TYPES.resolveAll();
const STORED = TYPES.lookupType("StoreObject").oneofs["object"]?.fieldsArray ?? [];

type Declared = readonly [name: string, level: number];

/** A field is at least as new as the field or the kind that holds its message. */
function ofMessage(message: protobuf.Type, least: number): readonly Declared[] {
  return message.fieldsArray.flatMap((field) => {
    const tagged = Number(/@level\((\d+)\)/.exec(field.comment ?? "")?.[1] ?? 0);
    const own = STORED.includes(field) ? (KINDS[tableNamed(field.name)].level ?? 0) : tagged;
    const level = Math.max(least, own);
    const { resolvedType: inner } = field;
    const below = inner instanceof protobuf.Type ? ofMessage(inner, level) : [];
    return [[`proto ${message.name}.${field.name} = ${field.id}`, level], ...below];
  });
}

function ofShape(shape: Shape, path: string, least: number): readonly Declared[] {
  if (shape.kind === "list") return ofShape(shape.of, path, least);
  if (shape.kind !== "object") return [];
  return Object.entries(shape.fields).flatMap(([name, field]) => {
    const level = Math.max(least, field.level ?? 0);
    return [[`${path}.${name}`, level], ...ofShape(field, `${path}.${name}`, level)];
  });
}

function declared(): ReadonlyMap<string, number> {
  const ofKinds = TABLE_NAMES.flatMap((table): readonly Declared[] => {
    const { level = BASE_LEVEL, spec } = KINDS[table];
    const labels = table === "service" ? SERVICE_LABELS : [];
    return [
      ...(spec === undefined ? [] : ofShape(spec, `spec ${table}`, level)),
      ...labels.map((label): Declared => [`label ${label.name}`, label.level ?? level]),
    ];
  });
  const levels = new Map<string, number>();
  for (const [name, level] of [
    ...ofMessage(TYPES.lookupType("StoreBatch"), BASE_LEVEL),
    ...ofKinds,
  ]) {
    levels.set(name, Math.min(level, levels.get(name) ?? level));
  }
  return levels;
}

const linesUpTo = (most: number): readonly string[] =>
  [...declared()].flatMap(([name, level]) => (level <= most ? [`${level} ${name}`] : [])).sort();

test("every kind, field and label that no release has says its level", () => {
  if (process.env["RELEASE"] === "1") {
    writeFileSync(RELEASED, `${linesUpTo(FEATURE_LEVEL).join("\n")}\n`);
  }
  const released = readFileSync(RELEASED, "utf8").trimEnd().split("\n");
  const last = Math.max(...released.map((line) => Number.parseInt(line, 10)));
  const lines = linesUpTo(last);
  const how =
    `No release has these. Give each the level ${last + 1}: @level(…) in types.proto, ` +
    "atLevel(…) in spec.ts, `level` in the label or in schema.ts";
  expect(
    lines.filter((line) => !released.includes(line)),
    how,
  ).toEqual([]);
  expect(
    released.filter((line) => !lines.includes(line)),
    "A release has these",
  ).toEqual([]);
});

test("nothing is above this build's level, which follows from its version", () => {
  expect([...declared()].filter(([, level]) => level > FEATURE_LEVEL)).toEqual([]);
  expect(levelOfVersion(SKEP_VERSION)).toBe(FEATURE_LEVEL);
});

test("the table has the kinds of StoreObject, which are numbered without a gap but 9", () => {
  expect(STORED.map(({ name }) => name).sort()).toEqual([...TABLE_NAMES].sort());
  const numbers = Array.from({ length: TABLE_NAMES.length + 1 }, (_, at) => at + 1);
  expect(STORED.map(({ id }) => id)).toEqual(numbers.filter((number) => number !== 9));
});
