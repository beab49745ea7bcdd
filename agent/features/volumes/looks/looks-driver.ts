/** Says what a volume or a folder of this node holds, and keeps the notes that this takes. */
import { createHash } from "node:crypto";
import { isEngineName } from "../../../../shared/domain/volumes/image-volumes.ts";
import {
  type Content,
  type FolderFacts,
  type LookOrder,
  NONE,
  SEEDED,
  UNKNOWN,
} from "../../../../shared/domain/volumes/looks-topic.ts";
import {
  birthIn,
  EXTERNAL,
  isForeign,
  isMadeByTask,
  isMarked,
} from "../../../../shared/domain/volumes/volume-identity.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { Disk, Survey, SurveyRequest } from "../../../volumes/disk.ts";
import type { FolderNote } from "../../../volumes/records-driver.ts";
import type { VolumeStore } from "../../../volumes/volume-store-driver.ts";
import { judgeMissing } from "./missing-folder.ts";

export interface LookPorts {
  readonly store: VolumeStore;
  readonly disk: Disk;
  /** Precedes each path of the host. */
  readonly root: string;
  /** Returns the path by which a running task still has the folder, also after `mv` or `rm`. */
  readonly throughTask: (path: string) => string | undefined;
}

export function look(ports: LookPorts, order: LookOrder, signal: AbortSignal): Promise<Content> {
  const { storage, folder } = order;
  if (folder === undefined) return lookAtVolume(ports, order, signal);
  return ports.store.exclusively(storage, () => lookAtFolder(ports, order, folder, signal));
}

async function lookAtVolume(
  { store, disk, root }: LookPorts,
  { storage, subpath, beforeMs, team }: LookOrder,
  signal: AbortSignal,
): Promise<Content> {
  const volume = await store.find(storage, signal);
  if (volume === undefined) return { kind: "absent" };
  if (volume.identity === EXTERNAL || isForeign(team, volume.identity)) return UNKNOWN;
  const noted = await store.records.read("seeded", storage);
  const isAnonymous = isEngineName(storage) && !isMarked(volume.identity);
  const isOfTask = isAnonymous || isMadeByTask(volume.identity);
  const seeding = noted ?? (isOfTask ? "at-creation" : undefined);
  const request = { root, path: volume.hostPath, subpath, beforeMs, seeding } as const;
  const found = await disk.survey({ ...request, measures: true }, signal);
  const content = contentOf(found);
  return content.kind === "none" && found.size.files > 0 ? SEEDED : content;
}

async function lookAtFolder(
  ports: LookPorts,
  { storage: path, subpath, beforeMs }: LookOrder,
  facts: FolderFacts,
  signal: AbortSignal,
): Promise<Content> {
  const { store, disk, root } = ports;
  // An engine that has ignored the volume's options keeps the data in the volume itself.
  const volume = facts.volume && (await store.find(facts.volume, signal));
  if (volume && volume.identity !== EXTERNAL) return UNKNOWN;
  let note = await store.records.read("folder", keyOf(path));
  const birth = note?.birth ?? birthIn(facts.identity);
  // The leader's clock may be ahead of this node's.
  const sinceMs = Math.min(facts.sinceMs, note?.firstMs ?? Infinity);
  const request: SurveyRequest = { root, path, subpath, beforeMs, sinceMs, birth, measures: true };
  const found = await disk.survey(request, signal);
  const isThere = isPresent(found, birthIn(facts.identity)) || isPresent(found, birth);
  if (facts.successor !== undefined) {
    const next = await disk.survey({ root, path: facts.successor, subpath: "" }, signal);
    if (next.birth !== undefined && next.birth === (isThere ? found.birth : birth)) return NONE;
  }
  const isWhole = subpath === "" && beforeMs === undefined;
  if (isThere) {
    if (isWhole) await writeNote(ports, path, { ...noteOf(found, sinceMs), wasFound: true });
    return contentOf(found);
  }
  const through = isWhole ? (ports.throughTask(path) ?? found.renamedTo) : undefined;
  if (through !== undefined) {
    const held = await disk.survey({ root, path, subpath, sinceMs, through }, signal);
    if (held.size.files > 0) note = { ...noteOf(held, sinceMs), wasFound: !!note?.wasFound };
    else if (note && wasNeverFilled(held, note)) note = { ...note, suppliedMs: 0 };
  }
  if (note) await writeNote(ports, path, { ...note, wasFound: note.wasFound && facts.isLeft });
  return { kind: judgeMissing({ ...facts, sinceMs }, note, found) };
}

/** People replace files and folders, as with an editor or a checkout. */
function isPresent({ birth, size }: Survey, expected: string | undefined): boolean {
  return birth !== undefined && (birth === expected || size.files > 0);
}

/** A folder that `rm -r` or a move to another disk has emptied has a newer mtime. */
function wasNeverFilled({ birth, isPartial, modifiedMs }: Survey, note: FolderNote): boolean {
  return birth === note.birth && !isPartial && (modifiedMs ?? Infinity) < note.firstMs;
}

function contentOf({ birth, hasData, size, isPartial, example }: Survey): Content {
  if (hasData) return { kind: "data", size, isPartial, example };
  return birth === undefined || isPartial ? UNKNOWN : NONE;
}

/** Notes what a task's folder holds, in case that it is gone when the leader asks. */
export function noteFolder(
  ports: LookPorts,
  path: string,
  now: Instant,
  signal: AbortSignal,
): Promise<void> {
  const { store, disk, root } = ports;
  return store.exclusively(path, async () => {
    const note = await store.records.read("folder", keyOf(path));
    const sinceMs = note?.firstMs ?? now;
    const found = await disk.survey({ root, path, subpath: "", sinceMs }, signal);
    // An empty folder may stand in for one that was moved, or for a disk that is not mounted.
    if (!isPresent(found, note?.birth ?? found.birth)) return;
    await writeNote(ports, path, { ...noteOf(found, sinceMs), wasFound: !!note?.wasFound });
  });
}

function noteOf(found: Survey, firstMs: Instant): Omit<FolderNote, "wasFound"> {
  const { birth = "", device, size, hasData, isPartial, newestMs } = found;
  // An empty folder is there to be filled, which may have happened since.
  const isSupplied = size.files > 0 && !hasData && !isPartial;
  return { birth, device, firstMs, ...(isSupplied && { suppliedMs: newestMs }) };
}

async function writeNote({ store }: LookPorts, path: string, note: FolderNote): Promise<void> {
  const key = keyOf(path);
  if (isSame(note, await store.records.read("folder", key))) return;
  await store.records.write("folder", key, note);
}

function keyOf(path: string): string {
  return createHash("sha256").update(path).digest("hex");
}
