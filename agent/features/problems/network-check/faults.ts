/** Turns what this node knows of its own networks into the results of the probe `network`. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import type { NetworkCause } from "../../../../shared/features/problems/network-causes.ts";
import type { AskedFact } from "../../../network/doctor/containers.ts";
import type { RouteView } from "../../../network/kernel/commands/links.ts";
import type { OverlayPlan } from "../../../network/kernel/overlay/plan-overlay.ts";
import type { NetworkDiagnosis } from "../../../network/network.ts";
import { type Link, misfitOf } from "../../../network/packet-sizes.ts";
import type { LocalTask } from "./local-tasks.ts";

export interface Fault {
  readonly cause: NetworkCause;
  readonly detail: string;
  /** The ids of the networks, services or tasks that the fault harms. */
  readonly about: readonly string[];
}

const remark = (detail: string): Fault => ({ cause: "remark", detail, about: [] });

/** Lists what the node was told to set up, and has not. */
export function setupFaults({
  failed = [],
  leftOut = [],
  closedPorts = [],
}: NetworkDiagnosis): readonly Fault[] {
  return [
    ...[...failed, ...leftOut].map(({ row, why, harmed, isSubnetTaken }): Fault => {
      const detail = `${row}: ${why}`;
      if (harmed === undefined) return remark(detail);
      return { cause: isSubnetTaken ? "subnet" : "not-applied", detail, about: [harmed] };
    }),
    ...closedPorts.map(({ port, reason }) =>
      remark(`published port ${port} is not open: ${reason}`),
    ),
  ];
}

/** A container keeps the MTU that it started with, while an overlay's follows the host's device. */
export function mtuFaults(
  overlays: readonly OverlayPlan[],
  tasks: readonly LocalTask[],
  link: Link | undefined,
): readonly Fault[] {
  const misfits = overlays.filter(hasPeers).flatMap((overlay) => {
    const misfit = link && misfitOf(overlay, link);
    return misfit === undefined ? [] : remark(`network ${overlay.name}: ${misfit}`);
  });
  const outdated = tasks
    .filter(({ overlay, mtu }) => hasPeers(overlay) && mtu > overlay.mtu)
    .map(
      ({ member, overlay, mtu }): Fault => ({
        cause: "task-mtu",
        detail: `tasks send packets of ${mtu} bytes, but network ${overlay.name} now carries ${overlay.mtu}`,
        about: [member.serviceId],
      }),
    );
  return [...misfits, ...outdated];
}

const hasPeers = ({ entries }: OverlayPlan): boolean => entries.origins.size > 0;

/**
 * Lists the devices whose packets the host must route: the tasks' bridges, and those that lead to
 * their clients. `net.ipv4.ip_forward` only sets each device's own switch.
 */
export function forwardingDevices(
  overlays: readonly OverlayPlan[],
  routes: readonly RouteView[],
): ReadonlyMap<string, readonly string[]> {
  const routed = overlays.filter(({ internal }) => !internal);
  const devices = new Map<string, readonly string[]>(
    routed.map(({ bridge, networkId }) => [bridge, [networkId]]),
  );
  const uplink = routes.find(({ dst }) => dst === "default")?.dev;
  if (uplink !== undefined && routed.length > 0)
    devices.set(
      uplink,
      routed.map(({ networkId }) => networkId),
    );
  return devices;
}

/** @param blocking foreign chains that drop forwarded packets by default */
export function answerFaults(
  { member }: LocalTask,
  answer: AskedFact,
  blocking: readonly string[],
): readonly Fault[] {
  const { network, name, unanswered, reachesHost, reachesPeer, reachesNeighbour } = answer;
  if (!reachesHost) return [];
  const about = [member.networkId];
  const faults: Fault[] = [];
  if (unanswered.length > 0) {
    faults.push({
      cause: "names",
      detail: `a task on network ${network} does not resolve ${name}`,
      about,
    });
  }
  const chains = blocking.join(" and ");
  if (reachesPeer === false || reachesNeighbour === false) {
    const whom = reachesPeer === false ? "another node" : "a task beside it";
    const suspicion = chains === "" ? "" : `; see ${chains}`;
    const detail = `a task on network ${network} does not reach ${whom}, although its host does${suspicion}`;
    faults.push({ cause: "firewall", detail, about });
  } else if (chains !== "" && reachesPeer === undefined && reachesNeighbour === undefined) {
    faults.push(remark(`${chains} must accept packets from and to the devices skb*`));
  }
  return faults;
}

const DETAILS_PER_RESULT = 2;

/**
 * Returns one result for each cause, however many networks or tasks have it.
 * @param unobserved says why the node has sent no packet, if it has not
 */
export function resultsOf(
  faults: readonly Fault[],
  unobserved?: string,
): ReadonlyMap<string, ProbeResult> {
  const results = new Map<string, ProbeResult>();
  if (faults.every(({ cause }) => cause === "remark")) {
    results.set(
      "overlays",
      unobserved === undefined ? { state: "ok" } : { state: "not-checked", detail: unobserved },
    );
  }
  for (const [cause, alike] of Map.groupBy(faults, (fault) => fault.cause)) {
    const details = [...new Set(alike.map(({ detail }) => detail))].sort();
    const more = details.length - DETAILS_PER_RESULT;
    const shown = [
      ...details.slice(0, DETAILS_PER_RESULT),
      ...(more > 0 ? [`and ${more} more`] : []),
    ];
    const about = [...new Set(alike.flatMap((fault) => fault.about))].sort();
    results.set(cause, { state: "failing", cause, detail: shown.join("; "), about });
  }
  return results;
}
