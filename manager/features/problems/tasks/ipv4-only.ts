/**
 * Tells of published ports that refuse IPv6 clients, because their server listens only on IPv4.
 * Docker's proxy translates between the families, and the routing mesh does not.
 */

import { labelOf } from "../../../../shared/domain/labels/label-values.ts";
import { ADDRESS_LABEL } from "../../../../shared/domain/network/labels.ts";
import { boundAddresses } from "../../../../shared/domain/network/port-bindings.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { portOf } from "../../../../shared/domain/specs/published-ports.ts";
import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import type { Ipv4Only } from "../../../../shared/features/problems/ports-topic.ts";
import { IPV4_ONLY_TOPIC } from "../../../../shared/features/problems/ports-topic.ts";
import { formatIp } from "../../../../shared/util/ip.ts";
import { ownedBy, type Scene, serviceSubject } from "../../../checks/finding.ts";
import { type NodeReports, nodeReports, taskReportsIn } from "../../../checks/node-reports.ts";
import { namesOf } from "../../../checks/wording.ts";

export const IPV4_ONLY: NodeReports<Ipv4Only> = nodeReports(IPV4_ONLY_TOPIC);

/** @notice ipv4-only A published port refuses IPv6 clients, as its server listens on 0.0.0.0. */
export function ipv4OnlyNotices(scene: Scene): readonly Notice[] {
  const byService = Map.groupBy(taskReportsIn(scene, IPV4_ONLY), ({ task }) => task.serviceId);
  return [...byService].flatMap(([id, reports]) => {
    const service = scene.tx.get("service", id);
    const reported = new Set(reports.flatMap((report) => report.ports));
    const ports = [...ipv6PortsIn(service?.spec ?? {})].filter((port) => reported.has(port));
    if (service === undefined || ports.length === 0) return [];
    const subject = serviceSubject(service);
    return {
      kind: "ipv4-only",
      text: `${subject.name} refuses IPv6 clients, because it listens only on 0.0.0.0 at port ${namesOf(ports.map(String))}. To serve them, make it listen on [::].`,
      services: [subject],
      nodes: [],
      ...ownedBy([service.owner]),
    };
  });
}

/** Returns the targets of the TCP ports that the routing mesh offers to other machines over IPv6. */
function ipv6PortsIn(spec: ServiceSpec): ReadonlySet<number> {
  const only = labelOf(spec, ADDRESS_LABEL);
  const usual = only === undefined || only.bits === 0n ? "::" : formatIp(only);
  const isOffered = (address: string): boolean => address.includes(":") && address !== "::1";
  const ports = (spec.EndpointSpec?.Ports ?? [])
    .filter((port) => (boundAddresses(spec, port) ?? [usual]).some(isOffered))
    .map(portOf)
    .filter(({ protocol, publishMode }) => protocol === "tcp" && publishMode !== "host");
  return new Set(ports.map(({ targetPort }) => targetPort));
}
