/**
 * The initial state of tasks and endpoints. A task that needs no addresses and no dynamic port
 * starts as PENDING, which saves a commit; others wait for the allocator as NEW.
 */

import { isHostImage } from "../../shared/domain/images/host-image.ts";
import { boundAddresses } from "../../shared/domain/network/port-bindings.ts";
import type { Endpoint, Port, Service } from "../../shared/domain/objects.ts";
import type { EndpointSpec, ServiceSpec } from "../../shared/domain/spec.ts";
import { portKey, portOf } from "../../shared/domain/specs/published-ports.ts";
import { taskPortsOf } from "../../shared/features/sites/labels.ts";
import { cached } from "../../shared/util/cached.ts";
import { isSame } from "../../shared/util/is-same.ts";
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

type Stored = Pick<Service, "endpoint" | "spec">;

export function planAllocation(service: Stored): TaskAllocation {
  if (needsAllocation(service.spec)) {
    return { state: "new", message: NEW_MESSAGE, endpointPorts: NONE };
  }
  const endpoint = service.endpoint ?? endpointOf(service.spec.EndpointSpec);
  const endpointPorts = withOwnHostPorts(service.spec, endpoint.ports);
  return { state: "pending", message: PENDING_MESSAGE, endpointPorts };
}

/**
 * A service's endpoint under a new spec. Keeps earlier choices that still fit; the allocator fills
 * in the rest.
 */
export function endpointOf(spec: EndpointSpec | undefined, stored?: Stored): Endpoint {
  const ports = portsOf(spec);
  const chosen = reusablePorts(ports, stored ?? { spec: {} });
  const { Ports = NONE, ...withoutPorts } = spec ?? {};
  return {
    // The API shows those of the service's spec then.
    spec: Ports.length > MANY_PORTS ? withoutPorts : (spec ?? {}),
    ports: ports.map((port) => keepPort(port, chosen)),
    // The allocator releases addresses on networks that the service has left.
    virtualIps: spec?.Mode === "dnsrr" ? NONE : (stored?.endpoint?.virtualIps ?? NONE),
  };
}

/** The ports that a task gets. A container's node needs only those of host mode. */
export function portsForTask(spec: ServiceSpec, ofService: readonly Port[]): readonly Port[] {
  const ports = withOwnHostPorts(spec, ofService);
  const isProcess = isHostImage(spec.TaskTemplate?.ContainerSpec?.Image);
  if (isProcess) return withRoutePorts(spec, ports);
  return ports.length <= MANY_PORTS ? ports : ports.filter(isInHostMode);
}

/** A process has no address of its own, so its node chooses a port for each port of its routes. */
function withRoutePorts(spec: ServiceSpec, ports: readonly Port[]): readonly Port[] {
  const lacking = taskPortsOf(spec).filter(
    (port) => !ports.some(({ protocol, targetPort }) => protocol === "tcp" && targetPort === port),
  );
  if (lacking.length === 0) return ports;
  return [...ports, ...lacking.map((TargetPort) => portOf({ TargetPort }))];
}

const isInHostMode = ({ publishMode }: Port): boolean => publishMode === "host";

/**
 * A task of an earlier spec, as beside a canary, keeps that spec's host-mode ports. Its spec lacks
 * the addresses of a newer port, so its node would open that port to all.
 */
function withOwnHostPorts(spec: ServiceSpec, ofService: readonly Port[]): readonly Port[] {
  const listed = spec.EndpointSpec?.Ports ?? NONE;
  const own = listed.filter(({ PublishMode }) => PublishMode === "host").map(portOf);
  if (isSame(own, ofService.filter(isInHostMode))) return ofService;
  return [...ofService.filter((port) => !isInHostMode(port)), ...own];
}

/** Lists, by their target, the earlier ports whose numbers a port without a number may keep. */
function reusablePorts(wanted: readonly Port[], { spec, endpoint }: Stored): Map<string, Port[]> {
  const named = new Set(
    wanted.map(({ publishedPort, protocol }) => portKey(publishedPort, protocol)),
  );
  const byTarget = new Map<string, Port[]>();
  for (const [at, port] of (endpoint?.ports ?? NONE).entries()) {
    const { publishMode, publishedPort, targetPort, protocol } = port;
    if (publishMode !== "ingress" || publishedPort === 0) continue;
    if (named.has(portKey(publishedPort, protocol))) continue;
    // Another service may have the number of a bound port at another address.
    const given = spec.EndpointSpec?.Ports?.[at];
    if (given?.PublishedPort && boundAddresses(spec, given) !== undefined) continue;
    cached(byTarget, portKey(targetPort, protocol), () => []).push(port);
  }
  return byTarget;
}

/** @param chosen earlier ports by their target */
function keepPort(port: Port, chosen: ReadonlyMap<string, Port[]>): Port {
  if (port.publishMode !== "ingress" || port.publishedPort !== 0) return port;
  const kept = chosen.get(portKey(port.targetPort, port.protocol))?.shift();
  return kept === undefined ? port : { ...port, publishedPort: kept.publishedPort };
}

export function portsOf(spec: EndpointSpec | undefined): readonly Port[] {
  return (spec?.Ports ?? []).map(portOf);
}
