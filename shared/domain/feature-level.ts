/**
 * A feature level names what a build of Skep understands: stored kinds, their fields, and labels.
 * Each release that adds one of those raises the level.
 */
import type { Shape } from "../util/document.ts";
import type { Node } from "./objects.ts";

/** The level of this build. */
export const FEATURE_LEVEL = 8;
/**
 * The level of the previous release. Every node that takes part in the cluster has it, and so does
 * each kind, field and label that names no level.
 */
export const BASE_LEVEL = 7;
/** Of a version before the previous release, and of a node that has reported none. */
const NO_LEVEL = 0;

/** The first release of each level, oldest first. */
const RELEASES = [
  { major: 0, minor: 7, level: 7 },
  { major: 0, minor: 8, level: 8 },
] as const;

/** A kind, a field or a label that came after the base level. */
export interface Feature {
  /** For messages, like "the label skep.api". */
  readonly name: string;
  readonly level: number;
  /** The properties that lead to its value. A list on the way stands for each of its items. */
  readonly path: readonly string[];
  /** Of a label. Other values have no effect on any version, so they do not use the feature. */
  readonly accepts?: (value: string) => boolean;
}

/** The level of the version that the node has last reported. */
export function levelOf({ description }: Pick<Node, "description">): number {
  return levelOfVersion(description?.skepVersion ?? "");
}

/** A later release understands all that this build does, so it counts as this build's level. */
export function levelOfVersion(version: string): number {
  const [, major = 0, minor = 0] = (/^(\d+)\.(\d+)\./.exec(version) ?? []).map(Number);
  const reached = RELEASES.filter(
    (one) => major > one.major || (major === one.major && minor >= one.minor),
  );
  return reached.at(-1)?.level ?? NO_LEVEL;
}

/** The first release that has a level, like "0.8.0". Empty for a level that this build lacks. */
export function releaseOf(level: number): string {
  const first = RELEASES.find((one) => one.level >= level);
  return first ? `${first.major}.${first.minor}.0` : "";
}

/** The releases that have a level, like "Skep 0.8.0 or later". */
export function releasesWith(level: number): string {
  const first = releaseOf(level);
  return first ? `Skep ${first} or later` : "a later release of Skep";
}

/** Continues a node's name, like "runs Skep 0.7.0 (level 7)". */
export function runsVersion(version: string | undefined): string {
  if (!version) return "has not reported its version";
  const level = levelOfVersion(version);
  return level === NO_LEVEL ? `runs Skep ${version}` : `runs Skep ${version} (level ${level})`;
}

/** The fields of a document that have a level. `above` leads to the document. */
export function featuresOfShape(shape: Shape, above: readonly string[]): readonly Feature[] {
  const within = (one: Shape, path: readonly string[]): readonly Feature[] => {
    if (one.kind === "list") return within(one.of, path);
    if (one.kind !== "object") return [];
    return Object.entries(one.fields).flatMap(([key, field]) => {
      const at = [...path, key];
      const inner = within(field, at);
      if (field.level === undefined) return inner;
      const name = `the field ${at.join(".")}`;
      return [{ name, level: field.level, path: [...above, ...at] }, ...inner];
    });
  };
  return within(shape, []);
}

/** The values that an object has for a feature. As in protobuf, an empty value counts as none. */
export function valuesOf(object: unknown, { path }: Feature): readonly unknown[] {
  return valuesAt(object, path, 0);
}

const NO_VALUES: readonly unknown[] = [];

/** Makes no list for an absent field, because the store asks for each write of a task. */
function valuesAt(value: unknown, path: readonly string[], at: number): readonly unknown[] {
  if (!value || (value instanceof Uint8Array && value.length === 0)) return NO_VALUES;
  const key = path[at];
  if (key === undefined) return [value];
  const inner = (value as Record<string, unknown>)[key];
  if (!Array.isArray(inner)) return valuesAt(inner, path, at + 1);
  return inner.flatMap((item) => valuesAt(item, path, at + 1));
}
