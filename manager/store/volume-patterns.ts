/** Finds a team's volume. A name with a template stands for many volumes, and has one record. */

import type { OwnedVolume, StackVersion } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ReadTx, Tables } from "./types.ts";

const FIRST_SLOT = /^\{\{if eq \.Task\.Slot "1"\}\}([^{}]*)\{\{end\}\}$/;
const ACTION = /\{\{\s*(?:"([\w.-]*)"|\.(\w+\.\w+))\s*\}\}/g;
const LABEL = /\{\{\s*(?:index\s+\.Service\.Labels\s+"([^"\\]*)"|\.Service\.Labels\.(\w+))\s*\}\}/g;
const FIRST_HOSTNAME = /^\{\{\s*\.Node\.Hostname\s*\}\}/;
/** No engine takes a longer one, and a match could take very long. */
const MAX_NAME = 255;
const PLAIN_NAME = /^[\w.-]+$/;
/** The indexes `source` list the specs with a name that stands for many volumes under this key. */
const ANY_TEMPLATE = "*";
const SLOT_OR_ID = String.raw`(?:\d+|[a-z0-9]{25})`;

/**
 * Returns all that a mount's template can become, with `#` for each slot or id. Returns undefined
 * for any other template, whose results nobody can list.
 */
export function patternOf(template: string, service = ""): string | undefined {
  const pattern = withFields(template, service);
  // Nothing would say where the first of two adjacent numbers ends.
  return /\{|#\d*#/.test(pattern) ? undefined : pattern;
}

/**
 * Covers all that any template can become, with `*` for any text. A leading host name counts for
 * the present nodes only, or `{{.Node.Hostname}}_data` would be every stack's `data`.
 */
export function coverOf(
  tx: Pick<ReadTx, "all">,
  template: string,
  { Name = "", Labels = {} }: ServiceSpec,
): readonly string[] {
  if (PLAIN_NAME.test(template)) return [template];
  const labelled = template.replace(LABEL, (action, quoted, field) =>
    Object.hasOwn(Labels, quoted ?? field) ? `${Labels[quoted ?? field]}` : action,
  );
  const rest = labelled.replace(FIRST_HOSTNAME, "");
  const starts =
    rest === labelled
      ? [""]
      : [...tx.all("node")].flatMap((node) => node.description?.hostname ?? []);
  const pattern =
    patternOf(rest, Name) ?? withFields(rest, Name).replace(/\s*[{#](.*[}#])?\s*/s, "*");
  return starts.map((start) => start + pattern);
}

function withFields(template: string, service: string): string {
  const fields: Readonly<Record<string, string>> = {
    "Service.Name": service,
    "Service.ID": "#",
    "Node.ID": "#",
    "Task.ID": "#",
    "Task.Slot": "#",
    "Task.Name": `${service}.#.#`,
  };
  return (FIRST_SLOT.exec(template)?.[1] ?? template).replace(
    ACTION,
    (action, quoted?: string, field = "") => quoted ?? fields[field] ?? action,
  );
}

function matches(pattern: string, name: string): boolean {
  if (!pattern.includes("#")) return false;
  const [first = "", ...others] = pattern.split("#");
  if (name.length > MAX_NAME || !name.startsWith(first)) return false;
  const parts = [first, ...others].map((part) => RegExp.escape(part));
  return new RegExp(`^${parts.join(SLOT_OR_ID)}$`).test(name.replaceAll("#", "1"));
}

/** Compares only the text before the first and after the last unknown part. */
function endsAgree(a: string, b: string): boolean {
  const [ofA, ofB] = [a.split(/[#*]/), b.split(/[#*]/)];
  const agree = (at: number, has: "startsWith" | "endsWith"): boolean => {
    const [endA = "", endB = ""] = [ofA.at(at), ofB.at(at)];
    return (ofB.length > 1 && endA[has](endB)) || (ofA.length > 1 && endB[has](endA));
  };
  return agree(0, "startsWith") && agree(-1, "endsWith");
}

/** True if two names or patterns may mean the same volume. */
export function mayBeSame(a: string, b: string): boolean {
  if (a.includes("*") || b.includes("*")) return endsAgree(a, b);
  const outline = (pattern: string): string => pattern.replace(/[\d#]+/g, "#");
  if (a.includes("#") && b.includes("#") && outline(a) === outline(b)) return true;
  return a === b || matches(a, b) || matches(b, a);
}

/** Returns the record of a volume's name, or of a pattern. */
export function recordOfVolume(
  tx: Pick<ReadTx, "get" | "by">,
  name: string,
): OwnedVolume | undefined {
  const exact = tx.get("ownedVolume", name);
  if (exact !== undefined || name.includes("#")) return exact;
  return tx.by("ownedVolume", "form", "pattern").find(({ id }) => matches(id, name));
}

export function isPlainName(name: string): boolean {
  return PLAIN_NAME.test(name);
}

/** The key of a name or a pattern in the indexes `source`. */
export function sourceKey(name: string): string {
  return isPlainName(name) ? name : ANY_TEMPLATE;
}

/** The keys of a spec in the indexes `source`. */
export function sourceKeys(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec).flatMap(({ Type, Source }) => {
    if (Type !== "volume" || !Source) return [];
    return sourceKey(patternOf(Source, spec.Name) ?? "");
  });
}

/**
 * Returns the rows that may mount one of these names or patterns, and perhaps others.
 * A service counts with its present and its previous spec.
 */
export function mayMount<T extends "service" | "specRevision" | "lastingVolume">(
  tx: Pick<ReadTx, "all" | "by">,
  table: T,
  names: readonly string[],
): readonly Tables[T][] {
  if (!names.every(isPlainName)) return [...tx.all(table)];
  const found = [...names, ANY_TEMPLATE].flatMap((key) => tx.by(table, "source", key));
  return [...new Map(found.map((row) => [row.id, row])).values()];
}

const specsBySource = new WeakMap<
  StackVersion,
  ReadonlyMap<string, readonly { spec: ServiceSpec }[]>
>();

/** Like `mayMount`, for one plain name and the specs of a stack's version. */
export function specsNear(version: StackVersion, name: string): readonly ServiceSpec[] {
  const index = cached(specsBySource, version, () => {
    const mounts = version.services.flatMap(({ spec }) =>
      sourceKeys(spec).map((key) => ({ key, spec })),
    );
    return Map.groupBy(mounts, ({ key }) => key);
  });
  return [name, ANY_TEMPLATE].flatMap((key) => index.get(key) ?? []).map(({ spec }) => spec);
}
