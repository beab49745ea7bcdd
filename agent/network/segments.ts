/**
 * Splits networks into segments, which plans and drivers call overlays: each has its own id,
 * bridge, engine network and VXLAN device. Names and virtual addresses belong to the whole network.
 */

import {
  segmentHolding,
  segmentId,
  segmentsOf,
  vnisOf,
} from "../../shared/domain/network/segments.ts";
import type { IpAddress } from "../../shared/util/ip.ts";
import type { NetworkSubnet, OverlayNetwork } from "./model.ts";

type NetworkProperties = Omit<OverlayNetwork, "id" | "furtherVnis" | "attachable" | "labels">;

/** Most networks have one. */
export interface Overlay extends NetworkProperties {
  /** The segment's id. */
  readonly id: string;
  readonly networkId: string;
}

type Cut = Pick<OverlayNetwork, "vni" | "furtherVnis" | "subnets">;

function cut({ furtherVnis, subnets }: Cut): readonly (readonly NetworkSubnet[])[] {
  return furtherVnis.length === 0 ? [subnets] : segmentsOf(subnets);
}

export function overlaysOf(network: OverlayNetwork): readonly Overlay[] {
  const vnis = vnisOf(network);
  return cut(network).map((subnets, at) => ({
    ...network,
    id: segmentId(network.id, at),
    networkId: network.id,
    vni: vnis[at] ?? 0,
    subnets,
  }));
}

/** True for a bridge from before the host has left the network, and got other addresses in it. */
export function isOutdated(
  bridge: readonly { readonly subnet: string; readonly gateway: string }[],
  network: Pick<OverlayNetwork, "subnets"> | undefined,
): boolean {
  return bridge.some(({ subnet, gateway }) =>
    network?.subnets.some((one) => one.subnet === subnet && one.gateway !== gateway),
  );
}

export class SegmentIndex {
  /** Only networks with several segments. */
  readonly #cut: ReadonlyMap<string, readonly (readonly NetworkSubnet[])[]>;

  constructor(networks: Iterable<OverlayNetwork>) {
    this.#cut = new Map(
      [...networks]
        .map((network) => [network.id, cut(network)] as const)
        .filter(([, segments]) => segments.length > 1),
    );
  }

  /** Unknown addresses belong to the first segment. */
  overlayId(networkId: string, addresses: readonly string[]): string {
    const segments = this.#cut.get(networkId);
    if (segments === undefined) return networkId;
    return segmentId(networkId, segmentHolding(segments, addresses) ?? 0);
  }

  /** Groups addresses by bridge. */
  split(
    networkId: string,
    addresses: readonly IpAddress[],
  ): readonly { readonly overlayId: string; readonly addresses: readonly IpAddress[] }[] {
    if (!this.#cut.has(networkId)) return [{ overlayId: networkId, addresses }];
    const groups = Map.groupBy(addresses, (address) => this.overlayId(networkId, [address]));
    return [...groups].map(([overlayId, own]) => ({ overlayId, addresses: own }));
  }
}
