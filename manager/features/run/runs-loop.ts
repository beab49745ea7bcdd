/** The leader's duty: ends the runs whose client is gone, whose time is up or whose node is drained. */

import { runOf } from "../../../shared/domain/labels/run-label.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { rememberRemoved } from "../access/reads/removed-services.ts";
import { type Fate, fateOf } from "./fate.ts";
import { findRun, type StoredRun, storedRuns } from "./stored-runs.ts";

export const CLIENTS: DutyView<{ heard(id: ServiceId): void }> = { name: "clients of runs" };

/** A pass comes at least this often while there are runs. A longer gap is a jump of the clock. */
const PASS_MS = 5_000;

function removeRun(tx: WriteTx, service: Service): void {
  rememberRemoved(tx, service);
  tx.remove("service", service.id);
}

export function endRuns(ports: ActingPorts, signal: AbortSignal): void {
  const { store, clock, views, logger } = ports;
  const ids = new Set<ServiceId>();
  /** By run. A new leader gives every client the whole time again. */
  const silentMs = new Map<ServiceId, number>();
  let passedAt = clock.now();
  views.publish(CLIENTS, { heard: (id) => void silentMs.delete(id) }, signal);

  const fates = (tx: ReadTx): readonly (StoredRun & { readonly fate: Fate })[] =>
    [...ids].flatMap((id) => {
      const stored = findRun(tx, id);
      if (stored === undefined) return [];
      const node = stored.task && tx.get("node", stored.task.nodeId);
      const fate = fateOf(
        stored,
        node,
        cached(silentMs, id, () => 0),
        clock.now(),
      );
      return [{ ...stored, fate }];
    });

  const apply = (change: Change): boolean => {
    if (change.table === "node") return ids.size > 0;
    if (change.table === "task") return ids.has((change.after ?? change.before).serviceId);
    if (change.table !== "service") return false;
    const { id } = change.after ?? change.before;
    if (runOf(change.after?.spec) !== undefined) return ids.add(id).size > 0;
    ids.delete(id);
    silentMs.delete(id);
    return false;
  };

  const end = async (): Promise<void> => {
    const ended = await store.update((tx) => {
      const due = fates(tx).filter(({ fate }) => fate.kind !== "keep");
      for (const { service, task, fate } of due) {
        if (fate.kind === "remove") removeRun(tx, service);
        else if (task !== undefined) tx.update("task", { ...task, desiredState: "shutdown" });
      }
      return due;
    }, signal);
    for (const { service, fate } of ended) {
      logger.info({ run: service.spec.Name, action: fate.kind }, "ending a one-off run");
    }
  };

  runDuty(ports, signal, {
    load: (tx) => {
      ids.clear();
      for (const { service } of storedRuns(tx)) ids.add(service.id);
    },
    apply,
    plan: (tx) => {
      const gapMs = Math.min(Math.max(clock.now() - passedAt, 0), PASS_MS);
      passedAt = clock.now();
      for (const [id, ms] of silentMs) silentMs.set(id, ms + gapMs);
      return fates(tx).map(({ fate }) => fate);
    },
    execute: async (all): Promise<Instant | null> => {
      if (all.some(({ kind }) => kind !== "keep")) await end();
      const waits = all.flatMap((fate) => (fate.kind === "keep" ? (fate.forMs ?? []) : 0));
      return waits.length === 0 ? null : clock.now() + Math.min(PASS_MS, ...waits);
    },
    failure: "cannot end a one-off run yet",
  });
}
