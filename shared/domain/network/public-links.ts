/**
 * Decides when containers' traffic crosses the internet, and keeps that traffic encrypted.
 *
 * A packet crosses the internet if it goes to a public address. So only the nodes' data addresses
 * count, and one public end makes a link public: the other end may be behind a NAT.
 */
import { sh } from "../../util/command-line.ts";
import type { NetworkSpec, SwarmSpec } from "../spec.ts";
import { isPlainByDefault } from "./encrypted.ts";
import { trustedLinksOf, untrustedAmong } from "./trusted-links.ts";

/** What a machine can have. It finds that out before it founds or joins a cluster. */
export type OverlayAbility =
  | { readonly kind: "encrypted" }
  | { readonly kind: "plain"; readonly why: string }
  | { readonly kind: "none" };

export interface Newcomer {
  /** Where other nodes send its containers' traffic. */
  readonly address: string;
  readonly overlays: OverlayAbility;
  /** Its engine is in a Docker Swarm, as during a migration. */
  readonly isBesideSwarm: boolean;
}

export interface ClusterLinks {
  readonly spec: SwarmSpec;
  /** As `plainNetworksAmong` returns them. */
  readonly plainNetworks: readonly string[];
  /** The data addresses of the nodes that have overlay networks, also of those that are down. */
  readonly addresses: readonly string[];
  /** Those of the listed nodes that have left, or that a restore has left out. */
  readonly formerAddresses: readonly string[];
}

export const ENCRYPT_COMMAND: string = "`skep settings set network-encryption on`";

/** Returns the names of the overlays that are not encrypted, unless they say `encrypted=false`. */
export function plainNetworksAmong(
  networks: readonly Pick<NetworkSpec, "Name" | "Driver" | "Options">[],
): readonly string[] {
  return networks.filter(isPlainByDefault).map(({ Name = "" }) => Name);
}

/** Returns the untrusted public addresses that get traffic from another machine. */
export function exposedAmong(addresses: readonly string[], spec: SwarmSpec): readonly string[] {
  return new Set(addresses).size > 1 ? untrustedAmong(addresses, spec) : [];
}

/** Returns the spec of a new cluster. A choice in the request stays. */
export function withEncryptionFor(founder: Newcomer, spec: SwarmSpec): SwarmSpec {
  const encrypts =
    spec.NetworkDefaults?.Encrypted === undefined &&
    founder.overlays.kind === "encrypted" &&
    !founder.isBesideSwarm &&
    untrustedAmong([founder.address], spec).length > 0;
  return encrypts ? { ...spec, NetworkDefaults: { Encrypted: true } } : spec;
}

/**
 * Says why a machine may not join, and how it can. The first row that matches wins:
 *
 * | row | the case                                                            | may join       |
 * |-----|---------------------------------------------------------------------|----------------|
 * | A   | it has no overlays, or no link of the cluster would be public       | yes            |
 * | B   | the cluster encrypts its networks                                   | with WireGuard |
 * | C   | its engine is in a Docker Swarm                                     | yes            |
 * | D   | it has the public address of a listed node                          | yes            |
 * | E   | it brings the first public link, or the second public address       | no             |
 * | F   | the cluster's traffic is in the open already, as `skep status` says | yes            |
 *
 * Rows D and F let a cluster that an upgrade or a migration has left plain replace its nodes.
 */
export function whyJoinIsRefused(newcomer: Newcomer, cluster: ClusterLinks): string | undefined {
  const { address, overlays } = newcomer;
  const { spec, addresses, formerAddresses } = cluster;
  const exposed = exposedAmong([...addresses, address], spec);
  if (overlays.kind === "none" || exposed.length === 0) return undefined;
  if (encryptsAll(cluster)) {
    if (overlays.kind === "encrypted") return undefined;
    return `the cluster encrypts its networks between public addresses, and this machine cannot: ${overlays.why}. ${INSTALL_WIREGUARD}, and join again`;
  }
  if (newcomer.isBesideSwarm) return undefined;
  const isPublic = exposed.includes(address);
  if (isPublic && [...addresses, ...formerAddresses].includes(address)) return undefined;
  const isFirstLink = exposedAmong(addresses, spec).length === 0;
  const isSecondAddress = isPublic && exposed.length === 2;
  return isFirstLink || isSecondAddress ? plainRefusal(cluster, exposed) : undefined;
}

/**
 * True if no cluster that has these nodes refuses the machine, whichever others it has. So the
 * usual join need not look at thousands of nodes.
 */
export function mayJoinAnyWith({ address, overlays }: Newcomer, some: ClusterLinks): boolean {
  if (overlays.kind === "none") return true;
  if (encryptsAll(some)) return overlays.kind === "encrypted";
  const isSafe = (one: string): boolean => untrustedAmong([one], some.spec).length === 0;
  return isSafe(address) && some.addresses.some(isSafe);
}

function encryptsAll({ spec, plainNetworks }: ClusterLinks): boolean {
  return spec.NetworkDefaults?.Encrypted === true && plainNetworks.length === 0;
}

const INSTALL_WIREGUARD =
  "Install wireguard-tools, and wireguard-go if the kernel has no WireGuard";

function plainRefusal({ spec, plainNetworks }: ClusterLinks, exposed: readonly string[]): string {
  const networks = plainNetworks.length === 0 ? "new networks" : plainNetworks.join(", ");
  return `containers' traffic on ${networks} would go unencrypted to the public ${exposed.length === 1 ? "address" : "addresses"} ${exposed.join(" and ")}. Run ${ENCRYPT_COMMAND} on a manager, and join again. Every node needs WireGuard for that: install wireguard-tools, and restart skepd. If you trust the links between these machines, run ${trustCommand(spec, exposed)} instead`;
}

/** The command keeps what the cluster trusts already. */
function trustCommand(spec: SwarmSpec, addresses: readonly string[]): string {
  const ranges = [trustedLinksOf(spec), ...addresses].filter((range) => range !== "none");
  return `\`${sh`skep settings set trusted-links ${ranges.join(",")}`}\``;
}
