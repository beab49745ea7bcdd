/**
 * The label in which a service notes what its image was built from: two words for
 * rebuilds-driver.ts, and `NAME=DIGEST` for each argument. Each digest covers the image too, so the
 * record ends when another command changes the image.
 */

import { createHash } from "node:crypto";
import { BUILD_RECORD_LABEL } from "../../../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../../../shared/domain/spec.ts";
import { imageOf } from "../../../../../shared/domain/specs/spec-parts.ts";
import type { Build } from "../../../../project/read/model.ts";

export const UNKNOWN = "-";
/** No encoded name of an argument has a colon. */
const TARGET = ":target";
const PROMOTED = ":promoted";

export function digestOf(image: string, fact: unknown): string {
  return createHash("sha256")
    .update(JSON.stringify([image, fact]))
    .digest("hex")
    .slice(0, 24);
}

function argumentWords(image: string, { args = {}, target }: Build): readonly string[] {
  const given = Object.entries(args).map(([name, value]) => [encodeURIComponent(name), value]);
  return [...given, [TARGET, target]]
    .flatMap(([name, value]) =>
      typeof value === "string" ? `${name}=${digestOf(image, value)}` : [],
    )
    .sort();
}

function wordsOf(spec: ServiceSpec): readonly string[] {
  return spec.Labels?.[BUILD_RECORD_LABEL]?.split(" ") ?? [];
}

export function withRecord(spec: ServiceSpec, record: string | undefined): ServiceSpec {
  const { [BUILD_RECORD_LABEL]: _, ...others } = spec.Labels ?? {};
  return { ...spec, Labels: { ...others, ...(record && { [BUILD_RECORD_LABEL]: record }) } };
}

/** Keeps the first two words of `from`. A record that would say nothing is left out. */
function withWords(spec: ServiceSpec, from: ServiceSpec, words: readonly string[]): ServiceSpec {
  const [sources = UNKNOWN, content = UNKNOWN] = wordsOf(from);
  const all = [sources, content, ...words];
  return withRecord(spec, all.every((word) => word === UNKNOWN) ? undefined : all.join(" "));
}

/** For a service that has just been built, and has its image. */
export function withArguments(spec: ServiceSpec, build: Build): ServiceSpec {
  return withWords(spec, spec, argumentWords(imageOf(spec), build));
}

/** Names the arguments in which this build would differ from the one that made the service's image. */
export function otherArguments(spec: ServiceSpec, build: Build): readonly string[] {
  const recorded = wordsOf(spec).filter((word) => word.includes("=") && !word.startsWith(PROMOTED));
  const wanted = argumentWords(imageOf(spec), build);
  const names = [...recorded, ...wanted]
    .filter((word) => recorded.includes(word) !== wanted.includes(word))
    .map((word) => word.slice(0, word.indexOf("=")).replace(TARGET, "target"));
  return [...new Set(names)].sort();
}

function promotedWord(spec: ServiceSpec): string {
  return `${PROMOTED}=${digestOf(imageOf(spec), PROMOTED)}`;
}

/** For a service that has got the image of `source`, which is another stack's. */
export function asPromoted(spec: ServiceSpec, source: ServiceSpec): ServiceSpec {
  const words = new Set([...wordsOf(source).slice(2), promotedWord(spec)]);
  return withWords(spec, source, [...words]);
}

/** The name that such a service's file has for its image means an older build, or none. */
export function isPromoted(spec: ServiceSpec): boolean {
  return wordsOf(spec).includes(promotedWord(spec));
}
