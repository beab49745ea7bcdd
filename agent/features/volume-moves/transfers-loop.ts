/** Runs one job for each order, and reports on it. */

import type { Rows } from "../../../shared/domain/topic.ts";
import {
  type TransferOrder,
  type TransferReport,
  transferKey,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import { noteFailure } from "../../../shared/node/loop-health.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { backoffMs } from "../../../shared/util/backoff.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { Progress } from "../../volumes/filler.ts";
import type { VolumeStore } from "../../volumes/volume-store-driver.ts";
import type { OrderExecutor, Result } from "./orders-driver.ts";

export interface TransfersOptions {
  readonly executor: Pick<OrderExecutor, "execute" | "keepOnly">;
  readonly store: Pick<VolumeStore, "staged" | "tidy"> | undefined;
  readonly report: (key: string, report: TransferReport | undefined) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Job {
  /** The order as JSON. It is undefined once the order is withdrawn. */
  readonly order: string | undefined;
  readonly end: AbortController;
  /** Resolves when this job and all earlier ones of its key have ended. */
  readonly ended: Promise<void>;
}

const RETRY = { firstMs: 250, mostMs: 10_000 };
const PROGRESS_EVERY_MS = 500;
const ENGINE_ATTEMPTS = 6;
const MAX_MESSAGE_LENGTH = 600;

/** The leader can only wait for these orders. */
function mustSucceed(order: TransferOrder): boolean {
  if (order.action === "adopt") return order.replaces;
  return ["set-aside", "abandon"].includes(order.action);
}

export class Transfers {
  readonly #options: TransfersOptions;
  readonly #jobs = new Map<string, Job>();
  #isStopped = false;

  constructor(options: TransfersOptions) {
    this.#options = options;
  }

  apply(orders: Rows<TransferOrder>): void {
    if (this.#isStopped) return;
    for (const [key, job] of this.#jobs) {
      if (job.order === undefined || orders.has(key)) continue;
      this.#options.report(key, undefined);
      this.#start(key, undefined, async () => {});
    }
    for (const [key, order] of orders) {
      const text = JSON.stringify(order);
      if (this.#jobs.get(key)?.order === text) continue;
      this.#start(key, text, (signal) => this.#carryOut(key, order, signal));
    }
    const copying = [...orders.values()].filter(({ action }) =>
      ["measure", "send", "fill"].includes(action),
    );
    this.#options.executor.keepOnly(new Set(copying.map(({ transferId }) => transferId)));
    for (const transferId of this.#options.store?.staged() ?? []) {
      const key = transferKey(transferId, "target");
      if (!orders.has(key))
        this.#start(key, undefined, (signal) => this.#sweep(transferId, signal));
    }
  }

  /** Resolves when all jobs and their processes have ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const { end } of this.#jobs.values()) end.abort();
    await Promise.all([...this.#jobs.values()].map(({ ended }) => ended));
  }

  /** INVARIANT: a job begins when the last one of its key has ended, with all of its processes. */
  #start(
    key: string,
    order: string | undefined,
    run: (signal: AbortSignal) => Promise<void>,
  ): void {
    const before = this.#jobs.get(key);
    before?.end.abort();
    const end = new AbortController();
    const ended = (before?.ended ?? Promise.resolve()).then(async () => {
      if (!end.signal.aborted) await run(end.signal);
      if (order === undefined && this.#jobs.get(key)?.end === end) this.#jobs.delete(key);
    });
    this.#jobs.set(key, { order, end, ended });
  }

  async #carryOut(key: string, order: TransferOrder, signal: AbortSignal): Promise<void> {
    const { executor, clock, logger } = this.#options;
    const about = { action: order.action, ...("pass" in order && { pass: order.pass }) };
    const log = logger.child({ volume: order.volume, ...about });
    let held: { progress: Progress; readonly timer: Timer } | undefined;
    const report = (state: TransferReport["state"], result: Result): void => {
      held?.timer.cancel();
      held = undefined;
      if (!signal.aborted) this.#options.report(key, { ...result, ...about, state });
    };
    const onProgress = (progress: Progress): void => {
      const send = (): void => report("working", held?.progress ?? {});
      held = { progress, timer: held?.timer ?? clock.after(PROGRESS_EVERY_MS, send) };
    };
    report("working", {});
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        const result = await executor.execute(order, { onProgress, signal });
        log.info(result, "a step of a volume's transfer is done");
        return report("done", result);
      } catch (error) {
        const message = plainLine(messageOf(error), MAX_MESSAGE_LENGTH);
        // The engine may be restarting.
        const isPassing = error instanceof ClusterError && error.code === "UNAVAILABLE";
        const triesAgain = mustSucceed(order) || (isPassing && failures < ENGINE_ATTEMPTS);
        const use = isBecause(error, "in-use") && ({ isInUse: true } as const);
        report(isPassing && triesAgain ? "working" : "failed", { message, ...use });
        if (signal.aborted) return;
        if (failures === 1 || !triesAgain) log.warn({ err: message }, "a volume's transfer failed");
        if (!triesAgain) return;
        await sleep(clock, backoffMs(RETRY, failures), signal);
      }
    }
  }

  async #sweep(transferId: string, signal: AbortSignal): Promise<void> {
    const { store, clock, logger } = this.#options;
    for (let failures = 1; !signal.aborted; failures++) {
      try {
        return await store?.tidy(transferId, signal);
      } catch (error) {
        noteFailure({ name: `closing the transfer ${transferId}` }, error);
        if (failures === 1 && !signal.aborted) {
          logger.warn({ transferId, err: messageOf(error) }, "cannot close a transfer yet");
        }
        await sleep(clock, backoffMs(RETRY, failures), signal);
      }
    }
  }
}
