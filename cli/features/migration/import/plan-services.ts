/** Creates the Swarm's services in Skep, where they are held until they move. */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { type HeldService, MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { differencesOf, pinOf, withImageOf } from "../move/differences.ts";
import { specDigest } from "../move/swarm-spec.ts";
import { type Remark, serviceObstacle } from "../swarm/obstacles.ts";
import type { SwarmService } from "../swarm/snapshot.ts";
import { isUntouched, joined, type Plan, removal, type Sides, type Step } from "./plan.ts";
import { translate } from "./translate.ts";

/** Removes the held services that the Swarm no longer has, whose names and ports others may need. */
export function planRemovals({ swarm, skep }: Sides): Plan {
  const gone = skep.migrating.filter(
    (one) => isUntouched(one) && !swarm.services.some(({ ID }) => ID === one.Migration.swarmId),
  );
  return joined([{ steps: gone.map((one) => removal(one, "the Swarm no longer has it")) }]);
}

/** @param left the networks, secrets and configs that were not imported */
export function planServices(sides: Sides, left: readonly Remark[]): Plan {
  return joined(sides.swarm.services.map((service) => planService(sides, service, left)));
}

function planService(sides: Sides, service: SwarmService, left: readonly Remark[]): Partial<Plan> {
  const { swarm, hidden, skep } = sides;
  const about = (text: string): Remark => ({ kind: "service", name: service.Spec.Name, text });
  const ours = skep.migrating.find(({ Migration }) => Migration.swarmId === service.ID);
  const SwarmDigest = specDigest(service.Spec);
  const isCurrent = ours?.Migration.swarmDigest === SwarmDigest;
  if (ours !== undefined && !isUntouched(ours)) {
    const text = "has changed in the Swarm since its move began. Skep's service stays as it is";
    return isCurrent ? {} : { warnings: [about(text)] };
  }
  const obstacle = serviceObstacle(swarm, service);
  if (obstacle !== undefined) return { left: [about(obstacle)] };
  const { spec, missing } = translate(sides, service, left);
  if (missing.length > 0) return { left: [about(`waits for ${missing.join(", ")}`)] };
  const RegistryAuth = hidden.logins.get(service.ID);
  const holding = (text: string, Spec: ServiceSpec, witness?: Step["witness"]): Partial<Plan> => {
    const ids = { SwarmID: service.ID, SwarmDigest };
    const body: HeldService = { Spec, ...ids, ...(RegistryAuth && { RegistryAuth }) };
    const request = { method: "POST", body } as const;
    return {
      steps: [{ ...about(text), path: MIGRATING_PATH, request, ...(witness && { witness }) }],
    };
  };
  if (ours === undefined) return holding(`created${RegistryAuth ? " with its login" : ""}`, spec);
  if (!isCurrent) return holding("updated", spec);
  if (idsIn(ours.Spec) !== idsIn(spec)) return holding("updated for its nodes and ports", spec);
  const fields = differencesOf(spec, ours.Spec, "skep");
  if (fields.length > 0) return holding(`has the Swarm's spec again: ${fields.join(", ")}`, spec);
  // A deploy to Skep pins a tag, which may mean another image on the nodes that run the Swarm's tasks.
  if (pinOf(ours.Spec) !== pinOf(spec)) {
    return holding("has the Swarm's image again", withImageOf(ours.Spec, spec));
  }
  // No API shows a login, so only the leader can tell whether it is new.
  return RegistryAuth ? holding("has a new login", ours.Spec, `/services/${ours.ID}`) : {};
}

/** These change while the Swarm's spec does not, as when a node joins Skep a second time. */
function idsIn({ TaskTemplate, EndpointSpec }: ServiceSpec): string {
  const ports = (EndpointSpec?.Ports ?? []).map(({ PublishedPort = 0 }) => PublishedPort);
  return JSON.stringify([TaskTemplate?.Placement?.Constraints ?? [], ports]);
}
