/** The leader's duty that gives the nodes their orders, and takes each move to its next step. */

import { TASK_NEEDS } from "../../../shared/domain/needs-topic.ts";
import type { VolumeMove } from "../../../shared/domain/objects.ts";
import type { MoveWait, SizeReport } from "../../../shared/features/volume-moves/move-report.ts";
import { TRANSFERS } from "../../../shared/features/volume-moves/transfer-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { advance } from "./advance.ts";
import { factsOf, type MoveFacts, type MoveReports } from "./facts.ts";
import { LazyView } from "./lazy-view.ts";
import type { Addressed } from "./orders.ts";
import { Measurements } from "./sizes.ts";
import { namesOf } from "./transfers.ts";
import { writeMove } from "./writes.ts";

export interface Progress {
  /** The version of the move that this describes. */
  readonly versionIndex: number;
  readonly bytesDone: number;
  readonly waitsFor: MoveWait | undefined;
  readonly isNodesTurn: boolean;
  /** When the version or the bytes last changed. */
  readonly sinceMs: Instant;
}

export const MOVES: DutyView<MovesLoop> = { name: "volume moves" };

interface Round {
  readonly due: readonly string[];
  readonly wakeAt: Instant | null;
}

export class MovesLoop {
  readonly #ports: ActingPorts;
  readonly #view = new LazyView();
  readonly #reports: MoveReports;
  readonly #measurements: Measurements;
  #progress = new Map<string, Progress>();
  #wake: () => void = () => {};
  /** False while no node has orders, when no report can matter. */
  #hasOrders = false;

  constructor(ports: ActingPorts) {
    const { topics, rng } = ports;
    const onReports = (): void => {
      if (this.#hasOrders) this.#wake();
    };
    this.#ports = ports;
    this.#reports = {
      transfers: topics.open(TRANSFERS, onReports),
      needs: topics.open(TASK_NEEDS, onReports),
    };
    this.#measurements = new Measurements(this.#reports.transfers, () => newId(rng));
  }

  start(signal: AbortSignal): void {
    const { store, clock, views } = this.#ports;
    views.publish(MOVES, this, signal);
    this.#wake = runDuty<Round>(this.#ports, signal, {
      load: () => this.#view.drop(),
      apply: (change) =>
        this.#view.apply(change) ||
        change.table === "volumeMove" ||
        ((change.table === "secret" || change.table === "volumeBackup") && this.#hasOrders),
      plan: (tx) => this.#plan(tx),
      execute: async ({ due, wakeAt }) => {
        for (const id of due) this.#log(await store.update((tx) => this.#step(tx, id), signal));
        return due.length > 0 ? clock.now() : wakeAt;
      },
      failure: "cannot move volumes yet",
      neededBy: "cluster",
    });
  }

  progressOf({ id, meta }: VolumeMove): Progress | undefined {
    const progress = this.#progress.get(id);
    return progress?.versionIndex === meta.versionIndex ? progress : undefined;
  }

  sizeOf(tx: ReadTx, name: string): SizeReport {
    const size = this.#measurements.ask(tx, name, this.#ports.clock.now());
    this.#wake();
    return size;
  }

  #factsOf(tx: ReadTx, view: VolumeView, move: VolumeMove): MoveFacts {
    const now = this.#ports.clock.now();
    const known = this.progressOf(move);
    const facts = factsOf({ tx, view, move, now, progressMs: now }, this.#reports);
    if (known?.bytesDone !== facts.bytesDone) return facts;
    return { ...facts, progressMs: Math.min(known.sinceMs, now) };
  }

  #plan(tx: ReadTx): Round {
    const all = [...tx.all("volumeMove")].map((move) =>
      this.#factsOf(tx, this.#view.get(tx), move),
    );
    if (all.length === 0) this.#view.drop();
    const measured = this.#measurements.orders(this.#ports.clock.now());
    const transfers = [...all.flatMap((facts) => facts.transfers), ...measured];
    const needs = all.flatMap((facts) => facts.needs);
    this.#hasOrders = transfers.length + needs.length > 0;
    this.#reports.transfers.order(byNode(transfers));
    this.#reports.needs.order(byNode(needs));
    const due: string[] = [];
    const times = measured.map(({ until }) => until);
    this.#progress = new Map();
    for (const facts of all) {
      const { move, bytesDone, isNodesTurn, progressMs: sinceMs } = facts;
      const verdict = advance(facts);
      if (verdict.kind !== "wait") due.push(move.id);
      else if (verdict.until !== undefined) times.push(verdict.until);
      const waitsFor = verdict.kind === "wait" ? verdict.reason : undefined;
      const { versionIndex } = move.meta;
      this.#progress.set(move.id, { versionIndex, bytesDone, waitsFor, isNodesTurn, sinceMs });
    }
    return { due, wakeAt: times.length === 0 ? null : Math.min(...times) };
  }

  /** Decides again, because this transaction may see writes that the plan did not. */
  #step(tx: WriteTx, id: string): VolumeMove | undefined {
    const move = tx.get("volumeMove", id);
    if (move === undefined) return undefined;
    const facts = this.#factsOf(tx, VolumeView.of(tx), move);
    const verdict = advance(facts);
    if (verdict.kind === "remove") tx.remove("volumeMove", id);
    if (verdict.kind !== "write") return undefined;
    writeMove(tx, facts, verdict.move, this.#ports.rng);
    return verdict.move.step === move.step ? undefined : verdict.move;
  }

  #log(move: VolumeMove | undefined): void {
    if (move === undefined) return;
    const { step, sourceHostname: from, targetHostname: to, error } = move;
    const fields = { volumes: namesOf(move), from, to, step };
    if (error === undefined) this.#ports.logger.info(fields, "a move of volumes goes on");
    else this.#ports.logger.warn({ ...fields, error }, "a move of volumes was given up");
  }
}

function byNode<Order>(orders: readonly Addressed<Order>[]): Map<NodeId, Map<string, Order>> {
  const nodes = new Map<NodeId, Map<string, Order>>();
  for (const { nodeId, key, order } of orders)
    cached(nodes, nodeId, () => new Map()).set(key, order);
  return nodes;
}
