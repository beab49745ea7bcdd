/** Lists this node's tasks that should be reachable, and whom each of them should reach. */
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { InForce } from "../../../network/kernel/container/container-plane-driver.ts";
import type { OverlayPlan } from "../../../network/kernel/overlay/plan-overlay.ts";
import { isIpv6 } from "../../../network/kernel/topology.ts";
import type { NetworkMember, NetworkModel } from "../../../network/model.ts";
import type { TaskProcess } from "../../../network/network.ts";
import { probedPeers } from "./plan-paths.ts";

/** A service's ready task on one of its networks. */
export interface LocalTask {
  readonly member: NetworkMember;
  readonly overlay: OverlayPlan;
  readonly pid: number;
  /** A container's table answers probes over IPv4 alone. */
  readonly address: string;
  readonly mtu: number;
}

export function localTasks(
  model: NetworkModel,
  { overlays, placesOf }: InForce,
  containers: readonly TaskProcess[],
): readonly LocalTask[] {
  return containers.flatMap(({ taskId, pid, mtus }) =>
    [...model.membersOf(taskId)].flatMap((member) => {
      const place = placesOf.get(taskId)?.find(({ id }) => id === member.id);
      const overlay = overlays.find(({ id }) => id === place?.overlayId);
      const address = member.addresses.find((candidate) => !isIpv6(candidate));
      if (!member.ready || member.serviceId === "" || !overlay || !address) return [];
      return { member, overlay, pid, address, mtu: mtus.get(address) ?? 0 };
    }),
  );
}

/** On the ingress network, only the edges may know a task that publishes no port. */
export function peersOf(model: NetworkModel, { member, overlay }: LocalTask): readonly NodeId[] {
  const service = member.serviceId === "" ? undefined : model.service(member.serviceId);
  const isKnownToAll =
    !overlay.ingress || service?.ports.some(({ publishMode }) => publishMode === "ingress");
  return probedPeers(model, [overlay]).filter((id) => isKnownToAll || model.peer(id)?.edge);
}

/** The ingress network keeps its tasks apart. */
export function tasksBeside(
  { overlay, pid }: LocalTask,
  tasks: readonly LocalTask[],
): readonly LocalTask[] {
  return overlay.ingress
    ? []
    : tasks.filter((other) => other.overlay.id === overlay.id && other.pid !== pid);
}
