/** Converts published ports. No port answers on more addresses than the file gives it. */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { statedAddresses } from "../../../shared/domain/network/limited-ports.ts";
import { entryOf, mappingOf } from "../../../shared/domain/network/port-bindings.ts";
import type { EndpointSpec, ServiceSpec } from "../../../shared/domain/spec.ts";
import type { Port, Project } from "../read/model.ts";
import { networkKeysOf, PORTS_ADDRESS_OPTION } from "./networks.ts";
import { defined, listLabel, type Part, type ServiceScope, someOf } from "./scope.ts";

type PortConfig = Required<Omit<NonNullable<EndpointSpec["Ports"]>[number], "Name">>;

interface Published {
  readonly port: PortConfig;
  /** Undefined for all of a node's addresses. */
  readonly address: string | undefined;
}

export function portsOf(scope: ServiceScope): Part {
  const { service, stored } = scope;
  const published = reachablePorts(scope).map((port, at) => publishedOf(scope, port, at));
  const byPort = Map.groupBy(published, ({ port }) => keyOf(port));
  // Versions of Docker's CLI sort ports differently, and another order would replace the tasks.
  const order = (stored?.EndpointSpec?.Ports ?? []).map(keyOf);
  const groups = [...byPort]
    .toSorted(([a], [b]) => order.indexOf(a) - order.indexOf(b))
    .map(([, group]) => group);
  const ports = groups
    .flatMap((group) => group.slice(0, 1))
    .map(({ port: { PublishedPort, ...port } }) => ({
      ...port,
      ...(PublishedPort > 0 && { PublishedPort }),
    }));
  const EndpointSpec = defined<EndpointSpec>({
    Mode: service.deploy?.endpoint_mode?.toLowerCase() as EndpointSpec["Mode"],
    Ports: someOf(ports),
  });
  return {
    service: { EndpointSpec: EndpointSpec ?? {} },
    labels: listLabel(
      LABELS.publishBind.name,
      [...byPort.values()].flatMap((group) => bindsOf(group, stored)),
    ),
  };
}

/** Compose publishes nothing from a container that has no network with a way out. */
function reachablePorts({ project, service, stored, say }: ServiceScope): readonly Port[] {
  const { ports = [], network_mode: mode } = service;
  const networks = networkKeysOf(service);
  if (ports.length === 0 || networks.some((key) => !project.networks?.[key]?.internal))
    return ports;
  if (networks.length === 0) {
    say("no-effect", ["ports"], `with network_mode: ${mode}, nothing is published`);
    return [];
  }
  // Swarm does publish them, and the service's clients may rely on that.
  if (someOf(stored?.EndpointSpec?.Ports) !== undefined) return ports;
  const instead = "Add a network that is not internal to open them";
  say("notice", ["ports"], `as under Compose, they stay closed on internal networks. ${instead}`);
  return [];
}

function keyOf({
  PublishedPort = 0,
  TargetPort,
  Protocol = "tcp",
  PublishMode = "ingress",
}: Partial<PortConfig>): string {
  return `${PublishedPort}:${TargetPort}/${Protocol}/${PublishMode}`;
}

function publishedOf(scope: ServiceScope, port: Port, at: number): Published {
  const { project, service } = scope;
  const options = networkKeysOf(service).map((key) => project.networks?.[key]?.driver_opts);
  return {
    port: {
      Protocol: (port.protocol?.toLowerCase() ?? "tcp") as PortConfig["Protocol"],
      TargetPort: port.target,
      PublishedPort: numberFor(scope, port, at),
      PublishMode: (port.mode ?? "ingress") as PortConfig["PublishMode"],
    },
    address: port.host_ip || options.map((one) => one?.[PORTS_ADDRESS_OPTION]).find(Boolean),
  };
}

/** Of a range, Compose takes a port that is free. All nodes need the same one. */
function numberFor({ project, say }: ServiceScope, port: Port, at: number): number {
  const [first, last] = rangeOf(port);
  if (first === last) return first;
  const chosen = chooseFromRanges(project).get(port);
  const path = ["ports", at];
  if (chosen === undefined)
    say("refused", path, `${port.published}: the file uses each of these ports already`);
  else say("notice", path, `${port.published}: all replicas answer on port ${chosen}`);
  return chosen ?? first;
}

function rangeOf({ published = "" }: Port): readonly [first: number, last: number] {
  const [first = 0, last = first] = String(published).split("-").map(Number);
  return [first, last];
}

function chooseFromRanges({ services = {} }: Project): ReadonlyMap<Port, number> {
  const ports = Object.values(services).flatMap((service) => service.ports ?? []);
  const taken = new Set(ports.map(({ published, protocol }) => `${published}/${protocol}`));
  const chosen = new Map<Port, number>();
  for (const port of ports) {
    const [first, last] = rangeOf(port);
    for (let number = first; first < last && number <= last && !chosen.has(port); number++) {
      if (taken.has(`${number}/${port.protocol}`)) continue;
      taken.add(`${number}/${port.protocol}`);
      chosen.set(port, number);
    }
  }
  return chosen;
}

/**
 * Returns no entry for a port without an address. One that names all addresses of both families
 * needs none either if it is open already, and a new entry would replace a host-mode port's tasks.
 */
function bindsOf(group: readonly Published[], stored: ServiceSpec = {}): readonly string[] {
  const addresses = new Set(group.map(({ address }) => address));
  if (addresses.has(undefined)) return [];
  const isOpen = (port: PortConfig): boolean =>
    (stored.EndpointSpec?.Ports ?? []).some(
      (one) => keyOf(one) === keyOf(port) && statedAddresses(stored, one) === undefined,
    );
  const namesAll = addresses.has("0.0.0.0") && addresses.has("::");
  return group.flatMap(({ address = "", port }) =>
    namesAll && isOpen(port) ? [] : entryOf(address, mappingOf(port)),
  );
}
