/**
 * Finds the services that were removed from Skep after their move, and deployed there again. They
 * have lost their migration, but their names still tie them to the Swarm's services.
 */

import type { ApiService } from "../../../../shared/domain/api/api-types.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import type { MigratingService } from "../../../../shared/features/migration/api.ts";
import { isJob } from "../../../api/api-verdict.ts";
import type { SwarmService } from "../swarm/snapshot.ts";
import { isNoted, specDigest } from "./swarm-spec.ts";

/** Adds them as services that have moved. Only the first step of `back` stores that. */
export function withRedeployed(
  imported: readonly MigratingService[],
  skep: readonly ApiService[],
  swarm: readonly SwarmService[],
): readonly MigratingService[] {
  const redeployed = swarm.flatMap(({ ID: swarmId, Spec: theirs }): readonly MigratingService[] => {
    const own = skep.find(({ Spec }) => Spec.Name === theirs.Name);
    const isKnown = imported.some(
      ({ ID, Migration }) => ID === own?.ID || Migration.swarmId === swarmId,
    );
    // A move leaves no note on a service without tasks.
    const isIdle = !isNoted(theirs) && (isJob(theirs) || theirs.Mode?.Replicated?.Replicas === 0);
    if (own === undefined || isKnown || !(isIdle || isNoted(theirs))) return [];
    const swarmDigest = specDigest(theirs);
    const way = isIdle ? "idle" : "restart";
    const Migration = { swarmId, swarmDigest, stage: "serving", way, places: [] } as const;
    return [
      { ID: own.ID, Name: theirs.Name, Version: own.Version.Index, Spec: own.Spec, Migration },
    ];
  });
  return [...imported, ...redeployed];
}

/**
 * Lists the services that no way back would stop. A namesake in the Swarm is another service.
 * A held one starts no task.
 */
export function onlyInSkep(
  imported: readonly MigratingService[],
  skep: readonly ApiService[],
  swarm: readonly SwarmService[],
): readonly ServiceSpec[] {
  const known = withRedeployed(imported, skep, swarm).filter(
    ({ Migration: { stage, swarmId } }) =>
      stage === "held" || swarm.some(({ ID }) => ID === swarmId),
  );
  return skep.filter(({ ID }) => !known.some((one) => one.ID === ID)).map(({ Spec }) => Spec);
}
