/** How a simulated manager reads the log: as this build does, or as a release did. */

import type { StateFormat } from "../../manager/raft/log/state-format.ts";
import { batchOf, raisedLevel, raisingEntry } from "../../manager/store/entry-level.ts";
import { STORE_FORMAT } from "../../manager/store/format.ts";
import { ImageReader, imageChunks, readImage } from "../../manager/store/image.ts";
import {
  decodeStoreObject,
  encodeStoreObject,
  KINDS,
  type Row,
  TABLE_NAMES,
} from "../../manager/store/schema.ts";
import { skep } from "../../proto/messages.ts";
import { BASE_LEVEL } from "../../shared/domain/feature-level.ts";
import { FIELD_FEATURES } from "../../shared/domain/gen/levels.ts";
import { PREVIOUS_RELEASE } from "../../shared/domain/live-peers.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { NEWEST_LABEL } from "../lib/newest-label.ts";

export interface Build {
  readonly version: string;
  readonly format: StateFormat;
  /** The part of an entry that reaches its store. */
  readonly readEntry: (data: Uint8Array) => Uint8Array;
  readonly readSnapshot: (chunks: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>;
}

export const THIS_BUILD: Build = {
  version: SKEP_VERSION,
  format: STORE_FORMAT,
  readEntry: (data) => data,
  readSnapshot: (chunks) => chunks,
};

export const PREVIOUS_BUILD: Build = releaseAt(BASE_LEVEL, PREVIOUS_RELEASE);

/** Knows the mark on the entry that raises the level, and refuses that entry. */
function releaseAt(level: number, version: string): Build {
  const format: StateFormat = {
    ...STORE_FORMAT,
    level,
    whyLater: (data) => (raisedLevel(data) > level ? "needs a later feature level" : undefined),
    checkImage: () => new OldImageCheck(level),
  };
  return { version, format, ...readersAt(level) };
}

function readersAt(level: number): Pick<Build, "readEntry" | "readSnapshot"> {
  return {
    readEntry(data) {
      if (data.length === 0) return data;
      const raised = raisedLevel(data);
      const batch = skep.v1.StoreBatch.decode(raised > 0 ? batchOf(data) : data);
      const actions: skep.v1.StoreAction.$Properties[] = [];
      for (const action of batch.actions) {
        const written = action.create ?? action.update;
        const row = written ? decodeStoreObject(written) : undefined;
        if (!isKnown(row?.table ?? action.remove?.table ?? "task", level)) return new Uint8Array(0);
        // The store treats a creation and an update alike.
        actions.push(
          row ? { update: encodeStoreObject(row.table, knownPart(row, level)) } : action,
        );
      }
      const { writtenMs, raftId } = batch;
      const known = skep.v1.StoreBatch.encode({ actions, writtenMs, raftId }).finish();
      return raised > 0 ? raisingEntry(raised, known) : known;
    },
    async *readSnapshot(chunks) {
      const state = await readImage(chunks);
      for (const table of TABLE_NAMES) {
        for (const object of [...state.all(table)]) {
          state.put(table, knownPart({ table, object } as Row, level));
        }
      }
      yield* imageChunks(state.freeze());
    },
  };
}

class OldImageCheck extends ImageReader {
  readonly #known: number;

  constructor(known: number) {
    super(({ table }) => {
      if (!isKnown(table, known)) throw unknownKind();
    });
    this.#known = known;
  }

  override end(): void {
    super.end();
    if (this.level > this.#known) throw unknownKind();
  }
}

function unknownKind(): Error {
  return new Error("store object: of a kind that this version does not know");
}

function isKnown(table: string, level: number): boolean {
  return TABLE_NAMES.some((name) => name === table && (KINDS[name].level ?? BASE_LEVEL) <= level);
}

function knownPart({ table, object }: Row, level: number): Row["object"] {
  const paths = (FIELD_FEATURES[table] ?? [])
    .filter((one) => one.level > level)
    .map(({ path }) => path);
  // The made-up label stands for a new field, which the release would drop.
  if (table === "service" && object.spec.Labels?.[NEWEST_LABEL])
    paths.push(["spec", "Labels", NEWEST_LABEL]);
  return paths.reduce(without, object) as Row["object"];
}

function without(value: unknown, path: readonly string[]): unknown {
  const [key = "", ...rest] = path;
  if (Array.isArray(value)) return value.map((item) => without(item, path));
  const { [key]: inner, ...others } = value as Readonly<Record<string, unknown>>;
  if (inner === undefined || rest.length === 0) return others;
  return { ...others, [key]: without(inner, rest) };
}
