/** Carries out each kind of order (shared/volumes/transfer-topic.ts). */
import { cached } from "../../shared/cached.ts";
import type { Clock } from "../../shared/clock.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type {
  FillSource,
  TransferAction,
  TransferOrder,
  TransferReport,
} from "../../shared/volumes/transfer-topic.ts";
import type { Filler, Progress } from "./filler.ts";
import type { Sender } from "./rsync/sender-driver.ts";
import type { VolumeStore } from "./volume-store-driver.ts";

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
  /** The last change of each volume's name that has begun. */
  readonly #changes = new Map<string, Promise<unknown>>();

  constructor(ports: OrderPorts) {
    this.#ports = ports;
  }

  readonly #executors: Executors = {
    measure: (order, { signal }) => this.#senderOf(order).measure(order, signal),
    send: (order, { signal }) => this.#senderOf(order).send(order, signal),
    "set-aside": (order, { signal }) =>
      this.#change(order, async (store) => {
        const oldCopy = await store.setAside(order, order.identity, signal);
        return oldCopy === undefined ? {} : { oldCopy };
      }),
    discard: (order, { signal }) =>
      this.#change(order, (store) => store.discard(order, signal).then(() => ({}))),
    probe: async ({ volume, from, replaces }, { signal }) => {
      const { store, fillerOf } = this.#ports;
      const freeBytes = await store.freeBytes(signal);
      if (!replaces) await store.requireFreeName(volume, signal);
      return { ...(await (await fillerOf(from.kind)).probe(from, signal)), freeBytes };
    },
    fill: (order, work) => this.#fill(order, work),
    adopt: (order, { signal }) =>
      this.#change(order, async (store) => {
        const { identity, oldCopy } = await store.adopt(order, signal);
        return oldCopy === undefined ? { identity } : { identity, oldCopy };
      }),
    abandon: (order, { signal }) =>
      this.#change(order, (store) => store.abandon(order, signal).then(() => ({}))),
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

  async #fill(order: TransferOrder<"fill">, { onProgress, signal }: Work): Promise<Result> {
    const { store, fillerOf } = this.#ports;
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

  /** Two transfers may concern one name, such as a move back and the end of an old copy's week. */
  async #change(
    { volume }: TransferOrder,
    change: (store: VolumeStore) => Promise<Result>,
  ): Promise<Result> {
    const run = (): Promise<Result> => change(this.#ports.store);
    const mine = this.#changes.get(volume)?.then(run, run) ?? run();
    this.#changes.set(volume, mine);
    try {
      return await mine;
    } finally {
      if (this.#changes.get(volume) === mine) this.#changes.delete(volume);
    }
  }
}
