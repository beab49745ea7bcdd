/** Runs `docker volume prune`, also on engines that can't spare named volumes. It spares kept ones too. */
import { ClusterError } from "../../../shared/util/errors.ts";
import { forward } from "../../http/forward-driver.ts";
import { sendJson } from "../../http/messages-driver.ts";
import type { EnginePing, Upstream } from "../../http/upstream-driver.ts";
import { anonymousVolumes } from "../anonymous-volumes.ts";
import { loweredTarget, planVolumePrune, sparingOldCopies } from "../lowering.ts";
import type { Exchange } from "./exchange.ts";

/** Later versions of the API list the volumes in another field. */
const USAGE_VERSION = { major: 1, minor: 44 };

export async function pruneVolumes(
  exchange: Exchange,
  engine: Upstream,
  { version, isPodman }: EnginePing,
  kept: readonly string[],
): Promise<void> {
  const { incoming, response, target, query, signal } = exchange;
  const plan = planVolumePrune(target.version, version, query, isPodman, kept.length > 0);
  const to = (path: string, parameters = ""): string =>
    loweredTarget(target.version, path, parameters, version);
  if (plan.kind === "engine") {
    const lowered = to(target.path, sparingOldCopies(plan.query ?? target.query));
    return forward(incoming, response, engine, lowered, { signal });
  }
  const listing = loweredTarget(USAGE_VERSION, "/system/df", "", version);
  const usage = await engine.json({ method: "GET", target: listing, signal });
  if (usage.status !== 200) {
    throw new ClusterError("UNAVAILABLE", `cannot list the engine's volumes: ${usage.status}`);
  }
  const removed: string[] = [];
  let bytes = 0;
  for (const volume of anonymousVolumes(usage.value, plan.filters)) {
    if (kept.includes(volume.name)) continue;
    const gone = to(`/volumes/${volume.name}`);
    const { status } = await engine.json({ method: "DELETE", target: gone, signal });
    // In use, or already removed.
    if (status !== 204) continue;
    removed.push(volume.name);
    bytes += volume.bytes;
  }
  sendJson(response, { VolumesDeleted: removed, SpaceReclaimed: bytes });
}
