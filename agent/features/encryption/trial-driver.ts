/**
 * Finds the peers that this node reaches today, but not through a tunnel. Nothing listens in the
 * tunnels' namespace, so a peer's kernel answers each datagram that arrives with "port unreachable".
 */
import { parsePort, parseWireguardKey } from "../../../shared/domain/network/values.ts";
import {
  type LostPeer,
  MAX_LOST_PEERS,
  TRIAL_MS,
  type TrialOrder,
  type TrialPeer,
} from "../../../shared/features/encryption/trial-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { parseIpAddress } from "../../../shared/util/ip.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { KernelAccess } from "../../network/choose-network-driver.ts";
import { fullBytes, type Probe, SMALL_BYTES } from "../../network/doctor/probe.ts";
import { probe } from "../../network/doctor/probe-driver.ts";
import { enterProcess, NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { packetSizes, tunnelMtu } from "../../network/packet-sizes.ts";
import type { TunnelEnd } from "../../network/tunnel/plan-tunnel.ts";
import { tunnelAddress } from "../../network/tunnel/tunnel-address.ts";
import { pathsTo } from "../problems/network-check/plan-paths.ts";

type TrialNode = Pick<CapabilityNode, "model" | "clock"> & { readonly kernel: KernelAccess };
type Size = "small" | "full";
type PeerProbe = Probe & { readonly nodeId: NodeId; readonly size: Size };

/** The tunnels outlast the trial, so the switch that follows waits for no handshake. */
const TUNNEL_LIFE_MS = 40_000;
const RETRY_MS = 200;
const MAX_PATHS = 3;
/** Firewalls leave this port open between nodes, and a kernel answers there if nothing listens. */
const CONTROL_PORT = 2377;
/** The size of a network whose containers keep no MTU. */
const NO_MTU = 0;

export async function runTrial(
  node: TrialNode,
  order: TrialOrder,
  signal: AbortSignal,
): Promise<readonly LostPeer[]> {
  const [lost, today] = await Promise.all([
    lostInTunnels(node, order, signal),
    answeredToday(node, order, signal),
  ]);
  const had = (nodeId: NodeId, size: Size): boolean =>
    today.some((one) => one.nodeId === nodeId && one.size === size);
  const lossOf = ({ nodeId }: TrialPeer): LostPeer | never[] => {
    const sizes = lost.filter((one) => one.nodeId === nodeId).map(({ size }) => size);
    if (sizes.includes("small")) return had(nodeId, "small") ? { nodeId, loss: "closed" } : [];
    return sizes.includes("full") && had(nodeId, "full") ? { nodeId, loss: "large-packets" } : [];
  };
  const running = order.absent
    .filter((nodeId) => had(nodeId, "small"))
    .map((nodeId) => ({ nodeId, loss: "running" }) as const);
  return [...running, ...order.peers.flatMap(lossOf)].slice(0, MAX_LOST_PEERS);
}

/** Repeats the unanswered probes, because the peers set up their ends at different times. */
async function lostInTunnels(
  { kernel, clock }: TrialNode,
  { peers, mtus }: TrialOrder,
  signal: AbortSignal,
): Promise<readonly PeerProbe[]> {
  if (peers.length === 0) return [];
  const endMs = clock.now() + TRIAL_MS;
  const link = kernel.lastPass.facts?.underlay;
  if (link === undefined) throw new ClusterError("UNAVAILABLE", "its networks are not set up yet");
  const mtu = Math.max(NO_MTU, ...mtus.map((one) => one || packetSizes(link, false).mtu));
  const ends = peers.map(parseEnd);
  const tunnels = await kernel.tryTunnels({ ends, mtu }, TUNNEL_LIFE_MS, signal);
  const targets = ends.flatMap(({ nodeId, keys }) =>
    keys.map(({ key }) => ({ nodeId, address: tunnelAddress(key) })),
  );
  let open: readonly PeerProbe[] = targets.flatMap(({ nodeId, address }): PeerProbe[] => {
    const small = { nodeId, address, mayRefuse: true, size: "small", bytes: SMALL_BYTES } as const;
    const bytes = fullBytes(tunnelMtu(link, mtu), address);
    return mtu === NO_MTU ? [small] : [small, { ...small, size: "full", bytes }];
  });
  // Another agent may own the network host, and may not have made the namespace yet.
  while (clock.now() < endMs && (await tunnels.run("true", [], signal)).code !== 0) {
    await sleep(clock, RETRY_MS, signal);
  }
  do open = unanswered(await probe(open, tunnels, signal));
  while (open.length > 0 && clock.now() < endMs);
  return open;
}

/** A peer answers only at the address of the key that it uses, so one of its addresses is enough. */
function unanswered(
  sent: readonly (PeerProbe & { readonly ms: number | undefined })[],
): readonly PeerProbe[] {
  const answered = sent.filter(({ ms }) => ms !== undefined);
  return sent.filter(
    ({ nodeId, size }) => !answered.some((one) => one.nodeId === nodeId && one.size === size),
  );
}

/** Probes the peers' bridges. A live peer that shares no network yet is probed at its own address. */
async function answeredToday(
  { kernel, model }: TrialNode,
  { peers, absent }: TrialOrder,
  signal: AbortSignal,
): Promise<readonly PeerProbe[]> {
  const plain = kernel.lastPass.inForce.overlays.filter(({ encrypted }) => !encrypted);
  const overBridges = (nodeId: NodeId): readonly PeerProbe[] =>
    pathsTo(model, plain, nodeId)
      .slice(0, MAX_PATHS)
      .flatMap(({ address, from, mtu }) => [
        { nodeId, address, from, size: "small", to: "node" },
        { nodeId, address, from, size: "full", mayRefuse: true, bytes: fullBytes(mtu, address) },
      ]);
  const toPeer = ({ nodeId, addr: address }: TrialPeer): readonly PeerProbe[] => {
    const paths = overBridges(nodeId);
    return paths.length > 0
      ? paths
      : [{ nodeId, address, size: "small", to: "node", port: CONTROL_PORT }];
  };
  const probes = [...peers.flatMap(toPeer), ...absent.flatMap(overBridges)];
  const { pid } = kernel.namespace;
  const host = new NetCommands(pid === undefined ? [] : enterProcess(pid));
  return (await probe(probes, host, signal)).filter(({ ms }) => ms !== undefined);
}

function parseEnd(peer: TrialPeer): TunnelEnd & { nodeId: NodeId } {
  const { nodeId, networkHost } = peer;
  const refuse = (): never => {
    throw new ClusterError("INVALID_ARGUMENT", `node ${nodeId} has no valid key, address or port`);
  };
  const keys = peer.keys.map(({ key, port }) => ({
    key: parseWireguardKey(Buffer.from(key, "base64")) ?? refuse(),
    port: parsePort(port) ?? refuse(),
  }));
  return { nodeId, networkHost, addr: parseIpAddress(peer.addr) ?? refuse(), keys };
}
