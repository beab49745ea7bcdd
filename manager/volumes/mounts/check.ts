/** The one check of which data each mount of a changed service gets, and who else writes them. */

import type { MountOutcome } from "../../../shared/domain/api/stack.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { hasOneTask, mostReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isAtOrIn, overlap } from "../../../shared/domain/volumes/folders.ts";
import { discardsImageVolumes } from "../../../shared/domain/volumes/image-volumes.ts";
import type { ReadTx } from "../../store/types.ts";
import { VOLUME_LABEL } from "../labels.ts";
import { needsHome } from "../policy.ts";
import { earlierRecords } from "./earlier.ts";
import { leftParts, type MountChange, strandedData } from "./leaving.ts";
import type { VolumeLists } from "./lists.ts";
import {
  exists,
  hasOwnData,
  impliedRecords,
  newRecord,
  reaches,
  usedHomeOf,
  withId,
} from "./records.ts";
import { folderRefusal, isKeptAtHome, isSpread, maySplit } from "./splits.ts";
import { isSamePlace, type Place, partAt, sharesData, storagesOf, writtenBy } from "./storage.ts";
import { leftText, splitText, writerText } from "./words.ts";
import { type Files, otherWriterOf } from "./writers.ts";

export interface MountRequest {
  readonly changes: readonly MountChange[];
  /** The services that the request has removed. */
  readonly removed?: readonly Service[];
  readonly files?: Files | undefined;
  /** The operator has said yes to what is guarded. */
  readonly isAccepted: boolean;
  /** `--renew-anon-volumes`. */
  readonly renews?: boolean;
}

export interface MountVerdict {
  readonly service: string;
  readonly place: Place;
  readonly outcome: MountOutcome;
  /** Absent if there is nothing to say. */
  readonly remark?: { readonly weight: "warning" | "guard" | "refusal"; readonly text: string };
}

export interface MountCheck {
  readonly verdicts: readonly MountVerdict[];
  /** If the change is stored, `records` take the place of `outdated`. */
  readonly outdated: readonly MountRecord[];
  readonly records: readonly MountRecord[];
  /** The volumes that got a home only because their service had no replica for a while. */
  readonly homeless: readonly string[];
}

interface Scene extends MountRequest {
  readonly tx: ReadTx;
  readonly lists: VolumeLists;
}

/** @param tx has the services' next specs already */
export function checkMounts(tx: ReadTx, lists: VolumeLists, request: MountRequest): MountCheck {
  const checks = request.changes
    .filter(({ after }) => hasOwnData(after))
    .map((change) => checkService({ ...request, tx, lists }, change));
  return {
    verdicts: checks.flatMap(({ verdicts }) => verdicts),
    outdated: checks.flatMap(({ outdated }) => outdated),
    records: checks.flatMap(({ records }) => records),
    homeless: checks.flatMap(({ homeless }) => homeless),
  };
}

/** True if the service's labels say that it can do without these data. */
export function givesUp({ spec }: Service, { origin }: Place): boolean {
  const isCache = origin === "image" && discardsImageVolumes(spec);
  return isCache || labelOf(spec, VOLUME_LABEL) === "anywhere";
}

function checkService(scene: Scene, change: MountChange): MountCheck {
  const { tx, removed = [], files } = scene;
  const { before, after } = change;
  const earlier = earlierRecords(tx, before, after, [...removed, ...(files?.orphans ?? [])]);
  const storages = storagesOf(after).filter(({ isData }) => isData);
  const left = checkEarlier(scene, change, earlier);
  const split = checkSplits(scene, change, earlier);
  const remarked = [...addedWriters(scene, change), ...left.verdicts, ...split.verdicts];
  const { Name: service = "", Labels } = after.spec;
  const others = storages
    .filter(({ target }) => !remarked.some(({ place }) => place.target === target))
    .map((place): MountVerdict => {
      const goesOn = earlier.some((one) => sharesData(one, place)) || usedHomeOf(tx, place);
      return { service, place, outcome: goesOn ? "goes-on" : "new" };
    });
  const forgotten = storages
    .flatMap(({ name }) => tx.by("mountRecord", "storage", name))
    .filter(({ state }) => state === "forgotten");
  // A service that runs on beside its successor keeps its own records.
  const taken = earlier.filter(
    (one) => !files?.orphans.some(({ spec }) => spec.Name === one.service),
  );
  const stack = Labels?.[STACK_LABEL] ?? "";
  const records = [...left.records, ...split.records].map((one) =>
    one.service === service && one.stack === stack && withId(one).id === one.id
      ? one
      : withId({ ...one, service, stack }),
  );
  const homeless = earlier.flatMap(({ state, name }) =>
    state === "spread" && !hasOneTask(after.spec) && !isKeptAtHome(tx, name) ? name : [],
  );
  const outdated = [...taken, ...forgotten];
  return { verdicts: [...remarked, ...others], outdated, records, homeless };
}

type Part = Pick<MountCheck, "verdicts" | "records">;

function checkEarlier(scene: Scene, change: MountChange, earlier: readonly MountRecord[]): Part {
  const { tx, lists, isAccepted, renews, changes } = scene;
  const { before, after } = change;
  const service = after.spec.Name ?? "";
  const isBackAt = (record: MountRecord): boolean =>
    record.nodeIds === undefined && reaches(tx, after, record);
  const open = earlier.filter(({ state }) => state === "left");
  const back = open.filter(isBackAt);
  const returning = back.filter((one) => before === undefined || !reaches(tx, before, one));
  // Going back gives up what was written since.
  const isSince = (record: MountRecord): boolean =>
    !returning.some((one) => isOf(one, record)) &&
    returning.some(
      (one) =>
        (overlap(one.target, record.target) || one.needsImage) &&
        (one.target === record.target || !one.otherNames?.includes(record.name)) &&
        (record.state === "kept" || record.meta.createdMs > one.meta.createdMs),
    );
  const kept = [...new Map(earlier.map((one) => [one.id, one])).values()].filter(
    ({ state }) => state === "kept",
  );
  const isMountedElsewhere = (name: string): boolean =>
    [...tx.all("service")].some(
      (other) =>
        !changes.some((one) => one.after.id === other.id && one.before === undefined) &&
        other.id !== after.id &&
        hasOwnData(other) &&
        storagesOf(other).some((one) => one.name === name),
    );
  const isSplit = ({ name }: Place): boolean =>
    earlier.some((one) => one.state === "split" && one.name === name);
  const stranded = storagesOf(after)
    .filter((storage) => !isSplit(storage) && !givesUp(after, storage))
    .flatMap((storage) => strandedData(tx, lists, change, storage, isMountedElsewhere));
  const leaving = [
    ...[...kept, ...returning.filter(({ needsImage }) => !needsImage)].flatMap((record) =>
      leftParts(tx, change, record, earlier),
    ),
    ...stranded.filter(({ state }) => state !== "unseen"),
  ].filter((record) => exists(tx, lists, record));
  const isAsked = (record: MountRecord): boolean =>
    givesUp(after, record) ||
    (renews === true && record.origin !== undefined) ||
    (record.nodeIds === undefined && isSince(record));
  const verdicts = leaving.map((place): MountVerdict => {
    const weight = isAsked(place) ? "warning" : "guard";
    const text = leftText(tx, service, place, weight === "guard");
    return { service, place, outcome: "leaves", remark: { weight, text } };
  });
  // A mount that is read-only, or has neither a home nor a task, says nothing of its data.
  const implied = (kept.length > 0 || back.length > 0 ? impliedRecords(tx, after) : []).filter(
    (one) => mostReplicas(after.spec) > 0 || usedHomeOf(tx, one),
  );
  const unsaid = [...kept, ...back.map(({ needsImage: _, ...one }) => one)]
    .filter((one) => isBackAt(one) && !implied.some(({ target }) => target === one.target))
    .filter(({ target }) => storagesOf(after).some((one) => one.target === target));
  const staysOpen = (record: MountRecord): boolean => {
    if (givesUp(after, record) || leaving.some((one) => isSameData(one, record))) return false;
    // The way back may fail, and the service then returns to its present spec without a check.
    return back.includes(record) ? !!before && returning.includes(record) : !isSince(record);
  };
  // If the image had left these data already, undoing this change does not bring them back.
  const asLeft = (record: MountRecord): MountRecord =>
    open.find(
      (one) => one.needsImage && isSameData(one, record) && !(before && reaches(tx, before, one)),
    ) ?? { ...record, state: "left" };
  const records = [
    ...open.filter(staysOpen),
    ...[...earlier, ...stranded].filter(({ state }) => state === "unseen"),
    ...unsaid.map((one) => (one.state === "kept" ? one : { ...one, state: "kept" as const })),
    ...leaving.filter((record) => !isAccepted && !isAsked(record)).map(asLeft),
  ];
  return { verdicts, records };
}

/** True if the second record is the first one, or a part of it. */
function isOf(whole: MountRecord, part: MountRecord): boolean {
  const isInside = isAtOrIn(part.target, whole.target);
  return isInside && !whole.needsImage && isSamePlace(partAt(whole, part.target), part);
}

function isSameData(a: MountRecord, b: MountRecord): boolean {
  return a.target === b.target && isSamePlace(a, b) && !a.nodeIds === !b.nodeIds;
}

function checkSplits(
  { tx, isAccepted }: Scene,
  { before, after }: MountChange,
  earlier: readonly MountRecord[],
): Part {
  const service = after.spec.Name ?? "";
  const refusal = folderRefusal(tx, after.spec, before?.spec);
  const [first] = storagesOf(after);
  if (refusal !== undefined && first !== undefined) {
    const remark = { weight: "refusal", text: `${service}: ${refusal}` } as const;
    return { verdicts: [{ service, place: first, outcome: "splits", remark }], records: [] };
  }
  const [verdicts, records]: [MountVerdict[], MountRecord[]] = [[], []];
  for (const place of storagesOf(after)) {
    const known = earlier.find(
      ({ state, name }) => (state === "split" || state === "spread") && name === place.name,
    );
    const old = before && storagesOf(before).find(({ name }) => name === place.name);
    if (mostReplicas(after.spec) === 0) {
      const wasSpread = before && old?.local && !needsHome(before.spec, old.local);
      if (known !== undefined) records.push(known);
      else if (wasSpread && (!usedHomeOf(tx, place) || isSpread(tx, place.name)))
        records.push(newRecord(after, place, { state: "spread" }));
    } else if (known !== undefined) {
      if (known.state === "split" && !hasOneTask(after.spec)) records.push(known);
    } else if (maySplit(tx, after, place) && !(before && old && maySplit(tx, before, old))) {
      const text = splitText(service, place, usedHomeOf(tx, place));
      verdicts.push({ service, place, outcome: "splits", remark: { weight: "guard", text } });
      if (isAccepted) records.push(newRecord(after, place, { state: "split" }));
    }
  }
  return { verdicts, records };
}

function addedWriters({ tx, files }: Scene, { before, after }: MountChange): MountVerdict[] {
  if (mostReplicas(after.spec) === 0) return [];
  const had = before && mostReplicas(before.spec) > 0 ? writtenBy(before) : [];
  const isAdded = (place: Place): boolean => !had.some((one) => sharesData(one, place));
  // `docker stack deploy` prints the warnings of an update, but not those of a create.
  const isByDocker = files === undefined && after.files === undefined;
  const service = after.spec.Name ?? "";
  return writtenBy(after)
    .filter((place) => isAdded(place) || isByDocker)
    .flatMap((place): MountVerdict | never[] => {
      const writer = otherWriterOf(tx, { service: after, isNew: !before }, place, files);
      if (writer === undefined) return [];
      const weight = writer.sign === "renamed" ? "refusal" : isAdded(place) ? "guard" : "warning";
      const remark = { weight, text: writerText(tx, service, place, writer) } as const;
      return { service, place, outcome: "adds-writer", remark };
    });
}
