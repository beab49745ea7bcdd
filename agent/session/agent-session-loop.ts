/**
 * Keeps this node's session with the leader: it opens one stream after the other, and hands each
 * message to the part that it is for. Tasks continue without a session, and report later.
 */

import type { skep } from "../../proto/messages.ts";
import { encodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import type { NodeDescription } from "../../shared/domain/objects.ts";
import { checkProtocol, PROTOCOL_VERSION, SKEP_VERSION } from "../../shared/domain/version.ts";
import type { VolumesByPath } from "../../shared/domain/volumes/image-volumes.ts";
import { duringAll } from "../../shared/node/abort-with.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { JoinedNode } from "../membership/lifecycle.ts";
import type { NetworkLoop } from "../network/network-loop.ts";
import type { TaskWorker } from "../task/worker-loop.ts";
import { decodeClusterUpdate, decodeLogDefaults, decodeManagers } from "./decode-assignments.ts";
import { DescriptionLoop, type DescriptionOptions } from "./description-loop.ts";
import type { Connect, LogSubscriptions, ManagerMessage } from "./manager-connection.ts";
import { ManagerChoice } from "./next-manager.ts";
import type { NodeTopics } from "./node-topic.ts";
import { SessionStream } from "./session-stream-loop.ts";
import { TaskExchange, type TaskExchangeOptions } from "./task-exchange-loop.ts";
import type { TaskStreamClient } from "./task-streams.ts";
import { TopicExchange } from "./topic-exchange-loop.ts";

export interface AgentSessionOptions extends DescriptionOptions {
  readonly membership: Omit<JoinedNode, "nodeId" | "clusterId" | "identity">;
  readonly connect: Connect;
  /** Keeps connections to exactly these managers ready for `connect`. */
  readonly standBy?: (addrs: readonly string[]) => void;
  readonly worker: TaskExchangeOptions["worker"] & Pick<TaskWorker, "setLogDefaults">;
  readonly logs?: LogSubscriptions;
  readonly taskStreams?: Pick<TaskStreamClient, "open">;
  /** Without this, the session ignores the networks that managers send. */
  readonly networks?: Pick<NetworkLoop, "receive" | "reset">;
  readonly rng: Rng;
}

const WELCOME_TIMEOUT_MS = 3_000;
/** The period grows with the cluster, so a follower sees at most 45 handshakes a second. */
const STANDBY_PERIODS = 60;
/** After a session of this length, the agent connects again without a pause. */
const LASTING_MS = 2_000;
const IDLE_MS = 1_000;
/** A stopping agent gives the managers this long to record the stop. */
const STOP_TIMEOUT_MS = 2_000;

export class AgentSession {
  readonly #options: AgentSessionOptions;
  readonly #choice: ManagerChoice;
  readonly #tasks: TaskExchange;
  readonly #descriptions: DescriptionLoop;
  readonly #topics: TopicExchange;
  readonly #listeners = new Set<(connected: boolean) => void>();
  /** Each gets the numbers of the heartbeats that the leader answers. */
  readonly #askers = new Set<(seq: number) => void>();
  #stream: SessionStream | undefined;
  /** The manager of the current stream has answered with this instead of a welcome. */
  #redirect: skep.v1.Redirect.$Properties | undefined;
  #addr = "";
  #advertisedAddr: string | undefined;
  #lastSession = "";
  #heartbeatSeq = 0;
  /** This grows with the heartbeat timeout, since a large cluster's new leader has many handshakes. */
  #welcomeTimeoutMs = WELCOME_TIMEOUT_MS;
  #stop: { readonly tasksRunOn: boolean; readonly heard: AbortController } | undefined;
  #isOver = false;
  #keepsAnonymousVolumes = true;

  constructor(options: AgentSessionOptions) {
    this.#options = options;
    this.#choice = new ManagerChoice(this.#managerAddrs(), options.rng);
    this.#tasks = new TaskExchange(options, () => this.#stream);
    this.#descriptions = new DescriptionLoop(options, () => this.#stream);
    this.#topics = new TopicExchange(() => this.#stream, options.logger);
  }

  get topics(): NodeTopics {
    return this.#topics;
  }

  /** False once the leader has said that the cluster's `volume-policy` is `anywhere`. */
  get keepsAnonymousVolumes(): boolean {
    return this.#keepsAnonymousVolumes;
  }

  /** Tells the leader which of a task's anonymous volumes hold data. */
  reportWritten(id: TaskId, volumes: VolumesByPath): void {
    this.#tasks.reportWritten(id, volumes);
  }

  /** Resolves when the signal aborts, or when the managers know that this agent stops. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, logger } = this.#options;
    const reports = this.#tasks.followWorker();
    try {
      while (!signal.aborted && !this.#isOver) {
        this.#choice.know(this.#managerAddrs());
        const attempt = this.#choice.next();
        const delayMs = attempt?.delayMs ?? IDLE_MS;
        if (delayMs > 0) await sleep(clock, delayMs, signal);
        if (signal.aborted || attempt === undefined) continue;
        const error = await this.#serve(attempt.addr, signal);
        logger.debug({ addr: attempt.addr, err: error?.message }, "session over");
      }
    } finally {
      reports.close();
      this.#options.standBy?.([]);
      // The session runs again when the engine is back.
      this.#stop = undefined;
      this.#isOver = false;
    }
  }

  get connected(): boolean {
    return this.#stream?.isWelcomed === true;
  }

  /** The address of the manager that has welcomed this node. Undefined without a session. */
  get leaderAddr(): string | undefined {
    return this.connected ? this.#addr : undefined;
  }

  /** The address that the leader advertises. It may differ from `leaderAddr` after a join. */
  get advertisedLeaderAddr(): string | undefined {
    return this.connected ? this.#advertisedAddr : undefined;
  }

  onConnected(listener: (connected: boolean) => void): { close(): void } {
    this.#listeners.add(listener);
    return { close: () => void this.#listeners.delete(listener) };
  }

  /**
   * Resolves with true when the leader has answered a heartbeat that was sent after this call, and
   * with false after `ms` or an abort. `connected` stays true for seconds after the network is cut.
   */
  async askLeader(ms: number, signal: AbortSignal): Promise<boolean> {
    const first = this.#heartbeatSeq + 1;
    const answered = new AbortController();
    const hear = (seq: number): void => {
      if (seq >= first) answered.abort();
    };
    const ask = (): void => void this.#stream?.offer({ heartbeat: { seq: ++this.#heartbeatSeq } });
    const sessions = this.onConnected(ask);
    this.#askers.add(hear);
    ask();
    await duringAll([signal, answered.signal], (either) => sleep(this.#options.clock, ms, either));
    this.#askers.delete(hear);
    sessions.close();
    return answered.signal.aborted && !signal.aborted;
  }

  /**
   * Tells the managers that this agent stops, because they treat silence as a failure. Resolves
   * when they have answered, or after a timeout.
   */
  async announceStop(tasksRunOn: boolean): Promise<void> {
    const heard = new AbortController();
    this.#stop = { tasksRunOn, heard };
    if (this.#stream?.isWelcomed === true) this.#stream.send({ stopping: { tasksRunOn } });
    await sleep(this.#options.clock, STOP_TIMEOUT_MS, heard.signal);
  }

  /** Starts a new session: only a hello tells the node's address, and old connections are dead. */
  readdress(): void {
    this.#options.standBy?.([]);
    this.#stream?.giveUp("an address has changed");
  }

  /** Sends a changed description of this machine at once. */
  redescribe(): void {
    this.#descriptions.redescribe();
  }

  /** Drops the usage when the stream is full or closed. */
  sendUsage(usage: skep.v1.UsageBatch.$Properties): void {
    this.#stream?.offer({ usage });
  }

  /** Runs one session with the manager at `addr`. Returns the error that ended it. */
  async #serve(addr: string, signal: AbortSignal): Promise<ClusterError | undefined> {
    const description = await this.#descriptions.describe(signal);
    if (description === undefined) {
      this.#choice.failed();
      return undefined;
    }
    const { clock } = this.#options;
    const stream = this.#open(addr, signal);
    const { session } = stream.connection;
    const startedAt = clock.now();
    const ended = new Promise<ClusterError | undefined>((resolve) => session.onClose(resolve));
    session.onMessage((message) => this.#hear(stream, message));
    session.onEnd(() => session.end());
    this.#descriptions.noteHello(description);
    stream.greet(this.#hello(description), this.#welcomeTimeoutMs);
    const error = await ended;
    this.#close(stream);
    if (stream.isWelcomed && clock.now() - startedAt >= LASTING_MS) this.#choice.lasted();
    this.#conclude(error);
    return error;
  }

  #open(addr: string, signal: AbortSignal): SessionStream {
    this.#redirect = undefined;
    this.#addr = addr;
    this.#stream = new SessionStream({
      connection: this.#options.connect(addr, signal),
      clock: this.#options.clock,
      isEager: () => this.#choice.isEager,
      nextHeartbeatSeq: () => ++this.#heartbeatSeq,
      onDrained: () => {
        this.#tasks.flushSoon();
        this.#topics.flush();
      },
      onPathBack: () => this.#choice.prefer(addr),
    });
    return this.#stream;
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

  #close(stream: SessionStream): void {
    if (this.#stream === stream) this.#stream = undefined;
    this.#tasks.noteSessionEnd();
    this.#options.logs?.reset();
    this.#options.networks?.reset();
    stream.close();
    if (!stream.isWelcomed) return;
    this.#welcomeTimeoutMs = Math.max(WELCOME_TIMEOUT_MS, stream.timeoutMs);
    for (const listener of this.#listeners) listener(false);
  }

  /** Decides from the end of a session what comes next. */
  #conclude(error: ClusterError | undefined): void {
    if (this.#redirect !== undefined) {
      this.#learnManagers(this.#redirect.managers ?? []);
      this.#choice.redirected(this.#redirect.leader?.addr || undefined);
      return;
    }
    if (error === undefined && this.#stop !== undefined) {
      this.#isOver = true;
      this.#stop.heard.abort();
      return;
    }
    this.#choice.failed();
    if (error?.code === "PERMISSION_DENIED" || error?.code === "UNAUTHENTICATED") {
      this.#options.logger.warn({ err: error.message }, "the managers refuse this node");
      this.#options.membership.refused(error.message);
    }
  }

  #hear(stream: SessionStream, message: ManagerMessage): void {
    const { networks, logs, taskStreams } = this.#options;
    stream.noteHeard();
    if (message.welcome) this.#welcome(stream, message.welcome);
    else if (message.redirect) {
      this.#redirect = message.redirect;
      stream.connection.session.end();
    } else if (!stream.isWelcomed) {
      throw new ClusterError("INTERNAL", "first message: welcome or redirect expected");
    } else if (message.assignments) this.#tasks.assign(stream, message.assignments);
    else if (message.networkState) {
      networks?.receive(message.networkState, (networkAck) => {
        if (this.#stream === stream) stream.send({ networkAck });
      });
    } else if (message.statusAck) this.#tasks.acknowledge(message.statusAck.seq ?? 0);
    else if (message.cluster) this.#learn(stream, message.cluster);
    else if (message.logSubscription) logs?.subscribe(message.logSubscription, stream.connection);
    else if (message.orders) this.#topics.receive(message.orders);
    else if (message.taskStream) taskStreams?.open(message.taskStream);
    else if (message.heartbeatAck)
      for (const hear of this.#askers) hear(message.heartbeatAck.seq ?? 0);
  }

  #welcome(stream: SessionStream, welcome: skep.v1.Welcome.$Properties): void {
    checkProtocol(welcome.protocolVersion);
    stream.noteWelcome(welcome);
    this.#lastSession = welcome.sessionId ?? "";
    this.#choice.welcomed(stream.periodMs);
    if (this.#stop !== undefined) stream.send({ stopping: { tasksRunOn: this.#stop.tasksRunOn } });
    if (welcome.cluster) this.#learn(stream, welcome.cluster);
    this.#tasks.noteWelcome();
    this.#topics.noteWelcome();
    void stream.beat();
    void this.#descriptions.follow(stream);
    void this.#standBy(stream);
    this.#descriptions.catchUp(stream);
    this.#options.logger.info({ manager: stream.connection.session.peer }, "session established");
    for (const listener of this.#listeners) listener(true);
  }

  #learn(stream: SessionStream, view: skep.v1.ClusterView.$Properties): void {
    if (view.heartbeatPeriodMs) stream.setPeriod(view.heartbeatPeriodMs);
    this.#learnManagers(view.managers ?? []);
    this.#advertisedAddr = view.managers?.find(({ leader }) => leader)?.addr || undefined;
    this.#options.worker.setLogDefaults(decodeLogDefaults(view));
    this.#keepsAnonymousVolumes = view.discardsAnonymousVolumes !== true;
    this.#options.membership.learn(decodeClusterUpdate(view));
  }

  #learnManagers(peers: readonly skep.v1.ManagerPeer.$Properties[]): void {
    const managers = decodeManagers(peers);
    if (managers.length === 0) return;
    this.#options.membership.learn({ managers });
    this.#choice.know(managers.map(({ addr }) => addr));
  }

  /** Keeps a connection to each other manager while the stream lasts. */
  async #standBy(stream: SessionStream): Promise<void> {
    const { standBy, rng } = this.#options;
    if (standBy === undefined) return;
    let periods = rng.fraction() * STANDBY_PERIODS;
    while (await stream.lasts(periods * stream.periodMs)) {
      standBy(this.#managerAddrs().filter((addr) => addr !== stream.connection.session.peer));
      periods = STANDBY_PERIODS;
    }
  }

  #managerAddrs(): readonly string[] {
    return this.#options.membership.managers().map(({ addr }) => addr);
  }
}
