/**
 * The base of the clusters that run in one process: a real store and a leader's real duties, on
 * virtual time. A subclass plays the agents: `ModelCluster` and `OrderCluster` write the tasks'
 * states themselves, and `VolumeCluster` runs real task loops.
 */

import { setMaxListeners } from "node:events";
import type { DutyPorts } from "../../manager/api/feature.ts";
import { startDeciding } from "../../manager/duties/deciding-duties.ts";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../manager/process/features.ts";
import type { RaftStore } from "../../manager/store/store.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import { NO_USAGE } from "../../manager/telemetry/recent-usage.ts";
import { DutyViews, NO_VIEWS } from "../../manager/topics/duty-views.ts";
import type { Cluster, Node, Task } from "../../shared/domain/objects.ts";
import { type NodeId, newId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "./hand-clock.ts";
import { newReview } from "./review.ts";

export const STEP_MS = 500;

export type NodeChange = Partial<Node> | ((node: Node) => Partial<Node>);

export class VirtualCluster {
  readonly clock = new HandClock();
  /** A subclass may replace the store before a `failOver`. */
  store: RaftStore = storeForTest({ clock: this.clock, keepEntries: false }).store;
  readonly views = new DutyViews();
  protected readonly rng = seededRng(7);
  #lead = new AbortController();

  /** Stores the cluster and its first nodes. */
  async found(nodes: readonly Node[], fields: Partial<Cluster> = {}): Promise<void> {
    await this.store.update((tx) => {
      tx.raiseLevel();
      tx.create("cluster", { ...clusterForTest(), ...fields });
      for (const node of nodes) tx.create("node", node);
    });
  }

  /** The new leader knows only the store. */
  failOver(): void {
    const { ports, signal } = this.newTerm();
    startDeciding({ ...ports, features: FEATURES, views: this.views }, signal);
    this.startMore(ports, signal);
  }

  /** Starts a subclass's duties with each new leader. */
  protected startMore(_ports: DutyPorts, _signal: AbortSignal): void {}

  /** Ends the last leader's duties. Returns what those of the next one need. */
  protected newTerm(): { readonly ports: DutyPorts; readonly signal: AbortSignal } {
    this.stop();
    this.#lead = new AbortController();
    const { signal } = this.#lead;
    setMaxListeners(0, signal);
    const { store, clock, rng } = this;
    return { ports: { store, clock, rng, logger: silentLogger, usage: NO_USAGE }, signal };
  }

  stop(): void {
    this.#lead.abort();
  }

  /** What a write needs beside its transaction. */
  get context() {
    const now = this.clock.now();
    const review = newReview({ now });
    return {
      now,
      features: FEATURES,
      views: NO_VIEWS,
      review,
      newId: () => newId<string>(this.rng),
    };
  }

  async changeNode(id: string, change: NodeChange): Promise<void> {
    await this.store.update((tx) => {
      const node = tx.get("node", id as NodeId);
      if (node === undefined) throw new Error(`no node ${id}`);
      tx.update("node", { ...node, ...(typeof change === "function" ? change(node) : change) });
    });
  }

  /** The node's containers run on. */
  setState(id: string, state: Node["status"]["state"]): Promise<void> {
    const downSinceMs = this.clock.now();
    return this.changeNode(id, ({ status }) => ({ status: { ...status, state }, downSinceMs }));
  }

  setAvailability(id: string, Availability: "active" | "pause" | "drain"): Promise<void> {
    return this.changeNode(id, ({ spec }) => ({ spec: { ...spec, Availability } }));
  }
}

export function bySlotAndAge(a: Task, b: Task): number {
  return a.slot - b.slot || a.meta.createdMs - b.meta.createdMs;
}
