/**
 * The initial state of tasks and endpoints. A task that needs no addresses and no dynamic port
 * starts as PENDING, which saves a commit; others wait for the allocator as NEW.
 */
import type { Endpoint, Port, Service } from "../../shared/domain/objects.ts";
import { DEFAULTS, type EndpointSpec } from "../../shared/domain/spec.ts";
import { needsAllocation } from "./needs.ts";

export const PENDING_MESSAGE = "pending task scheduling";
const NEW_MESSAGE = "created";

export interface TaskAllocation {
  readonly state: "new" | "pending";
  readonly message: string;
  readonly endpointPorts: readonly Port[];
}

const NONE: readonly never[] = Object.freeze([]);

export function planAllocation(service: Pick<Service, "endpoint" | "spec">): TaskAllocation {
  if (needsAllocation(service.spec)) {
    return { state: "new", message: NEW_MESSAGE, endpointPorts: NONE };
  }
  const endpoint = service.endpoint ?? endpointOf(service.spec.EndpointSpec, undefined);
  return { state: "pending", message: PENDING_MESSAGE, endpointPorts: endpoint.ports };
}

/**
 * A service's endpoint under a new spec. Keeps earlier choices that still fit; the allocator fills
 * in the rest.
 */
export function endpointOf(spec: EndpointSpec | undefined, before: Endpoint | undefined): Endpoint {
  const chosen = [...(before?.ports ?? [])];
  return {
    spec: spec ?? {},
    ports: portsOf(spec).map((port) => keepPort(port, chosen)),
    // The allocator releases addresses on networks that the service has left.
    virtualIps: spec?.Mode === "dnsrr" ? NONE : (before?.virtualIps ?? NONE),
  };
}

function keepPort(port: Port, chosen: Port[]): Port {
  if (port.publishMode !== "ingress" || port.publishedPort !== 0) return port;
  const at = chosen.findIndex(
    (other) =>
      other.publishMode === "ingress" &&
      other.protocol === port.protocol &&
      other.targetPort === port.targetPort &&
      other.publishedPort !== 0,
  );
  const [kept] = at < 0 ? [] : chosen.splice(at, 1);
  return kept === undefined ? port : { ...port, publishedPort: kept.publishedPort };
}

export function portsOf(spec: EndpointSpec | undefined): readonly Port[] {
  return (spec?.Ports ?? []).map((port) => ({
    name: port.Name ?? "",
    protocol: port.Protocol ?? DEFAULTS.port.Protocol,
    targetPort: port.TargetPort ?? 0,
    publishedPort: port.PublishedPort ?? 0,
    publishMode: port.PublishMode ?? DEFAULTS.port.PublishMode,
  }));
}
