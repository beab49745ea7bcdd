/** Describes a volume's copies with what only the leader knows: the nodes' lists and measurements. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { VolumeCopy, VolumePlace } from "../../../shared/domain/objects.ts";
import {
  isMarked,
  isSameVolume,
  type VolumeFault,
} from "../../../shared/domain/volumes/volume-identity.ts";
import type {
  CopyReport,
  CopySurvey,
  DeletionProgress,
} from "../../../shared/features/volume-copies/copy-report.ts";
import { boolean, conform, object } from "../../../shared/util/document.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { copiesOf, isHomesCopy } from "../../volumes/copies.ts";
import { currentHome } from "../../volumes/current-home.ts";
import { binds, engineOf, isAt, isReachable } from "../../volumes/home.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { holdsOnlyDump } from "../volume-backups/labels.ts";
import { reportCopy, sizeFields } from "../volumes/copy-report.ts";
import { COPIES_VIEW, type CopiesLoop } from "./copies-loop.ts";
import { targetOfHome, withMeasurement } from "./measured.ts";

const SURVEY = object({ Refresh: boolean });

export interface Place extends VolumePlace {
  readonly isHome: boolean;
}

/** The nodes that have a volume of this very name. A home that can't be asked counts as having it. */
export function placesOf(
  view: VolumeView,
  copies: CopiesLoop | undefined,
  volume: string,
): readonly Place[] {
  const home = currentHome(view, volume);
  const places: Place[] = [];
  for (const [nodeId, holdings] of copies?.holdings ?? []) {
    const found = holdings.get(volume)?.copies.find(({ role }) => role === "other");
    const node = view.nodeOf(nodeId);
    if (!found || !node || places.some((one) => isAt(one, nodeId, view.nodeOf))) continue;
    const isHome = isHomesCopy(home, { ...found, nodeId }, view.nodeOf);
    const { identity } = found;
    places.push({ nodeId, hostname: hostnameOf(node), engine: engineOf(node), identity, isHome });
  }
  if (!binds(home) || places.some(({ isHome }) => isHome)) return places;
  const hasAnswered = copies?.holdings.has(home.nodeId) && view.nodeOf(home.nodeId);
  return hasAnswered ? places : [{ ...home, isHome: true }, ...places];
}

export function describeCopies(
  view: VolumeView,
  copies: CopiesLoop,
  volume: string,
  withUnrecorded: boolean,
): readonly CopyReport[] {
  const home = currentHome(view, volume);
  const ofHome = binds(home) ? copies.measurementOf(targetOfHome(home).key) : undefined;
  const recorded = copiesOf(view, volume);
  const places = placesOf(view, copies, volume);
  const named = places.flatMap(({ nodeId, hostname, isHome }): CopyReport | never[] => {
    const isRecorded = recorded.some(
      (one) => one.name === volume && isAt(one, nodeId, view.nodeOf),
    );
    if (!isHome && (isRecorded || !withUnrecorded)) return [];
    const size = sizeFields(isHome ? ofHome?.size : undefined);
    const Role = isHome ? "current" : "other";
    return { ID: "", NodeID: nodeId, Node: hostname, Name: volume, Role, ...size, IsUnique: true };
  });
  const isHomeGone = !places.some(({ isHome }) => isHome);
  const others = recorded.map((stored) => {
    const copy = withMeasurement(stored, copies.measurementOf(stored.id));
    const saved = isOldDump(view, copy) && ({ PrecedesBackup: true } as const);
    const report = { ...reportCopy(view, copy), ...saved };
    const isEmptied = ofHome?.size?.files === 0 && copy.size?.files !== 0;
    return isHomeGone || isEmptied ? { ...report, IsUnique: true } : report;
  });
  return [...named, ...others];
}

/** A task that only writes dumps leaves one behind when it starts on another node. */
export function isOldDump(
  view: VolumeView,
  { volume, role, identity, size, isDisputed }: VolumeCopy,
): boolean {
  const writers = view.mountersOf(volume).filter((user) => user.volume.writes);
  const isDump = writers.length > 0 && writers.every(({ service }) => holdsOnlyDump(service));
  if (!isDump || role !== "other" || isDisputed || !isMarked(identity)) return false;
  const record = view.backupOf(volume);
  const last = record?.drop === undefined ? lastBackupOf(view.homeOf(volume), record) : undefined;
  return size !== undefined && last !== undefined && size.lastWriteMs <= last.endedMs;
}

/** The stored home learns of a deleted volume only when a task needs it. */
function faultOfHome(
  view: VolumeView,
  copies: CopiesLoop,
  volume: string,
): { readonly Fault?: VolumeFault } {
  const home = currentHome(view, volume);
  if (!binds(home) || !home.used || !copies.hasListed(home.nodeId)) return {};
  const found = copies.holdings
    .get(home.nodeId)
    ?.get(volume)
    ?.copies.find(({ role }) => role === "other");
  if (found === undefined) return { Fault: "missing" };
  return isSameVolume(home.identity, found.identity) ? {} : { Fault: "replaced" };
}

/** The subject is a volume's name, or empty for all volumes that have a record. */
export const surveyCopies: AnsweringAction<CopySurvey> = (document) => {
  const { Refresh = false } = conform(document, SURVEY, "");
  return (tx, _now, { subject, views }) => {
    const copies = views.read(COPIES_VIEW);
    const only = subject === "" ? undefined : subject;
    if (Refresh) copies?.refresh(tx, only);
    const view = VolumeView.of(tx);
    const names =
      only === undefined ? [...view.names()].filter((one) => !one.includes("/")) : [only];
    const Volumes = names.flatMap((Name) =>
      copies === undefined
        ? []
        : {
            Name,
            Copies: describeCopies(view, copies, Name, !!only),
            ...faultOfHome(view, copies, Name),
          },
    );
    return { answer: { IsDone: !copies?.isRefreshing(only), Volumes } };
  };
};

/** The subject is a copy's id. Once the record is gone, or has no fate any more, the node has answered. */
export const showDeletion: AnsweringAction<DeletionProgress> =
  () =>
  (tx, _now, { subject, views }) => {
    const { error, isInUse } = views.read(COPIES_VIEW)?.failureOf(subject) ?? {};
    const copy = tx.get("volumeCopy", subject);
    if (copy?.fate !== undefined && !isReachable(tx.get("node", copy.nodeId)))
      return { answer: { IsDone: true, IsDeferred: true } };
    const isPending = copy?.fate !== undefined && (error === undefined || copy.role === "other");
    const failure = copy === undefined ? error : (error ?? "the managers' log says why");
    if (isPending) return { answer: { IsDone: false } };
    return { answer: { IsDone: true, Error: failure, ...(isInUse && { IsInUse: isInUse }) } };
  };
