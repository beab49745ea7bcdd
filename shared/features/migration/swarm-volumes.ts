/** Says which volumes a Docker Swarm may use. Skep can't stop its tasks, so it leaves those alone. */
import { localVolumesOf } from "../../domain/local-volumes.ts";
import type { Service } from "../../domain/objects.ts";
import { mountsOf } from "./kept-mounts.ts";

/** Part of the error of a task that waits for the end of a Swarm's container. */
export const SWARM_RUNS_IT = "A Docker Swarm runs it.";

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

/** Says why no node may move, replace, rename or delete its volume of this name. */
export function migrationObstacle(services: Iterable<Service>, name: string): string | undefined {
  for (const service of services) {
    if (!mayRunInSwarm(service) || !volumesOfSlots(service).includes(name)) continue;
    const { Name } = service.spec;
    return `the Docker Swarm may run ${Name} with ${name}; complete \`skep migrate move ${Name}\` first`;
  }
  return undefined;
}
