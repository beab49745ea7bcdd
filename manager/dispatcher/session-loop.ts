/**
 * The manager's side of one agent's stream. It builds a message only when the stream can take it,
 * so that a slow agent costs no memory.
 */

import type { skep } from "../../proto/messages.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { asClusterError, ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { TopicLink } from "../topics/topic-link.ts";
import { type AgentView, sameView } from "./agent-view.ts";
import { AssignmentSet, type AssignmentSource } from "./assignment-set.ts";
import type { NetworkCursor, NetworkRows } from "./network-cursor.ts";

export type AgentStream = MessageStream<
  skep.v1.AgentMessage.$Properties,
  skep.v1.ManagerMessage.$Properties
>;
export type LogSubscription = skep.v1.LogSubscription.$Properties;

export interface SessionSource extends AssignmentSource {
  clusterView(nodeId: NodeId): AgentView | undefined;
  /** True if the cluster was ever restored from a backup. */
  isRestored(): boolean;
  networkRows(networkHost: string): NetworkRows;
  /** False while its assignments must wait (dispatch-window.ts). */
  takeTurn(session: DispatcherSession): boolean;
  readonly now: Instant;
}

/**
 * Changes wait for the acknowledgement and then go out together. With four sets under way, an agent
 * got ten tasks in six messages.
 */
const MAX_UNACKED_SETS = 1;
/** An agent has one batch under way, two around a reconnect. */
const MAX_UNACKED_BATCHES = 4;
const MAX_SUBSCRIPTIONS = 1_000;

export class DispatcherSession {
  readonly nodeId: NodeId;
  readonly id: string;
  readonly #stream: AgentStream;
  readonly #wake: (session: DispatcherSession) => void;
  assignments: AssignmentSet = new AssignmentSet();
  networks: NetworkCursor | undefined;
  topics: TopicLink | undefined;
  /** The node is below the cluster's level, so nothing that this session does changes its state. */
  staysDown = false;
  #blocked = false;
  #pauses = 0;
  #unackedSets = 0;
  #unackedBatches = 0;
  #hasAnswered = false;
  #onReported: (() => void) | undefined;
  #statusSeq: number | undefined;
  #view: AgentView;
  #viewStale = false;
  #subscriptions: LogSubscription[] = [];

  constructor(
    nodeId: NodeId,
    id: string,
    stream: AgentStream,
    view: AgentView,
    wake: (session: DispatcherSession) => void,
  ) {
    this.nodeId = nodeId;
    this.id = id;
    this.#stream = stream;
    this.#view = view;
    this.#wake = wake;
  }

  get peer(): string {
    return this.#stream.peer;
  }

  send(message: skep.v1.ManagerMessage.$Properties): void {
    if (this.#stream.send(message) || this.#blocked) return;
    this.#blocked = true;
    this.#stream
      .drained()
      .then(() => {
        this.#blocked = false;
        this.#wake(this);
      })
      // For unexpected errors: drained() also resolves at the end.
      .catch((error: unknown) => this.#stream.fail(asClusterError(error)));
  }

  /** Until `resume` was called as often. */
  pause(): void {
    this.#pauses++;
    this.#stream.pause();
  }

  resume(): void {
    this.#pauses--;
    if (this.#pauses === 0) this.#stream.resume();
  }

  viewChanged(): void {
    this.#viewStale = true;
    this.#wake(this);
  }

  /** Answers at once: behind the other sessions' messages, the agent might give up first. */
  heartbeat(seq: number): void {
    if (!this.#blocked) this.send({ heartbeatAck: { seq } });
    this.#answered();
  }

  /**
   * Calls back once the statuses are written that the agent sends before its first answer. Those
   * tell what became of its tasks.
   */
  whenReported(callback: () => void): void {
    this.#onReported = callback;
  }

  #answered(): void {
    this.#hasAnswered = true;
    this.#maybeReported();
    this.#wake(this);
  }

  #maybeReported(): void {
    if (!this.#hasAnswered || this.#unackedBatches > 0) return;
    this.#onReported?.();
    this.#onReported = undefined;
  }

  /** Throws when the agent sends too many unacknowledged batches. */
  batchCame(): void {
    this.#unackedBatches++;
    if (this.#unackedBatches > MAX_UNACKED_BATCHES) {
      throw new ClusterError("RESOURCE_EXHAUSTED", "too many status batches without an answer");
    }
  }

  batchWritten(seq: number): void {
    this.#unackedBatches--;
    this.#statusSeq = Math.max(this.#statusSeq ?? 0, seq);
    this.#maybeReported();
    this.#wake(this);
  }

  setTaken(): void {
    this.#unackedSets = Math.max(0, this.#unackedSets - 1);
    this.#answered();
  }

  subscribe(subscription: LogSubscription): boolean {
    if (this.#subscriptions.length >= MAX_SUBSCRIPTIONS) return false;
    this.#subscriptions.push(subscription);
    this.#wake(this);
    return true;
  }

  /** The next set is complete again. */
  restart(): void {
    this.assignments = new AssignmentSet();
  }

  flush(source: SessionSource): void {
    while (!this.#blocked && !this.#stream.signal.aborted) {
      const message = this.#next(source);
      if (message === undefined) return;
      this.send(message);
    }
  }

  #next(source: SessionSource): skep.v1.ManagerMessage.$Properties | undefined {
    if (this.#statusSeq !== undefined) {
      const seq = this.#statusSeq;
      this.#statusSeq = undefined;
      return { statusAck: { seq } };
    }
    if (this.#viewStale) {
      this.#viewStale = false;
      const view = source.clusterView(this.nodeId);
      if (view !== undefined && !sameView(view, this.#view)) {
        this.#view = view;
        return { cluster: view };
      }
    }
    const logSubscription = this.#subscriptions.shift();
    if (logSubscription !== undefined) return { logSubscription };
    // An edge must know that a site's requests may wait before it loses the site's last task.
    const orders = this.topics?.next();
    if (orders !== undefined) return { orders };
    // Before the tasks that need them.
    const { networks } = this;
    const networkState = networks?.next(() => source.networkRows(networks.networkHost), source.now);
    if (networkState !== undefined) return { networkState };
    if (this.#unackedSets >= MAX_UNACKED_SETS || !source.takeTurn(this)) return undefined;
    const assignments = this.assignments.next(source);
    if (assignments === undefined) return undefined;
    this.#unackedSets++;
    const keepsUnknownTasks = assignments.complete === true && source.isRestored();
    return { assignments: keepsUnknownTasks ? { ...assignments, keepsUnknownTasks } : assignments };
  }

  redirect(redirect: skep.v1.Redirect.$Properties): void {
    this.#stream.send({ redirect });
    this.#stream.end();
  }

  end(): void {
    this.#stream.end();
  }

  fail(error: ClusterError): void {
    this.#stream.fail(error);
  }
}
