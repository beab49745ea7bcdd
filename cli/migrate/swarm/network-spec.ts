/** Works out what a user asked for when they created a network of the Swarm. */
import type { IpamPool, NetworkSpec } from "../../../shared/domain/spec.ts";
import { contains, parseCidr } from "../../../shared/ip.ts";
import { DEFAULT_DATA_PATH } from "../../../shared/network/beside-swarm.ts";
import type { SwarmNetwork, SwarmSnapshot } from "./snapshot.ts";

/** The Swarm writes the network's number among its options. */
const VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";
const DEFAULT_SUBNET_SIZE = 24;

export function poolsOf({ cluster }: SwarmSnapshot): readonly string[] {
  return cluster.DefaultAddrPool?.length ? cluster.DefaultAddrPool : DEFAULT_DATA_PATH.pools;
}

export function networkSpecOf(swarm: SwarmSnapshot, network: SwarmNetwork): NetworkSpec {
  const { Name, Labels = {}, Driver = "overlay", Options: all = {}, ConfigFrom } = network;
  const { [VNI_OPTION]: _, ...Options } = all;
  const Config = fixedPoolsOf(swarm, network);
  return {
    Name,
    Labels,
    Driver,
    Scope: "swarm",
    Options,
    Internal: network.Internal === true,
    Attachable: network.Attachable === true,
    EnableIPv6: network.EnableIPv6 === true,
    ...(ConfigFrom?.Network && { ConfigFrom }),
    ...(Config.length > 0 && { IPAM: { Config } }),
  };
}

/**
 * The API shows a network's subnets whoever chose them. Only a task tells the network's own spec.
 * Without a task, a subnet that the Swarm could not have chosen counts as the user's.
 */
export function fixedPoolsOf(swarm: SwarmSnapshot, network: SwarmNetwork): readonly IpamPool[] {
  const seen = [...swarm.tasks, ...swarm.attachments]
    .flatMap(({ NetworksAttachments = [] }) => NetworksAttachments)
    .find(({ Network }) => Network.ID === network.Id)?.Network.Spec;
  const shown = network.IPAM?.Config ?? [];
  if (seen !== undefined) {
    return (seen.IPAMOptions?.Configs ?? []).flatMap(({ Subnet, Range, Gateway }) =>
      Subnet ? { Subnet, ...(Range && { IPRange: Range }), ...(Gateway && { Gateway }) } : [],
    );
  }
  const pools = poolsOf(swarm).flatMap((pool) => parseCidr(pool) ?? []);
  const isFromPool = ({ Subnet = "", IPRange }: IpamPool): boolean => {
    const subnet = parseCidr(Subnet);
    if (IPRange || subnet?.prefix !== (swarm.cluster.SubnetSize || DEFAULT_SUBNET_SIZE))
      return false;
    return pools.some((pool) => contains(pool, subnet));
  };
  return shown.every(isFromPool) ? [] : shown.map(({ Gateway: _, ...pool }) => pool);
}
