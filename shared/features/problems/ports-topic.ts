/** The topic between manager/features/problems and agent/features/problems/port-check. It has no orders. */
import { parseBindAddress } from "../../domain/network/bind-address.ts";
import type { Port } from "../../domain/objects.ts";
import type { ServiceSpec } from "../../domain/spec.ts";
import { portOf } from "../../domain/specs/published-ports.ts";
import type { Topic } from "../../domain/topic.ts";
import { conform, list, object, refuse, string } from "../../util/document.ts";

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

export function tcpPortsIn(spec: ServiceSpec): readonly Port[] {
  return (spec.EndpointSpec?.Ports ?? []).map(portOf).filter(({ protocol }) => protocol === "tcp");
}
