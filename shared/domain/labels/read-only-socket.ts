/** Decides when a read-only mount of the Docker socket is limited, and keeps that limit in later specs. */
import { plainPath } from "../../util/plain-path.ts";
import type { Mount, ServiceSpec } from "../spec.ts";
import { API_DEFAULT_LABEL, API_LABEL, apiAccessOf, isBind } from "./api-access.ts";

/** Only a node knows where its sockets are, so clients and managers go by the file's name. */
const SOCKET_NAME = /(?:docker|podman|skep)[^/]*\.sock$/;

function isSocketMount(mount: Mount): boolean {
  return isBind(mount) && SOCKET_NAME.test(plainPath(mount.Source ?? ""));
}

function socketMountsOf(spec: ServiceSpec): readonly Mount[] {
  return (spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).filter(isSocketMount);
}

export function mountsSocket(spec: ServiceSpec): boolean {
  return socketMountsOf(spec).length > 0;
}

function mountsWritable(spec: ServiceSpec): boolean {
  return socketMountsOf(spec).some(({ ReadOnly }) => ReadOnly !== true);
}

export function isSocketLimited(spec: ServiceSpec): boolean {
  return ["read", "monitor"].includes(apiAccessOf(spec));
}

/** True if the spec mounts the socket only with `:ro`, and names no API. */
export function asksOnlyToRead(spec: ServiceSpec): boolean {
  const isUnlabelled = spec.Labels?.[API_LABEL.name] === undefined;
  return isUnlabelled && mountsSocket(spec) && !mountsWritable(spec);
}

export function withMonitorSocket(spec: ServiceSpec): ServiceSpec {
  const { [API_LABEL.name]: _, ...others } = spec.Labels ?? {};
  return { ...spec, Labels: { ...others, [API_DEFAULT_LABEL]: "monitor" } };
}

/** For a client's spec. The limit ends only with a label, or with a mount that has lost its `:ro`. */
export function withKeptLimit(spec: ServiceSpec, stored: ServiceSpec | undefined): ServiceSpec {
  if (stored === undefined || !isSocketLimited(stored)) return spec;
  if (asksOnlyToRead(spec)) return withMonitorSocket(spec);
  const { [API_DEFAULT_LABEL]: mark, ...Labels } = spec.Labels ?? {};
  const becomesWritable = mountsWritable(spec) && !mountsWritable(stored);
  return mark !== undefined && becomesWritable ? { ...spec, Labels } : spec;
}
