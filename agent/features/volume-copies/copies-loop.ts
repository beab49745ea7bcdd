/** Tells the leader which copies of volumes this node holds, and carries out its orders on them. */

import type { Rows } from "../../../shared/domain/topic.ts";
import { isEngineName } from "../../../shared/domain/volumes/image-volumes.ts";
import { isMarked, MISSING } from "../../../shared/domain/volumes/volume-identity.ts";
import {
  COPIES,
  type CopyAnswer,
  type CopyOrder,
  type CopyReportRow,
  type FoundCopy,
  HOLDING,
  MAX_COPIES_PER_HOLDING,
  MAX_HOLDINGS,
  WHOLE_LIST,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import { REMOVALS, type Removal } from "../../../shared/features/volume-copies/removals-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { RuntimeVolumes } from "../../runtime/runtime-volumes.ts";
import type { NodeTopic, NodeTopics } from "../../session/node-topic.ts";
import type { UnknownTasks } from "../../task/unknown-tasks.ts";
import { NO_ACCESS, refusal, type VolumeStore } from "../../volumes/volume-store-driver.ts";
import type { NodeCopies } from "./copies-driver.ts";

export interface CopiesPorts {
  readonly topics: NodeTopics;
  /** Undefined if skepd can't reach its engine's volumes. */
  readonly disk: { readonly store: VolumeStore; readonly copies: NodeCopies } | undefined;
  readonly volumes?: Pick<RuntimeVolumes, "followRemovals"> | undefined;
  readonly unknownTasks: UnknownTasks;
  readonly clock: Clock;
  readonly logger: Logger;
}

type Result = Omit<CopyAnswer, "kind" | "id">;

/** The leader asks for a fresh list whenever a decision depends on it. */
const RELIST_MS = 60_000;
/** A prune deletes many volumes in a row. */
const AFTER_REMOVAL_MS = 500;
const RECONNECT_MS = 5_000;
const MAX_ERROR_LENGTH = 600;

export class CopiesLoop {
  readonly #ports: CopiesPorts;
  readonly #topic: NodeTopic<CopyReportRow>;
  readonly #removals: NodeTopic<Removal>;
  /** The removals that the leader has not heard of, oldest first. */
  readonly #unheard = new Map<string, Instant>();
  readonly #stop = new AbortController();
  readonly #jobs = new Map<string, { readonly id: string; readonly end: AbortController }>();
  readonly #running = new Set<Promise<void>>();
  #orders: Rows<CopyOrder> = new Map();
  #held: readonly string[] = [];
  #timer: Timer | undefined;
  /** Each of these two kinds of work waits for its predecessor. */
  readonly #listing = new SerialQueue();
  readonly #measuring = new SerialQueue();

  constructor(ports: CopiesPorts) {
    this.#ports = ports;
    this.#topic = ports.topics.follow(COPIES, (orders) => this.#apply(orders));
    this.#removals = ports.topics.follow(REMOVALS, (heard) => {
      for (const [name, { atMs }] of heard)
        if (this.#unheard.get(name) === atMs) this.#dropRemoval(name);
    });
    ports.unknownTasks.onChange(() => this.listSoon());
    this.listSoon();
    void this.#followRemovals();
  }

  async #followRemovals(): Promise<void> {
    const { volumes, clock, logger } = this.#ports;
    const { signal } = this.#stop;
    while (volumes?.followRemovals !== undefined && !signal.aborted) {
      await volumes
        .followRemovals((name) => this.#noteRemoval(name), signal)
        .catch((error: unknown) => {
          if (!signal.aborted) logger.debug({ err: messageOf(error) }, "cannot follow volumes");
        });
      await sleep(clock, RECONNECT_MS, signal);
    }
  }

  #noteRemoval(name: string): void {
    const [oldest = ""] = this.#unheard.keys();
    if (this.#unheard.size >= REMOVALS.maxReports) this.#dropRemoval(oldest);
    const atMs = Math.floor(this.#ports.clock.now());
    this.#unheard.set(name, atMs);
    this.#removals.report(name, { atMs });
    // Only a list tells the leader that the volume of a service without tasks is gone.
    this.listSoon(AFTER_REMOVAL_MS);
  }

  #dropRemoval(name: string): void {
    if (this.#unheard.delete(name)) this.#removals.report(name, undefined);
  }

  listSoon(delayMs = 0): void {
    const { clock, logger } = this.#ports;
    const { signal } = this.#stop;
    this.#timer?.cancel();
    if (signal.aborted) return;
    this.#timer = clock.after(delayMs, () => {
      this.listSoon(RELIST_MS);
      // The node reports a silent engine elsewhere, and the leader hears of it when it asks.
      this.#list(signal).catch((error: unknown) =>
        logger.debug({ err: messageOf(error) }, "cannot list volumes"),
      );
    });
  }

  async stop(): Promise<void> {
    this.#stop.abort();
    this.#timer?.cancel();
    for (const { end } of this.#jobs.values()) end.abort();
    await Promise.all(this.#running);
  }

  #apply(orders: Rows<CopyOrder>): void {
    if (this.#stop.signal.aborted) return;
    this.#orders = orders;
    for (const [key, { id, end }] of this.#jobs) {
      if (orders.get(key)?.id === id) continue;
      end.abort();
      this.#jobs.delete(key);
      this.#topic.report(key, undefined);
    }
    for (const [key, order] of orders) {
      if (this.#jobs.has(key)) continue;
      const end = new AbortController();
      this.#jobs.set(key, { id: order.id, end });
      const job = this.#answer(key, order, end.signal).finally(() => this.#running.delete(job));
      this.#running.add(job);
    }
  }

  async #answer(key: string, order: CopyOrder, signal: AbortSignal): Promise<void> {
    const result = await this.#carryOut(order, signal).catch((error: unknown) => ({
      error: plainLine(messageOf(error), MAX_ERROR_LENGTH),
      ...(isBecause(error, "in-use") && { isInUse: true as const }),
    }));
    if (!signal.aborted) this.#topic.report(key, { kind: "answer", id: order.id, ...result });
  }

  async #carryOut(order: CopyOrder, signal: AbortSignal): Promise<Result> {
    if (order.action === "release") return this.#release();
    if (order.action === "list") return this.#list(signal);
    const { disk, logger } = this.#ports;
    if (disk === undefined) throw refusal(NO_ACCESS);
    const { store, copies } = disk;
    if (order.action === "identify")
      return { identity: (await store.find(order.volume, signal))?.identity ?? MISSING };
    if (order.action === "confirm") return copies.measure(order, 1, signal);
    if (order.action === "measure") {
      return this.#measuring.run(() => copies.measure(order, Infinity, signal));
    }
    await store.exclusively<unknown>(order.volume, () =>
      order.action === "delete"
        ? copies.delete(order, signal, this.#stop.signal)
        : store.setAside(order, order.identity, signal),
    );
    logger.info({ volume: order.volume, copy: order.name }, `${order.action} of a copy is done`);
    return this.#list(signal);
  }

  #release(): Result {
    const releases = [...this.#orders.values()].flatMap((order) =>
      order.action === "release" ? [[order.volume, order.isForced] as const] : [],
    );
    this.#ports.unknownTasks.release(new Map(releases));
    return {};
  }

  #list(signal: AbortSignal): Promise<Result> {
    return this.#listing.run(async () => {
      const unheard = [...this.#unheard.keys()];
      const found = (await this.#ports.disk?.copies.list(signal)) ?? new Map<string, FoundCopy[]>();
      this.#report(found);
      // A late report must not end the home of a newer volume with that name.
      for (const name of unheard)
        if (found.get(name)?.some(({ role }) => role === "other")) this.#dropRemoval(name);
      return {};
    });
  }

  #report(found: ReadonlyMap<string, readonly FoundCopy[]>): void {
    const unknown = this.#ports.unknownTasks.volumes();
    const isOurs = (name: string): boolean =>
      unknown.has(name) ||
      (found.get(name) ?? []).some(({ role, identity }) => role !== "other" || isMarked(identity));
    const rank = (name: string): number => (isOurs(name) ? 0 : isEngineName(name) ? 2 : 1);
    const names = [...new Set([...unknown, ...found.keys()])]
      .sort((a, b) => rank(a) - rank(b))
      .slice(0, MAX_HOLDINGS);
    const kept = new Set(names);
    for (const name of this.#held)
      if (!kept.has(name)) this.#topic.report(HOLDING + name, undefined);
    for (const name of names) {
      const copies = (found.get(name) ?? [])
        .toSorted((a, b) => (a.name < b.name ? -1 : 1))
        .slice(0, MAX_COPIES_PER_HOLDING);
      const hasUnknownTask = unknown.has(name);
      this.#topic.report(HOLDING + name, { kind: "holding", copies, hasUnknownTask });
    }
    this.#held = names;
    const isWhole = this.#ports.disk !== undefined && names.length < MAX_HOLDINGS;
    this.#topic.report(WHOLE_LIST, isWhole ? { kind: "answer", id: "" } : undefined);
  }
}
