/** Says which volumes a Docker Swarm may use. Skep can't stop its tasks, so it leaves those alone. */

import type { Service } from "../../domain/objects.ts";
import { mountsOf } from "../../domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../domain/volumes/local-volumes.ts";
import { sh } from "../../util/command-line.ts";
import type { NodeId } from "../../util/ids.ts";

/** False once the service has arrived in Skep, and until it begins to go back. */
function mayRunInSwarm({ migration }: Service): boolean {
  if (migration === undefined || migration.heading === "out") return false;
  return migration.stage !== "serving" || migration.heading !== undefined;
}

/** A held service has no tasks that would tell the volumes of its slots. */
export function volumesOfSlots({ id, spec, migration }: Service): readonly string[] {
  const hasSlots = mountsOf(spec).some(({ Source = "" }) => Source.includes(".Slot"));
  const slots = Math.max(spec.Mode?.Replicated?.Replicas ?? 0, migration?.places.length ?? 0);
  const length = hasSlots ? Math.max(1, slots) : 1;
  return Array.from({ length }, (_, index) => localVolumesOf(spec, id, index + 1))
    .flat()
    .map(({ name }) => name);
}

/**
 * True if services on their way have the volume only on nodes that were removed. `skep migrate`
 * then starts nothing on it until a person has given it a new home.
 */
export function awaitsNewHome(
  services: Iterable<Service>,
  name: string,
  nodeOf: (id: NodeId) => object | undefined,
): boolean {
  const places = [...services].flatMap(({ id, spec, migration }) =>
    (migration?.heading === undefined ? [] : migration.places).filter(({ slot }) =>
      localVolumesOf(spec, id, slot).some((volume) => volume.name === name),
    ),
  );
  return places.length > 0 && places.every(({ nodeId }) => nodeOf(nodeId) === undefined);
}

/** Says why no node may move, replace, rename or delete its volume of this name. */
export function migrationObstacle(
  services: Iterable<Service>,
  name: string,
  shown: (service?: string) => string,
): string | undefined {
  for (const service of services) {
    if (!mayRunInSwarm(service) || !volumesOfSlots(service).includes(name)) continue;
    const Name = shown(service.spec.Name);
    return `the Docker Swarm may run ${Name} with ${name}; complete \`${sh`skep migrate move ${Name}`}\` first`;
  }
  return undefined;
}
