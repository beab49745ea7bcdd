/** Works out what a user asked for when they created a network of the Swarm. */

import type { ApiNetwork } from "../../../../shared/domain/api/api-types.ts";
import { DEFAULT_DATA_PATH } from "../../../../shared/domain/network/beside-swarm.ts";
import { lostBarrierText } from "../../../../shared/domain/network/bridge-barriers.ts";
import { SWARM_SUBNETS_LABEL } from "../../../../shared/domain/network/swarm-subnets.ts";
import type { NetworkSpec } from "../../../../shared/domain/spec.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { contains, parseCidr } from "../../../../shared/util/ip.ts";
import type { SwarmSnapshot } from "./snapshot.ts";

/** The Swarm writes the network's number among its options. */
const VNI_OPTION = "com.docker.network.driver.overlay.vxlanid_list";
const DEFAULT_SUBNET_SIZE = 24;

export function poolsOf({ cluster }: SwarmSnapshot): readonly string[] {
  return cluster.DefaultAddrPool?.length ? cluster.DefaultAddrPool : DEFAULT_DATA_PATH.pools;
}

/** Addresses on a macvlan or ipvlan are those of a real network, which nobody can choose anew. */
export function isPhysical({ Driver }: ApiNetwork): boolean {
  return Driver === "macvlan" || Driver === "ipvlan";
}

/**
 * An engine gives a subnet to one network only, so Skep's network can't have the Swarm's subnet.
 * @param Subnet the user's choice. Without it, Skep takes one from its pool
 */
export function networkSpecOf(network: ApiNetwork, Subnet: string | undefined): NetworkSpec {
  const { Name, Labels = {}, Driver = "overlay", Options: all = {}, ConfigFrom } = network;
  // The Swarm's overlay has ignored a bridge's barrier, which Skep would refuse.
  const isIgnored = (name: string, value: string): boolean =>
    Driver === "overlay" && lostBarrierText(name, value, network.Internal) !== undefined;
  const Options = Object.fromEntries(
    Object.entries(all).filter(([name, value]) => name !== VNI_OPTION && !isIgnored(name, value)),
  );
  const kept = isPhysical(network) ? (network.IPAM?.Config ?? []) : [];
  const Config = Subnet === undefined ? kept : [{ Subnet }];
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
function fixedSubnetsOf(swarm: SwarmSnapshot, network: ApiNetwork): readonly string[] {
  const seen = [...swarm.tasks, ...swarm.attachments]
    .flatMap(({ NetworksAttachments = [] }) => NetworksAttachments)
    .find(({ Network }) => Network.ID === network.Id)?.Network.Spec;
  if (seen !== undefined) return subnetsOf({ IPAM: { Config: seen.IPAMOptions?.Configs ?? [] } });
  const pools = poolsOf(swarm).flatMap((pool) => parseCidr(pool) ?? []);
  const size = swarm.cluster.SubnetSize || DEFAULT_SUBNET_SIZE;
  return subnetsOf(network).filter((text) => {
    const subnet = parseCidr(text);
    return subnet?.prefix !== size || !pools.some((pool) => contains(pool, subnet));
  });
}

/** Notes the subnets that the network gives up, so that a file that names them still deploys. */
export function withSwarmSubnets(
  swarm: SwarmSnapshot,
  network: ApiNetwork,
  spec: NetworkSpec,
): NetworkSpec {
  const lost = fixedSubnetsOf(swarm, network).filter((one) => !subnetsOf(spec).includes(one));
  if (lost.length === 0 || network.ConfigFrom?.Network) return spec;
  return { ...spec, Labels: { ...spec.Labels, [SWARM_SUBNETS_LABEL]: lost.join(",") } };
}

export function subnetsOf({ IPAM }: NetworkSpec): readonly string[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet || []);
}

/** Returns a remark's text if the network's user has chosen its addresses. */
export function subnetCaution(swarm: SwarmSnapshot, network: ApiNetwork): string | undefined {
  if (isPhysical(network) || network.ConfigFrom?.Network) {
    return (
      "keeps its addresses, which an engine gives to one network at a time. " +
      "Scale its services to 0 before their move, and up again in Skep"
    );
  }
  const fixed = fixedSubnetsOf(swarm, network).join(", ");
  if (fixed === "") return undefined;
  return (
    `can't keep its subnet ${fixed}, which the Swarm holds on the same engines. ` +
    "Change what names these addresses. To choose the new subnet and its size: " +
    `\`${sh`skep migrate import --subnet ${network.Name}=CIDR`}\``
  );
}
