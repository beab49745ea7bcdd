/**
 * Finds the deploy before the last one, for a stack that only `docker stack deploy` has deployed.
 * That command stores no version, but it updates every service of its file. The previous specs are
 * its earlier deploy only if they all ran together, and no service has come or gone since.
 */

import type { Service } from "../../../shared/domain/objects.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { membersOf, stackOf } from "./members.ts";

/** The kind of the record that says when such a stack has last lost a service. */
export const PRUNE = "prune";
/** Writes that are this close count as one deploy, however short the pause before them was. */
const ONE_DEPLOY_MS = 10_000;

export function hasEarlierDeploy(tx: ReadTx, stack: string, services: readonly Service[]): boolean {
  const revisions = (version: (service: Service) => number | undefined) =>
    services.flatMap(
      (one) => tx.get("specRevision", specRevisionId(one.id, version(one) ?? 0)) ?? [],
    );
  const earlier = revisions(({ previousSpecVersion }) => previousSpecVersion);
  const present = revisions(({ specVersion }) => specVersion);
  if (earlier.length < services.length) return false;
  // Another command names its cause, or sends back a spec in which the API has filled in `Runtime`.
  if (present.some(({ spec, cause }) => (spec.TaskTemplate?.Runtime ?? cause) !== undefined))
    return false;
  const endIndex = Math.max(...earlier.map(({ meta }) => meta.versionIndex));
  if (present.some(({ meta }) => meta.versionIndex < endIndex)) return false;
  if ((tx.get("stackCommand", pruneId(stack))?.beganIndex ?? 0) >= endIndex) return false;
  // A service that the last file lacks was written long before the others.
  const timesMs = present.map(({ meta }) => meta.createdMs);
  const pauseMs = Math.min(...timesMs) - Math.max(...earlier.map(({ meta }) => meta.createdMs));
  return Math.max(...timesMs) - Math.min(...timesMs) <= Math.max(pauseMs, ONE_DEPLOY_MS);
}

/** Call it before a service is removed. The record goes with the stack's last service. */
export function notePrune(tx: WriteTx, service: Service): void {
  const stack = stackOf(service);
  if (stack === undefined || tx.by("stackVersion", "stack", stack).length > 0) return;
  const id = pruneId(stack);
  if (tx.get("stackCommand", id) !== undefined) tx.remove("stackCommand", id);
  if (membersOf(tx, "service", stack).every((one) => one.id === service.id)) return;
  tx.create("stackCommand", {
    id,
    meta: newMeta(),
    stack,
    beganIndex: tx.index,
    beganCount: 0,
    kind: PRUNE,
    client: "",
    version: 0,
    objects: [],
    prunes: false,
    kept: [],
  });
}

function pruneId(stack: string): string {
  return `${stack}@${PRUNE}`;
}
