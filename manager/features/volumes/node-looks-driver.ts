/** Asks nodes what their volumes and folders hold, and waits a limited time for each answer. */

import {
  CAN_LOOK,
  type Content,
  LOOK_TIMEOUT_MS,
  LOOKS,
  type LookOrder,
  UNKNOWN,
} from "../../../shared/domain/volumes/looks-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import { type NodeId, newId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { isReachable } from "../../volumes/home.ts";
import type { Look } from "../../volumes/mounts/looks.ts";

const ANSWER_TIMEOUT_MS = LOOK_TIMEOUT_MS + 1_000;
/** For a node without a session, which may be connecting to a new leader. */
const CONNECT_TIMEOUT_MS = 3_000;

export class NodeLooks {
  readonly #ports: ActingPorts;
  readonly #topic: LeaderTopic<LookOrder, Content>;
  readonly #orders = new Map<NodeId, Map<string, LookOrder>>();
  /** By the order's key. */
  readonly #waiting = new Map<string, (content: Content) => void>();
  #isSending = false;

  constructor(ports: ActingPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#topic = ports.topics.open(LOOKS, (nodeId) => this.#collect(nodeId));
    signal.addEventListener("abort", () => {
      for (const settle of this.#waiting.values()) settle(UNKNOWN);
    });
  }

  async ask({ nodeId, order }: Look): Promise<Content> {
    const { store, clock, rng } = this.#ports;
    const reports = this.#topic.reportsOf(nodeId);
    const node = store.view((tx) => tx.get("node", nodeId));
    if (!isReachable(node) || reports?.has(CAN_LOOK) === false) return UNKNOWN;
    const key = newId<string>(rng);
    const orders = cached(this.#orders, nodeId, () => new Map<string, LookOrder>());
    const answer = new Promise<Content>((resolve) => this.#waiting.set(key, resolve));
    const timeoutMs = reports ? ANSWER_TIMEOUT_MS : CONNECT_TIMEOUT_MS;
    const timer = clock.after(timeoutMs, () => this.#waiting.get(key)?.(UNKNOWN));
    orders.set(key, order);
    this.#sendSoon();
    const content = await answer;
    timer.cancel();
    this.#waiting.delete(key);
    orders.delete(key);
    if (orders.size === 0) this.#orders.delete(nodeId);
    this.#sendSoon();
    return content;
  }

  #collect(nodeId: NodeId): void {
    for (const key of this.#orders.get(nodeId)?.keys() ?? []) {
      const content = this.#topic.reportsOf(nodeId)?.get(key);
      if (content !== undefined) this.#waiting.get(key)?.(content);
    }
  }

  /** One call replaces the orders of all nodes, and a storage without a home has all nodes asked. */
  #sendSoon(): void {
    if (this.#isSending) return;
    this.#isSending = true;
    queueMicrotask(() => {
      this.#isSending = false;
      this.#topic.order(this.#orders);
    });
  }
}
