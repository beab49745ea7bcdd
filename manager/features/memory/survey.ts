/** Finds what the metrics and the notices say of the whole cluster's memory. It reads all tasks. */

import { marginOf } from "../../../shared/domain/memory/margin.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { nodeSubject, serviceSubject } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import type { Move } from "../../scheduler/rebalance.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { type Shortage, shortagesIn } from "../plan/shortage.ts";
import { planRebalance, whyUnmoved } from "../rebalance/rebalance-plan.ts";

const MAX_MOVES = 200;

export interface Survey {
  /** Of the measured nodes that are not down. */
  readonly rooms: ReadonlyMap<NodeId, number>;
  readonly shortages: readonly Shortage[];
  /** The full nodes that `skep rebalance` would take tasks from. */
  readonly relieved: readonly Node[];
  readonly notices: readonly Notice[];
}

export const SURVEY: DutyView<{ last: Survey | undefined }> = { name: "survey of memory" };

export function surveyOf(tx: ReadTx, now: Instant): Survey | undefined {
  const records = [...tx.all("nodeMemory")];
  if (records.length === 0) return undefined;
  const view = SchedulerView.of(tx, now);
  const rooms = new Map<NodeId, number>();
  const full = new Map<NodeId, Node>();
  for (const { id, totalBytes } of records) {
    const one = view.node(id);
    if (one === undefined || one.node.status.state === "down") continue;
    const room = view.memory.roomOn(one);
    rooms.set(id, room);
    if (room < marginOf(totalBytes)) full.set(id, one.node);
  }
  const services = [...tx.all("service")]
    .filter((one) => full.size > 0 || hasLeftNode(tx, one))
    .filter((one) => one.rebalance?.state !== "moving" && whyUnmoved(tx, one, false) === undefined);
  const moves = services.length === 0 ? [] : planRebalance(tx, services, MAX_MOVES, now);
  const relieved = [...new Set(moves.flatMap(({ task }) => full.get(task.nodeId) ?? []))];
  const spreading = moves.filter((move) => spreadsAgain(tx, move));
  return {
    rooms,
    shortages: shortagesIn(tx, now),
    relieved,
    notices: rebalanceNotices(relieved, spreading),
  };
}

function hasLeftNode(tx: ReadTx, { id }: Service): boolean {
  const byNode = Map.groupBy(tx.by("task", "service", id), ({ nodeId }) => nodeId);
  return byNode.values().some((tasks) => !tasks.some(isWanted));
}

/** True if the move takes one of several replicas back to a node that has lost all of them. */
function spreadsAgain(tx: ReadTx, { service, task, to }: Move): boolean {
  const tasks = tx.by("task", "service", service.id);
  const there = tasks.filter(({ nodeId }) => nodeId === to.id);
  const here = tasks.filter((one) => one.nodeId === task.nodeId && isWanted(one));
  return here.length > 1 && there.length > 0 && !there.some(isWanted);
}

/** @notice rebalance `skep rebalance` would relieve a full node, or spread a service again. */
function rebalanceNotices(relieved: readonly Node[], moves: readonly Move[]): readonly Notice[] {
  const nodes = relieved.map(nodeSubject);
  const services = [...new Set(moves.map(({ service }) => service))].map(serviceSubject);
  const [full, crowded] = [nodes, services].map((all) => namesOf(all.map(({ name }) => name)));
  const gains = [
    full && `relieve ${full}, whose memory is full`,
    crowded && `spread ${crowded} over the nodes again`,
  ].filter(Boolean);
  const text = `\`skep rebalance\` would ${gains.join(", and ")}.`;
  return gains.length === 0 ? [] : [{ kind: "rebalance", text, services, nodes }];
}
