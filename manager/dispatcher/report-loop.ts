/**
 * Writes what agents report, in one batch at a time. Drops a report that cannot be written, with a
 * warning that names its node.
 */

import type { NodeDescription } from "../../shared/domain/objects.ts";
import { Reconciler } from "../../shared/node/reconciler.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { AddressClaim } from "../ca/node-address.ts";
import type { DutyOptions } from "../store/duty.ts";
import type { Change, WriteTx } from "../store/types.ts";
import { updateEach } from "../store/update-each.ts";
import { WritePace } from "../store/write-pace.ts";
import {
  applyNodeUpdate,
  type NodeUpdate,
  NodeWrites,
  ORPHANS_A_WRITE,
  orphanTasks,
  planOrphans,
} from "./node-writes.ts";
import { SmallStarts } from "./small-starts.ts";
import { applyStatuses, type StatusBatch, StatusQueue } from "./statuses.ts";

export interface ReportOptions extends DutyOptions {
  /** Every batch of the session up to `seq` is written or dropped. */
  readonly onWritten: (session: string, seq: number) => void;
  readonly complain: (nodeId: NodeId, reason: string) => void;
}

const RETRY_MS = 100;
const STATUSES = "task statuses";
const NODES = "node states";
const ORPHANS = "lost tasks";

export class ReportLoop {
  readonly #options: ReportOptions;
  readonly #lead: AbortSignal;
  readonly #statuses = new StatusQueue();
  readonly #smallStarts = new SmallStarts();
  readonly #nodes = new NodeWrites();
  /** Reports that were not accepted in full (contested.ts), with the description as it was sent. */
  readonly #contested = new Map<NodeId, NodeDescription | undefined>();
  /** The claims that may be refused. Only a session's first message has one. */
  readonly #claims = new Map<NodeId, AddressClaim>();
  readonly #statusWriter: Reconciler;
  readonly #overtaker: Reconciler;
  readonly #nodeWriter: Reconciler;
  readonly #orphanWriter: Reconciler;
  readonly #nodePace: WritePace;

  constructor(options: ReportOptions, lead: AbortSignal) {
    this.#options = options;
    this.#lead = lead;
    this.#nodePace = new WritePace(options.clock);
    this.#statusWriter = this.#writer(STATUSES, () => this.#writeStatuses());
    this.#overtaker = this.#writer(STATUSES, () => this.#overtake(), false);
    this.#nodeWriter = this.#writer(NODES, () => this.#writeNodes());
    this.#orphanWriter = this.#writer(ORPHANS, () => this.#writeOrphans());
  }

  statuses(batch: StatusBatch): void {
    this.#statuses.add(batch);
    if (this.#smallStarts.nodes.has(batch.nodeId)) this.#overtaker.wake();
    this.#statusWriter.wake();
  }

  noteChanges(changes: readonly Change[]): void {
    this.#options.store.view((tx) => {
      for (const change of changes) this.#smallStarts.note(tx, change);
    });
    if (this.#statuses.size > 0 && this.#smallStarts.nodes.size > 0) this.#overtaker.wake();
  }

  node(nodeId: NodeId, update: NodeUpdate): void {
    if (update.description !== undefined) this.#contested.delete(nodeId);
    const { addresses = this.#claims.get(nodeId), description, state } = update;
    const isDoubtful = addresses?.source !== undefined || addresses?.isGone === true;
    if (isDoubtful) this.#claims.set(nodeId, addresses);
    else this.#claims.delete(nodeId);
    // These two rewrite the node's message, which must keep what is wrong with its address.
    const repeats = isDoubtful && (description !== undefined || state?.state === "ready");
    this.#nodes.add(nodeId, repeats ? { ...update, addresses } : update);
    this.#nodeWriter.wake();
  }

  /**
   * Another node may have released the name, key or address.
   * @param also nodes whose address now lies within a cluster network
   */
  settleAgain(also: Iterable<NodeId>): void {
    const { store } = this.#options;
    for (const nodeId of new Set([...this.#contested.keys(), ...also])) {
      const description =
        this.#contested.get(nodeId) ?? store.view((tx) => tx.get("node", nodeId))?.description;
      if (description !== undefined) this.node(nodeId, { description });
    }
  }

  orphans(): void {
    this.#orphanWriter.wake();
  }

  #writer(what: string, write: () => Promise<void>, gathers = true): Reconciler {
    const { clock, logger } = this.#options;
    return new Reconciler({
      loop: { name: `writing ${what}`, neededBy: "cluster" },
      ...{ clock, signal: this.#lead, retryMs: 0 },
      pass: async () => {
        // Includes everything from this turn of the event loop.
        if (gathers) await sleep(clock, 0);
        await write();
        return null;
      },
      onFailure: (error) => {
        logger.warn({ err: messageOf(error) }, `cannot write ${what}, trying again`);
      },
    });
  }

  async #writeStatuses(): Promise<void> {
    while (this.#statuses.size > 0 && !this.#lead.aborted) {
      await this.#writeBatches(this.#statuses.take());
    }
  }

  async #overtake(): Promise<void> {
    const batches = this.#statuses.takeOf(this.#smallStarts.nodes);
    if (batches.length > 0) await this.#writeBatches(batches);
  }

  async #writeBatches(batches: readonly StatusBatch[]): Promise<void> {
    const { clock, onWritten } = this.#options;
    const { nodes } = this.#smallStarts;
    await this.#write(
      STATUSES,
      batches,
      (tx, batch) => applyStatuses(tx, batch, clock.now()),
      () => {
        this.#statuses.putBack(batches);
        this.#statusWriter.wake();
      },
      batches.every(({ nodeId }) => nodes.has(nodeId)),
    );
    for (const { session, seq } of batches) onWritten(session, seq);
  }

  async #writeNodes(): Promise<void> {
    while (this.#nodes.size > 0 && !this.#lead.aborted) {
      await this.#nodePace.turn();
      const taken = this.#nodes.take();
      const contested = new Map<NodeId, string>();
      const now = this.#options.clock.now();
      await this.#write(
        NODES,
        [...taken].map(([nodeId, update]) => ({ nodeId, update })),
        (tx, { nodeId, update }) => contested.set(nodeId, applyNodeUpdate(tx, nodeId, update, now)),
        () => this.#nodes.putBack(taken),
      );
      for (const [nodeId, reason] of contested) {
        if (reason === "") continue;
        this.#contested.set(nodeId, taken.get(nodeId)?.description ?? this.#contested.get(nodeId));
        this.#options.complain(nodeId, reason);
      }
    }
  }

  async #writeOrphans(): Promise<void> {
    const { store, clock, logger } = this.#options;
    const lost = store.view((tx) => planOrphans(tx, clock.now()));
    const counts = new Map<NodeId, number>();
    await this.#write(
      ORPHANS,
      lost.map((nodeId) => ({ nodeId })),
      (tx, { nodeId }) => counts.set(nodeId, orphanTasks(tx, nodeId, clock.now())),
    );
    for (const [node, tasks] of counts) {
      if (tasks > 0) logger.warn({ node, tasks }, "tasks of a lost node are orphaned");
      if (tasks === ORPHANS_A_WRITE) this.orphans();
    }
  }

  async #write<Report extends { readonly nodeId: NodeId }>(
    what: string,
    reports: readonly Report[],
    write: (tx: WriteTx, report: Report) => void,
    putBack: () => void = () => {},
    overtakes = false,
  ): Promise<void> {
    const { store, clock, complain } = this.#options;
    try {
      const refused = await updateEach(store, reports, write, this.#lead, overtakes);
      for (const { item, error } of refused) {
        complain(item.nodeId, `${what} cannot be written: ${messageOf(error)}`);
      }
    } catch (error) {
      putBack();
      // Here, because a new report starts the next pass at once.
      await sleep(clock, RETRY_MS, this.#lead);
      throw error;
    }
  }
}
