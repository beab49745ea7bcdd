/** What the leader does for the routes of moves. */

import type { VolumeMove } from "../../../shared/domain/objects.ts";
import type { MoveReport, SizeReport } from "../../../shared/features/volume-moves/move-report.ts";
import { boolean, conform, object, refuse, show, string } from "../../../shared/util/document.ts";
import type { AnsweringAction, ClusterAction } from "../../api/action.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { ensureMove } from "./begin.ts";
import { MOVES } from "./moves-loop.ts";
import { reportMove } from "./report.ts";
import { canGiveUp, givenUp } from "./steps.ts";
import { namesOf } from "./transfers.ts";
import { writeFailure } from "./writes.ts";

const MOVE = object({ Name: string, Node: string, AnyNode: boolean, DryRun: boolean });

const move: AnsweringAction<MoveReport> = (document) => {
  const { Name = "", Node = "", AnyNode = false, DryRun = false } = conform(document, MOVE, "");
  if (Name === "") refuse("Name", "expected the name of a volume");
  if (Node === "" && !AnyNode) refuse("Node", "expected the name or the id of a node");
  return (tx, _now, context) => {
    const target = Node === "" ? undefined : lookUpNode(tx, Node);
    const request = { name: Name, target, cause: "command", isDryRun: DryRun } as const;
    const { id } = ensureMove(tx, request, context);
    return { answer: reportMove(VolumeView.of(tx), lookUpMove(tx, id)) };
  };
};

/** @param subject a move's id, or the name of a volume that is on its way */
function lookUpMove(tx: ReadTx, subject: string): VolumeMove {
  const found =
    tx.get("volumeMove", subject) ?? tx.by("volumeMove", "volume", subject).find(isUnderWay);
  if (found !== undefined) return found;
  const message = `${show(subject)} is neither a move nor a volume that is being moved or restored`;
  return refuse("", `${message}; \`skep volume moves\` lists them`, "NOT_FOUND");
}

const showMoves: AnsweringAction<MoveReport | readonly MoveReport[]> =
  () =>
  (tx, _now, { subject, views }) => {
    const moves = views.read(MOVES);
    const view = VolumeView.of(tx);
    const report = (one: VolumeMove): MoveReport => reportMove(view, one, moves?.progressOf(one));
    if (subject !== "") return { answer: report(lookUpMove(tx, subject)) };
    const all = [...tx.all("volumeMove")].filter(({ isDryRun }) => !isDryRun);
    return { answer: all.sort((a, b) => a.meta.createdMs - b.meta.createdMs).map(report) };
  };

const cancel: AnsweringAction<MoveReport> =
  () =>
  (tx, now, { subject }) => {
    const found = lookUpMove(tx, subject);
    const view = VolumeView.of(tx);
    if (found.error !== undefined || found.step === "probed")
      return { answer: reportMove(view, found) };
    if (!canGiveUp(found)) {
      const message = `it is too late to cancel: ${found.targetHostname} has ${namesOf(found).join(", ")}`;
      refuse("", message, "FAILED_PRECONDITION");
    }
    const cancelled = { ...givenUp(found, "it was cancelled", now), isCancelled: true };
    writeFailure(tx, view, cancelled);
    return { answer: reportMove(view, cancelled) };
  };

const measure: AnsweringAction<SizeReport> =
  () =>
  (tx, _now, { subject, views }) => ({ answer: views.read(MOVES)?.sizeOf(tx, subject) ?? {} });

export const MOVE_ACTIONS: Readonly<Record<string, ClusterAction>> = {
  "move-volume": move,
  "show-volume-moves": showMoves,
  "cancel-volume-move": cancel,
  "measure-volume": measure,
};
