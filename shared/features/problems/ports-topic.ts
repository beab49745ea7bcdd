/** The topics between manager/features/problems and agent/features/problems/port-check. They have no orders. */
import { parseBindAddress } from "../../domain/network/bind-address.ts";
import type { Port } from "../../domain/objects.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { portOf } from "../../domain/specs/published-ports.ts";
import type { Topic } from "../../domain/topic.ts";
import { conform, integer, list, object, refuse, string } from "../../util/document.ts";

/**
 * A node has one report, with the task's id as its key, for each running task that listens for
 * everyone on none of its published TCP ports.
 */
export interface ClosedPorts {
  /** Where the task listens on those ports instead. Absent until the node has looked. */
  readonly addresses?: readonly string[];
}

export const MAX_ADDRESSES = 16;
const REPORT = object({ addresses: list(string) });

export const CLOSED_PORTS_TOPIC: Topic<object, ClosedPorts> = {
  name: "closed-ports",
  maxReports: 1_000,
  parseReport(document) {
    const { addresses } = conform(document, REPORT, "");
    if (addresses === undefined) return {};
    if (addresses.length > MAX_ADDRESSES || !addresses.every((one) => parseBindAddress(one)))
      refuse("addresses", `expected at most ${MAX_ADDRESSES} IP addresses`);
    return { addresses };
  },
};

/** A node with IPv6 reports, by task, the published TCP ports' targets that take only IPv4. */
export interface Ipv4Only {
  readonly ports: readonly number[];
}

export const MAX_PORTS = 16;
const PORTS_REPORT = object({ ports: list(integer(1, 65_535, "a port")) });

export const IPV4_ONLY_TOPIC: Topic<object, Ipv4Only> = {
  name: "ipv4-only",
  maxReports: 1_000,
  parseReport(document) {
    const { ports = [] } = conform(document, PORTS_REPORT, "");
    if (ports.length > MAX_PORTS) refuse("ports", `expected at most ${MAX_PORTS} ports`);
    return { ports };
  },
};

export function tcpPortsIn(spec: ServiceSpec): readonly Port[] {
  return (spec.EndpointSpec?.Ports ?? []).map(portOf).filter(({ protocol }) => protocol === "tcp");
}
