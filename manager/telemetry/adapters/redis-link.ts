/**
 * The connection to Redis, with the writes that wait for it. An outage lasts from the first write
 * or probe that fails until Redis has taken a probe and all that waited.
 */
import { once } from "node:events";
import { Redis } from "ioredis";
import type { Loop } from "../../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteFailure } from "../../../shared/node/loop-health.ts";
import { type Backoff, backoffMs } from "../../../shared/util/backoff.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { decideOutcome, explainRefusal, isReply, type RedisWrite } from "../redis-write.ts";
import type { TelemetryState } from "../telemetry-store.ts";
import { WriteBuffer } from "../write-buffer.ts";

const LOOP: Loop = { name: "recording the history in Redis" };

export interface RedisLinkOptions {
  readonly url: string;
  /** For rediss://, instead of the system's. */
  readonly caPem?: string;
  readonly logger: Logger;
  readonly timing?: Timing;
}

interface Timing {
  readonly answerMs: number;
  readonly probeEveryMs: number;
}

type Command = RedisWrite["command"];

const TIMING: Timing = { answerMs: 5_000, probeEveryMs: 2_000 };
/** About a minute of a large cluster. */
const BUFFER = 10_000;
const BATCH = 500;
const RECONNECT: Backoff = { firstMs: 100, mostMs: 2_000 };

export class RedisLink {
  readonly #redis: Redis;
  readonly #logger: Logger;
  readonly #timing: Timing;
  readonly #probe: () => readonly Command[];
  readonly #timer: NodeJS.Timeout;
  readonly #buffer = new WriteBuffer<RedisWrite>(BUFFER);
  /** The open connection has taken a probe, and nothing has failed since. */
  #isWritable = false;
  #isInOutage = false;
  #hasRefusedRecord = false;
  #isClosed = false;
  #isProbeDue = false;
  #sending: Promise<void> | undefined;
  /** Set while a connection that can still be read is replaced. */
  #replacing: Promise<void> | undefined;

  /** @param probe gives commands that succeed only if Redis takes writes */
  constructor(options: RedisLinkOptions, probe: () => readonly Command[]) {
    this.#logger = options.logger;
    this.#timing = options.timing ?? TIMING;
    this.#probe = probe;
    this.#redis = new Redis(options.url, {
      enableOfflineQueue: false,
      autoResendUnfulfilledCommands: false,
      maxRetriesPerRequest: 0,
      commandTimeout: this.#timing.answerMs,
      connectTimeout: this.#timing.answerMs,
      connectionName: "skep-manager",
      retryStrategy: (attempt) => backoffMs(RECONNECT, attempt),
      ...(options.caPem !== undefined && { tls: { ca: options.caPem } }),
    });
    // A replaced connection waits for the timer, or a replica would be probed without a pause.
    this.#redis.on("ready", () => {
      if (this.#replacing === undefined) this.#probeSoon();
    });
    this.#redis.on("close", () => {
      this.#isWritable = false;
    });
    this.#redis.on("error", (error: unknown) => this.#beginOutage(error));
    this.#timer = setInterval(() => this.#probeSoon(), this.#timing.probeEveryMs).unref();
  }

  get isReadable(): boolean {
    return this.#redis.status === "ready" || this.#replacing !== undefined;
  }

  state(): Omit<TelemetryState, "kind"> {
    const { size: buffered, dropped } = this.#buffer;
    return { connected: this.#isWritable, buffered, dropped };
  }

  write(write: RedisWrite): void {
    this.#buffer.push(write);
    if (this.#isWritable) this.#sendSoon();
  }

  /** @throws UNAVAILABLE */
  async read<T>(question: (redis: Redis) => Promise<T>, signal: AbortSignal): Promise<T> {
    await this.#replacing;
    signal.throwIfAborted();
    try {
      return await question(this.#redis);
    } catch (error) {
      if (this.#replacing !== undefined) return this.read(question, signal);
      const isAway = this.#redis.status !== "ready";
      const why = isAway ? "Redis does not answer" : explainRefusal(messageOf(error));
      throw new ClusterError("UNAVAILABLE", `history cannot be read: ${why}`, { cause: error });
    }
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    if (this.#isWritable) await this.#sending;
    this.#isClosed = true;
    this.#redis.disconnect();
  }

  #probeSoon(): void {
    if (this.#redis.status !== "ready" || this.#replacing !== undefined) return;
    this.#isProbeDue = true;
    this.#sendSoon();
  }

  #sendSoon(): void {
    this.#sending ??= this.#sendAll();
  }

  async #sendAll(): Promise<void> {
    // Collects records of the same turn.
    await Promise.resolve();
    let failure: Error | undefined;
    while (failure === undefined && (this.#isProbeDue || this.#buffer.size > 0)) {
      failure = await (this.#isProbeDue ? this.#sendProbe() : this.#sendBatch());
      if (failure === undefined && this.#buffer.size === 0) this.#endOutage();
    }
    this.#sending = undefined;
    if (failure === undefined || this.#isClosed) return;
    this.#beginOutage(failure);
    this.#reconnectAfter(failure);
  }

  async #sendProbe(): Promise<Error | undefined> {
    this.#isProbeDue = false;
    const errors = await this.#send(this.#probe());
    return errors.find((error) => error !== undefined);
  }

  /** @returns the first error that begins an outage */
  async #sendBatch(): Promise<Error | undefined> {
    const batch = this.#buffer.take(BATCH);
    const errors = await this.#send(batch.map(({ command }) => command));
    const again: RedisWrite[] = [];
    let failure: Error | undefined;
    for (const [at, write] of batch.entries()) {
      const error = errors[at];
      if (error === undefined) continue;
      const outcome = decideOutcome(write, error);
      if (outcome.kind === "stored") continue;
      if (outcome.kind === "outage") failure ??= error;
      if (outcome.kind === "refused") this.#warnOfRecord(error);
      if (outcome.kind !== "refused" && outcome.write !== undefined) again.push(outcome.write);
      else this.#buffer.countDropped(1);
    }
    if (again.length > 0) this.#buffer.putBack(again);
    return failure;
  }

  /** @returns each command's error, if it has one */
  async #send(commands: readonly Command[]): Promise<readonly (Error | undefined)[]> {
    const pipeline = this.#redis.pipeline();
    for (const [name = "", ...args] of commands) pipeline.call(name, ...args);
    try {
      const replies = (await pipeline.exec()) ?? [];
      return replies.map(([error]) => error ?? undefined);
    } catch (cause) {
      const error = new Error(messageOf(cause), { cause });
      return commands.map(() => error);
    }
  }

  /** The server's name may lead to another primary by now, and a silent connection may be dead. */
  #reconnectAfter(failure: Error): void {
    const isReplica = failure.message.startsWith("READONLY ");
    if (this.#redis.status !== "ready" || (isReply(failure) && !isReplica)) return;
    if (isReplica) {
      const done = (): void => {
        this.#replacing = undefined;
      };
      const signal = AbortSignal.timeout(this.#timing.answerMs);
      // If the new connection fails, reads report that.
      this.#replacing = once(this.#redis, "ready", { signal }).then(done, done);
    }
    this.#redis.disconnect(true);
  }

  #beginOutage(error: unknown): void {
    this.#isWritable = false;
    noteFailure(LOOP, explainRefusal(messageOf(error)));
    if (this.#isInOutage) return;
    this.#isInOutage = true;
    this.#logger.warn(
      { error: explainRefusal(messageOf(error)) },
      "Redis cannot be used: history will have a gap, nothing else is affected",
    );
  }

  #endOutage(): void {
    this.#isWritable = true;
    if (!this.#isInOutage) return;
    this.#isInOutage = false;
    clearFailures(LOOP);
    const { dropped } = this.#buffer;
    this.#logger.info({ dropped }, "Redis is back and records history again");
  }

  /** Once, since the same record returns every few seconds. The metric counts all. */
  #warnOfRecord(error: Error): void {
    if (this.#hasRefusedRecord) return;
    this.#hasRefusedRecord = true;
    this.#logger.warn({ error: error.message }, "Redis refuses a record: history will have a gap");
  }
}
