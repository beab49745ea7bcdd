/** Finds a second cluster with this one's id, and former managers that could form one. */

import { BASE_LEVEL, levelOf } from "../../../shared/domain/feature-level.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { madeBy } from "../../../shared/domain/nodes/manager-ipc.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { paragraphOf } from "../../../shared/util/plain-text.ts";
import { isFormerManager } from "../../ca/succession.ts";
import { type Finding, nodeSubject, type Scene } from "../../checks/finding.ts";
import { namesOf } from "../../checks/wording.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import { SECOND_CLUSTER } from "./view.ts";

/** A former manager that has just been started stops within this time. */
const STOP_MS = 10_000;
const NOTHING = { kind: "second-cluster", evidence: {}, services: [], needsAction: true } as const;
const TWO_COPIES = { text: "Both clusters accept writes, and may run the same services twice" };
const MERGE =
  "While both run, a manager also moves to the other cluster with that one's join command, as the same node.";

export function secondClusterFindings(scene: Scene): readonly Finding[] {
  return [...successorFindings(scene), ...formerManagerFindings(scene)];
}

function successorFindings({ views, now }: Scene): readonly Finding[] {
  const successor = views.read(SECOND_CLUSTER)?.successor;
  if (successor === undefined) return [];
  const { addr, atMs, isRestore } = successor;
  const finding: Finding = {
    ...NOTHING,
    key: "second-cluster successor",
    severity: "critical",
    title: `A second cluster runs at ${addr}`,
    cause:
      `It was ${madeBy({ isRestore })} at ${formatMinute(atMs)}. This cluster keeps running, because it ` +
      "may have had its quorum then, or was told to resume.",
    startedMs: now,
    consequences: [TWO_COPIES],
    next: {
      text: `If it was a rehearsal, switch its machines off. To keep it instead, switch this cluster's managers off. ${MERGE}`,
      command: sh`skep raft status`,
    },
    nodes: [],
  };
  return [finding];
}

/**
 * The old managers whose nodes the cluster still has. Those without a record in the succession
 * show only as managers that are down and outside Raft.
 */
export function isOldManager(tx: ReadTx, node: Node): boolean {
  const { id, role, spec, manager, status } = node;
  if (isFormerManager(theCluster(tx), id)) return true;
  return (
    role === "manager" &&
    spec.Role === "manager" &&
    manager === undefined &&
    status.state === "down"
  );
}

/** True if the node's manager stops when it hears of this cluster. */
export function willStop(tx: ReadTx, node: Node): boolean {
  return isFormerManager(theCluster(tx), node.id) && levelOf(node) >= BASE_LEVEL;
}

function formerManagerFindings(scene: Scene): readonly Finding[] {
  const { tx, views, now } = scene;
  const succession = theCluster(tx)?.succession;
  const { former = [], atMs = now } = succession ?? {};
  const answering = views.read(SECOND_CLUSTER)?.stillManaging;
  const managing = former.filter(
    ({ nodeId }) =>
      answering?.has(nodeId) && scene.hasLasted("second-cluster", `runs ${nodeId}`, STOP_MS),
  );
  const recorded = former.flatMap(({ nodeId }) => tx.get("node", nodeId) ?? []);
  const unrecorded = tx.by("node", "role", "manager").filter((node) => isOldManager(tx, node));
  const nodes = [...new Set([...recorded, ...unrecorded])];
  const subjects = nodes.map(nodeSubject);
  const common = { ...NOTHING, key: "second-cluster former", startedMs: atMs, nodes: subjects };
  const made = succession
    ? `This cluster was ${madeBy(succession)} at ${formatMinute(atMs)}.`
    : "This cluster no longer has those managers, as after --force-new-cluster.";
  if (managing.length > 0) {
    const finding: Finding = {
      ...common,
      severity: "critical",
      title: `The old cluster still runs at ${namesOf(managing.map(({ addr }) => addr))}`,
      cause: `${made} The old managers keep running, as they do if they had their quorum then, or run a Skep that is too old.`,
      consequences: [TWO_COPIES],
      next: {
        text: `If this cluster is a rehearsal, switch its machines off. Otherwise switch the old managers off. ${MERGE}`,
        command: sh`skep raft status`,
      },
    };
    return [finding];
  }
  if (nodes.length === 0) return [];
  const names = namesOf(subjects.map(({ name }) => name));
  const finding: Finding = {
    ...common,
    severity: "warning",
    title: `The old ${nodes.length === 1 ? "manager" : "managers"} ${names} may still exist`,
    cause: `${made} An old manager that can't reach this cluster would keep running the old one.`,
    consequences: [],
    next: { text: adviceFor(tx, nodes), command: sh`skep node ls` },
  };
  return [finding];
}

/** After a restore on an old manager's machine, its name is that of the cluster's only manager. */
export function adviceFor(tx: ReadTx, nodes: readonly Node[]): string {
  const managers = tx.by("node", "role", "manager").filter(({ manager }) => manager !== undefined);
  const taken = new Set(managers.map(hostnameOf));
  const namesakes = nodes.filter((node) => taken.has(hostnameOf(node)));
  const others = nodes.filter((node) => !namesakes.includes(node));
  const sentences = namesakes.map(
    (node) =>
      `A manager of this cluster is called ${hostnameOf(node)} too: don't wipe that one. If it is the same machine, or the old one is gone, run \`${sh`skep node rm ${node.id}`}\`.`,
  );
  return paragraphOf([others.length > 0 && adviceForOthers(tx, others), ...sentences]);
}

function adviceForOthers(tx: ReadTx, nodes: readonly Node[]): string {
  const homes = new Set([...tx.all("volumeHome")].filter(binds).map(({ nodeId }) => nodeId));
  // A node that is off counts as ready until it has missed its heartbeats, so its state is no guide.
  const isInUse = ({ id }: Node): boolean =>
    homes.has(id) || tx.by("task", "node", id).some(isWanted);
  const named = (some: readonly Node[]): string => namesOf(some.map(hostnameOf));
  const [used, spare] = [nodes.filter(isInUse), nodes.filter((node) => !isInUse(node))];
  const [them, theNodes] = spare.length === 1 ? ["it", "the node"] : ["them", "the nodes"];
  const demote = spare.some(({ role }) => role === "manager") ? "`skep node demote` and " : "";
  const sentences = [
    spare.length > 0 &&
      `Keep ${named(spare)} off, or wipe ${them} once this cluster has all that you need, and then remove ${theNodes} with ${demote}\`skep node rm\`.`,
    used.length > 0 && `Don't wipe ${named(used)}: this cluster has volumes or tasks there.`,
    nodes.every((node) => willStop(tx, node))
      ? "An old manager that reaches this cluster stops managing, and skep info there says how it joins again."
      : "Start no old manager as it is: one of them may not stop managing when it reaches this cluster.",
  ];
  return paragraphOf(sentences);
}
