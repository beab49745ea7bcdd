/** Holds a move's orders against the nodes' reports. */

import type { NeedReport, TaskNeed } from "../../../shared/domain/needs-topic.ts";
import type { VolumeMove } from "../../../shared/domain/objects.ts";
import type { MoveWait } from "../../../shared/features/volume-moves/move-report.ts";
import {
  type TransferOrder,
  type TransferReport,
  type TransferRole,
  transferKey,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ReadTx } from "../../store/types.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { transferIdOf } from "../../volumes/copies.ts";
import { orRefusal } from "../../volumes/repository-access.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { type Addressed, needOrders, transferOrders } from "./orders.ts";

export interface MoveReports {
  readonly transfers: LeaderTopic<TransferOrder, TransferReport>;
  readonly needs: LeaderTopic<TaskNeed, NeedReport>;
}

export interface MoveInput {
  readonly tx: ReadTx;
  readonly view: VolumeView;
  readonly move: VolumeMove;
  readonly now: Instant;
  /** When this leader last saw the move's step or its bytes change. */
  readonly progressMs: Instant;
}

export interface MoveFacts extends MoveInput {
  readonly transfers: readonly Addressed<TransferOrder>[];
  readonly needs: readonly Addressed<TaskNeed>[];
  /** True if the nodes have done all that the step asks of them. */
  readonly isDone: boolean;
  /** True while a node has an order about the data that it has not done. */
  readonly isNodesTurn: boolean;
  /** The first order that has failed, or why none can be given. */
  readonly failure: string | undefined;
  /** What a node says about an order that it has not done. */
  readonly waitsFor: MoveWait | undefined;
  /** How much of the data the present pass has done. */
  readonly bytesDone: number;
  /** The report on the volume's present order, if that is done. */
  done(index: number, role: TransferRole): TransferReport | undefined;
}

export function factsOf(input: MoveInput, reports: MoveReports): MoveFacts {
  const { tx, view, move } = input;
  // A restore has no orders after the removal of its repository's secrets.
  const orders = orRefusal(() => transferOrders(tx, view, move));
  const transfers = typeof orders === "string" ? [] : orders;
  const needs = needOrders(tx, view, move);
  const answers = new Map<string, TransferReport>();
  const failures = typeof orders === "string" ? [orders] : [];
  const waits: MoveWait[] = [];
  let isDone = failures.length === 0;
  for (const { nodeId, hostname, key, order } of transfers) {
    const report = reports.transfers.reportsOf(nodeId)?.get(key);
    if (report !== undefined && isAnswer(report, order)) answers.set(key, report);
    const { state, message, isInUse } = answers.get(key) ?? {};
    // The source serves a pass until the target has it.
    if (state !== "done" && order.action !== "send") isDone = false;
    if (state === "failed") failures.push(`${hostname}: ${message ?? `${order.action} failed`}`);
    if (state !== "done" && message)
      waits.push({ kind: "order", node: hostname, detail: message, ...(isInUse && { isInUse }) });
    if (view.nodeOf(nodeId)?.status.state === "down")
      waits.push({ kind: "node-down", node: hostname });
  }
  const isCopied = isDone;
  for (const { nodeId, hostname, key, order } of needs) {
    const report = reports.needs.reportsOf(nodeId)?.get(key);
    if (report?.state === "done") continue;
    isDone = false;
    if (report !== undefined) failures.push(`${hostname}: ${report.message}`);
    else if (isCopied && order.kind === "image")
      waits.push({ kind: "pull", node: hostname, image: order.image });
  }
  const answerOf = (index: number, role: TransferRole): TransferReport | undefined =>
    answers.get(transferKey(transferIdOf(move, index), role));
  const filled = move.volumes.map(({ bytes }, index) => {
    const [source, target] = [answerOf(index, "source"), answerOf(index, "target")];
    if (target?.action !== "fill") return 0;
    if (target.state === "done") return bytes;
    return Math.max(target.bytes ?? 0, source?.bytes ?? 0);
  });
  return {
    ...input,
    transfers,
    needs,
    isDone,
    isNodesTurn: !isCopied,
    failure: failures[0],
    waitsFor: waits[0],
    bytesDone: filled.reduce((sum, bytes) => sum + bytes, 0),
    done: (index, role) => {
      const report = answerOf(index, role);
      return report?.state === "done" ? report : undefined;
    },
  };
}

function isAnswer(report: TransferReport, order: TransferOrder): boolean {
  return report.action === order.action && (!("pass" in order) || report.pass === order.pass);
}
