/** Says in one word how a node is doing. */

import type { Problem } from "../shared/domain/verdict/problem.ts";
import type { LiveNode } from "../shared/features/live/protocol.ts";
import type { Tone } from "./service-state.ts";

export interface NodeState {
  readonly word: string;
  readonly tone: Tone;
  /** True if the managers do not hear from the node, so that its usage and tasks are not known. */
  readonly isSilent: boolean;
}

export type NodeProblem = Pick<Problem, "kind" | "severity" | "nodes">;

/**
 * Without a quorum nobody can record that a node is down, so a dead manager's stored state stays
 * "ready". Its reachability and the problems then tell the truth.
 */
export function nodeState(node: LiveNode, problems: readonly NodeProblem[]): NodeState {
  const own = problems.filter(({ nodes }) => nodes.some(({ id }) => id === node.id));
  const isLost = own.some(({ kind }) => kind === "lost-node" || kind === "quorum");
  if (node.state === "down") return { word: "Down", tone: "critical", isSilent: true };
  if (node.reachability === "unreachable" || isLost)
    return { word: "Unreachable", tone: "critical", isSilent: true };
  if (node.state !== "ready") return { word: "Disconnected", tone: "warning", isSilent: true };
  if (own.some(({ kind }) => kind === "failing-disk"))
    return { word: "Disk fails", tone: "critical", isSilent: false };
  if (own.some(({ kind }) => kind === "engine"))
    return { word: "Engine down", tone: "critical", isSilent: false };
  const disk = own.find(({ kind }) => kind === "disk");
  if (disk !== undefined) return { word: "Low on disk", tone: disk.severity, isSilent: false };
  if (own.some(({ kind }) => kind === "memory"))
    return { word: "Low on memory", tone: "warning", isSilent: false };
  if (node.availability === "active") return { word: "Ready", tone: "good", isSilent: false };
  const word = node.availability === "drain" ? "Drained" : "Paused";
  return { word, tone: "idle", isSilent: false };
}

export function roleOf({ role, reachability }: LiveNode): string {
  if (reachability === "leader") return "Leader";
  return role === "manager" ? "Manager" : "Worker";
}
