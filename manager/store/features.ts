/** Tells which features a write begins to use. */
import { FIELD_FEATURES } from "../../shared/domain/gen/levels.ts";
import { BASE_LEVEL, type Feature, featuresOfShape, valuesOf } from "../../shared/feature-level.ts";
import { isSame } from "../is-same.ts";
import { KINDS, TABLE_NAMES } from "./schema.ts";
import type { TableName } from "./types.ts";

function featuresOfKind(table: TableName): readonly Feature[] {
  const { level, noun, spec, labels = {} } = KINDS[table];
  const ofLabels = Object.entries(labels).map(([label, rule]) => ({
    name: `the label ${label}`,
    level: rule.level ?? BASE_LEVEL,
    path: ["spec", "Labels", label],
    accepts: rule.accepts,
  }));
  return [
    { name: noun, level, path: [] },
    ...(FIELD_FEATURES[table] ?? []),
    ...(spec === undefined ? [] : featuresOfShape(spec, ["spec"])),
    ...ofLabels,
  ].filter((feature) => feature.level > BASE_LEVEL);
}

const FEATURES = new Map(TABLE_NAMES.map((table) => [table, featuresOfKind(table)]));

/**
 * Finds the feature of the highest level that `after` uses anew. A value that the object had
 * before does not count: 0.1.0 stored any label, and its services must stay changeable.
 * @param above only features of a higher level count
 */
export function newFeature(
  table: TableName,
  before: unknown,
  after: unknown,
  above: number,
): Feature | undefined {
  let found: Feature | undefined;
  for (const feature of FEATURES.get(table) ?? []) {
    if (feature.level <= (found?.level ?? above)) continue;
    const values = valuesOf(after, feature).filter((one) => feature.accepts?.(String(one)) ?? true);
    if (values.length > 0 && !isSame(values, valuesOf(before, feature))) found = feature;
  }
  return found;
}
