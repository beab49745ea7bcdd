/** Carries out each kind of order (shared/features/volume-moves/transfer-topic.ts). */

import { stagingName } from "../../../shared/domain/volumes/copy-names.ts";
import type {
  FillSource,
  TransferAction,
  TransferOrder,
  TransferReport,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { Filler, Progress } from "../../volumes/filler.ts";
import type { VolumeStore } from "../../volumes/volume-store-driver.ts";
import type { Sender } from "./rsync/sender-driver.ts";

export type Result = Omit<TransferReport, "action" | "pass" | "state">;

export interface OrderPorts {
  readonly store: VolumeStore;
  readonly newSender: () => Pick<Sender, "measure" | "send">;
  readonly fillerOf: (kind: FillSource["kind"]) => Promise<Filler<FillSource>>;
  readonly clock: Clock;
}

interface Work {
  readonly onProgress: (progress: Progress) => void;
  readonly signal: AbortSignal;
}

type Executors = {
  readonly [Action in TransferAction]: (
    order: TransferOrder<Action>,
    work: Work,
  ) => Promise<Result>;
};

const FLUSH_EVERY_MS = 1_000;

export class OrderExecutor {
  readonly #ports: OrderPorts;
  /** These two hold what a transfer's next pass needs to know of the last one, by its id. */
  readonly #senders = new Map<string, ReturnType<OrderPorts["newSender"]>>();
  readonly #fillers = new Map<string, Filler<FillSource>>();

  constructor(ports: OrderPorts) {
    this.#ports = ports;
  }

  readonly #executors: Executors = {
    measure: async (order, { signal }) => {
      await this.#ports.store.requireOwners(order, signal);
      return this.#senderOf(order).measure(order, signal);
    },
    send: async (order, { signal }) => {
      const { store, clock } = this.#ports;
      await store.requireOwners(order, signal);
      if (order.isLast) await store.noteCopied(order, clock.now());
      return this.#senderOf(order).send(order, signal);
    },
    "set-aside": (order, { signal }) =>
      this.#change(order, async (store) => {
        const oldCopy = await store.setAside(order, order.identity, signal);
        return oldCopy === undefined ? {} : { oldCopy };
      }),
    probe: async (order, { signal }) => {
      const { store, fillerOf } = this.#ports;
      const { from } = order;
      const freeBytes = await store.freeBytes(signal);
      await this.#check(order, signal);
      if (from.kind === "copy") return { freeBytes };
      return { ...(await (await fillerOf(from.kind)).probe(from, signal)), freeBytes };
    },
    fill: async (order, work) => {
      const result = order.from.kind === "copy" ? {} : await this.#fill(order, work);
      const { replaces } = order;
      // A container may have started since the probe, and the tasks stop after this pass.
      if (replaces !== undefined) await this.#check({ ...order, replaces }, work.signal);
      return result;
    },
    adopt: (order, { signal }) =>
      this.#change(order, async (store) => {
        const { identity, oldCopy } = await store.adopt(order, signal);
        return oldCopy === undefined ? { identity } : { identity, oldCopy };
      }),
    abandon: (order, { signal }) =>
      this.#change(order, async (store) => {
        const identity = await store.abandon(order, signal);
        if (!order.keeps) await store.delete(order.volume, stagingName(order.transferId), signal);
        return identity === undefined ? {} : { identity };
      }),
  };

  execute<Action extends TransferAction>(
    order: TransferOrder<Action>,
    work: Work,
  ): Promise<Result> {
    return this.#executors[order.action](order, work);
  }

  /** Drops what the node remembers of passes, except those of these transfers. */
  keepOnly(transferIds: ReadonlySet<string>): void {
    for (const id of this.#senders.keys()) if (!transferIds.has(id)) this.#senders.delete(id);
    for (const [id, filler] of this.#fillers) {
      if (transferIds.has(id)) continue;
      filler.forget?.(id);
      this.#fillers.delete(id);
    }
  }

  #senderOf({ transferId }: TransferOrder): ReturnType<OrderPorts["newSender"]> {
    return cached(this.#senders, transferId, this.#ports.newSender);
  }

  #check(order: Omit<TransferOrder<"probe">, "action">, signal: AbortSignal): Promise<void> {
    const copy = order.from.kind === "copy" && { copy: order.from };
    return this.#ports.store.checkAdoption({ ...order, ...copy }, signal);
  }

  async #fill(order: TransferOrder<"fill">, { onProgress, signal }: Work): Promise<Result> {
    const { store, fillerOf, clock } = this.#ports;
    // The leader may have this pass's report from before a restart, and be about to order `adopt`.
    if (order.isLast && (await store.isSealed(order))) return {};
    const filler = await fillerOf(order.from.kind);
    this.#fillers.set(order.transferId, filler);
    const staging = await store.stage(order, signal);
    const filling = filler.fill({ from: order.from, order, staging, onProgress }, signal);
    const { settings, ...result } = await this.#flushDuring(filling, staging.path, signal);
    // A flush after each live pass leaves little for the last one, during which the tasks are down.
    await (order.isLast
      ? store.seal(order, staging, settings, signal)
      : store.flush(staging.path, signal));
    if (order.isLast) await store.noteCopied(order, clock.now());
    return result;
  }

  /** Keeps the disk busy while data arrive, so that the flush at the end is short. */
  async #flushDuring<Done>(work: Promise<Done>, path: string, signal: AbortSignal): Promise<Done> {
    const over = new AbortController();
    const flushing = async (): Promise<void> => {
      for (;;) {
        await sleep(this.#ports.clock, FLUSH_EVERY_MS, over.signal);
        if (over.signal.aborted) return;
        await this.#ports.store.flush(path, signal);
      }
    };
    // The kernel reports a failed write to one flush only, so no flush's error may be dropped.
    const [done, flushed] = await Promise.allSettled([
      work.finally(() => over.abort()),
      flushing(),
    ]);
    if (done.status === "rejected") throw done.reason;
    if (flushed.status === "rejected") throw flushed.reason;
    return done.value;
  }

  #change(
    { volume }: TransferOrder,
    change: (store: VolumeStore) => Promise<Result>,
  ): Promise<Result> {
    const { store } = this.#ports;
    return store.exclusively(volume, () => change(store));
  }
}
