/**
 * Keeps this node's session with the leader. Tasks continue without it, and their statuses are sent
 * later.
 */
import type { skep } from "../../proto/messages.ts";
import type { Clock, Instant, Timer } from "../../shared/clock.ts";
import { encodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import type { NodeDescription, TaskStatus } from "../../shared/domain/objects.ts";
import { ClusterError, messageOf } from "../../shared/errors.ts";
import type { NodeId, TaskId } from "../../shared/ids.ts";
import type { Logger } from "../../shared/logger.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Rng } from "../../shared/rng.ts";
import { checkProtocol, PROTOCOL_VERSION, SKEP_VERSION } from "../../shared/version.ts";
import type { NetworkLoop } from "../network/network-loop.ts";
import type { JoinedNode } from "../node/lifecycle.ts";
import type { TaskWorker } from "../task/worker-loop.ts";
import { decodeAssignments, decodeClusterUpdate, decodeLogDriver } from "./decode-assignments.ts";
import { ManagerChoice } from "./next-manager.ts";
import { PathWatch, type Probe } from "./path-watch.ts";
import { encodeReport, StatusReporter } from "./status-reporter.ts";
import type { TaskStreamClient } from "./task-streams.ts";

type AgentMessage = skep.v1.AgentMessage.$Properties;
type ManagerMessage = skep.v1.ManagerMessage.$Properties;
export type LogSubscription = skep.v1.LogSubscription.$Properties;
export type PublishStream = MessageStream<
  skep.v1.PublishLogsResponse.$Properties,
  skep.v1.PublishLogsMessage.$Properties
>;

export interface ManagerConnection {
  readonly session: MessageStream<ManagerMessage, AgentMessage>;
  publishLogs(signal: AbortSignal): PublishStream;
  readonly probe?: Probe;
  close(): void;
}
export type Connect = (addr: string, signal: AbortSignal) => ManagerConnection;

export interface LogSubscriptions {
  subscribe(subscription: LogSubscription, connection: ManagerConnection): void;
  /** After a reset, readers subscribe again. */
  reset(): void;
}

export interface AgentSessionOptions {
  readonly membership: Omit<JoinedNode, "nodeId" | "clusterId" | "identity">;
  readonly connect: Connect;
  /** Keeps connections to exactly these managers ready for `connect`. */
  readonly standBy?: (addrs: readonly string[]) => void;
  readonly worker: Pick<
    TaskWorker,
    "apply" | "statuses" | "onStatus" | "onHealth" | "setDefaultLogDriver"
  >;
  readonly logs?: LogSubscriptions;
  readonly taskStreams?: Pick<TaskStreamClient, "open">;
  /** Absent: managers send no networks. */
  readonly networks?: Pick<NetworkLoop, "receive" | "reset">;
  /** Called at every connect, and every 20 s. */
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  readonly metricsAddr: string;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

const WELCOME_TIMEOUT_MS = 3_000;
const OWN_PAUSE_MS = 250;
const DESCRIBE_TIMEOUT_MS = 5_000;
/** The period grows with the cluster, so a follower sees at most 45 handshakes a second. */
const STANDBY_PERIODS = 60;
const REDESCRIBE_MS = 20_000;
/** After this time the next failure has no delay. */
const LASTING_MS = 2_000;
const IDLE_MS = 1_000;
/** For the managers to record the stop. */
const STOP_TIMEOUT_MS = 2_000;
const MAX_HEALTH_OUTPUT = 4_096;

interface Live {
  readonly connection: ManagerConnection;
  readonly path: PathWatch | undefined;
  welcomed: boolean;
  periodMs: number;
  timeoutMs: number;
  heardAt: number;
  spokeAt: number;
  /** Since the last tick. */
  heard: boolean;
  blocked: boolean;
  resultsIn: string;
  /** The last description that was sent, as JSON. */
  described: string;
  redirect: skep.v1.Redirect.$Properties | undefined;
}

export class AgentSession {
  readonly #options: AgentSessionOptions;
  readonly #choice: ManagerChoice;
  readonly #reporter = new StatusReporter();
  readonly #listeners = new Set<(connected: boolean) => void>();
  #live: Live | undefined;
  #lastSession = "";
  #description: NodeDescription | undefined;
  #flush: { readonly timer: Timer; readonly delayMs: number } | undefined;
  #heartbeatSeq = 0;
  /** Grows with the heartbeat timeout: in a large cluster, a new leader has many handshakes to do. */
  #welcomeTimeoutMs = WELCOME_TIMEOUT_MS;
  #stop: { readonly tasksRunOn: boolean; readonly heard: AbortController } | undefined;
  #over = false;

  constructor(options: AgentSessionOptions) {
    this.#options = options;
    const addrs = options.membership.managers().map(({ addr }) => addr);
    this.#choice = new ManagerChoice(addrs, options.rng);
  }

  /** Also resolves when the managers know that this agent stops. */
  async run(signal: AbortSignal): Promise<void> {
    const { worker, membership, logger } = this.#options;
    const statuses = worker.onStatus((id, status) => this.#report(id, status));
    const health = worker.onHealth(({ taskId, status, output, exitCode }) => {
      const event = { taskId, status, output: output.slice(0, MAX_HEALTH_OUTPUT), exitCode };
      this.#offer({ health: { events: [{ ...event, timestampMs: this.#options.clock.now() }] } });
    });
    try {
      while (!signal.aborted && !this.#over) {
        this.#choice.know(membership.managers().map(({ addr }) => addr));
        const attempt = this.#choice.next();
        const delayMs = attempt?.delayMs ?? IDLE_MS;
        if (delayMs > 0) await sleep(this.#options.clock, delayMs, signal);
        if (signal.aborted || attempt === undefined) continue;
        const error = await this.#serve(attempt.addr, signal);
        logger.debug({ addr: attempt.addr, err: error?.message }, "session over");
      }
    } finally {
      statuses.close();
      health.close();
      this.#options.standBy?.([]);
      this.#flush?.timer.cancel();
      // The session runs again when the engine is back.
      [this.#flush, this.#stop, this.#over] = [undefined, undefined, false];
    }
  }

  get connected(): boolean {
    return this.#live?.welcomed === true;
  }

  onConnected(listener: (connected: boolean) => void): { close(): void } {
    this.#listeners.add(listener);
    return { close: () => void this.#listeners.delete(listener) };
  }

  /**
   * Tells the managers that this agent stops, because they treat silence as a failure. Also
   * resolves after a timeout.
   */
  async announceStop(tasksRunOn: boolean): Promise<void> {
    const heard = new AbortController();
    this.#stop = { tasksRunOn, heard };
    if (this.#live?.welcomed === true) this.#send(this.#live, { stopping: { tasksRunOn } });
    await sleep(this.#options.clock, STOP_TIMEOUT_MS, heard.signal);
  }

  /** Only a hello tells the node's address, and connections from an old address are dead. */
  readdress(): void {
    this.#options.standBy?.([]);
    if (this.#live !== undefined) this.#giveUp(this.#live, "an address has changed");
  }

  /** Drops usage when the stream is full or closed. */
  sendUsage(usage: skep.v1.UsageBatch.$Properties): void {
    this.#offer({ usage });
  }

  async #serve(addr: string, signal: AbortSignal): Promise<ClusterError | undefined> {
    const description = await this.#describe(signal);
    if (description === undefined) {
      this.#choice.failed();
      return undefined;
    }
    const { clock } = this.#options;
    const connection = this.#options.connect(addr, signal);
    const live = this.#begin(addr, connection);
    const startedAt = clock.now();
    const ended = new Promise<ClusterError | undefined>((resolve) =>
      connection.session.onClose(resolve),
    );
    connection.session.onMessage((message) => this.#hear(live, message));
    connection.session.onEnd(() => connection.session.end());
    void this.#awaitWelcome(live);
    live.described = JSON.stringify(description);
    this.#send(live, { hello: this.#hello(description) });
    if (this.#choice.isEager) live.path?.expectAnswer();
    const error = await ended;
    this.#end(live);
    if (live.welcomed && clock.now() - startedAt >= LASTING_MS) this.#choice.lasted();
    this.#conclude(live, error);
    return error;
  }

  async #awaitWelcome(live: Live): Promise<void> {
    const { clock } = this.#options;
    let dueAt: Instant;
    do {
      dueAt = clock.now() + this.#welcomeTimeoutMs;
      if (!(await this.#lasts(live, this.#welcomeTimeoutMs)) || live.welcomed) return;
      // If this process was paused, the welcome may still be unread.
    } while (clock.now() - dueAt > OWN_PAUSE_MS);
    const reason = `no welcome within ${this.#welcomeTimeoutMs} ms`;
    live.connection.session.fail(new ClusterError("DEADLINE_EXCEEDED", reason));
  }

  #begin(addr: string, connection: ManagerConnection): Live {
    const { probe } = connection;
    const reconnect = (): void => {
      this.#choice.prefer(addr);
      this.#giveUp(live, "the network is back after a gap");
    };
    const live: Live = {
      connection,
      path: probe && new PathWatch(probe, this.#options.clock, reconnect),
      welcomed: false,
      periodMs: 0,
      timeoutMs: WELCOME_TIMEOUT_MS,
      heardAt: this.#options.clock.now(),
      spokeAt: 0,
      heard: false,
      blocked: false,
      resultsIn: "",
      described: "",
      redirect: undefined,
    };
    this.#live = live;
    return live;
  }

  #hello(description: NodeDescription): skep.v1.AgentHello.$Properties {
    return {
      protocolVersion: PROTOCOL_VERSION,
      skepVersion: SKEP_VERSION,
      description: encodeNodeDescription(description),
      previousSession: this.#lastSession,
      advertiseAddr: this.#options.membership.nodeAddr,
      addressGone: this.#options.membership.isAddressGone === true,
      metricsAddr: this.#options.metricsAddr,
    };
  }

  #end(live: Live): void {
    if (this.#live === live) this.#live = undefined;
    this.#options.logs?.reset();
    this.#options.networks?.reset();
    live.path?.stop();
    live.connection.close();
    if (!live.welcomed) return;
    this.#welcomeTimeoutMs = Math.max(WELCOME_TIMEOUT_MS, live.timeoutMs);
    for (const listener of this.#listeners) listener(false);
  }

  #conclude(live: Live, error: ClusterError | undefined): void {
    const { redirect } = live;
    if (redirect !== undefined) {
      this.#learnManagers(redirect.managers ?? []);
      this.#choice.redirected(redirect.leader?.addr || undefined);
      return;
    }
    if (error === undefined && this.#stop !== undefined) {
      this.#over = true;
      this.#stop.heard.abort();
      return;
    }
    this.#choice.failed();
    if (error?.code === "PERMISSION_DENIED" || error?.code === "UNAUTHENTICATED") {
      this.#options.logger.warn({ err: error.message }, "the managers refuse this node");
      this.#options.membership.refused(error.message);
    }
  }

  #hear(live: Live, message: ManagerMessage): void {
    live.heardAt = this.#options.clock.now();
    live.heard = true;
    live.path?.stop();
    if (message.welcome) this.#welcome(live, message.welcome);
    else if (message.redirect) {
      live.redirect = message.redirect;
      live.connection.session.end();
    } else if (!live.welcomed) {
      throw new ClusterError("INTERNAL", "first message: welcome or redirect expected");
    } else if (message.assignments) this.#assign(live, message.assignments);
    else if (message.networkState) {
      this.#options.networks?.receive(message.networkState, (version) => {
        if (this.#live === live) this.#send(live, { networkAck: { version } });
      });
    } else if (message.statusAck) {
      this.#reporter.acknowledge(message.statusAck.seq ?? 0);
      this.#flushSoon();
    } else if (message.cluster) this.#learn(live, message.cluster);
    else if (message.logSubscription) {
      this.#options.logs?.subscribe(message.logSubscription, live.connection);
    } else if (message.taskStream) this.#options.taskStreams?.open(message.taskStream);
  }

  #welcome(live: Live, welcome: skep.v1.Welcome.$Properties): void {
    checkProtocol(welcome.protocolVersion);
    live.welcomed = true;
    live.periodMs = welcome.heartbeatPeriodMs || 1_000;
    live.timeoutMs = welcome.heartbeatTimeoutMs || 3 * live.periodMs;
    this.#lastSession = welcome.sessionId ?? "";
    this.#choice.welcomed(live.periodMs);
    if (this.#stop !== undefined) {
      this.#send(live, { stopping: { tasksRunOn: this.#stop.tasksRunOn } });
    }
    if (welcome.cluster) this.#learn(live, welcome.cluster);
    this.#reporter.reconnect();
    this.#flushSoon();
    void this.#beat(live);
    void this.#redescribe(live);
    void this.#standBy(live);
    if (live.described === "") void this.#tellDescription(live);
    this.#options.logger.info({ manager: live.connection.session.peer }, "session established");
    for (const listener of this.#listeners) listener(true);
  }

  #assign(live: Live, assignments: skep.v1.Assignments.$Properties): void {
    const appliesTo = assignments.appliesTo ?? "";
    if (assignments.complete !== true && appliesTo !== live.resultsIn) {
      // A change is missing, so only a new session's complete set is valid.
      throw new ClusterError(
        "DATA_LOSS",
        `assignments apply to ${appliesTo}, not ${live.resultsIn}`,
      );
    }
    const { worker } = this.#options;
    const change = decodeAssignments(assignments);
    worker.apply(change);
    if (change.complete) {
      const stored = change.tasks.map(({ task }) => task);
      this.#reporter.catchUp(worker.statuses(), stored);
      // Before the acknowledgement, after which a node that was down is ready.
      this.#sendStatuses();
    }
    live.resultsIn = assignments.resultsIn ?? "";
    this.#send(live, { assignmentsAck: { resultsIn: live.resultsIn } });
  }

  #learn(live: Live, view: skep.v1.ClusterView.$Properties): void {
    if (view.heartbeatPeriodMs && view.heartbeatPeriodMs !== live.periodMs) {
      live.periodMs = view.heartbeatPeriodMs;
      live.timeoutMs = 3 * live.periodMs;
    }
    this.#learnManagers(view.managers ?? []);
    this.#options.worker.setDefaultLogDriver(decodeLogDriver(view));
    this.#options.membership.learn(decodeClusterUpdate(view));
  }

  #learnManagers(peers: readonly skep.v1.ManagerPeer.$Properties[]): void {
    const managers = peers
      .filter(({ addr }) => addr !== undefined && addr !== null && addr !== "")
      .map(({ nodeId, addr }) => ({ nodeId: (nodeId ?? "") as NodeId, addr: addr ?? "" }));
    if (managers.length === 0) return;
    this.#options.membership.learn({ managers });
    this.#choice.know(managers.map(({ addr }) => addr));
  }

  #report(id: TaskId, status: TaskStatus): void {
    this.#reporter.note(id, status);
    this.#flushSoon();
  }

  /** Even without a delay, the statuses of one turn of the event loop go together. */
  #flushSoon(): void {
    const { delayMs } = this.#reporter;
    if (delayMs === undefined || this.#live?.welcomed !== true) return;
    if (this.#flush !== undefined && this.#flush.delayMs <= delayMs) return;
    this.#flush?.timer.cancel();
    const timer = this.#options.clock.after(delayMs, () => {
      this.#flush = undefined;
      this.#sendStatuses();
    });
    this.#flush = { timer, delayMs };
  }

  #sendStatuses(): void {
    const live = this.#live;
    if (live === undefined || !live.welcomed || live.blocked) return;
    const report = this.#reporter.next();
    if (report !== undefined) this.#send(live, { statuses: encodeReport(report) });
  }

  #offer(message: AgentMessage): boolean {
    const live = this.#live;
    if (live?.welcomed !== true || live.blocked) return false;
    this.#send(live, message);
    return true;
  }

  #send(live: Live, message: AgentMessage): void {
    live.spokeAt = this.#options.clock.now();
    if (live.connection.session.send(message) || live.blocked) return;
    live.blocked = true;
    live.connection.session
      .drained()
      .then(() => {
        live.blocked = false;
        this.#flushSoon();
      })
      .catch((error: unknown) => this.#giveUp(live, messageOf(error)));
  }

  /**
   * Sends a heartbeat if there were no other messages, and checks for the manager's. Ignores the
   * time in which this process was paused.
   */
  async #beat(live: Live): Promise<void> {
    const { clock } = this.#options;
    for (;;) {
      const dueAt = clock.now() + live.periodMs;
      if (!(await this.#lasts(live, live.periodMs))) return;
      const lateMs = Math.max(0, clock.now() - dueAt);
      if (lateMs > live.periodMs) live.heardAt = clock.now() - live.periodMs;
      else live.heardAt = Math.min(clock.now(), live.heardAt + lateMs);
      const silentMs = clock.now() - live.heardAt;
      if (silentMs >= live.timeoutMs) {
        this.#giveUp(live, `manager silent for ${silentMs} ms`);
        return;
      }
      const quiet = clock.now() - live.spokeAt >= live.periodMs / 2;
      const needed = quiet || !live.heard || lateMs > live.periodMs / 2;
      live.heard = false;
      if (needed && !live.blocked) {
        this.#send(live, { heartbeat: { seq: ++this.#heartbeatSeq, loopLagMs: lateMs } });
        if (this.#choice.isEager) live.path?.expectAnswer();
      }
    }
  }

  async #standBy(live: Live): Promise<void> {
    const { standBy, membership, rng } = this.#options;
    if (standBy === undefined) return;
    let periods = rng.fraction() * STANDBY_PERIODS;
    while (await this.#lasts(live, periods * live.periodMs)) {
      const addrs = membership.managers().map(({ addr }) => addr);
      standBy(addrs.filter((addr) => addr !== live.connection.session.peer));
      periods = STANDBY_PERIODS;
    }
  }

  async #redescribe(live: Live): Promise<void> {
    while (await this.#lasts(live, REDESCRIBE_MS)) await this.#tellDescription(live);
  }

  /** Sends a changed description at once. */
  redescribe(): void {
    const live = this.#live;
    if (live === undefined) return;
    if (live.welcomed) void this.#tellDescription(live);
    // The hello has an older description.
    else live.described = "";
  }

  async #tellDescription(live: Live): Promise<void> {
    try {
      const description = await this.#describe(live.connection.session.signal);
      const told = JSON.stringify(description);
      if (description === undefined || this.#live !== live || told === live.described) return;
      if (this.#offer({ description: encodeNodeDescription(description) })) live.described = told;
    } catch (error) {
      this.#giveUp(live, messageOf(error));
    }
  }

  /** Returns the last description if the engine does not answer. */
  async #describe(signal: AbortSignal): Promise<NodeDescription | undefined> {
    const { describe, metricsAddr, clock, logger } = this.#options;
    try {
      const described = await bounded(clock, DESCRIBE_TIMEOUT_MS, signal, describe);
      this.#description = metricsAddr === "" ? described : { ...described, metricsAddr };
    } catch (error) {
      if (!signal.aborted) logger.warn({ err: messageOf(error) }, "cannot describe this machine");
    }
    return this.#description;
  }

  #giveUp(live: Live, reason: string): void {
    live.connection.session.fail(new ClusterError("UNAVAILABLE", reason));
  }

  /** Waits. Returns false if the session is over. */
  async #lasts(live: Live, ms: number): Promise<boolean> {
    const { signal } = live.connection.session;
    await sleep(this.#options.clock, ms, signal);
    return !signal.aborted;
  }
}
