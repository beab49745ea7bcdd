/** Carries out the orders for backups and for lists of snapshots, a few at a time. */

import {
  BACKUPS,
  type BackupOrder,
  type BackupReport,
  type ListOrder,
  MAX_LISTED_DROPS,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { openDrops } from "../../../shared/features/volume-backups/size-drop.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { carryOutOrders, type Work } from "../../session/orders-loop.ts";
import { backUp } from "./back-up-driver.ts";
import { listReport } from "./decisions.ts";
import type { Mirrors } from "./mirror/mirrors-loop.ts";
import type { Pauser } from "./pause-driver.ts";
import { Restic, ResticError, type ResticHost } from "./restic-driver.ts";
import { StallWatch, type WatchedOrder } from "./stall-driver.ts";
import type { SavedVolume } from "./volume-backup-driver.ts";

/** Each restic takes all cores and much memory, and all schedules tend to name the same hour. */
const ORDERS_AT_ONCE = 2;
const MAX_MESSAGE_LENGTH = 2_000;

/** Returns a function that resolves when all tasks run again and all programs have ended. */
export function followBackups(
  host: CapabilityNode,
  pauser: Pauser,
  mirrors: Mirrors,
): () => Promise<void> {
  const saved = new Map<string, SavedVolume>();
  const unpruned = new Set<string>();
  const carryOut = (
    order: BackupOrder | ListOrder,
    { onProgress, onActive, onWait }: StallWatch,
    signal: AbortSignal,
  ): Promise<BackupReport> => {
    const watched = { ...host, saved, unpruned, onActive, onWait };
    return order.action === "list"
      ? list(watched, order, signal)
      : backUp({ host: watched, pauser, mirrors, order, onProgress }, signal);
  };
  const work = watchedWork(host.clock, carryOut);
  return carryOutOrders(host.session.topics, BACKUPS, work, host.signal);
}

/** Runs a few orders of each action at a time, reports their stalls, and makes errors reports. */
export function watchedWork<Order extends WatchedOrder>(
  clock: Clock,
  carryOut: (order: Order, watch: StallWatch, signal: AbortSignal) => Promise<BackupReport>,
): Work<Order, BackupReport> {
  const slots = new Map<string, Slots>();
  return async (order, signal, onProgress) => {
    onProgress({ state: "queued" });
    try {
      const own = cached(slots, order.action, () => new Slots(ORDERS_AT_ONCE));
      const { done } = await own.run(signal, async () => {
        const watch = new StallWatch(clock, order, onProgress);
        const done = carryOut(order, watch, signal).finally(() => watch.close());
        // Work that stalls goes on without its slot.
        await Promise.race([done, watch.stalled]);
        return { done };
      });
      return await done;
    } catch (error) {
      return { state: "failed", message: messageOf(error).slice(0, MAX_MESSAGE_LENGTH) };
    }
  };
}

async function list(
  host: ResticHost,
  { access, prefix = "", untilMs = Infinity, acceptedSnapshot }: ListOrder,
  signal: AbortSignal,
): Promise<BackupReport> {
  try {
    const { finished } = await (await Restic.open(host, access)).list(signal);
    const earlier = finished.filter(({ takenMs }) => takenMs <= untilMs);
    const matching = earlier.filter(({ id }) => id.startsWith(prefix));
    return listReport(matching, openDrops(earlier, acceptedSnapshot).slice(-MAX_LISTED_DROPS));
  } catch (error) {
    if (!(error instanceof ResticError) || error.trouble !== "no repository") throw error;
    return { state: "done", message: error.message };
  }
}
