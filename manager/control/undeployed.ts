/**
 * Keeps a spec that nobody deployed from becoming the target of a rollback. A service gets such a
 * spec when it takes a deploy's new data by itself, without the settings that belong to them.
 */
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import type { Cause, ServiceWithRevision } from "../orchestrator/next-spec.ts";
import { changedFields } from "../orchestrator/spec-changes.ts";
import type { ReadTx } from "../store/types.ts";

/** The cause of such a spec's revision. */
export const UNDEPLOYED: Cause = {
  cause: "new secrets or configs of an unfinished deploy",
  origin: "undeployed",
};

export function isUndeployed(tx: ReadTx, { id, specVersion }: Service): boolean {
  const revision = tx.get("specRevision", specRevisionId(id, specVersion));
  return revision?.origin === "undeployed";
}

/** @param write the next spec of a stored service */
export function withoutUndeployed(tx: ReadTx, write: ServiceWithRevision): ServiceWithRevision {
  const stored = tx.get("service", write.service.id);
  if (stored === undefined || !isUndeployed(tx, stored)) return write;
  const isStill = isScaledOrRestarted(stored.spec, write.service.spec);
  const revision = isStill ? { ...write.revision, ...UNDEPLOYED } : write.revision;
  const history = write.service.history?.filter((version) => version !== stored.specVersion);
  const service = { ...write.service, ...(history?.length && { history }) };
  const { previousSpec, previousSpecVersion, previousRegistryAuth } = stored;
  const isTarget = service.previousSpecVersion === stored.specVersion;
  if (!isTarget || previousSpec === undefined || previousSpecVersion === undefined) {
    return { service, revision };
  }
  const { previousRegistryAuth: _, ...rest } = service;
  const auth = previousRegistryAuth && { previousRegistryAuth };
  return { service: { ...rest, previousSpec, previousSpecVersion, ...auth }, revision };
}

/** A call that changes nothing is the deploy's own, which confirms the spec. */
function isScaledOrRestarted(before: ServiceSpec, after: ServiceSpec): boolean {
  const fields = changedFields(before, after);
  return fields.length > 0 && fields.every((field) => /^(Replicas|ForceUpdate)\b/.test(field));
}
