/** Reads which Docker API a service's tasks get, and recognizes the usual paths of its sockets. */
import { ClusterError } from "../../util/errors.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { labelOf } from "./label-values.ts";
import { type Label, oneOf, withSynonyms } from "./service-labels.ts";

/** "full" is skepd's own API, and "monitor" is its lists, events, stats and logs. */
export type ApiAccess = "read" | "monitor" | "full" | "engine";

/**
 * With the value `monitor`, a service without `skep.api` gets that API. `skep up` sets it for a
 * socket with `:ro`.
 */
export const API_DEFAULT_LABEL = "io.skep.api-default";

export const API_LABEL: Label<ApiAccess> = {
  name: "skep.api",
  ...withSynonyms(oneOf("read", "monitor", "full", "engine"), { readonly: "read", ro: "read" }),
  about:
    "The tasks get this API at [`/var/run/docker.sock`](../guides/host-access.md#the-docker-socket).",
};

/** Programs look for the Docker API there. */
export const DOCKER_SOCKET = "/var/run/docker.sock";
export const PODMAN_SOCKET = "/run/podman/podman.sock";
export const SKEPD_SOCKET = "/run/skep/skep.sock";
export const USUAL_SOCKETS: readonly string[] = [DOCKER_SOCKET, PODMAN_SOCKET, SKEPD_SOCKET];

export function apiAccessOf(spec: ServiceSpec): ApiAccess {
  // Managers refuse the label in this place, but a stored spec may have it there.
  if (spec.TaskTemplate?.ContainerSpec?.Labels?.[API_LABEL.name] === "read") return "read";
  const byDefault = spec.Labels?.[API_DEFAULT_LABEL] === "monitor" ? "monitor" : "full";
  return labelOf(spec, API_LABEL) ?? byDefault;
}

export function isBind({ Type = "bind", Source = "" }: Mount): boolean {
  return Type === "bind" && Source.startsWith("/");
}

/** The host's path that a mount shows: a bind's source, or the device of a local volume. */
export function hostPathOf(mount: Mount): string | undefined {
  const path = isBind(mount)
    ? mount.Source
    : mount.VolumeOptions?.DriverConfig?.Options?.["device"];
  return path?.startsWith("/") ? path : undefined;
}

/** Continues the name of a mount's field. */
export function exposesSocket(path: string, socket: string): string {
  return (
    `${JSON.stringify(path)} would show ${socket} to a task with ${API_LABEL.name}=read: ` +
    "expected a bind mount of the socket itself, or of a folder without it"
  );
}

export function readRefusal(method: string, path: string): ClusterError {
  return new ClusterError(
    "PERMISSION_DENIED",
    `${method} ${path.slice(0, 100)}: ${API_LABEL.name}=read allows only GET of /_ping, /version, ` +
      "/info, /services, /tasks, /nodes, /networks and /events. For containers and logs, " +
      `mount the socket and use the label ${API_LABEL.name}=monitor`,
  );
}
