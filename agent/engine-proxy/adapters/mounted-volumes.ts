/**
 * Keeps Docker's removals from deleting a volume that a service mounts. The engine spares only what
 * a container has, and a stopped service may have none.
 */
import { isVolumeName } from "../../../shared/domain/volumes/copy-names.ts";
import { anonymousVolumesIn, isEngineName } from "../../../shared/domain/volumes/image-volumes.ts";
import { isLocalDriver } from "../../../shared/domain/volumes/local-volumes.ts";
import type { MountedVolume } from "../../../shared/domain/volumes/mounters-topic.ts";
import { booleanOf } from "../../../shared/node/docker-query.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Upstream } from "../../http/upstream-driver.ts";
import { TASK_LABEL } from "../../runtime/docker/container-plan.ts";
import type { Exchange, ProxyParts } from "./exchange.ts";

/** Returns undefined if no manager answers. */
async function mountedAmong(
  { life, volumeMounters }: ProxyParts,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly MountedVolume[] | undefined> {
  if (volumeMounters === undefined || life.status().state === "inactive") return [];
  return volumeMounters.among(names.filter(isVolumeName), signal);
}

/** Returns the volumes that a clean-up must spare. While no manager answers, any named one may be mounted. */
export async function sparedAmong(
  parts: ProxyParts,
  names: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const mounted = await mountedAmong(parts, names, signal);
  if (mounted !== undefined) return mounted.map(({ volume }) => volume);
  parts.logger.warn({}, "no manager says which volumes are mounted, so all named ones are spared");
  return names.filter((name) => mayBeMounted(parts, name));
}

/** No label tells, because a service may mount a volume that somebody else has made. */
function mayBeMounted({ keptVolumes }: ProxyParts, name: string): boolean {
  return !isEngineName(name) || keptVolumes?.().includes(name) === true;
}

/** Refuses `docker volume rm` as the engine does for a stopped container's volume, also with `--force`. */
export async function refuseMountedVolume(
  parts: ProxyParts,
  { incoming, target, signal }: Exchange,
  engine: Upstream,
): Promise<void> {
  if (incoming.method !== "DELETE" || !target.path.startsWith("/volumes/")) return;
  const found = await inspect(engine, target.path, signal);
  if (found === undefined) return;
  const { Name: name = "", Driver, Options } = found;
  // The removal of a share's or a folder's volume deletes no data, and lets new options apply.
  if (Driver === "local" && !isLocalDriver(Driver, Options ?? undefined)) return;
  const mounted = await mountedAmong(parts, [name], signal);
  if (mounted === undefined) {
    if (!mayBeMounted(parts, name)) return;
    const why = "no manager says whether a service mounts this volume";
    const ahead = "Try again when one answers, or remove it at the engine's own socket";
    throw new ClusterError("UNAVAILABLE", `remove ${name}: ${why}. ${ahead}`);
  }
  const [user] = mounted;
  if (user === undefined || user.isNamesake) return;
  const why = `volume is in use by service ${user.service}. Remove that service or its mount first`;
  throw new ClusterError("ALREADY_EXISTS", `remove ${name}: ${why}`);
}

/** True for `docker rm --volumes` of a container whose anonymous volume a service has kept. */
export async function removesMountedVolume(
  parts: ProxyParts,
  { incoming, target, query, signal }: Exchange,
  engine: Upstream,
): Promise<boolean> {
  const isRemoval = incoming.method === "DELETE" && target.path.startsWith("/containers/");
  if (!isRemoval || !booleanOf(query, "v")) return false;
  const container = await inspect(engine, `${target.path}/json`, signal);
  // A container of `docker run` must not wait for the managers.
  if (!(TASK_LABEL in (container?.Config?.Labels ?? {}))) return false;
  const names = Object.values(anonymousVolumesIn(container?.Mounts));
  return (await sparedAmong(parts, names, signal)).length > 0;
}

interface Inspected {
  readonly Name?: string;
  readonly Driver?: string;
  readonly Options?: object | null;
  readonly Mounts?: unknown;
  readonly Config?: { readonly Labels?: object | null };
}

/** Returns undefined for what the engine lacks, so that it answers the removal itself. */
async function inspect(
  engine: Upstream,
  target: string,
  signal: AbortSignal,
): Promise<Inspected | undefined> {
  const { status, value } = await engine.json({ method: "GET", target, signal });
  if (status >= 500)
    throw new ClusterError("UNAVAILABLE", `the engine answers ${status} for ${target}`);
  return status === 200 ? Object(value) : undefined;
}
