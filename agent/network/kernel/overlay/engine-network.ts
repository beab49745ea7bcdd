/**
 * Describes an overlay in Docker's API and in Podman's. Podman needs its own API: through Docker's,
 * it doesn't report the bridge, and it starts a name server at our address.
 */
import { NETWORK_LABEL } from "../names.ts";
import { bare, isIpv6 } from "../topology.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

export interface BridgeNetwork {
  readonly id: string;
  /** The id is empty if the network was not created for an overlay. */
  readonly overlayId: string;
  readonly internal: boolean;
  readonly bridge: string;
  readonly mtu: string;
  /** True if the engine's firewall lets all packets into the network. */
  readonly unfiltered: boolean;
  readonly subnets: readonly { readonly subnet: string; readonly gateway: string }[];
  readonly containers: readonly { readonly id: string; readonly addresses: readonly string[] }[];
}

export type DesiredNetwork = OverlayPlan & Pick<BridgeNetwork, "unfiltered">;

export interface NetworkApi {
  /** True if a container keeps its first name servers when it joins another network. */
  readonly keepsNameServers: boolean;
  readonly createPath: string;
  body(plan: DesiredNetwork): object;
  inspectPath(name: string): string;
  read(document: unknown): BridgeNetwork;
}

const BRIDGE_OPTION = "com.docker.network.bridge.name";
const MASQUERADE_OPTION = "com.docker.network.bridge.enable_ip_masquerade";
const MTU_OPTION = "com.docker.network.driver.mtu";
const MODE_OPTION = "com.docker.network.bridge.gateway_mode_ipv4";
const MODE_OPTION_V6 = "com.docker.network.bridge.gateway_mode_ipv6";
const UNFILTERED = "nat-unprotected";

export interface EngineFirewall {
  readonly FirewallBackend?: { readonly Driver?: string } | null;
}

/**
 * Docker 29's nftables backend has no chain for others' rules, and would drop the connections to
 * published ports. Its networks are therefore unfiltered; plan-mesh.ts keeps outsiders away.
 */
export const usesNftables = ({ FirewallBackend }: EngineFirewall): boolean =>
  FirewallBackend?.Driver?.startsWith("nftables") === true;

const labelsOf = (plan: OverlayPlan): object => ({
  [NETWORK_LABEL]: plan.id,
  "skep.network.name": plan.name,
});

interface DockerNetwork {
  readonly Id: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
  readonly Internal?: boolean;
  readonly Options?: Readonly<Record<string, string>> | null;
  readonly IPAM?: {
    readonly Config?: readonly { readonly Subnet?: string; readonly Gateway?: string }[] | null;
  };
  readonly Containers?: Readonly<
    Record<string, { readonly IPv4Address?: string; readonly IPv6Address?: string }>
  > | null;
}

export const DOCKER_NETWORKS: NetworkApi = {
  keepsNameServers: false,
  createPath: "/networks/create",
  inspectPath: (name) => `/networks/${encodeURIComponent(name)}`,
  body: (plan) => ({
    Name: plan.engineName,
    CheckDuplicate: true,
    Driver: "bridge",
    Internal: plan.internal,
    EnableIPv6: plan.subnets.some(({ subnet }) => isIpv6(subnet)),
    IPAM: {
      Driver: "default",
      Config: plan.subnets.map(({ subnet, gateway }) => ({ Subnet: subnet, Gateway: gateway })),
    },
    Options: {
      [BRIDGE_OPTION]: plan.bridge,
      [MTU_OPTION]: String(plan.mtu),
      // The engine would also masquerade packets to other segments.
      ...(plan.ways.length > 0 && { [MASQUERADE_OPTION]: "false" }),
      ...(plan.unfiltered && { [MODE_OPTION]: UNFILTERED, [MODE_OPTION_V6]: UNFILTERED }),
    },
    Labels: labelsOf(plan),
  }),
  read: (document) => {
    const { Id, Labels, Internal, Options, IPAM, Containers } = document as DockerNetwork;
    return {
      id: Id,
      overlayId: Labels?.[NETWORK_LABEL] ?? "",
      internal: Internal ?? false,
      bridge: Options?.[BRIDGE_OPTION] ?? "",
      mtu: Options?.[MTU_OPTION] ?? "",
      unfiltered: Options?.[MODE_OPTION] === UNFILTERED,
      subnets: (IPAM?.Config ?? []).map(({ Subnet = "", Gateway = "" }) => ({
        subnet: Subnet,
        gateway: Gateway,
      })),
      containers: Object.entries(Containers ?? {}).map(([id, { IPv4Address, IPv6Address }]) => ({
        id,
        addresses: [IPv4Address ?? "", IPv6Address ?? ""].filter((one) => one !== "").map(bare),
      })),
    };
  },
};

interface LibpodNetwork {
  readonly id: string;
  readonly labels?: Readonly<Record<string, string>> | null;
  readonly internal?: boolean;
  readonly network_interface?: string;
  readonly options?: Readonly<Record<string, string>> | null;
  readonly subnets?: readonly { readonly subnet?: string; readonly gateway?: string }[] | null;
  readonly containers?: Readonly<
    Record<string, { readonly interfaces?: Readonly<Record<string, LibpodInterface>> | null }>
  > | null;
}

interface LibpodInterface {
  readonly subnets?: readonly { readonly ipnet?: string }[] | null;
}

export const LIBPOD_NETWORKS: NetworkApi = {
  keepsNameServers: true,
  createPath: "/libpod/networks/create",
  inspectPath: (name) => `/libpod/networks/${encodeURIComponent(name)}/json`,
  body: (plan) => ({
    name: plan.engineName,
    driver: "bridge",
    network_interface: plan.bridge,
    internal: plan.internal,
    ipv6_enabled: plan.subnets.some(({ subnet }) => isIpv6(subnet)),
    dns_enabled: false,
    subnets: plan.subnets,
    // Only a network with a single segment is isolated, since segments must reach each other.
    options: { mtu: String(plan.mtu), ...(plan.ways.length === 0 && { isolate: "true" }) },
    labels: labelsOf(plan),
  }),
  read: (document) => {
    const network = document as LibpodNetwork;
    return {
      id: network.id,
      overlayId: network.labels?.[NETWORK_LABEL] ?? "",
      internal: network.internal ?? false,
      bridge: network.network_interface ?? "",
      mtu: network.options?.["mtu"] ?? "",
      unfiltered: false,
      subnets: (network.subnets ?? []).map(({ subnet = "", gateway = "" }) => ({
        subnet,
        gateway,
      })),
      containers: Object.entries(network.containers ?? {}).map(([id, { interfaces }]) => ({
        id,
        addresses: Object.values(interfaces ?? {})
          .flatMap(({ subnets }) => subnets ?? [])
          .map(({ ipnet = "" }) => bare(ipnet)),
      })),
    };
  },
};

export function sameNetwork(network: BridgeNetwork, plan: DesiredNetwork): boolean {
  const keyOf = (one: Omit<BridgeNetwork, "id" | "containers">): string => {
    const subnets = one.subnets.map(({ subnet, gateway }) => `${subnet} ${gateway}`);
    const { overlayId, internal, bridge, mtu, unfiltered } = one;
    return [overlayId, internal, bridge, mtu, unfiltered, ...subnets.toSorted()].join();
  };
  return keyOf(network) === keyOf({ ...plan, overlayId: plan.id, mtu: String(plan.mtu) });
}
