/** Judges the evidence that the cluster commits, and names the managers that hold writes up. */

import type { EvidenceItem } from "../../../../shared/domain/verdict/evidence.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import type { RaftMember } from "../../../raft/consensus.ts";
import { countOf, managerSubject } from "../nodes/quorum.ts";
import { type EvidenceBoard, OVERDUE_MS } from "./board.ts";
import { type CommitWatch, SUSPECT_MS, type Suspect, type WriteFault } from "./commit-watch.ts";

/** A client's request has timed out by then. */
export const STALLED_MS = 20_000;
/** A follower judges only after 10 s without an answer, and must not settle on an empty list. */
const UNANSWERED_GRACE_MS = 8_000;

type Wording = (name: string, leader: string) => Record<"title" | "cause" | "step", string>;

const WORDINGS: Readonly<Record<WriteFault, Wording>> = {
  "stores-nothing": (name) => ({
    title: `The manager ${name} stores no writes`,
    cause:
      "It answers the other managers, but stores no new changes. Its disk hangs or is full, large packets don't reach it, or it still receives a large snapshot after an absence.",
    step: `On ${name}, check the disk of skepd's data root, and read the kernel's log.`,
  }),
  silent: (name, leader) => ({
    title: `The manager ${name} passes no requests to the leader ${leader}`,
    cause:
      "It answers the other managers, but does not report to the leader. Its process is stuck, or it can't reach the leader's control port.",
    step: `Check the control port (by default 2377/tcp) from ${name} to ${leader}. If it is open, restart skepd on ${name}, which stops no container.`,
  }),
  unanswered: (name, leader) => ({
    title: `The manager ${name} gets no answer from the leader ${leader}`,
    cause:
      "It gets the leader's heartbeats, but no answer at the control port. Writes through this manager fail, and its list of problems is incomplete.",
    step: `Ask another manager, and check the control port (by default 2377/tcp) from ${name} to ${leader}.`,
  }),
  "applies-nothing": (name) => ({
    title: `The leader ${name} finishes no write`,
    cause: "A write is pending, although no manager's log is known to hold it up.",
    step: `On ${name}, read the log of skepd. Restarting skepd stops no container.`,
  }),
  "not-acting": (name) => ({
    title: `The leader ${name} has not taken over`,
    cause: "It has won the election, but has not begun to serve the nodes and to schedule tasks.",
    step: `On ${name}, read the log of skepd. Restarting skepd stops no container.`,
  }),
};

export function stalledWriteFindings(scene: Scene, commits: CommitWatch): readonly Finding[] {
  const leader = commits.members.find((member) => member.leader);
  if (leader === undefined) return [];
  return commits.suspects
    .filter((suspect) => isAtFault(scene, suspect))
    .map((suspect) => findingOf(scene, suspect, leader, commits.isBehind));
}

function isAtFault(scene: Scene, { member, fault }: Suspect): boolean {
  const node = scene.tx.get("node", member.nodeId);
  // Its skepd has said that it restarts.
  if (node?.status.state === "disconnected" && !member.reachable) return false;
  if (fault === "silent" && node === undefined) return false;
  const graceMs = fault === "unanswered" ? UNANSWERED_GRACE_MS : STALLED_MS - SUSPECT_MS;
  return scene.hasLasted("stalled-writes", member.nodeId, graceMs);
}

/** @param isBehind true if the manager that judges applies nothing either */
function findingOf(
  { tx, now }: Scene,
  { member, fault }: Suspect,
  leader: RaftMember,
  isBehind: boolean,
): Finding {
  const subject = managerSubject(tx, member);
  const { title, cause, step } = WORDINGS[fault](subject.name, managerSubject(tx, leader).name);
  const stopsCluster = fault !== "unanswered" && (isBehind || member.leader);
  const isOfLog = fault === "stores-nothing" || fault === "applies-nothing";
  return newFinding({
    key: `stalled-writes ${member.nodeId}`,
    aliases: [member.nodeId],
    kind: "stalled-writes",
    explainedBy: isOfLog
      ? ["failing-disk", "disk", "lost-node", "quorum"]
      : ["failing-disk", "lost-node", "quorum"],
    severity: stopsCluster || fault === "unanswered" ? "critical" : "warning",
    // Only the title stays when another problem explains this one.
    title: stopsCluster ? `${title}, so nothing can be changed` : title,
    cause,
    startedMs: now - STALLED_MS,
    consequences: stopsCluster
      ? [{ text: "Running tasks continue, but nothing is deployed, restarted or moved" }]
      : [],
    next: { text: step, command: sh`skep raft status` },
    nodes: [subject],
    ...(fault === "stores-nothing" && { lostManagers: [member.nodeId] }),
  });
}

/** A recent commit is evidence. In an idle cluster, the synced disks of a quorum stand in for one. */
export function commitEvidence(commits: CommitWatch, board: EvidenceBoard): EvidenceItem {
  const { members, waitingMs, sinceAppliedMs } = commits;
  const { needed } = countOf(members);
  const disks = members
    .filter(({ reachable, learner }) => reachable && !learner)
    .map(({ nodeId }) => board.probesOf("disk").get(nodeId)?.results.get("skepd"));
  const syncAges = disks
    .flatMap((disk) => (disk?.okAt === undefined ? [] : board.ageOf(disk.okAt)))
    .sort((a, b) => a - b);
  const quorumAgeMs = syncAges[needed - 1] ?? Number.POSITIVE_INFINITY;
  const ageMs = Math.max(waitingMs, Math.min(sinceAppliedMs, quorumAgeMs));
  const item = { kind: "commit", ageMs } as const;

  if (waitingMs >= STALLED_MS) return { ...item, state: "failing", detail: "a write is pending" };
  if (disks.filter((disk) => disk?.state !== "failing").length < needed) {
    return { ...item, state: "failing", detail: "too few managers have a working disk" };
  }
  if (ageMs < OVERDUE_MS) return { ...item, state: "ok" };
  const detail = "there was no write, and too few managers report their disks";
  return { ...item, state: "not-checked", detail };
}
