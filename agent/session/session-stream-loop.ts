/** Sends on the stream of one session, and ends the stream when the manager is silent. */
import type { skep } from "../../proto/messages.ts";
import { sleep } from "../../shared/node/sleep.ts";
import { type Clock, type Instant, untilTick } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { AgentMessage, ManagerConnection } from "./manager-connection.ts";
import { PathWatch } from "./path-watch.ts";

export interface SessionStreamOptions {
  readonly connection: ManagerConnection;
  readonly clock: Clock;
  /** Says whether a late answer should start probes of the network's path. */
  readonly isEager: () => boolean;
  /** Numbers the heartbeats. The numbers go on from one session to the next. */
  readonly nextHeartbeatSeq: () => number;
  /** The stream calls this when it has room again after it was full. */
  readonly onDrained: () => void;
  /** The stream calls this before it ends because the network is back after a gap. */
  readonly onPathBack: () => void;
}

/** A timer that is later than this shows that this process was paused. */
const OWN_PAUSE_MS = 250;
const DEFAULT_PERIOD_MS = 1_000;
const PERIODS_TO_TIMEOUT = 3;

export class SessionStream {
  readonly connection: ManagerConnection;
  readonly #options: SessionStreamOptions;
  readonly #path: PathWatch | undefined;
  #isWelcomed = false;
  #isFull = false;
  #periodMs = 0;
  #timeoutMs = 0;
  #heardAt: Instant;
  #spokeAt: Instant = 0;
  #heardSinceBeat = false;

  constructor(options: SessionStreamOptions) {
    const { connection, clock, onPathBack } = options;
    const reconnect = (): void => {
      onPathBack();
      this.giveUp("the network is back after a gap");
    };
    this.connection = connection;
    this.#options = options;
    this.#path = connection.probe && new PathWatch(connection.probe, clock, reconnect);
    this.#heardAt = clock.now();
  }

  get isWelcomed(): boolean {
    return this.#isWelcomed;
  }

  /** True if the manager has welcomed this agent, and the stream is not full. */
  get isReady(): boolean {
    return this.#isWelcomed && !this.#isFull;
  }

  /** The time between heartbeats, as the manager set it. */
  get periodMs(): number {
    return this.#periodMs;
  }

  /** The manager's silence ends the session after this time. */
  get timeoutMs(): number {
    return this.#timeoutMs;
  }

  /** Sends the first message, and fails the stream unless a welcome comes within `timeoutMs`. */
  greet(hello: skep.v1.AgentHello.$Properties, timeoutMs: number): void {
    void this.#awaitWelcome(timeoutMs);
    this.#ask({ hello });
  }

  /** Records that a message of the manager has arrived. */
  noteHeard(): void {
    this.#heardAt = this.#options.clock.now();
    this.#heardSinceBeat = true;
    this.#path?.stop();
  }

  noteWelcome({ heartbeatPeriodMs, heartbeatTimeoutMs }: skep.v1.Welcome.$Properties): void {
    this.#isWelcomed = true;
    this.#periodMs = heartbeatPeriodMs || DEFAULT_PERIOD_MS;
    this.#timeoutMs = heartbeatTimeoutMs || PERIODS_TO_TIMEOUT * this.#periodMs;
  }

  /** An unchanged period keeps the timeout that the welcome named. */
  setPeriod(periodMs: number): void {
    if (periodMs === this.#periodMs) return;
    this.#periodMs = periodMs;
    this.#timeoutMs = PERIODS_TO_TIMEOUT * periodMs;
  }

  /** Sends the message even if the stream is full. */
  send(message: AgentMessage): void {
    const { session } = this.connection;
    this.#spokeAt = this.#options.clock.now();
    if (session.send(message) || this.#isFull) return;
    this.#isFull = true;
    session
      .drained()
      .then(() => {
        this.#isFull = false;
        this.#options.onDrained();
      })
      .catch((error: unknown) => this.giveUp(messageOf(error)));
  }

  /** Sends the message if the stream is ready. Returns false if it drops the message. */
  offer(message: AgentMessage): boolean {
    if (!this.isReady) return false;
    this.send(message);
    return true;
  }

  /**
   * Sends a heartbeat in each period without other messages, and checks for the manager's, until
   * the stream ends. The time in which this process was paused does not count as silence.
   */
  async beat(): Promise<void> {
    const { clock, nextHeartbeatSeq } = this.#options;
    for (;;) {
      const pauseMs = untilTick(clock, this.#periodMs);
      const dueAt = clock.now() + pauseMs;
      if (!(await this.lasts(pauseMs))) return;
      const lateMs = Math.max(0, clock.now() - dueAt);
      if (lateMs > this.#periodMs) this.#heardAt = clock.now() - this.#periodMs;
      else this.#heardAt = Math.min(clock.now(), this.#heardAt + lateMs);
      const silentMs = clock.now() - this.#heardAt;
      if (silentMs >= this.#timeoutMs) {
        this.giveUp(`manager silent for ${silentMs} ms`);
        return;
      }
      const wasQuiet = clock.now() - this.#spokeAt >= this.#periodMs / 2;
      const isNeeded = wasQuiet || !this.#heardSinceBeat || lateMs > this.#periodMs / 2;
      this.#heardSinceBeat = false;
      if (isNeeded && !this.#isFull) {
        this.#ask({ heartbeat: { seq: nextHeartbeatSeq(), loopLagMs: lateMs } });
      }
    }
  }

  /** Waits for `ms`. Returns false if the stream has ended. */
  async lasts(ms: number): Promise<boolean> {
    const { signal } = this.connection.session;
    await sleep(this.#options.clock, ms, signal);
    return !signal.aborted;
  }

  giveUp(reason: string): void {
    this.connection.session.fail(new ClusterError("UNAVAILABLE", reason));
  }

  close(): void {
    this.#path?.stop();
    this.connection.close();
  }

  /** Sends a message that the manager answers. */
  #ask(message: AgentMessage): void {
    this.send(message);
    if (this.#options.isEager()) this.#path?.expectAnswer();
  }

  async #awaitWelcome(timeoutMs: number): Promise<void> {
    const { clock } = this.#options;
    let dueAt: Instant;
    do {
      dueAt = clock.now() + timeoutMs;
      if (!(await this.lasts(timeoutMs)) || this.#isWelcomed) return;
      // If this process was paused, the welcome may still be unread.
    } while (clock.now() - dueAt > OWN_PAUSE_MS);
    const reason = `no welcome within ${timeoutMs} ms`;
    this.connection.session.fail(new ClusterError("DEADLINE_EXCEEDED", reason));
  }
}
