/**
 * Plans the tunnels to other hosts: one WireGuard device per key, in a network namespace of their
 * own, so that packets leave encrypted or not at all.
 */

import type { WireguardKey } from "../../../shared/domain/network/values.ts";
import type { IpAddress } from "../../../shared/util/ip.ts";
import { type CommandText, cmd, identifier } from "../kernel/commands/command-text.ts";
import { isIpv6, type Peer, type Topology } from "../kernel/topology.ts";
import { tunnelAddress } from "./tunnel-address.ts";
import { type Keyring, type KeySlot, keysOf, SESSION_MS } from "./wireguard-keys.ts";

export interface TunnelPlan {
  readonly devices: readonly DevicePlan[];
  readonly out: { readonly device: CommandText; readonly address: IpAddress };
}

export interface DevicePlan {
  readonly name: CommandText;
  readonly privateKey: WireguardKey;
  readonly port: number;
  readonly address: IpAddress;
  readonly mtu: number;
  readonly peers: readonly TunnelPeer[];
}

export interface TunnelPeer {
  readonly key: WireguardKey;
  /** ADDRESS:PORT. Several if several hosts claim the key; only its owner can answer. */
  readonly endpoints: readonly CommandText[];
  readonly address: IpAddress;
  /** 0: none. */
  readonly keepaliveS: number;
}

export type TunnelEnd = Pick<Peer, "networkHost" | "addr" | "keys">;

export interface DesiredTunnel {
  /** These hosts get a tunnel although they may share no encrypted network with this one. */
  readonly tried?: readonly TunnelEnd[];
  readonly ring: Keyring;
  readonly topology: Topology;
  readonly networkHost: string;
  /** The first of two ports. */
  readonly port: number;
  readonly mtu: number;
}

/** Keeps firewalls open, and reveals a silent peer within one session. */
const KEEPALIVE_S = 25;

export const inodeOf = (networkHost: string): string => networkHost.split("/")[1] ?? "0";
/** The inode keeps names of wireguard-go's sockets unique. */
export const tunnelDevice = (networkHost: string, slot: KeySlot): CommandText =>
  identifier(`skw${inodeOf(networkHost)}${slot === 0 ? "a" : "b"}`);
export const tunnelNamespace = (networkHost: string): string => `sk-${inodeOf(networkHost)}`;

/** Null: no network is encrypted, and no tunnel is tried. */
export function planTunnel({
  ring,
  topology,
  networkHost,
  port,
  mtu,
  tried = [],
}: DesiredTunnel): TunnelPlan | null {
  if (tried.length === 0 && !topology.networks.some(({ encrypted }) => encrypted)) return null;
  const ends = [...sharingEnds(topology), ...tried];
  const peers = peersOf(ends.filter((end) => end.networkHost !== networkHost));
  const devices = keysOf(ring).map((key) => ({
    name: tunnelDevice(networkHost, key.slot),
    privateKey: key.privateKey,
    port: port + key.slot,
    address: tunnelAddress(key.publicKey),
    mtu,
    // No keepalive: when no peer uses the previous key, it can go.
    peers: key === ring.previous ? peers.map((peer) => ({ ...peer, keepaliveS: 0 })) : peers,
  }));
  const out = tunnelDevice(networkHost, ring.current.slot);
  return {
    devices,
    out: { device: out, address: tunnelAddress(ring.current.publicKey) },
  };
}

/** Lists the nodes that share an encrypted network with this one. */
function sharingEnds(topology: Topology): readonly TunnelEnd[] {
  const encrypted = new Set(topology.networks.filter((one) => one.encrypted).map(({ id }) => id));
  const networkHosts = new Set(
    topology.peers
      .filter(({ gateways }) => gateways.some(({ overlayId }) => encrypted.has(overlayId)))
      .map((peer) => peer.networkHost),
  );
  return topology.peers.filter((peer) => networkHosts.has(peer.networkHost));
}

/** Returns one peer for each key. */
function peersOf(nodes: readonly TunnelEnd[]): readonly TunnelPeer[] {
  const ends = nodes.flatMap(({ networkHost: host, addr, keys }) => {
    const address = isIpv6(addr) ? cmd`[${addr}]` : addr;
    return keys.map(({ key, port }) => ({ key, host, endpoint: cmd`${address}:${port}` }));
  });
  return [...Map.groupBy(ends, ({ key }) => key)].map(([key, all]) => {
    const firsts = all.filter((one) => all.find(({ host }) => host === one.host) === one);
    const endpoints = firsts.map(({ endpoint }) => endpoint);
    return { key, endpoints, address: tunnelAddress(key), keepaliveS: KEEPALIVE_S };
  });
}

/** `userspace`: wireguard-go. */
export type TunnelKind = "kernel" | "userspace";

/** Makes a device and moves it to the tunnels' namespace. Its UDP socket stays outside. */
export function birthOf(
  name: string,
  kind: TunnelKind,
  namespace: string,
): readonly (readonly string[])[] {
  const move = ["link", "set", name, "netns", namespace];
  // wireguard-go makes the device itself.
  return kind === "userspace" ? [move] : [["link", "add", name, "type", "wireguard"], move];
}

/** As in `wg show DEVICE dump`. */
export interface SeenDevice {
  readonly privateKey: string;
  readonly port: number;
  readonly peers: ReadonlyMap<string, SeenPeer>;
}

export interface SeenPeer {
  readonly endpoint: string;
  /** CIDRs. */
  readonly allowed: readonly string[];
  /** 0: never. */
  readonly handshakeAtMs: number;
  readonly keepaliveS: number;
}

export function parseDump(text: string): SeenDevice {
  const [first = "", ...rest] = text.trim().split("\n");
  const [privateKey = "", , port = "0"] = first.split("\t");
  const peers = rest.map((line): [string, SeenPeer] => {
    const [key = "", , endpoint = "", allowed = "", at = "0", , , keepalive = "off"] =
      line.split("\t");
    return [
      key,
      {
        endpoint,
        allowed: allowed === "(none)" ? [] : allowed.split(","),
        handshakeAtMs: Number(at) * 1000,
        keepaliveS: keepalive === "off" ? 0 : Number(keepalive),
      },
    ];
  });
  return { privateKey, port: Number(port), peers: new Map(peers) };
}

/** Peers that have, or recently had, a session. */
export function answering(
  seen: Pick<SeenDevice, "peers"> | undefined,
  nowMs: number,
): ReadonlySet<string> {
  return new Set(
    [...(seen?.peers ?? [])].flatMap(([key, { handshakeAtMs }]) =>
      handshakeAtMs > nowMs - SESSION_MS ? [key] : [],
    ),
  );
}

/** Arguments of `wg set DEVICE`. */
export interface DeviceChange {
  readonly words: readonly string[];
  readonly input: WireguardKey | "";
}

/**
 * Keeps a peer's working endpoint, which a router may have changed; `told` holds those last set. A
 * new private key replaces all peers, since WireGuard would still report handshakes of ended
 * sessions.
 */
export function diffDevice(
  plan: DevicePlan,
  seen: SeenDevice,
  told: ReadonlyMap<string, string>,
  nowMs: number,
): DeviceChange {
  const words: string[] = [];
  const another = seen.privateKey !== plan.privateKey;
  const own = another || seen.port !== plan.port;
  if (own) words.push("private-key", "/dev/stdin", "listen-port", String(plan.port));
  const wanted = new Set<string>(plan.peers.map(({ key }) => key));
  for (const key of seen.peers.keys()) {
    if (another || !wanted.has(key)) words.push("peer", key, "remove");
  }
  const kept = another ? new Map<string, SeenPeer>() : seen.peers;
  const answers = answering({ peers: kept }, nowMs);
  for (const { key, endpoints, address, keepaliveS } of plan.peers) {
    const before = kept.get(key);
    const change: string[] = [];
    const endpoint = endpointFor(endpoints, before?.endpoint, told.get(key), answers.has(key));
    if (endpoint !== before?.endpoint) change.push("endpoint", endpoint);
    if (before?.allowed.join() !== `${address}/128`) change.push("allowed-ips", `${address}/128`);
    if (before?.keepaliveS !== keepaliveS) {
      change.push("persistent-keepalive", keepaliveS === 0 ? "off" : String(keepaliveS));
    }
    if (change.length > 0) words.push("peer", key, ...change);
  }
  return { words, input: own ? plan.privateKey : "" };
}

function endpointFor(
  endpoints: readonly string[],
  seen: string | undefined,
  told: string | undefined,
  answers: boolean,
): string {
  const [first = ""] = endpoints;
  if (seen !== undefined && answers && (told === first || endpoints.length > 1)) return seen;
  if (endpoints.length < 2 || seen === undefined) return first;
  return endpoints[(endpoints.indexOf(seen) + 1) % endpoints.length] ?? first;
}
