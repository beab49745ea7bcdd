/** Remembers the ids of a team's removed services, because their tasks and logs outlive them. */

import { runOf } from "../../../../shared/domain/labels/run-label.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import type { Rights } from "../rights.ts";

/** Of services and of runs each, so that many runs don't push a service out. */
const MAX_REMOVED = 300;

export function rememberRemoved(tx: WriteTx, { id, spec, owner }: Service): void {
  const [stack] = tx.by("ownedStack", "owner", owner ?? "");
  if (stack === undefined) return;
  const list = runOf(spec) === undefined ? "removedServices" : "removedRuns";
  tx.update("ownedStack", { ...stack, [list]: [...(stack[list] ?? []), id].slice(-MAX_REMOVED) });
}

export function removedServicesOf(tx: Pick<ReadTx, "get">, { owners }: Rights): readonly string[] {
  return [...owners.values()].flatMap((name) => {
    const { removedServices = [], removedRuns = [] } = tx.get("ownedStack", name) ?? {};
    return [...removedServices, ...removedRuns];
  });
}
