/** What a node knows of where its images came from, name by name, and the file that keeps it. */
import type { Instant } from "../../shared/util/clock.ts";
import { choice, conform, list, map, number, object, string } from "../../shared/util/document.ts";

/** "local": no event was seen, but the engine knows that no registry has the image by this name. */
const LOCAL_ORIGINS = ["built", "loaded", "imported", "committed", "tagged", "local"] as const;
const REGISTRY_ORIGINS = ["pulled", "pushed"] as const;

export type Origin = (typeof LOCAL_ORIGINS | typeof REGISTRY_ORIGINS)[number] | "unknown";

/** True if somebody on the node gave the image its name, and did not push it. */
export function isLocal(origin: Origin): boolean {
  return LOCAL_ORIGINS.some((local) => local === origin);
}

export interface NamedImage {
  readonly id: string;
  readonly origin: Origin;
  /** When the image last got the name. A rebuild from the cache counts. */
  readonly atMs: Instant;
}

/** It outlives the image, so that a name stays known as a registry's. */
export interface NameRecord {
  readonly image?: NamedImage;
  /** The last pull of the name on this node. */
  readonly pulledMs?: Instant;
  /** The registry's image is at least this new. Absent if no registry is known to have had one. */
  readonly registryMs?: Instant;
  /** The registry's last answer to this node. An empty digest: it had no such tag. */
  readonly seen?: { readonly digest: string; readonly atMs: Instant };
}

export interface OriginBook {
  /** The time of the last event that is recorded. */
  readonly cursorMs: Instant;
  /** By names as `taggedImage` writes them. */
  readonly names: ReadonlyMap<string, NameRecord>;
  /** How images were made, by id, for tags whose events follow. */
  readonly made: ReadonlyMap<string, Origin>;
  /** `REPOSITORY ID` of the images that are known to be in that repository of a registry. */
  readonly inRegistry: ReadonlySet<string>;
}

export const EMPTY_BOOK: OriginBook = {
  cursorMs: 0,
  names: new Map(),
  made: new Map(),
  inRegistry: new Set(),
};

/** Records of names that the engine no longer has, or never had. */
const MOST_WITHOUT_IMAGE = 5_000;

/** What a registry has just said of a name. */
export interface Sighting {
  /** Empty: it has no such tag. */
  readonly digest: string;
  readonly atMs: Instant;
  /** The registry has also had the image that got the name at this time on some node. */
  readonly hadImageOfMs?: Instant | undefined;
}

export function applySighting(record: NameRecord, sighting: Sighting): NameRecord {
  const { digest, atMs, hadImageOfMs = 0 } = sighting;
  const seen = { digest, atMs };
  if (digest === "") return { ...record, seen };
  const hasMoved = record.seen !== undefined && record.seen.digest !== digest;
  const movedAfterMs = hasMoved ? (record.seen?.atMs ?? 0) : 0;
  const registryMs = Math.max(record.registryMs ?? 0, movedAfterMs, hadImageOfMs);
  return { ...record, seen, registryMs };
}

/** Forgets the oldest records without an image, if there are too many. */
export function withRecord(book: OriginBook, name: string, record: NameRecord): OriginBook {
  const names = new Map(book.names);
  names.delete(name);
  names.set(name, record);
  const unused = [...names].filter(([, { image }]) => image === undefined);
  for (const [old] of unused.slice(0, -MOST_WITHOUT_IMAGE)) names.delete(old);
  return { ...book, names };
}

const ORIGIN = choice(...LOCAL_ORIGINS, ...REGISTRY_ORIGINS, "unknown");
const RECORD = object({
  image: object({ id: string, origin: ORIGIN, atMs: number }),
  pulledMs: number,
  registryMs: number,
  seen: object({ digest: string, atMs: number }),
});
const BOOK = object({
  cursorMs: number,
  names: map(RECORD),
  made: map(ORIGIN),
  inRegistry: list(string),
});

export function parseRecord(value: unknown, path: string): NameRecord {
  const { image, seen, pulledMs, registryMs } = conform(value, RECORD, path);
  const { id = "", origin = "unknown", atMs = 0 } = image ?? {};
  return {
    ...(image && { image: { id, origin, atMs } }),
    ...(seen && { seen: { digest: seen.digest ?? "", atMs: seen.atMs ?? 0 } }),
    ...(pulledMs !== undefined && { pulledMs }),
    ...(registryMs !== undefined && { registryMs }),
  };
}

export function encodeBook({ cursorMs, names, made, inRegistry }: OriginBook): string {
  const document = {
    cursorMs,
    names: Object.fromEntries(names),
    made: Object.fromEntries(made),
    inRegistry: [...inRegistry],
  };
  return `${JSON.stringify(document)}\n`;
}

export function decodeBook(text: string): OriginBook {
  const { cursorMs = 0, names = {}, made = {}, inRegistry } = conform(JSON.parse(text), BOOK, "");
  return {
    cursorMs,
    names: new Map(Object.entries(names).map(([name, one]) => [name, parseRecord(one, name)])),
    made: new Map(Object.entries(made)),
    inRegistry: new Set(inRegistry),
  };
}
