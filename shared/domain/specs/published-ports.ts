/** Lists a service's published ports as PORT/PROTOCOL. */
import type { Port, Service } from "../objects.ts";
import { DEFAULTS, type EndpointSpec } from "../spec.ts";

/** A quarter of all ports by TCP and UDP, and some more. */
export const MAX_PORTS = 36_000;

export type PortConfig = NonNullable<EndpointSpec["Ports"]>[number];

export function portOf(port: PortConfig): Port {
  return {
    name: port.Name ?? "",
    protocol: port.Protocol ?? DEFAULTS.port.Protocol,
    targetPort: port.TargetPort ?? 0,
    publishedPort: port.PublishedPort ?? 0,
    publishMode: port.PublishMode ?? DEFAULTS.port.PublishMode,
  };
}

export function portKey(port: number, protocol: string): string {
  return `${port}/${protocol}`;
}

const NONE: readonly never[] = [];

/** Includes ports that nodes chose, which the mesh can't use. */
export function publishedPorts({
  spec,
  endpoint,
}: Pick<Service, "spec" | "endpoint">): readonly string[] {
  const specified = spec.EndpointSpec?.Ports ?? NONE;
  const chosen = endpoint?.ports ?? NONE;
  if (specified.length + chosen.length === 0) return NONE;
  const keys = new Set<string>();
  for (const { PublishedPort = 0, Protocol = "tcp" } of specified) {
    if (PublishedPort !== 0) keys.add(portKey(PublishedPort, Protocol));
  }
  for (const { publishedPort, protocol } of chosen) {
    if (publishedPort !== 0) keys.add(portKey(publishedPort, protocol));
  }
  return [...keys];
}
