/** Keeps a count that was set by hand through the deploys of a file that names none. */

import { isInStack } from "../../shared/domain/labels/service-labels.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { rangeOf, writtenReplicas } from "../../shared/domain/specs/replica-range.ts";
import { withReplicasOf } from "../../shared/domain/specs/spec-parts.ts";
import { sharesHome } from "../../shared/domain/volumes/shared-home.ts";
import { type Storage, writtenBy } from "../../shared/domain/volumes/storage.ts";
import { refuse } from "../../shared/util/document.ts";
import { modeOf } from "../orchestrator/policy.ts";
import type { ReadTx } from "../store/types.ts";
import { allowsSeveralWriters } from "../volumes/policy.ts";
import type { Sharing } from "../volumes/sharing.ts";

const FIELD = "Mode.Replicated.Replicas";
const FILE_REPLICAS_LEVEL = 8;

function namedReplicas({ Mode }: ServiceSpec): number | undefined {
  return Mode?.Replicated?.Replicas;
}

/** Returns the service's count if its last file did not ask for it. The autoscaler keeps its own. */
function countByHand(stored: Service, next: ServiceSpec): number | undefined {
  const isCounted = (spec: ServiceSpec): boolean =>
    isInStack(spec) && modeOf(spec) === "replicated" && rangeOf(spec) === undefined;
  if (!isCounted(stored.spec) || !isCounted(next)) return undefined;
  const count = writtenReplicas(stored.spec);
  return count === (stored.fileReplicas ?? 1) ? undefined : count;
}

/** A count of zero does not stay, because a deploy starts what it lists. */
export function withKeptCount(
  file: ServiceSpec,
  stored: Service | undefined,
  sharing: Sharing,
): ServiceSpec {
  const count = stored && namedReplicas(file) === undefined ? countByHand(stored, file) : undefined;
  if (stored === undefined || count === undefined || count <= 1) return file;
  const kept = withReplicasOf(stored.spec, file);
  if (!addsWriters(stored, kept, sharing)) return kept;
  refuse(
    FIELD,
    `the service was scaled to ${count} replicas, which would all write its new mount. ` +
      "Say in its file how many it should have, like replicas: 1",
    "FAILED_PRECONDITION",
  );
}

/** Returns a warning if the file's spec replaces a count that was set by hand. */
export function warnOfLostCount(spec: ServiceSpec, stored: Service | undefined): readonly string[] {
  const [count, next] = [stored && countByHand(stored, spec), namedReplicas(spec)];
  if (count === undefined || next === undefined || count === next) return [];
  return [
    `${FIELD}: the file's ${next} replaces the present count of ${count}. ` +
      "A file without replicas keeps a count that was set by hand",
  ];
}

/** Notes the count that the file names, so that the removal of that line sets it back to 1. */
export function withFileCount(tx: ReadTx, service: Service, file: ServiceSpec): Service {
  const fileReplicas = isInStack(file) ? namedReplicas(file) : undefined;
  if (tx.level < FILE_REPLICAS_LEVEL || fileReplicas === service.fileReplicas) return service;
  const { fileReplicas: _, ...rest } = service;
  return fileReplicas === undefined ? rest : { ...rest, fileReplicas };
}

/**
 * True if the replicas would all write a mount that they don't write today, although the spec does
 * not allow that, or although each would get its node's own data.
 */
export function addsWriters(stored: Service, spec: ServiceSpec, sharing: Sharing): boolean {
  const commonIn = (one: ServiceSpec): readonly Storage[] =>
    writtenBy({ id: stored.id, spec: one }).filter(({ local }) => !local?.perSlot);
  const known = commonIn(stored.spec).map(({ target }) => target);
  const isShared = (storage: Storage): boolean =>
    allowsSeveralWriters(spec) && (isRemote(storage) || sharesHome(sharing(spec, stored)));
  return commonIn(spec).some((storage) => !known.includes(storage.target) && !isShared(storage));
}

function isRemote({ local, device }: Storage): boolean {
  return local === undefined && device?.startsWith("/") === false;
}
