/** Tells which features a write begins to use. */

import {
  BASE_LEVEL,
  type Feature,
  featuresOfShape,
  valuesOf,
} from "../../shared/domain/feature-level.ts";
import { FIELD_FEATURES } from "../../shared/domain/gen/levels.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { KINDS, TABLE_NAMES } from "./schema.ts";
import type { TableName } from "./types.ts";

function featureOfLabel({ name, level = BASE_LEVEL, parse }: Label): Feature {
  const accepts = (text: string): boolean => parse(text) !== undefined;
  return { name: `the label ${name}`, level, path: ["spec", "Labels", name], accepts };
}

function featuresOfKind(table: TableName, labels: readonly Label[]): readonly Feature[] {
  const { level = BASE_LEVEL, noun, spec } = KINDS[table];
  const ofLabels = (table === "service" ? labels : []).map(featureOfLabel);
  return [
    { name: noun, level, path: [] },
    ...(FIELD_FEATURES[table] ?? []),
    // A refusal names the first feature, and users know a label better than a field made from it.
    ...ofLabels,
    ...(spec === undefined ? [] : featuresOfShape(spec, ["spec"])),
  ].filter((feature) => feature.level > BASE_LEVEL);
}

export type FeaturesByTable = Readonly<Record<TableName, readonly Feature[]>>;

/** Lists the kinds, fields and labels of services that are above the base level. */
export function featuresByTable(labels: readonly Label[]): FeaturesByTable {
  const entries = TABLE_NAMES.map((table) => [table, featuresOfKind(table, labels)]);
  return Object.fromEntries(entries) as FeaturesByTable;
}

/**
 * Finds a feature above `level` that `after` begins to use. A value that the object had
 * before does not count: an earlier release may have stored it without a meaning, and the object
 * must stay changeable.
 */
export function newFeature(
  features: readonly Feature[],
  before: unknown,
  after: unknown,
  level: number,
): Feature | undefined {
  return features.find((feature) => {
    if (feature.level <= level) return false;
    const values = valuesOf(after, feature).filter((one) => feature.accepts?.(String(one)) ?? true);
    return values.length > 0 && !isSame(values, valuesOf(before, feature));
  });
}
