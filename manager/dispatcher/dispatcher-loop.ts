/**
 * The leader's dispatcher for one term: follows the store, wakes the sessions that a change
 * concerns, and writes what agents report.
 */

import type { skep } from "../../proto/messages.ts";
import { isTooOld, parseVersion, tooOldText } from "../../shared/domain/live-peers.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Task } from "../../shared/domain/objects.ts";
import { checkProtocol, PROTOCOL_VERSION } from "../../shared/domain/version.ts";
import { type Clock, every, type Timer } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId, ServiceId } from "../../shared/util/ids.ts";
import { newId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Consensus } from "../raft/consensus.ts";
import { belowLevel } from "../store/cluster-level.ts";
import type { Change, ChangeBatch, ReadTx, Store } from "../store/types.ts";
import { TopicHub } from "../topics/topic-hub.ts";
import { ClusterViews, type ViewOptions } from "./agent-view.ts";
import { DispatchWindow } from "./dispatch-window.ts";
import { earlyChecksIn } from "./early-checks.ts";
import { Incoming, type IncomingOptions } from "./incoming-loop.ts";
import { NetworkView } from "./network-view.ts";
import { NodeWatch, SWEEP_MS } from "./node-watch-driver.ts";
import { asksForImageIn } from "./other-node.ts";
import { Outgoing } from "./outgoing-loop.ts";
import { redirectToNextLeader } from "./redirect-loop.ts";
import { ReportLoop } from "./report-loop.ts";
import {
  type AgentStream,
  DispatcherSession,
  type LogSubscription,
  type SessionSource,
} from "./session-loop.ts";
import { SpecSource, volumeOwnersOf } from "./spec-source.ts";

type TaskStreamRequest = skep.v1.TaskStreamRequest.$Properties;

export interface DispatcherOptions extends ViewOptions {
  readonly store: Store;
  readonly consensus: Consensus;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly telemetry: IncomingOptions["telemetry"];
  /** This manager's host:port. */
  readonly advertiseAddr?: string;
}

type ConnectionListener = (nodeId: NodeId, connected: boolean) => void;

const ANSWER_MS = 1_000;
const ORPHAN_CHECK_MS = 60_000;

export class LeaderLoop {
  readonly topics: TopicHub = new TopicHub((id, reason) => this.#incoming.complain(id, reason));
  readonly #options: DispatcherOptions;
  readonly #lead: AbortSignal;
  readonly #sessions = new Map<NodeId, DispatcherSession>();
  readonly #bySession = new Map<string, DispatcherSession>();
  readonly #stopping = new Map<NodeId, DispatcherSession>();
  readonly #outgoing: Outgoing;
  readonly #window = new DispatchWindow<DispatcherSession>((session) => this.#wake(session));
  /** The sessions that the current log entry gives new assignments. */
  readonly #assigned = new Map<ServiceId, Set<DispatcherSession>>();
  readonly #reports: ReportLoop;
  readonly #incoming: Incoming;
  readonly #specs: SpecSource;
  #networks = new NetworkView();
  readonly #listeners = new Set<ConnectionListener>();
  readonly #watch: NodeWatch;
  readonly #views: ClusterViews;
  readonly #timers = new Set<Timer>();

  constructor(options: DispatcherOptions, lead: AbortSignal) {
    this.#options = options;
    this.#lead = lead;
    this.#views = new ClusterViews(options, () => this.#watch.timing.periodMs);
    this.#outgoing = new Outgoing(options.clock, (sessions) => this.#flush(sessions));
    this.#specs = new SpecSource(options.logger);
    this.#reports = new ReportLoop(
      {
        ...options,
        onWritten: (id, seq) => this.#bySession.get(id)?.batchWritten(seq),
        complain: (nodeId, reason) => this.#incoming.complain(nodeId, reason),
      },
      lead,
    );
    this.#watch = new NodeWatch({ ...options, reports: this.#reports });
    this.#incoming = new Incoming({
      ...options,
      reports: this.#reports,
      onSlowed: (session, forMs) => this.#watch.paused(session, forMs),
      timeoutMs: () => this.#watch.timing.timeoutMs,
    });
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  start(): void {
    const { store, consensus, clock } = this.#options;
    const { initial, subscription } = store.watch(
      (tx) => {
        this.#networks.load(tx, clock.now());
        return [...tx.all("node")].filter(({ status }) => status.state !== "down");
      },
      (batch) => this.#noteBatch(batch),
    );
    this.#watch.lead(initial);
    // Most status changes do not concern agents.
    const status = consensus.onStatus(() => {
      if (this.#views.refresh()) this.#allViewsChanged();
    });
    this.#timers.add(every(clock, SWEEP_MS, () => this.#sweep()));
    this.#timers.add(every(clock, ANSWER_MS, () => this.#window.expire()));
    this.#timers.add(
      every(clock, ORPHAN_CHECK_MS, () => {
        this.#reports.orphans();
        this.#reports.settleAgain(this.#networks.cutOff);
      }),
    );
    this.#lead.addEventListener(
      "abort",
      () => {
        subscription.close();
        status.close();
        this.#stop();
      },
      { once: true },
    );
  }

  attach(
    nodeId: NodeId,
    wire: skep.v1.AgentHello.$Properties,
    stream: AgentStream,
    peer: string,
    hasSteppedDown = false,
  ): DispatcherSession {
    const { store, clock, logger } = this.#options;
    checkProtocol(wire.protocolVersion);
    const node = store.view((tx) => tx.get("node", nodeId));
    if (node === undefined) throw removed(nodeId);
    const version = wire.skepVersion ? parseVersion(wire.skepVersion) : undefined;
    const staysDown = version !== undefined && this.#checkVersion(node, version) === "stays down";
    const earlier = this.#sessions.get(nodeId);
    // First, so that a refused node loses its old session too.
    if (earlier !== undefined) this.#replace(earlier, wire.previousSession ?? "");
    const introduction = this.#incoming.hello(nodeId, wire, peer);
    const session = this.#welcome(node, stream);
    session.staysDown = staysDown;
    this.#reports.node(nodeId, { ...introduction, hasSteppedDown });
    const tasks = this.#loadTasks(session);
    const becomeReady = (): void => {
      if (staysDown || this.#sessions.get(nodeId) !== session) return;
      this.#reports.node(nodeId, { state: { state: "ready", message: "", at: clock.now() } });
    };
    // After a power cut its tasks still count as running, and would displace their replacements.
    const isStale =
      node.status.state === "down" && tasks.some((task) => task.status.state === "running");
    if (isStale) session.whenReported(becomeReady);
    else becomeReady();
    this.#openNetworks(session);
    session.topics = this.topics.connect(nodeId, () => this.#wake(session));
    logger.debug({ node: nodeId, session: session.id, peer: stream.peer }, "agent connected");
    for (const listener of this.#listeners) listener(nodeId, true);
    return session;
  }

  /**
   * Refuses a node below the cluster's level. If it is down and has the previous release, it stays
   * down, but gets a session to hear which of its tasks were replaced.
   */
  #checkVersion(node: Node, version: string): "works" | "stays down" {
    const name = hostnameOf(node);
    // This manager may have begun to lead after the control port has admitted the call.
    const refusal = isTooOld(version)
      ? new ClusterError("FAILED_PRECONDITION", tooOldText(name, version))
      : this.#options.store.view((tx) => belowLevel(tx, name, version));
    if (refusal === undefined) return "works";
    this.awaitUpgrade(node, version);
    if (node.status.state === "down" && !isTooOld(version)) return "stays down";
    throw refusal;
  }

  /** A node that is too old gets no session. Its containers run on, so its tasks stay too. */
  awaitUpgrade(node: Node, version: string): void {
    const earlier = this.#sessions.get(node.id);
    if (earlier !== undefined) this.#replace(earlier, earlier.id);
    this.#watch.tooOld(node, version);
  }

  #welcome(node: Node, stream: AgentStream): DispatcherSession {
    const { id: nodeId } = node;
    const view = this.#views.of(node);
    const id = newId<string>(this.#options.rng);
    const session = new DispatcherSession(nodeId, id, stream, view, (one) => this.#wake(one));
    this.#sessions.set(nodeId, session);
    this.#bySession.set(id, session);
    this.#watch.connected(session);
    session.send({
      welcome: {
        protocolVersion: PROTOCOL_VERSION,
        sessionId: id,
        nodeId,
        heartbeatPeriodMs: this.#watch.timing.periodMs,
        heartbeatTimeoutMs: this.#watch.timing.timeoutMs,
        cluster: view,
      },
    });
    return session;
  }

  #replace(earlier: DispatcherSession, previousSession: string): void {
    if (previousSession !== earlier.id) {
      // An agent that can't name its previous session has lost its state, or is a copy.
      this.#options.logger.warn(
        { node: earlier.nodeId, peer: earlier.peer },
        "a second agent with the same certificate replaces this session",
      );
    }
    this.#drop(earlier);
    earlier.fail(new ClusterError("ABORTED", "replaced by a newer session of the same node"));
  }

  #loadTasks(session: DispatcherSession): readonly Task[] {
    const tasks = this.#options.store.view((tx) => tx.by("task", "node", session.nodeId));
    for (const task of tasks) session.assignments.note(task.id, task);
    this.#window.opened(session);
    this.#wake(session);
    return tasks;
  }

  #openNetworks(session: DispatcherSession): void {
    session.networks = this.#networks.open(session.nodeId, () => this.#wake(session));
  }

  receive(session: DispatcherSession, message: skep.v1.AgentMessage.$Properties): void {
    const { nodeId } = session;
    if (this.#sessions.get(nodeId) !== session) return;
    this.#watch.heard(session);
    const report = this.#incoming.take(session, message);
    switch (report?.kind) {
      case "heartbeat":
        this.#watch.paused(session, report.loopLagMs);
        session.heartbeat(report.seq);
        return;
      case "assignments-ack":
        session.setTaken();
        this.#window.answered(session);
        return;
      case "network-ack":
        if (session.networks !== undefined) this.#networks.acknowledge(session.networks, report);
        return;
      case "reports":
        this.topics.receive(nodeId, report.rows, report.more);
        return;
      case "stopping":
        this.#agentStops(session, report.tasksRunOn);
        return;
      default:
        return;
    }
  }

  /** The agent waits until the node's new state is written. */
  #agentStops(session: DispatcherSession, tasksRunOn: boolean): void {
    this.#drop(session);
    if (session.staysDown) {
      this.#watch.forget(session.nodeId);
      session.end();
      return;
    }
    this.#stopping.set(session.nodeId, session);
    this.#watch.stops(session.nodeId, tasksRunOn);
  }

  detach(session: DispatcherSession): void {
    if (this.#stopping.get(session.nodeId) === session) this.#stopping.delete(session.nodeId);
    if (this.#sessions.get(session.nodeId) !== session) return;
    this.#drop(session);
    this.#watch.disconnected(session);
  }

  #drop(session: DispatcherSession): void {
    this.#sessions.delete(session.nodeId);
    this.#bySession.delete(session.id);
    this.#outgoing.forget(session);
    this.#window.closed(session);
    this.topics.disconnect(session.nodeId);
    if (session.networks !== undefined) this.#networks.close(session.networks);
    for (const listener of this.#listeners) listener(session.nodeId, false);
  }

  // --- the log broker's side

  /** Returns false when the node is not connected or has too many. */
  sendSubscription(nodeId: NodeId, subscription: LogSubscription): boolean {
    return this.#sessions.get(nodeId)?.subscribe(subscription) ?? false;
  }

  sendTaskStream(nodeId: NodeId, request: TaskStreamRequest): boolean {
    const session = this.#sessions.get(nodeId);
    session?.send({ taskStream: request });
    return session !== undefined;
  }

  onConnection(listener: ConnectionListener): { close(): void } {
    this.#listeners.add(listener);
    return { close: () => void this.#listeners.delete(listener) };
  }

  // --- from the store to the agents

  #noteBatch(batch: ChangeBatch): void {
    if (batch.reset) {
      // A leader does not restore snapshots; if one ever does, it sends everything again.
      this.#networks = new NetworkView();
      this.#options.store.view((tx) => this.#networks.load(tx, this.#options.clock.now()));
      for (const session of this.#sessions.values()) {
        session.restart();
        this.#loadTasks(session);
        this.#openNetworks(session);
      }
      return;
    }
    for (const change of batch.changes) {
      this.#networks.note(change);
      this.#noteChange(change);
    }
    this.#reports.noteChanges(batch.changes);
    this.#window.add(this.#assigned.values());
    this.#assigned.clear();
  }

  #noteChange(change: Change): void {
    switch (change.table) {
      case "task":
        this.#noteTask(change.before, change.after);
        return;
      case "node":
        this.#noteNode(change);
        return;
      case "cluster":
        this.#retime();
        this.#allViewsChanged();
        return;
      case "network":
        this.#reports.settleAgain(this.#networks.cutOff);
        return;
      case "secret":
      case "config":
        if (change.kind !== "update" || change.before.data === change.after.data) return;
        for (const session of this.#sessions.values()) {
          const { assignments } = session;
          const uses =
            change.table === "secret"
              ? assignments.noteSecret(change.after)
              : assignments.noteConfig(change.after);
          if (uses) this.#wake(session);
        }
        return;
      default:
        return;
    }
  }

  #noteTask(before: Task | undefined, after: Task | undefined): void {
    if (before !== undefined && before.nodeId !== after?.nodeId) this.#noteFor(before, undefined);
    if (after !== undefined) this.#noteFor(after, after);
  }

  /** @param task undefined when it has left the node */
  #noteFor({ id, nodeId, serviceId }: Task, task: Task | undefined): void {
    const session = this.#sessions.get(nodeId);
    if (!session?.assignments.note(id, task)) return;
    const sessions = this.#assigned.get(serviceId) ?? new Set();
    this.#assigned.set(serviceId, sessions.add(session));
  }

  #noteNode(change: Extract<Change, { table: "node" }>): void {
    if (change.kind === "create") {
      this.#retime();
      return;
    }
    const { id } = change.before;
    if (change.kind === "update") {
      const { before, after } = change;
      const isSeen =
        before.spec !== after.spec ||
        before.role !== after.role ||
        before.description !== after.description;
      if (isSeen) this.#sessions.get(id)?.viewChanged();
      if (after.status.state !== "ready") this.#stopping.get(id)?.end();
      return;
    }
    this.#watch.forget(id);
    this.#incoming.forget(id);
    this.#reports.settleAgain([]);
    const session = this.#sessions.get(id);
    if (session !== undefined) {
      this.#drop(session);
      session.fail(removed(id));
    }
    this.#retime();
  }

  #retime(): void {
    if (this.#watch.retime()) this.#allViewsChanged();
  }

  #allViewsChanged(): void {
    this.#views.refresh();
    for (const session of this.#sessions.values()) session.viewChanged();
  }

  #wake(session: DispatcherSession): void {
    if (this.#lead.aborted || this.#sessions.get(session.nodeId) !== session) return;
    this.#outgoing.wake(session);
  }

  #flush(sessions: readonly DispatcherSession[]): void {
    this.#options.store.view((tx) => {
      const source = this.#source(tx);
      for (const session of sessions) session.flush(source);
    });
  }

  #source(tx: ReadTx): SessionSource {
    return {
      secret: (id) => tx.get("secret", id),
      config: (id) => tx.get("config", id),
      spec: (id) => this.#specs.get(tx, id),
      volumeOwners: (task, spec) => volumeOwnersOf(tx, task, spec),
      checksEarly: earlyChecksIn(tx),
      asksForImage: asksForImageIn(tx),
      isConfined: (task) => Boolean(this.#networks.confined.of(task)?.confinement),
      isRestored: () => [...tx.all("cluster")].some(({ restored }) => restored !== undefined),
      networkRows: (networkHost) => this.#networks.rowsOf(networkHost),
      now: this.#options.clock.now(),
      takeTurn: (session) => this.#window.takeTurn(session),
      clusterView: (nodeId) => {
        const node = tx.get("node", nodeId);
        return node && this.#views.of(node);
      },
    };
  }

  #sweep(): void {
    this.#networks.sweep(this.#options.clock.now());
    this.#watch.sweep((nodeId, message) => {
      const session = this.#sessions.get(nodeId);
      if (session === undefined) return;
      this.#drop(session);
      session.fail(new ClusterError("UNAVAILABLE", message));
    });
  }

  #stop(): void {
    this.#outgoing.close();
    for (const timer of this.#timers) timer.cancel();
    const sessions = [...this.#sessions.values()];
    for (const session of sessions) this.#drop(session);
    redirectToNextLeader(this.#options, [...sessions, ...this.#stopping.values()]);
  }
}

function removed(nodeId: NodeId): ClusterError {
  return new ClusterError("PERMISSION_DENIED", `node ${nodeId} is not part of this cluster`);
}
