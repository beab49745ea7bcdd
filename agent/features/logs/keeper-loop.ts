/** Copies the log of each task into the store when the task ends, and at the latest before its container goes. */
import { abortWith } from "../../../shared/node/abort-with.ts";
import { LeasedSlots } from "../../../shared/node/leased-slots.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { LoopPorts } from "../../../shared/util/loop-ports.ts";
import type { LogChunk, Runtime } from "../../runtime/runtime.ts";
import type { KnownTask } from "../../task/worker-loop.ts";
import { isWithoutLog, logTaskOf } from "./log-task.ts";
import { textBlocks } from "./log-text.ts";
import { type LogStore, PART_BYTES } from "./store-driver.ts";

export interface LogKeeperOptions extends LoopPorts {
  readonly store: LogStore;
  /** Resolves when the store has loaded. */
  readonly loaded: Promise<void>;
  readonly runtime: Pick<Runtime, "inspect" | "logs" | "logRotatedAt">;
}

const COPIES_AT_ONCE = 3;
/** After this time a long copy lets the next one begin. */
const LEASE_MS = 2_000;
/** A removal waits this long for its copy, and then again a little for the copy's end. */
const REMOVAL_WAIT_MS = 60_000;
const CUT_WAIT_MS = 5_000;
/** A log within the default limit has fewer. Of a log without a limit, the newest lines matter. */
const MAX_LINES = 2_000_000;
const NEWEST = {
  stdout: true,
  stderr: true,
  follow: false,
  tail: MAX_LINES,
  sinceMs: 0,
  untilMs: 0,
};

interface Copy {
  /** Ends the copy early. The store keeps the lines so far. */
  readonly cut: AbortController;
  /** True if another try could bring nothing more. Never rejects. */
  readonly done: Promise<boolean>;
}

export class LogKeeper {
  readonly #options: LogKeeperOptions;
  readonly #slots: LeasedSlots;
  readonly #copies = new Map<TaskId, Copy>();

  constructor(options: LogKeeperOptions) {
    this.#options = options;
    this.#slots = new LeasedSlots(options.clock, COPIES_AT_ONCE, LEASE_MS);
  }

  /** The container may stay for days, but `docker container prune` would take its log. */
  taskEnded(known: KnownTask): void {
    if (!this.#copies.has(known.task.id)) this.#start(known);
  }

  /** Never rejects, and ends within a bound: no log is worth a container that can't be removed. */
  async beforeRemove(known: KnownTask): Promise<void> {
    const { clock, signal } = this.#options;
    const { id } = known.task;
    const late = new AbortController();
    abortWith(late, [signal]);
    let isCut = false;
    const cutting = clock.after(REMOVAL_WAIT_MS, () => {
      isCut = true;
      this.#copies.get(id)?.cut.abort(new Error("the copy took more than a minute"));
    });
    const givingUp = clock.after(REMOVAL_WAIT_MS + CUT_WAIT_MS, () => late.abort());
    const copy = async (): Promise<void> => {
      if ((await this.#copies.get(id)?.done) !== true && !isCut) await this.#start(known).done;
    };
    await untilAborted(copy(), late.signal).catch(() => {
      // The copy reports its own failure.
    });
    for (const timer of [cutting, givingUp]) timer.cancel();
    late.abort();
  }

  /** True if the task's log was copied to its end, also if it was empty. */
  async hasCopied(id: TaskId): Promise<boolean> {
    return (await this.#copies.get(id)?.done) === true;
  }

  forget(id: TaskId): void {
    this.#copies.delete(id);
  }

  /** Resolves when no copy writes any more. The caller has aborted the signal. */
  async settled(): Promise<void> {
    await Promise.all([...this.#copies.values()].map(({ done }) => done));
  }

  #start(known: KnownTask): Copy {
    const { loaded, logger, signal } = this.#options;
    const cut = new AbortController();
    abortWith(cut, [signal]);
    const done = loaded
      .then(() => this.#slots.run(() => this.#copy(known, cut.signal), cut.signal))
      .catch((error: unknown) => {
        const fields = { task: known.task.id, err: messageOf(error) };
        if (!signal.aborted) logger.warn(fields, "cannot keep a task's log");
        return false;
      })
      .finally(() => cut.abort());
    this.#copies.set(known.task.id, { cut, done });
    return { cut, done };
  }

  async #copy(known: KnownTask, cut: AbortSignal): Promise<boolean> {
    const { store, runtime, clock, signal } = this.#options;
    const { id } = known.task;
    if (store.get(id)?.failure === "") return true;
    const observed = await runtime.inspect(id, cut);
    if (observed?.state !== "exited") return false;
    const endedMs = Math.min(observed.finishedMs ?? clock.now(), clock.now());
    if (endedMs + store.options.lifeMs <= clock.now()) return true;
    const rotatedMs = (await runtime.logRotatedAt?.(id, cut)) ?? 0;
    let [count, firstMs]: [number, Instant] = [0, 0];
    async function* chunks(): AsyncGenerator<LogChunk> {
      try {
        for await (const chunk of runtime.logs(id, NEWEST, cut)) {
          if (count++ === 0) firstMs = chunk.timestampMs;
          if (cut.aborted) break;
          yield chunk;
        }
      } catch (error) {
        if (!isWithoutLog(error)) throw error;
      }
      // A runtime ends an aborted log as if it were whole.
      cut.throwIfAborted();
    }
    await store.keep(
      {
        task: logTaskOf(known),
        endedMs,
        blocks: textBlocks(chunks(), PART_BYTES),
        rotatedMs: () => (count >= MAX_LINES ? firstMs : rotatedMs),
      },
      signal,
    );
    return !store.get(id)?.failure;
  }
}
