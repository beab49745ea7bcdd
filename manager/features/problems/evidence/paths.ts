/** Joins the broken paths between nodes into one problem, which names the nodes at fault. */

import { onSkepd } from "../../../../shared/domain/advice.ts";
import { isEncrypted } from "../../../../shared/domain/network/encrypted.ts";
import { isPublicAddress } from "../../../../shared/domain/network/public-address.ts";
import { dataAddressOf } from "../../../../shared/domain/nodes/data-address.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Network, Node } from "../../../../shared/domain/objects.ts";
import type { Notice, Subject } from "../../../../shared/domain/verdict/problem.ts";
import {
  type NetworkCause,
  PATH_CAUSES,
  type PathCause,
} from "../../../../shared/features/problems/network-causes.ts";
import { cached } from "../../../../shared/util/cached.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import {
  type Finding,
  newFinding,
  nodeSubject,
  type Scene,
  serviceSubject,
} from "../../../checks/finding.ts";
import { namesOf, reasonText } from "../../../checks/wording.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { EvidenceBoard, NodeResult } from "./board.ts";
import { distinct, listed, NetworkUse } from "./network-use.ts";

interface BrokenPath {
  /** The same for both directions. */
  readonly key: string;
  readonly from: Node;
  readonly to: Node;
  readonly cause: PathCause;
  readonly detail: string;
  readonly networks: readonly Network[];
  readonly services: readonly Subject[];
}

/** In this time a dead peer is listed as down, and one that is back has been measured again. */
const GRACE_MS = 20_000;
const DEFAULT_PORT = 4789;

const LOST: Readonly<Record<PathCause, string>> = {
  dead: "All packets",
  "large-packets": "Large packets",
  loss: "Many packets",
};

export function checkPaths(scene: Scene, board: EvidenceBoard): readonly (Finding | Notice)[] {
  const use = new NetworkUse(scene.tx);
  const broken = board
    .failuresOf("path")
    .flatMap((result) => brokenPath(scene, board, use, result) ?? []);
  const lasting = broken.filter((path) => hasLasted(scene, path));
  if (lasting.length === 0) return [];
  // Paths that have broken a little later count too, so that the first report names the right node.
  const harms = ({ services }: BrokenPath): boolean => services.length > 0;
  if (lasting.some(harms)) return [findingOf(scene, board, broken.filter(harms), broken)];
  if (lasting.some(isClosedTunnel))
    return [findingOf(scene, board, broken.filter(isClosedTunnel), broken)];
  return broken.some(harms) ? [] : [noticeOf(scene, lasting)];
}

/**
 * Such a path is a problem before a service needs it, because a firewall that was opened for Docker
 * Swarm may lack the tunnel's port. Nodes behind different NATs never have a path.
 */
function isClosedTunnel({ cause, networks, from, to }: BrokenPath): boolean {
  return (
    cause === "dead" &&
    networks.some(({ spec }) => isEncrypted(spec)) &&
    [from, to].some((node) => isPublicAddress(dataAddressOf(node)))
  );
}

/** False for a node that is down, or whose tasks are processes, since it has no bridges. */
export function canAnswer({ status, description }: Node): boolean {
  return status.state !== "down" && description?.runtime !== "process";
}

function brokenPath(
  { tx }: Scene,
  board: EvidenceBoard,
  use: NetworkUse,
  result: NodeResult,
): BrokenPath | undefined {
  const { nodeId, subject, about = [], detail = "" } = result;
  const [from, to] = [tx.get("node", nodeId), tx.get("node", subject as NodeId)];
  const cause = PATH_CAUSES.find((known) => known === result.cause);
  if (!from || !to || !cause || from.id === to.id || !canAnswer(from) || !canAnswer(to))
    return undefined;
  // A peer that knows why it does not answer has that problem instead.
  const faultOf = (fault: NetworkCause): readonly string[] =>
    board.probesOf("network").get(to.id)?.results.get(fault)?.about ?? [];
  if (cause === "large-packets" && faultOf("task-mtu").length > 0) return undefined;
  const leftOut = [...faultOf("subnet"), ...faultOf("not-applied")];
  const networks = use.networksOf(about.filter((id) => !leftOut.includes(id)));
  if (networks.length === 0) return undefined;
  const services = networks
    .flatMap((network) => use.between(from, to, network))
    .map(serviceSubject);
  return {
    key: `path ${[from.id, to.id].sort().join(" ")}`,
    from,
    to,
    cause,
    detail,
    networks,
    services,
  };
}

/** A node that the leader has yet to hear from begins no problem, and ends none. */
function hasLasted(scene: Scene, { key, from, to, services }: BrokenPath): boolean {
  const areReady = from.status.state === "ready" && to.status.state === "ready";
  if (!areReady) return scene.hasLasted("network", key, Number.POSITIVE_INFINITY, "away");
  // The grace period starts again when a node that was joining the network runs its first task.
  return scene.hasLasted("network", key, GRACE_MS, services.length > 0 ? "used" : "unused");
}

/** Blames the end of each path that has more broken paths, or both ends if they have as many. */
function nodesAtFault(
  paths: readonly BrokenPath[],
  all: readonly BrokenPath[],
): readonly Subject[] {
  const keys = new Map<NodeId, Set<string>>();
  for (const { key, from, to } of all) {
    for (const { id } of [from, to]) cached(keys, id, () => new Set<string>()).add(key);
  }
  const countOf = ({ id }: Node): number => keys.get(id)?.size ?? 0;
  const blamed = paths.flatMap(({ from, to }) =>
    [from, to].filter((end) => countOf(end) === Math.max(countOf(from), countOf(to))),
  );
  return distinct(blamed.map(nodeSubject));
}

/** @param paths not empty */
function worstOf(paths: readonly BrokenPath[]): BrokenPath {
  const rank = ({ cause }: BrokenPath): number => PATH_CAUSES.indexOf(cause);
  return paths.reduce((worst, path) => (rank(path) < rank(worst) ? path : worst));
}

function titleOf({ cause }: BrokenPath, nodes: readonly Subject[]): string {
  return `${LOST[cause]} of tasks are lost between ${listed(nodes)}${nodes.length === 1 ? " and other nodes" : ""}`;
}

/** A host that does not reach even its own tasks has a fault that also breaks its paths. */
function hasCutOffEnd(board: EvidenceBoard, { from, to }: BrokenPath): boolean {
  const cause: NetworkCause = "task-link";
  return [from, to].some(({ id }) => board.probesOf("network").get(id)?.results.has(cause));
}

function findingOf(
  scene: Scene,
  board: EvidenceBoard,
  used: readonly BrokenPath[],
  all: readonly BrokenPath[],
): Finding {
  const [worst, nodes] = [worstOf(used), nodesAtFault(used, all)];
  const services = distinct(used.flatMap((path) => path.services));
  const networks = namesOf(worst.networks.map(({ id, spec }) => spec.Name ?? id));
  const consequence =
    services.length > 0
      ? `Connections of ${listed(services)} between these nodes fail or hang`
      : "No service uses that path yet, but its connections between these nodes would fail";
  return newFinding({
    key: "network paths",
    aliases: [...new Set(used.map(({ key }) => key))],
    kind: "network",
    explainedBy: used.every((path) => hasCutOffEnd(board, path)) ? ["network"] : [],
    severity: services.length > 0 ? "critical" : "warning",
    title: titleOf(worst, nodes),
    cause: `From ${hostnameOf(worst.from)} to ${hostnameOf(worst.to)}, on ${networks}: ${reasonText(worst.detail)}`,
    startedMs: scene.now - GRACE_MS,
    consequences: [{ text: consequence }],
    next: {
      text: `${repairOf(scene, worst)} On ${nodes[0]?.name}, the doctor tries each path.`,
      ...onSkepd(nodes[0], sh`skep network doctor`),
    },
    services,
    nodes,
  });
}

function repairOf({ tx }: Scene, { cause, networks, to }: BrokenPath): string {
  if (cause === "loss")
    return "Look for a faulty or overloaded link, or a firewall that limits the rate of UDP.";
  if (cause === "large-packets") {
    return "Give the nodes' devices and the links between them one MTU, and let firewalls pass IP fragments. Or create the networks again with a smaller com.docker.network.driver.mtu.";
  }
  const ports = networks.map(({ spec }) =>
    isEncrypted(spec)
      ? `${to.description?.wireguardPort}/udp (WireGuard)`
      : `${onlyCluster(tx).dataPathPort || DEFAULT_PORT}/udp (VXLAN)`,
  );
  return `Open ${namesOf([...new Set(ports)])} between the nodes, in their firewalls and in the hoster's, and check their routes.`;
}

/** @notice unused-path Packets are lost between two nodes, but no service depends on them. */
function noticeOf(scene: Scene, paths: readonly BrokenPath[]): Notice {
  const [worst, nodes] = [worstOf(paths), nodesAtFault(paths, paths)];
  const text = `${titleOf(worst, nodes)}. No service uses that path now. ${repairOf(scene, worst)} \`skep network doctor\` on ${nodes[0]?.name} says more.`;
  return { kind: "unused-path", text, services: [], nodes };
}
