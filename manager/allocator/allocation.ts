/**
 * The initial state of tasks and endpoints. A task that needs no addresses and no dynamic port
 * starts as PENDING, which saves a commit; others wait for the allocator as NEW.
 */
import { cached } from "../../shared/cached.ts";
import { isHostImage } from "../../shared/domain/host-image.ts";
import type { Endpoint, Port, Service } from "../../shared/domain/objects.ts";
import { portKey } from "../../shared/domain/published-ports.ts";
import { DEFAULTS, type EndpointSpec, type ServiceSpec } from "../../shared/domain/spec.ts";
import { needsAllocation } from "./needs.ts";

export const PENDING_MESSAGE = "pending task scheduling";
const NEW_MESSAGE = "created";

export interface TaskAllocation {
  readonly state: "new" | "pending";
  readonly message: string;
  readonly endpointPorts: readonly Port[];
}

/** Above this, the ports of a service are not copied where they are not needed. */
const MANY_PORTS = 1_000;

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
  const chosen = new Map<string, Port[]>();
  for (const port of before?.ports ?? NONE) {
    if (port.publishMode !== "ingress" || port.publishedPort === 0) continue;
    cached(chosen, portKey(port.targetPort, port.protocol), () => []).push(port);
  }
  const { Ports = NONE, ...withoutPorts } = spec ?? {};
  return {
    // The API shows those of the service's spec then.
    spec: Ports.length > MANY_PORTS ? withoutPorts : (spec ?? {}),
    ports: portsOf(spec).map((port) => keepPort(port, chosen)),
    // The allocator releases addresses on networks that the service has left.
    virtualIps: spec?.Mode === "dnsrr" ? NONE : (before?.virtualIps ?? NONE),
  };
}

/** The ports that a task gets. A container's node needs only those of host mode. */
export function portsForTask(
  { TaskTemplate }: ServiceSpec,
  ports: readonly Port[],
): readonly Port[] {
  if (ports.length <= MANY_PORTS || isHostImage(TaskTemplate?.ContainerSpec?.Image)) return ports;
  return ports.filter(({ publishMode }) => publishMode === "host");
}

/** @param chosen earlier ports by their target */
function keepPort(port: Port, chosen: ReadonlyMap<string, Port[]>): Port {
  if (port.publishMode !== "ingress" || port.publishedPort !== 0) return port;
  const kept = chosen.get(portKey(port.targetPort, port.protocol))?.shift();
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
