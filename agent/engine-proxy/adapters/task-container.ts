/** Limits a manager's connection to one container, whatever its requests name. */
import { splitTarget } from "../../../shared/domain/api/docker-api.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { containerCallOf, pathAtEngine } from "../../engine/container-calls.ts";
import { type ChooseApi, engineOf, type ProxyParts } from "./exchange.ts";

export function narrowTo(containerId: string): ChooseApi {
  return async (incoming, whole) => {
    const url = incoming.url ?? "/";
    const { path, query } = splitTarget(url);
    const call = containerCallOf(path);
    if (call === undefined) {
      throw new ClusterError("PERMISSION_DENIED", `${path}: expected a call on a task's container`);
    }
    if (call.kind === "exec") await requireOwnExec(whole.parts, call.id, containerId);
    const version = url.slice(0, url.length - path.length - query.length);
    incoming.url = `${version}${pathAtEngine(path, call, containerId)}${query}`;
    return whole;
  };
}

async function requireOwnExec(parts: ProxyParts, id: string, containerId: string): Promise<void> {
  const { engine } = await engineOf(parts);
  const target = `/exec/${encodeURIComponent(id)}/json`;
  const { status, value } = await engine.json({ method: "GET", target, signal: parts.closed });
  const { ContainerID: owner } = Object(value) as { readonly ContainerID?: unknown };
  if (status !== 200 || owner !== containerId) {
    throw new ClusterError("NOT_FOUND", `No such exec instance: ${id}`);
  }
}
