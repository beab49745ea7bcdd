/** Works out the ports and addresses of the Docker Swarm that an engine is in. */

import { DEFAULT_DATA_PATH, type DockerSwarm } from "../../shared/domain/network/beside-swarm.ts";
import { formatCidr, networkOf, parseCidr } from "../../shared/util/ip.ts";

/** `Swarm` of the engine's GET /info. */
export interface SwarmInfo {
  readonly LocalNodeState?: string;
  readonly RemoteManagers?: readonly { readonly Addr?: string }[] | null;
  /** Only a manager with a leader has it. */
  readonly Cluster?: {
    readonly DataPathPort?: number;
    readonly DefaultAddrPool?: readonly string[] | null;
  } | null;
}

export interface EngineNetwork {
  readonly Id: string;
  readonly Driver?: string;
  readonly Ingress?: boolean;
  readonly IPAM?: { readonly Config?: readonly { readonly Subnet?: string }[] | null } | null;
}

export interface SwarmFacts extends Pick<DockerSwarm, "hostPorts" | "hostSubnets"> {
  readonly info: SwarmInfo;
  readonly networks: readonly EngineNetwork[];
  /** The port of one of the Swarm's VXLAN devices, if the machine has any. */
  readonly vxlanPort: number | undefined;
}

const DEFAULT_CONTROL_PORT = 2377;
/** Swarm fills its pool from the bottom, where the ingress network lies. This holds 256 networks. */
const GUESSED_POOL_PREFIX = 16;

export function isInSwarm({ LocalNodeState = "" }: SwarmInfo): boolean {
  return ["active", "pending", "locked"].includes(LocalNodeState);
}

export function isOverlay({ Driver }: EngineNetwork): boolean {
  return Driver === "overlay";
}

/** Assumes Swarm's defaults for what neither the engine nor the machine tells. */
export function dockerSwarmOf(facts: SwarmFacts): DockerSwarm {
  const { info, networks, vxlanPort, hostPorts, hostSubnets } = facts;
  const ports = (info.RemoteManagers ?? []).flatMap(
    ({ Addr = "" }) => Number(/:(\d+)$/.exec(Addr)?.[1]) || [],
  );
  const overlays = networks.filter(isOverlay);
  return {
    controlPorts: ports.length > 0 ? [...new Set(ports)] : [DEFAULT_CONTROL_PORT],
    dataPathPort: info.Cluster?.DataPathPort || (vxlanPort ?? DEFAULT_DATA_PATH.port),
    subnets: [...poolsOf(info, overlays), ...overlays.flatMap(subnetsOf)],
    hostPorts,
    hostSubnets: [...hostSubnets, ...networks.flatMap(subnetsOf)],
  };
}

function poolsOf({ Cluster }: SwarmInfo, overlays: readonly EngineNetwork[]): readonly string[] {
  if (Cluster?.DefaultAddrPool?.length) return Cluster.DefaultAddrPool;
  const ingress = overlays.filter(({ Ingress }) => Ingress === true).flatMap(subnetsOf);
  const guessed = ingress
    .flatMap((subnet) => parseCidr(subnet) ?? [])
    .filter(({ width }) => width === 32)
    .map((subnet) => formatCidr(networkOf({ ...subnet, prefix: GUESSED_POOL_PREFIX })));
  return guessed.length > 0 ? guessed : DEFAULT_DATA_PATH.pools;
}

function subnetsOf({ IPAM }: EngineNetwork): readonly string[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
}
