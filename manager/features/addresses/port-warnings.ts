/** Warns where a published port answers at more or at fewer places than its user may expect. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { type BindAddress, isWildcard } from "../../../shared/domain/network/bind-address.ts";
import { ADDRESS_LABEL } from "../../../shared/domain/network/labels.ts";
import {
  type OpenPorts,
  openedPorts,
  unlimitedHostPorts,
} from "../../../shared/domain/network/limited-ports.ts";
import { BIND_LABEL, boundAddresses } from "../../../shared/domain/network/port-bindings.ts";
import { isWithin } from "../../../shared/domain/network/segments.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { PortConfig } from "../../../shared/domain/specs/published-ports.ts";
import { isLoopback } from "../../../shared/util/ip.ts";
import type { ReadTx } from "../../store/types.ts";

const MAX_LISTED = 3;

export function boundPortWarnings(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: ServiceSpec = {},
): readonly string[] {
  return [
    ...openWarnings(openedPorts(spec, stored), `without an entry in ${BIND_LABEL.name}`),
    ...openWarnings(
      unlimitedHostPorts(spec),
      `${ADDRESS_LABEL.name} does not limit host-mode ports. Without an entry in ${BIND_LABEL.name}`,
    ),
    ...closedOnNodes(tx, spec),
    ...unknownAddresses(tx, spec),
  ];
}

const portsOf = (spec: ServiceSpec): readonly PortConfig[] => spec.EndpointSpec?.Ports ?? [];

function listed(names: readonly string[]): string {
  const more = names.length - MAX_LISTED;
  return `${names.slice(0, MAX_LISTED).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
}

function openWarnings(ports: OpenPorts, why: string): readonly string[] {
  if (ports.length === 0) return [];
  return [`${why}, ${listed(ports.map(([mapping]) => mapping))} will answer on all addresses`];
}

function closedOnNodes(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  const isInMesh = (port: PortConfig): boolean =>
    port.PublishMode !== "host" && boundAddresses(spec, port) !== undefined;
  if (!portsOf(spec).some(isInMesh)) return [];
  const reasons = [...tx.all("node")].flatMap((node) => {
    const why = whyUnserved(node);
    return why === undefined ? [] : `${hostnameOf(node)} (it ${why})`;
  });
  if (reasons.length === 0) return [];
  return [`the ports of ${BIND_LABEL.name} stay closed on ${listed(reasons)}`];
}

function whyUnserved(node: Node): string | undefined {
  if (node.description === undefined) return undefined;
  return node.description.runtime === "process" ? "has no container engine" : undefined;
}

/** Nodes report only their IPv4 subnets, so the warning misses other addresses that none has. */
function unknownAddresses(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  const addresses = new Set([...(labelOf(spec, BIND_LABEL)?.values() ?? [])].flat());
  if (addresses.size === 0) return [];
  const subnets = [...tx.all("node")].flatMap(({ description }) => description?.hostNetworks ?? []);
  const mayExist = (address: BindAddress): boolean =>
    isWildcard(address) ||
    isLoopback(address) ||
    address.includes(":") ||
    subnets.some((subnet) => isWithin({ subnet }, address));
  const unknown = [...addresses].filter((address) => !mayExist(address));
  if (subnets.length === 0 || unknown.length === 0) return [];
  return [`no node has ${listed(unknown)}, so nothing answers there until a node does`];
}
