/** Chooses the peers that a round probes, and the networks on which it does so. */
import { isWithin } from "../../../../shared/domain/network/segments.ts";
import type { NetworkId, NodeId } from "../../../../shared/util/ids.ts";
import { senderTo } from "../../../network/doctor/sender.ts";
import type { OverlayPlan } from "../../../network/kernel/overlay/plan-overlay.ts";
import type { NetworkModel } from "../../../network/model.ts";
import { inTurn } from "./turns.ts";

/** The way to a peer's bridge on one overlay. */
export interface Path extends Pick<OverlayPlan, "networkId" | "mtu" | "encrypted"> {
  readonly address: string;
  /** The source address. Empty: the kernel chooses. */
  readonly from: string;
}

const MAX_SUSPECTS_PER_ROUND = 4;
/** This many paths of each kind are probed to a peer that has lost packets. */
const PATHS_PER_SUSPECT = 8;

/** Lists the peers that should answer, sorted. A node whose tasks are processes has no bridges. */
export function probedPeers(
  model: NetworkModel,
  overlays: readonly OverlayPlan[],
): readonly NodeId[] {
  const excused = new Set<NodeId>();
  for (const { nodeId, nodeDown, hostAddr } of model.members()) {
    if (nodeDown === true || hostAddr !== "") excused.add(nodeId);
  }
  const inForce = new Set(overlays.map(({ networkId }) => networkId));
  return [...model.peers()]
    .filter(({ gateways }) => gateways.some(({ networkId }) => inForce.has(networkId)))
    .flatMap(({ nodeId }) => (excused.has(nodeId) ? [] : nodeId))
    .sort();
}

/**
 * Returns the peers before and after this node in the ring of sorted ids. Each round probes them,
 * so every node sends full-size packets to two others, and receives them from two.
 */
export function neighboursOf(own: NodeId, peers: readonly NodeId[]): readonly NodeId[] {
  const ring = [...peers.filter((id) => id > own), ...peers.filter((id) => id < own)];
  return ring.filter((_id, at) => at === 0 || at === ring.length - 1);
}

/**
 * Returns the neighbours, some of the peers that have lost packets, and one other in turn.
 * @param troubled oldest first. The newest are followed, since the oldest may be switched off.
 */
export function choosePeers(
  own: NodeId,
  peers: readonly NodeId[],
  troubled: readonly NodeId[],
  round: number,
): readonly NodeId[] {
  const neighbours = neighboursOf(own, peers);
  const others = peers.filter((id) => !neighbours.includes(id));
  const suspects = troubled.filter((id) => others.includes(id)).slice(-MAX_SUSPECTS_PER_ROUND);
  // Nodes that started together would otherwise all probe the same peer.
  const turn = round + peers.filter((id) => id < own).length;
  return [...new Set([...neighbours, ...suspects, ...inTurn(others, 1, turn)])];
}

export function pathsTo(
  model: NetworkModel,
  overlays: readonly OverlayPlan[],
  peer: NodeId,
): readonly Path[] {
  const gateways = model.peer(peer)?.gateways ?? [];
  return overlays.flatMap(({ networkId, subnets, mtu, encrypted }) => {
    const network = model.network(networkId as NetworkId);
    const address = gateways
      .find((gateway) => gateway.networkId === networkId)
      ?.addresses.find((candidate) => subnets.some((subnet) => isWithin(subnet, candidate)));
    if (network === undefined || address === undefined) return [];
    return { networkId, mtu, encrypted, address, from: senderTo(network, address) };
  });
}

/** Plain networks share one way between two hosts, and encrypted ones another. */
function ofEachKind(paths: readonly Path[], count: number, round: number): readonly Path[] {
  return [false, true].flatMap((kind) =>
    inTurn(
      paths.filter(({ encrypted }) => encrypted === kind),
      count,
      round,
    ),
  );
}

/** Returns the paths that stand for all others while a peer is healthy. */
export function samplePaths(paths: readonly Path[], round: number): readonly Path[] {
  return ofEachKind(paths, 1, round);
}

/** Returns the paths to try to a peer that has lost packets, those of the lossy networks first. */
export function suspectPaths(paths: readonly Path[], lossy: readonly string[]): readonly Path[] {
  const rank = ({ networkId }: Path): number => (lossy.includes(networkId) ? 0 : 1);
  const byRank = (a: Path, b: Path): number => rank(a) - rank(b);
  return ofEachKind(paths.toSorted(byRank), PATHS_PER_SUSPECT, 0).toSorted(byRank);
}
