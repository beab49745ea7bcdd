/** On the leader: keeps a cluster that asks for more tasks than its limit within the limit. */
import type { ServiceId } from "../../shared/util/ids.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import type { Change, ReadTx } from "../store/types.ts";
import { updateInParts } from "../store/update-in-parts.ts";
import { heldServices, heldWarnings } from "./demand.ts";
import { type MemoryOption, taskLimitOf } from "./limit.ts";
import { surplusOf } from "./surplus.ts";

type Options = DutyOptions & MemoryOption;

/**
 * Tells `hold` how many slots each held service may fill, before it returns and after each change.
 */
export function startTaskLimit(
  options: Options,
  hold: (shares: ReadonlyMap<ServiceId, number>) => void,
  signal: AbortSignal,
): void {
  const { store, memory, logger } = options;
  let heldIds = "";
  const share = (tx: ReadTx): void => {
    const limit = taskLimitOf(tx, memory);
    const held = heldServices(tx, limit.max);
    hold(new Map([...held].map(([id, one]) => [id, one.share])));
    const ids = [...held.keys()].sort().join();
    if (ids === heldIds) return;
    heldIds = ids;
    if (ids === "") logger.info({ limit: limit.max }, "all services are within the limit on tasks");
    for (const warning of heldWarnings(tx, limit)) logger.warn({}, warning);
  };
  store.view(share);
  const wake = runDuty(options, signal, {
    apply: changesShares,
    plan: share,
    execute: async () => null,
    failure: "cannot share the limit on tasks",
  });
  const subscription = memory?.onChange?.(wake);
  signal.addEventListener("abort", () => subscription?.close(), { once: true });
}

function changesShares({ table, before, after }: Change): boolean {
  if (table === "service") return before?.specVersion !== after?.specVersion;
  return table === "node" || table === "cluster";
}

/**
 * If the store has more tasks than the managers can hold, deletes those that have not started and
 * are beyond their service's share. A new leader does this before its duties start, because their
 * views need as much memory again as the stored tasks.
 */
export async function dropSurplusTasks(options: Options, signal: AbortSignal): Promise<void> {
  const { store, memory, logger } = options;
  const surplus = store.view((tx) => surplusOf(tx, taskLimitOf(tx, memory)));
  if (surplus.length === 0) return;
  logger.warn({ tasks: surplus.length }, "deleting waiting tasks beyond the limit on tasks");
  await updateInParts(store, surplus, signal, (tx, id) => {
    if (tx.get("task", id) !== undefined) tx.remove("task", id);
  });
}
