/** Finds managers that Raft misses, and words the loss of the quorum. */

import {
  type NextStep,
  type Problem,
  QUORUM_LOST,
  type Subject,
  withAlternatives,
} from "../../../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../../checks/finding.ts";
import { counted, namesOf } from "../../../checks/wording.ts";
import type { RaftMember, RaftStatus } from "../../../raft/consensus.ts";
import type { ReadTx } from "../../../store/types.ts";

export const UNREACHABLE_MS = 15_000;
/** A manager whose skepd has said that it stops is expected back. */
const RESTART_MS = 30_000;

export function countOf(members: readonly RaftMember[]): Record<"all" | "up" | "needed", number> {
  const voters = members.filter(({ learner }) => !learner);
  const up = voters.filter(({ reachable }) => reachable).length;
  return { all: voters.length, up, needed: Math.floor(voters.length / 2) + 1 };
}

/**
 * Counts the managers that the problems name as unreachable. Raft's own view changes each second on
 * a bad link, and a manager with a failing disk still answers.
 */
export function membersDespite(
  problems: readonly Pick<Problem, "kind" | "nodes" | "lostManagers">[],
  members: readonly RaftMember[],
): readonly RaftMember[] {
  const lost = problems.flatMap(({ kind, nodes, lostManagers = [] }) =>
    kind === "quorum" || kind === "lost-node" ? nodes.map(({ id }) => id) : lostManagers,
  );
  return members.map((member) =>
    lost.includes(member.nodeId) ? { ...member, reachable: false } : member,
  );
}

/** Tells each finding that costs a manager what all of them leave of the quorum. */
export function withMargins(
  findings: readonly Finding[],
  members: readonly RaftMember[],
): readonly Finding[] {
  const left = membersDespite(findings, members);
  const { all, up, needed } = countOf(left);
  const margin = all > 1 ? [{ text: marginOf(left) }] : [];
  return findings.map((finding) => {
    if (finding.lostManagers === undefined) return finding;
    const severity = up < needed ? "critical" : finding.severity;
    return { ...finding, severity, consequences: [...margin, ...finding.consequences] };
  });
}

function marginOf(members: readonly RaftMember[]): string {
  const { all, up, needed } = countOf(members);
  return up !== needed
    ? `${up} of ${all} managers are left, and the quorum needs ${needed}`
    : `The quorum is at risk: ${up} of ${all} managers are left, and it is lost with one more`;
}

export function managerSubject(tx: ReadTx, { nodeId }: RaftMember): Subject {
  const node = tx.get("node", nodeId);
  return node === undefined ? { id: nodeId, name: nodeId } : nodeSubject(node);
}

/** A manager whose node is down belongs to that node's problem. */
export function unreachableFindings(scene: Scene, members: readonly RaftMember[]): Finding[] {
  const missed = members.filter(({ nodeId, reachable, learner }) => {
    if (reachable || learner) return false;
    const state = scene.tx.get("node", nodeId)?.status.state;
    const graceMs = state === "disconnected" ? RESTART_MS : UNREACHABLE_MS;
    return state !== "down" && scene.hasLasted("quorum", nodeId, graceMs);
  });
  if (missed.length === 0) return [];
  const nodes = missed.map((member) => managerSubject(scene.tx, member));
  const names = namesOf(nodes.map(({ name }) => name));
  const finding = newFinding({
    key: "quorum",
    aliases: nodes.map(({ id }) => id),
    kind: "quorum",
    explainedBy: ["failing-disk"],
    lostManagers: nodes.map(({ id }) => id),
    severity: "warning",
    title:
      nodes.length === 1
        ? `The manager ${names} is unreachable`
        : `The managers ${names} are unreachable`,
    cause: "The leader gets no answer. The manager is stopped or locked, or cut off.",
    startedMs: scene.now - UNREACHABLE_MS,
    next: {
      text: `Read the warnings of skep info on ${names}, and check port 7946/tcp between the managers.`,
      command: sh`skep raft status`,
    },
    nodes,
  });
  return [finding];
}

/** Without a leader nobody judges, so an earlier problem says nothing about the present. */
export function asLastSeen(problem: Problem): Problem {
  const { outages } = problem.impact ?? {};
  const down = outages?.filter(({ endedMs }) => endedMs === undefined) ?? [];
  const names = namesOf(down.map(({ name }) => name));
  const then =
    down.length === 0 ? "" : `${names} ${down.length === 1 ? "was" : "were"} down then. `;
  const impact = {
    summary: "Last seen when the cluster had a leader",
    outlook: `${then}Skep can't see what has happened since.`,
    ...(outages && { outages }),
  };
  return { ...problem, impact, consequences: [] };
}

/**
 * Each manager without a leader says this by itself. It can't tell dead managers from its own
 * isolation, so the next step never forces a new cluster.
 */
export function quorumLost(tx: ReadTx, status: RaftStatus, startedMs: Instant): Problem {
  const { members, term } = status;
  const { all, up, needed } = countOf(members);
  const nodes = members.filter(({ reachable }) => !reachable).map((one) => managerSubject(tx, one));
  const names = namesOf(nodes.map(({ name }) => name));
  const isMinority = up < needed;
  const silent = `${names} ${nodes.length === 1 ? "does" : "do"} not answer`;
  const stepOf = (text: string): NextStep =>
    withAlternatives({ text, command: sh`skep raft status` });
  const problem: Problem = {
    id: `${QUORUM_LOST}${term}`,
    kind: "quorum",
    severity: "critical",
    title: isMinority ? "The cluster has lost its quorum" : "The cluster has no leader",
    cause: isMinority
      ? `This manager reaches ${up} of ${counted(all, "manager")} and needs ${needed}: ${silent}.`
      : "The managers elect none. Their disks may be full, or the network may drop their messages.",
    startedMs,
    evidence: {},
    consequences: [
      { text: "Running tasks continue, but nothing is deployed, restarted or moved" },
      { text: "This manager learns of no other problem, and of no problem's end" },
    ],
    next: stepOf(
      isMinority
        ? `Start ${names} again, or fix the network. Ask there too: this manager may be the one that is cut off.`
        : "Look at each manager's disk and log.",
    ),
    services: [],
    nodes,
  };
  if (status.hasLostEntries !== true) return problem;
  const cause =
    "This manager's disk went back to an older state and lacks writes that were acknowledged. " +
    "It votes only for a manager that has them.";
  const text =
    `Start ${names || "the other managers"} again, and this manager catches up. ` +
    "A new cluster made from its state would lose those writes.";
  return { ...problem, cause, next: stepOf(text) };
}
