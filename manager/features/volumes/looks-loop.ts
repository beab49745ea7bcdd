/** The leader's duty that keeps asking what the storages hold which services have left or split. */

import type { MountRecord, Service } from "../../../shared/domain/objects.ts";
import { mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import type { Content } from "../../../shared/domain/volumes/looks-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { newId, type ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { takeBack } from "../../image-volumes/late-data-driver.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { shortCopyId } from "../../volumes/copies.ts";
import {
  contentFrom,
  type Look,
  looksFor,
  STORAGE_LOOKS,
  type StorageLooks,
} from "../../volumes/mounts/looks.ts";
import { openRecords, planSecondLook, secondLookChange } from "../../volumes/mounts/second-look.ts";
import { splitsOf } from "../../volumes/mounts/separated.ts";
import { NodeLooks } from "./node-looks-driver.ts";

/** Between these limits, the pause before the next look is a quarter of the watch's age. */
const MIN_PAUSE_MS = 2_000;
const MAX_PAUSE_MS = 60_000;
/** A node that restarts or seeks a new leader must not turn the status red. */
const DOUBT_MS = 10_000;

interface Watch {
  readonly sinceMs: Instant;
  /** Infinite while the nodes are being asked. */
  dueMs: Instant;
  doubtSinceMs?: Instant | undefined;
  content?: Content;
}

export class LooksLoop implements StorageLooks {
  readonly #ports: ActingPorts;
  readonly #signal: AbortSignal;
  readonly #nodes: NodeLooks;
  /** By the record's id. */
  #watches = new Map<string, Watch>();
  /** The services whose tasks may begin or cease to lack their data. */
  readonly #splitting = new Set<ServiceId>();
  readonly #writes: ((tx: WriteTx) => void)[] = [];
  readonly #wake: () => void;

  constructor(ports: ActingPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
    this.#nodes = new NodeLooks(ports, signal);
    ports.views.publish(STORAGE_LOOKS, this, signal);
    this.#wake = runDuty(ports, signal, {
      apply: (change) => this.#concerns(change),
      plan: (tx, clockWentBack) => this.#plan(tx, clockWentBack),
      execute: async (wakeAt) => {
        await updateInParts(ports.store, this.#writes.splice(0), signal, (tx, write) => write(tx));
        return Number.isFinite(wakeAt) ? wakeAt : null;
      },
      failure: "cannot record which data services have left yet",
    });
  }

  ask(look: Look): Promise<Content> {
    return this.#nodes.ask(look);
  }

  lastContentOf({ id }: MountRecord): Content | undefined {
    return this.#watches.get(id)?.content;
  }

  #concerns({ table, before, after }: Change): boolean {
    if (table === "task") return this.#splitting.has((after ?? before).serviceId);
    if (table === "service")
      return [before, after].some((one) => one && mountsOf(one.spec).length > 0);
    return table === "mountRecord" || table === "volumeHome" || table === "cluster";
  }

  /** Begins the looks that are due, and returns the time of the next one. */
  #plan(tx: ReadTx, clockWentBack: boolean): Instant {
    const now = this.#ports.clock.now();
    const earlier = this.#watches;
    let wakeAt = Infinity;
    this.#watches = new Map();
    this.#splitting.clear();
    for (const service of tx.all("service")) {
      const splits = splitsOf(tx, service);
      if (splits.length > 0) this.#splitting.add(service.id);
      const split = splits.flatMap(({ record, tasks }) => (tasks.length > 0 ? record : []));
      for (const record of [...openRecords(tx, service), ...split]) {
        const watch = earlier.get(record.id) ?? { sinceMs: now, dueMs: now };
        this.#watches.set(record.id, watch);
        if (watch.dueMs <= now || clockWentBack) void this.#look(tx, service, record, watch);
        wakeAt = Math.min(wakeAt, watch.dueMs);
      }
    }
    return wakeAt;
  }

  async #look(tx: ReadTx, service: Service, record: MountRecord, watch: Watch): Promise<void> {
    const { store, clock, rng } = this.#ports;
    const askedMs = clock.now();
    watch.dueMs = Infinity;
    const second = record.state === "split" ? undefined : planSecondLook(tx, service, record);
    const looks = looksFor(tx, second ?? { service, record, isLeft: false });
    const answers = await Promise.all(looks.map((look) => this.ask(look)));
    const content = store.view((next) => contentFrom(next, record, answers));
    const isLate = second !== undefined && content.kind === "data";
    const back = isLate ? await takeBack(this.#ports, second, this.#signal) : undefined;
    const now = clock.now();
    watch.doubtSinceMs = content.kind === "unknown" ? (watch.doubtSinceMs ?? askedMs) : undefined;
    const counts = watch.doubtSinceMs === undefined || now - watch.doubtSinceMs >= DOUBT_MS;
    if (counts && back === undefined) watch.content = content;
    const found = counts ? content.kind : undefined;
    const write =
      back ?? (second && secondLookChange(second, found, shortCopyId(newId<string>(rng))));
    if (write !== undefined) this.#writes.push(write);
    const ageMs = now - (watch.doubtSinceMs ?? watch.sinceMs);
    watch.dueMs = now + Math.min(Math.max(MIN_PAUSE_MS, ageMs / 4), MAX_PAUSE_MS);
    this.#wake();
  }
}
