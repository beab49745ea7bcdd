/** Renders the specs that a service can go back to, newest first. */

import type { ServiceVersion } from "../../shared/domain/api/service-report.ts";
import type { Service } from "../../shared/domain/objects.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { renderMeta } from "../api/json.ts";
import { historyOf } from "../orchestrator/history.ts";
import { changedFields } from "../orchestrator/spec-changes.ts";
import type { ReadTx } from "../store/types.ts";

export function renderHistory(tx: ReadTx, service: Service): readonly ServiceVersion[] {
  const versions = new Set([...historyOf(service), service.specVersion]);
  const revisions = [...versions].flatMap(
    (version) => tx.get("specRevision", specRevisionId(service.id, version)) ?? [],
  );
  const rows = revisions.map(({ specVersion, spec, meta, cause, origin, client }, at) => {
    const before = revisions[at - 1]?.spec;
    return {
      Version: specVersion,
      CreatedAt: renderMeta(meta).CreatedAt,
      Image: spec.TaskTemplate?.ContainerSpec?.Image ?? "",
      State: specVersion === service.specVersion ? (service.updateStatus?.state ?? "current") : "",
      Cause: cause ?? (specVersion === 1 ? "created" : "update"),
      ...(origin && { Origin: origin }),
      Client: client ?? "",
      Changes: before === undefined ? [] : changedFields(before, spec),
    };
  });
  return rows.reverse();
}
