/** What the leader does for `skep recover`. Each action checks again that no node has newer data. */

import type { FinishedRecovery } from "../../../../shared/contract/cluster-state.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { AwaitedVolume, Node } from "../../../../shared/domain/objects.ts";
import { parseFolderName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import type { Replacement } from "../../../../shared/features/cluster-backups/recovery.ts";
import {
  HOWS,
  hasOnlyDump,
  isSnapshotId,
} from "../../../../shared/features/volume-backups/backups-topic.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import {
  boolean,
  choice,
  conform,
  integer,
  list,
  object,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import type { AnsweringAction } from "../../../api/action.ts";
import { lookUpNode } from "../../../api/lookup.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { recoveryAdvice } from "../../../volumes/advice.ts";
import { isBack, isHeard, isHeld, stopAwaiting } from "../../../volumes/awaited.ts";
import { binds, forgotten, homeAt, isReachable, writeHome } from "../../../volumes/home.ts";
import { noteRestore } from "../../../volumes/last-backup.ts";
import { recordsOf } from "../../../volumes/records.ts";
import { copiesWithData, dataTimeOf } from "../../../volumes/recovery.ts";
import { VolumeView } from "../../../volumes/volume-view.ts";
import { reliesOnDump } from "../../volume-backups/labels.ts";
import { askedFor } from "../../volume-backups/lapse.ts";
import { SECRETS } from "../../volume-backups/request.ts";
import { beginMove } from "../../volume-moves/begin.ts";
import { reportMove } from "../../volume-moves/report.ts";
import { declareLost, labelsToReplace, standingOf } from "./old-nodes.ts";

const NODES = object({ Node: string, Lost: list(string), Replaced: list(string) });
const VOLUME = object({
  Node: string,
  Name: string,
  Snapshot: object({
    ID: string,
    Time: string,
    Bytes: integer(0, Number.MAX_SAFE_INTEGER),
    How: choice(...HOWS),
  }),
  Secrets: SECRETS,
  From: string,
  FromHow: choice(...HOWS),
  Start: boolean,
});

const deny = (why: string): never => refuse("", why, "FAILED_PRECONDITION");

/** Declares the nodes in `Lost` off for good, and lets `Node` stand in for those in `Replaced`. */
export const replaceNodes: AnsweringAction<Replacement> = (document) => {
  const { Node = "", Lost = [], Replaced = [] } = conform(document, NODES, "");
  return (tx, now) => {
    for (const id of Lost) declareLost(tx, lookUpNode(tx, id), now);
    const self = lookUpNode(tx, Node);
    const labels = Replaced.map((id) => lookUpNode(tx, id)).flatMap((lost) => {
      if (standingOf(recordsOf(tx), lost) !== "lost") deny(`${hostnameOf(lost)} is not lost`);
      return Object.entries(labelsToReplace(tx, self, lost));
    });
    const Labels = { ...self.spec.Labels, ...Object.fromEntries(labels) };
    if (labels.length > 0) tx.update("node", { ...self, spec: { ...self.spec, Labels } });
    return { answer: { Labels: [...new Set(labels.map(([name]) => name))] } };
  };
};

/**
 * Begins a volume's restore on `Node`, and answers with the move. A folder must be on that node's disk
 * already, and gets it as its home.
 */
export const recoverVolume: AnsweringAction<MoveReport | FinishedRecovery> = (document) => {
  const {
    Node = "",
    Name: name = "",
    Snapshot,
    Secrets: secrets,
    From,
    FromHow,
    Start,
  } = conform(document, VOLUME, "");
  const { ID: id = "", Time = "", Bytes: bytes = 0 } = Snapshot ?? {};
  const takenMs = Date.parse(Time);
  if (Snapshot !== undefined && !(isSnapshotId(id) && takenMs >= 0))
    refuse("Snapshot", `${show(id)}: expected a snapshot's whole id, and its time`);
  return (tx, _now, context) => {
    const target = lookUpNode(tx, Node);
    const isReleased = (one: AwaitedVolume): boolean =>
      one.name === name && isHeld(recordsOf(tx), one);
    if (Start && stopAwaiting(tx, isReleased).length > 0) return { answer: {} };
    const awaited = requireLost(tx, name, target);
    const snapshot = Snapshot && secrets && { id, takenMs, bytes, secrets };
    const askers = askedFor(tx, tx.all("service"));
    // The word to start on the outer folder has ended the wait for that one.
    const outer = onlyCluster(tx).awaitedVolumes?.find((one) => one.name === From);
    const isInDump =
      outer !== undefined &&
      (outer.isHeld === true || hasOnlyDump(FromHow, reliesOnDump(askers.get(outer.name))));
    const isDump = !!snapshot && hasOnlyDump(Snapshot?.How, reliesOnDump(askers.get(name)));
    const holds = !Start && (isInDump || isDump);
    setHeld(tx, name, holds);
    if (awaited.path !== undefined) {
      if (!holds) stopAwaiting(tx, (one) => one.name === name);
      adoptFolder(tx, name, target);
      if (snapshot) noteRestore(tx, name, snapshot);
      return { answer: { IsHeld: holds } };
    }
    if (!snapshot) return deny(`${titleOf(name)} has no backup`);
    refuseNewerCopy(tx, name, takenMs);
    // The options with which somebody made such a volume are lost with its node.
    const home = tx.get("volumeHome", name);
    if (home?.identity === EXTERNAL) writeHome(tx, home, forgotten(home));
    const given = new Map([[name, { snapshot }]]);
    const move = beginMove(tx, { name, target, cause: "restore", given }, context);
    return { answer: reportMove(VolumeView.of(tx), move) };
  };
};

function setHeld(tx: WriteTx, name: string, holds: boolean): void {
  const cluster = onlyCluster(tx);
  const awaitedVolumes = (cluster.awaitedVolumes ?? []).map((one) => {
    const { isHeld: _, ...plain } = one;
    return one.name === name ? { ...plain, ...(holds && { isHeld: true }) } : one;
  });
  tx.update("cluster", { ...cluster, awaitedVolumes });
}

/** The volume may have moved to any node since the backup, so each one must have reported, or be lost. */
function requireLost(tx: ReadTx, name: string, target: Node): AwaitedVolume {
  const records = recordsOf(tx);
  const awaited = onlyCluster(tx).awaitedVolumes?.find((one) => one.name === name);
  if (awaited === undefined || isBack(records, awaited) || isHeld(records, awaited))
    return deny(`the cluster has ${titleOf(name)} already, and needs no backup of it`);
  if (!isHeard(records, target)) deny(`${hostnameOf(target)} has not reported its volumes yet`);
  const open = [...tx.all("node")].find((node) => standingOf(records, node) === "unheard");
  if (open !== undefined) deny(`${hostnameOf(open)} has not reported, and may have newer data`);
  const holder = awaited.nodeIds
    .flatMap((id) => tx.get("node", id) ?? [])
    .find((node) => standingOf(records, node) === "heard");
  if (holder !== undefined && records.homeOf(name)?.fault === undefined)
    deny(`${hostnameOf(holder)} was back, and has newer data`);
  return awaited;
}

function refuseNewerCopy(tx: ReadTx, name: string, takenMs: number): void {
  const records = recordsOf(tx);
  const newer = copiesWithData(records, name).find(
    (copy) =>
      copy.isDisputed ||
      (isReachable(records.nodeOf(copy.nodeId)) && dataTimeOf(records, copy) >= takenMs),
  );
  if (newer === undefined) return;
  const home = records.homeOf(name);
  const advice = binds(home) ? recoveryAdvice(records, [home])?.text : undefined;
  const problem = `${newer.hostname} has a copy that may be newer than the backup`;
  const remedy = advice ?? "`skep volume ls` shows it";
  deny(`${problem}. ${remedy}`);
}

/** A volume that binds a folder has no home, and neither has the folder of several replicas. */
function adoptFolder(tx: WriteTx, name: string, target: Node): void {
  const before = tx.get("volumeHome", name);
  const isHomed = VolumeView.of(tx).usersOf(name).length > 0 || binds(before);
  if (parseFolderName(name) === undefined || !isHomed) return;
  const home = homeAt(name, target.id, (id) => tx.get("node", id), undefined);
  const series = before?.series !== undefined && { series: before.series };
  writeHome(tx, before, { ...home, used: true, ...series });
}
