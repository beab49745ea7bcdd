/** Finds the line of a Compose file that a remark is about. */
import {
  type Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
} from "yaml";
import type { Remark } from "../remark.ts";

export interface Source {
  readonly name: string;
  readonly text: string;
}

/** Returns a place like `compose.yaml:12`, or undefined if no file has the object. */
export type PlaceOf = (path: Remark["path"]) => string | undefined;

interface Found {
  /** How many steps of the path the file has. */
  readonly depth: number;
  readonly offset: number;
}

/** A path leads at least to an object, such as `services.web`. */
const LEAST_DEPTH = 2;

export function placesIn(sources: readonly Source[]): PlaceOf {
  const files = sources.map(({ name, text }) => {
    const lineCounter = new LineCounter();
    return { name, lineCounter, document: parseDocument(text, { lineCounter }) };
  });
  return (path) => {
    const places = files.map((file) => ({ ...file, ...find(file.document, path) }));
    // Of files that have the field, the last one wins.
    const best = places.toSorted((a, b) => a.depth - b.depth).at(-1);
    if (best === undefined || best.depth < LEAST_DEPTH) return undefined;
    return `${best.name}:${best.lineCounter.linePos(best.offset).line}`;
  };
}

function find(document: Document, path: Remark["path"]): Found {
  let node: unknown = document.contents;
  let found: Found = { depth: 0, offset: 0 };
  for (const step of path) {
    const next = childOf(document, node, step, 0);
    if (next === undefined) break;
    found = { depth: found.depth + 1, offset: next.offset };
    node = next.node;
  }
  return found;
}

interface Child {
  readonly node: unknown;
  readonly offset: number;
}

/** Ends a circle of merges. */
const MOST_MERGES = 20;

function childOf(
  document: Document,
  given: unknown,
  step: string | number,
  merges: number,
): Child | undefined {
  const node = isAlias(given) ? given.resolve(document) : given;
  if (isSeq(node)) {
    // A list like `- NAME=value` stands for a map.
    const named = (item: unknown): boolean =>
      isScalar(item) && String(item.value).split("=")[0] === step;
    // Compose gives each port of a range an entry, so that the later ones are at other places.
    const hasRange = node.items.some(
      (item) => isScalar(item) && /\d-\d+(?::|\/|$)/.test(String(item.value)),
    );
    const item = typeof step === "number" ? !hasRange && node.items[step] : node.items.find(named);
    return isNode(item) ? { node: item, offset: item.range?.[0] ?? 0 } : undefined;
  }
  if (!isMap(node) || merges > MOST_MERGES) return undefined;
  const pairOf = (name: string): (typeof node.items)[number] | undefined =>
    node.items.find(({ key }) => isScalar(key) && String(key.value) === name);
  const own = pairOf(String(step));
  if (isScalar(own?.key)) return { node: own.value, offset: own.key.range?.[0] ?? 0 };
  const merged = pairOf("<<")?.value;
  const bases = isSeq(merged) ? merged.items : [merged];
  return bases.map((base) => childOf(document, base, step, merges + 1)).find(Boolean);
}
