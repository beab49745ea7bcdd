/** Finds the facts about the data that a change leaves behind, and applies `fates.ts` to them. */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isAtOrIn, overlap } from "../../../shared/domain/volumes/folders.ts";
import { UNKNOWN } from "../../../shared/domain/volumes/looks-topic.ts";
import {
  contains,
  isSamePlace,
  partAt,
  storagesOf,
  writtenBy,
} from "../../../shared/domain/volumes/storage.ts";
import type { ReadTx } from "../../store/types.ts";
import { decideLeaving, staysLeft } from "./fates.ts";
import { isMisplaced, keepersOf, leftParts, strandedData } from "./leaving.ts";
import {
  exists,
  givesUp,
  impliedRecords,
  isSameData,
  ownRecords,
  reaches,
  usedHomeOf,
} from "./records.ts";
import { isReleased } from "./released.ts";
import { type Findings, type MountChange, replacedIn, type Scene } from "./scene.ts";
import { leftAhead, leftText, withoutSize } from "./words.ts";

/** A service's earlier records, by how they relate to the change. */
interface History {
  readonly all: readonly MountRecord[];
  readonly kept: readonly MountRecord[];
  readonly left: readonly MountRecord[];
  /** The `left` ones that the next spec reaches. */
  readonly reached: readonly MountRecord[];
  /** The `left` ones that the previous spec did not reach. A new service misses all. */
  readonly missed: readonly MountRecord[];
  /** Those that are both missed and reached. */
  readonly returning: readonly MountRecord[];
}

export function checkLeaving(
  scene: Scene,
  change: MountChange,
  earlier: readonly MountRecord[],
): Findings {
  const { tx, lists } = scene;
  const { before, after } = change;
  const history = historyOf(tx, change, earlier);
  const stranded = storagesOf(after)
    .filter(({ name }) => !earlier.some((one) => one.state === "split" && one.name === name))
    .filter((storage) => !givesUp(after, storage))
    .flatMap((storage) => strandedData(scene, change, storage));
  const leaving = [
    ...lostMounts(scene, change, history),
    ...stranded.filter(({ state }) => state !== "unseen"),
  ].filter((record) => exists(tx, lists, record));
  const judged = leaving.map((record) => judge(scene, after, history, record));
  const stillLeft = history.left.filter((record) =>
    staysLeft({
      isSettled: givesUp(after, record) || leaving.some((one) => isSameData(one, record)),
      isReached: history.reached.includes(record),
      wasMissed: before !== undefined && history.missed.includes(record),
      isSuperseded: isSuperseded(history, record),
    }),
  );
  return {
    verdicts: judged.flatMap(({ verdicts }) => verdicts),
    records: [
      ...stillLeft,
      ...[...earlier, ...stranded].filter(({ state }) => state === "unseen"),
      ...unimplied(tx, after, history),
      ...judged.flatMap(({ records }) => records),
    ],
  };
}

function historyOf(tx: ReadTx, change: MountChange, all: readonly MountRecord[]): History {
  const { before, after } = change;
  // An implied record comes after a stored one with its id, and replaces that.
  const unique = [...new Map(all.map((record) => [record.id, record])).values()];
  const kept = unique.filter(({ state }) => state === "kept");
  const left = unique.filter(({ state }) => state === "left");
  const reached = left.filter((record) => !record.nodeIds && reaches(tx, after, record));
  const missed = left.filter((record) => !before || !reaches(tx, before, record));
  const returning = reached.filter((record) => missed.includes(record));
  return { all, kept, left, reached, missed, returning };
}

/** Returns the data, or their parts, that the next task won't find at their paths. */
function lostMounts(scene: Scene, change: MountChange, history: History): readonly MountRecord[] {
  const { all, kept, returning } = history;
  return [...kept, ...returning.filter(({ needsImage }) => !needsImage)].flatMap((record) => {
    const parts = leftParts(scene.tx, change, record, all);
    if (parts.length > 0 || returning.some((one) => isSamePlace(one, record))) return parts;
    return isMisplaced(scene, change, record) ? [{ ...record, isPinned: true }] : [];
  });
}

function judge(scene: Scene, after: Service, history: History, record: MountRecord): Findings {
  const { tx, accepts, renews = false } = scene;
  const isKeptByOther = keepersOf(tx, after, record).some((one) => hadData(scene, one, record));
  const content = isKeptByOther ? UNKNOWN : scene.contentOf(after, record);
  const isGivenUp =
    givesUp(after, record) ||
    isReleased(tx, record) ||
    (renews && record.origin !== undefined) ||
    (record.nodeIds === undefined && isSuperseded(history, record));
  const isEmpty = content.kind === "none";
  const isAccepted = accepts("left-data");
  const fate = decideLeaving({ isKeptByOther, isEmpty, isGivenUp, isAccepted });
  if (fate === "nothing") return { verdicts: [], records: [] };
  if (fate === "second-look") {
    // If the image had left these data already, undoing this change does not bring them back.
    const leftByImage = history.missed.find((one) => one.needsImage && isSameData(one, record));
    const kept: MountRecord = leftByImage ?? { ...record, state: "kept" };
    // No task of the service writes a volume on another node.
    return { verdicts: [], records: record.nodeIds === undefined ? [kept] : [] };
  }
  const service = after.spec.Name ?? "";
  const text = leftText(tx, service, record, content);
  const essence = leftText(tx, service, record, withoutSize(content));
  const ahead = leftAhead(tx, after, record, content);
  const remark =
    fate === "guard" ? ({ rule: "left-data", text, essence, ahead } as const) : { text };
  return { verdicts: [{ service, place: record, outcome: "leaves", remark }], records: [] };
}

/** True if the other service wrote the data before this request, and is meant to stay. */
function hadData(scene: Scene, other: Service, record: MountRecord): boolean {
  if (replacedIn(scene).some(({ id }) => id === other.id)) return false;
  const change = scene.changes.find(({ after }) => after.id === other.id);
  if (change === undefined) return true;
  const had = change.before
    ? writtenBy(change.before)
    : ownRecords(scene.tx, other).filter(({ state }) => state === "kept");
  return had.some((place) => contains(place, record));
}

/** True if the data were written in the place of earlier ones, to which the service returns. */
function isSuperseded({ returning }: History, record: MountRecord): boolean {
  if (returning.some((earlier) => isPartOf(earlier, record))) return false;
  return returning.some((earlier) => {
    const isElsewhere = !overlap(earlier.target, record.target);
    const isNewer = record.state === "kept" || record.meta.createdMs > earlier.meta.createdMs;
    if (isElsewhere && isSamePlace(earlier, record)) return isNewer;
    const isInItsPlace = !isElsewhere || earlier.needsImage;
    const wasBesideIt =
      earlier.target !== record.target && earlier.otherNames?.includes(record.name);
    return isInItsPlace && !wasBesideIt && isNewer;
  });
}

/** A mount that is read-only, or has neither a home nor a task, implies no record of its data. */
function unimplied(tx: ReadTx, after: Service, { kept, reached }: History): readonly MountRecord[] {
  if (kept.length + reached.length === 0) return [];
  const implied = impliedRecords(tx, after).filter(
    (record) => mostReplicas(after.spec) > 0 || usedHomeOf(tx, record),
  );
  const regained = reached.map(
    ({ needsImage, isPinned, ...record }): MountRecord => ({ ...record, state: "kept" }),
  );
  return [...kept, ...regained]
    .filter((record) => reaches(tx, after, record))
    .filter(({ target }) => storagesOf(after).some((storage) => storage.target === target))
    .filter(({ target }) => !implied.some((record) => record.target === target));
}

function isPartOf(whole: MountRecord, part: MountRecord): boolean {
  const isInside = isAtOrIn(part.target, whole.target);
  return isInside && !whole.needsImage && isSamePlace(partAt(whole, part.target), part);
}
