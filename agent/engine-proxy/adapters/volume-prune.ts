/** Runs `docker volume prune`, and spares the volumes that services mount or have kept. */
import { ClusterError } from "../../../shared/util/errors.ts";
import { forward } from "../../http/forward-driver.ts";
import { sendJson } from "../../http/messages-driver.ts";
import type { EnginePing, Upstream } from "../../http/upstream-driver.ts";
import { anonymousVolumes, unusedVolumes } from "../anonymous-volumes.ts";
import { loweredTarget, planVolumePrune, sparingOldCopies } from "../lowering.ts";
import type { Exchange, ProxyParts } from "./exchange.ts";
import { sparedAmong } from "./mounted-volumes.ts";

/** Later versions of the API list the volumes in another field. */
const USAGE_VERSION = { major: 1, minor: 44 };

export async function pruneVolumes(
  parts: ProxyParts,
  exchange: Exchange,
  engine: Upstream,
  { version, isPodman }: EnginePing,
): Promise<void> {
  const { incoming, response, target, query, signal } = exchange;
  const kept = parts.keptVolumes?.() ?? [];
  const names = namesIn(await list(engine, "/volumes", signal));
  const spared = new Set(await sparedAmong(parts, names, signal));
  const node = { hasKept: kept.length > 0, hasMounted: spared.size > 0 };
  const plan = planVolumePrune(target.version, version, query, isPodman, node);
  const to = (path: string, parameters = ""): string =>
    loweredTarget(target.version, path, parameters, version);
  if (plan.kind === "engine") {
    const lowered = to(target.path, sparingOldCopies(plan.query ?? target.query));
    return forward(incoming, response, engine, lowered, { signal });
  }
  const usage = await list(engine, loweredTarget(USAGE_VERSION, "/system/df", "", version), signal);
  const unused =
    plan.kind === "all"
      ? unusedVolumes(usage, plan.filters)
      : anonymousVolumes(usage, plan.filters).filter(({ name }) => !kept.includes(name));
  // The leader was not asked about a volume that is newer than the list.
  const free = new Set(names.filter((name) => !spared.has(name)));
  const removed: string[] = [];
  let bytes = 0;
  for (const volume of unused.filter(({ name }) => free.has(name))) {
    const gone = to(`/volumes/${volume.name}`);
    const { status } = await engine.json({ method: "DELETE", target: gone, signal });
    // In use, or already removed.
    if (status !== 204) continue;
    removed.push(volume.name);
    bytes += volume.bytes;
  }
  sendJson(response, { VolumesDeleted: removed, SpaceReclaimed: bytes });
}

async function list(engine: Upstream, target: string, signal: AbortSignal): Promise<unknown> {
  const { status, value } = await engine.json({ method: "GET", target, signal });
  if (status === 200) return value;
  throw new ClusterError("UNAVAILABLE", `cannot list the engine's volumes: ${status}`);
}

function namesIn(listing: unknown): readonly string[] {
  const { Volumes }: { Volumes?: readonly { Name: string }[] | null } = Object(listing);
  return (Volumes ?? []).map(({ Name }) => Name);
}
