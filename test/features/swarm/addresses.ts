/** Nodes whose addresses change, and engines that are also in a Docker Swarm. */
import { besideSwarm } from "./addresses/beside-swarm.ts";
import { movingManagers } from "./addresses/moving-managers.ts";
import { movingWorkers } from "./addresses/moving-workers.ts";
import type { Site } from "./site.ts";

export function addresses(site: Site): void {
  movingWorkers(site);
  movingManagers(site);
  besideSwarm(site);
}
