/**
 * Matches attachments with the engine's containers by address. Nothing is stored, so an agent that
 * restarts finds the same matches.
 */

import { isEngineNetworkOf } from "../../shared/domain/network/engine-names.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { type IpNumber, parseIp, sameIp } from "../../shared/util/ip.ts";
import type { NetworkMember } from "../network/model.ts";

export interface EngineEndpoint {
  readonly EndpointID?: string;
  readonly IPAddress?: string;
  readonly GlobalIPv6Address?: string;
  /** Docker keeps these addresses while the container is stopped. */
  readonly IPAMConfig?: {
    readonly IPv4Address?: string;
    readonly IPv6Address?: string;
  } | null;
}

export interface ListedContainer {
  readonly Id: string;
  readonly Names?: readonly string[] | null;
  readonly State?: string;
  readonly NetworkSettings?: {
    readonly Networks?: Readonly<Record<string, EngineEndpoint | null>> | null;
  };
}

export interface Match {
  readonly taskId: TaskId;
  readonly container: ListedContainer | undefined;
  /** True if a stopped container may have the address. Podman doesn't report those addresses. */
  readonly possible: boolean;
}

export function matchAttachments(
  members: readonly NetworkMember[],
  containers: readonly ListedContainer[],
): readonly Match[] {
  return members.map((member) => ({
    taskId: member.taskId,
    container: containers.find((container) => holds(container, member)),
    possible: containers.some(
      (container) =>
        container.State !== "running" &&
        endpointsOn(container, member).some((endpoint) => addressesOf(endpoint).length === 0),
    ),
  }));
}

function endpointsOn(
  { NetworkSettings: settings }: ListedContainer,
  { networkId }: NetworkMember,
): readonly EngineEndpoint[] {
  return Object.entries(settings?.Networks ?? {}).flatMap(([name, endpoint]) =>
    endpoint !== null && isEngineNetworkOf(name, networkId) ? [endpoint] : [],
  );
}

function addressesOf(endpoint: EngineEndpoint): readonly IpNumber[] {
  const { IPAddress, GlobalIPv6Address, IPAMConfig } = endpoint;
  const texts = [IPAddress, GlobalIPv6Address, IPAMConfig?.IPv4Address, IPAMConfig?.IPv6Address];
  return texts.flatMap((text) => parseIp(text ?? "") ?? []);
}

function holds(container: ListedContainer, member: NetworkMember): boolean {
  const known = endpointsOn(container, member).flatMap(addressesOf);
  return member.addresses.some((cidr) => {
    const own = parseIp(cidr.split("/")[0] ?? "");
    return own !== undefined && known.some((one) => sameIp(one, own));
  });
}
