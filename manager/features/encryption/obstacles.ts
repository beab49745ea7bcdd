/** Says why networks can't be encrypted in place: from the nodes' records, and from their trials. */
import { mtuOptionOf } from "../../../shared/domain/network/mtu-option.ts";
import { parseWireguardKey } from "../../../shared/domain/network/values.ts";
import { dataAddressOf, lacksAddress } from "../../../shared/domain/nodes/data-address.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { absenceOf, isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Network, Node } from "../../../shared/domain/objects.ts";
import { holdsAddresses } from "../../../shared/domain/tasks/task-networks.ts";
import type {
  LostPeer,
  TrialOrder,
  TrialPeer,
  TrialReport,
} from "../../../shared/features/encryption/trial-topic.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { ReadTx } from "../../store/types.ts";

const MAX_ERROR_LENGTH = 200;

/** Holds undefined for a node that has not answered. */
export type TrialReports = ReadonlyMap<NodeId, TrialReport | undefined>;

/** Leaves out the nodes that will not come back under their id. */
export function membersOf(tx: ReadTx): readonly Node[] {
  return [...tx.all("node")].filter((node) => absenceOf(node) !== "gone");
}

function isOn({ attachments = [] }: Node, { id }: Network): boolean {
  return attachments.some(({ networkId }) => networkId === id);
}

/** A node stays on a network for a while after its last container, and while it is down. */
export function hasBridges(tx: ReadTx, network: Network): boolean {
  return membersOf(tx).some((node) => isOn(node, network));
}

/** True if the node has traffic on one of the networks, or will have with the next published port. */
export function carries(tx: ReadTx, node: Node, networks: readonly Network[]): boolean {
  const { runtime, networkHost } = node.description ?? {};
  if (runtime === "fake" || !networkHost) return false;
  if (runtime === "docker") return networks.some((one) => one.spec.Ingress || isOn(node, one));
  return tx
    .by("task", "node", node.id)
    .filter(holdsAddresses)
    .some((task) =>
      task.networks.some(({ networkId }) => networks.some(({ id }) => id === networkId)),
    );
}

export function nodeObstacles(tx: ReadTx, networks: readonly Network[]): readonly string[] {
  return membersOf(tx).flatMap((node): readonly string[] => {
    const name = hostnameOf(node);
    const { wireguardPublicKey, runtime } = node.description ?? {};
    const orRemove = isUnreachable(node) ? `, or run \`${sh`skep node rm ${name}`}\`` : "";
    if (wireguardPublicKey !== undefined || !carries(tx, node, networks)) return [];
    if (runtime === "process") {
      const why = `${name} runs tasks as processes, whose traffic can't be encrypted`;
      return [`${why}. Give it a container engine, or drain it`];
    }
    const install =
      "Install wireguard-tools there, and wireguard-go if its kernel has no WireGuard";
    return [`${name} has no WireGuard. ${install}, and restart skepd${orRemove}`];
  });
}

function peerOf(node: Node): TrialPeer | never[] {
  const { description } = node;
  const keys = [
    ...keyAt(description?.wireguardPublicKey, description?.wireguardPort),
    ...keyAt(description?.wireguardNextPublicKey, description?.wireguardNextPort),
  ];
  const networkHost = description?.networkHost;
  if (!networkHost || keys.length === 0 || isUnreachable(node) || lacksAddress(node)) return [];
  return { nodeId: node.id, networkHost, addr: dataAddressOf(node), keys };
}

function keyAt(bytes: Uint8Array | undefined, port: number | undefined): TrialPeer["keys"] {
  const key = bytes && parseWireguardKey(bytes);
  return key && port ? [{ key, port }] : [];
}

/** Every pair is tried, because the networks' next tasks may run on any node. */
export function planTrials(
  tx: ReadTx,
  networks: readonly Network[],
): ReadonlyMap<NodeId, TrialOrder> {
  const nodes = membersOf(tx);
  const live = nodes.flatMap(peerOf);
  const isServed = ({ description }: Node): boolean =>
    live.some(({ networkHost }) => networkHost === description?.networkHost);
  const absent = nodes
    .filter((node) => isUnreachable(node) && !isServed(node))
    .filter((node) => networks.some((network) => isOn(node, network)))
    .map(({ id }) => id);
  const used = networks.filter((network) => hasBridges(tx, network));
  const mtus = [...new Set(used.map(({ spec }) => mtuOptionOf(spec.Options) ?? 0))];
  const orders = live.map(({ nodeId, networkHost }) => {
    const peers = live.filter((peer) => peer.networkHost !== networkHost);
    return [nodeId, { peers, absent, mtus }] as const;
  });
  return new Map(orders.filter(([, { peers }]) => peers.length + absent.length > 0));
}

export function trialObstacles(tx: ReadTx, reports: TrialReports): readonly string[] {
  const hasTried = (id: NodeId): boolean => {
    const report = reports.get(id);
    return report !== undefined && report.error === undefined;
  };
  // Both ends of a pair report its loss, so each pair has one key.
  const obstacles = new Map<string, string>();
  for (const [id, report] of reports) {
    const node = tx.get("node", id);
    if (node === undefined) continue;
    if (!hasTried(id)) obstacles.set(id, untriedText(node, report?.error));
    for (const { nodeId, loss } of report?.lost ?? []) {
      const peer = tx.get("node", nodeId);
      if (peer === undefined || (loss !== "running" && !hasTried(nodeId))) continue;
      const key = loss === "running" ? nodeId : [id, nodeId].sort().join();
      if (!obstacles.has(key)) obstacles.set(key, lossText(node, peer, loss));
    }
  }
  return [...obstacles.values()];
}

function untriedText(node: Node, error: string | undefined): string {
  const name = hostnameOf(node);
  if (error === undefined) return `${name} has not answered in time. Try again`;
  return `${name} could not set up its tunnel: ${plainLine(error, MAX_ERROR_LENGTH)}`;
}

function lossText(node: Node, peer: Node, loss: LostPeer["loss"]): string {
  const pair = `${hostnameOf(node)} and ${hostnameOf(peer)}`;
  const both = [node, peer].map(({ description }) => `${description?.wireguardPort}/udp`);
  const ports = [...new Set(both)].join(" and ");
  switch (loss) {
    case "closed":
      return `${pair} reach each other, but not through the tunnel. Open ${ports} (WireGuard) between them, in their firewalls and in the hoster's`;
    case "large-packets":
      return `large packets get lost in the tunnel between ${pair}. Let their firewalls and the hoster's pass IP fragments, which ${ports} (WireGuard) needs while containers keep their MTU`;
    case "running":
      return `${hostnameOf(peer)} is down, but its networks still work, and would be cut off. Start skepd there, or switch the machine off`;
  }
}
