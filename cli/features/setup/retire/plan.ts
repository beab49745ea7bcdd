/** Decides whether a node can be retired, and words the plan or the refusal. */

import { isPublicAddress } from "../../../../shared/domain/network/public-address.ts";
import { EDGE_LABEL } from "../../../../shared/domain/nodes/edge-nodes.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { volumesText } from "../../volume-moves/move-progress.ts";
import { isManager, nameOf } from "../nodes.ts";
import { runningJobs } from "./awaited.ts";
import {
  type ClusterFacts,
  type Holdings,
  hasTwin,
  type NodeCopy,
  type Rehearsal,
} from "./facts.ts";
import { type LeftData, leftData } from "./left-data.ts";
import { homeObstacles, imageObstacles, roleObstacles, serviceObstacles } from "./obstacles.ts";

export interface Retirement {
  readonly facts: ClusterFacts;
  readonly rehearsal: Rehearsal;
  /** No flag overrides these. */
  readonly obstacles: readonly string[];
  /** True if all obstacles end when the manager that answers has fetched the images. */
  readonly awaitsImages?: boolean;
  readonly left: readonly LeftData[];
  /** The copies that moves have left on the node. With each, its volume can go back. */
  readonly oldCopies: readonly NodeCopy[];
}

export function planRetirement(
  facts: ClusterFacts,
  holdings: Holdings,
  rehearsal: Rehearsal,
): Retirement {
  const obstacles = [
    ...roleObstacles(facts),
    ...homeObstacles(facts, rehearsal),
    ...serviceObstacles(facts, rehearsal),
    ...(hasTwin(facts) ? [] : imageObstacles(facts, holdings, rehearsal)),
  ];
  if (hasTwin(facts)) return { facts, rehearsal, obstacles, left: [], oldCopies: [] };
  const oldCopies = holdings.copies.filter(
    ({ Role, State }) => Role === "old" && State !== "being deleted",
  );
  const awaitsImages = obstacles.length > 0 && obstacles.length === holdings.keptImages.length;
  return { facts, rehearsal, obstacles, awaitsImages, left: leftData(facts, holdings), oldCopies };
}

/**
 * Returns the lines that say why the command can't go on, or none.
 *
 * @param isAbandoned says whether the user has given these data up
 */
export function refusalOf(
  { obstacles, left }: Pick<Retirement, "obstacles" | "left">,
  isAbandoned: (data: LeftData) => boolean,
): readonly string[] {
  const lost = left.filter((data) => data.isOnlyCopy && !isAbandoned(data));
  if (lost.length === 0) return bullets(obstacles);
  return [
    ...bullets(obstacles),
    "The cluster would lose these data. Save or delete them, or give them up with --abandon-data:",
    ...bullets(lost.map(({ text }) => text)),
    ...(lost.length > 1
      ? ["With names of volumes or paths after it, the flag gives up only those."]
      : []),
  ];
}

/** `off` stays: without it, a manager would be an edge until it has left Raft. */
export function asPlainWorker(spec: NodeSpec): NodeSpec {
  const { [EDGE_LABEL]: edge, ...Labels } = spec.Labels ?? {};
  return { ...spec, ...(edge === "on" && { Labels }), Role: "worker" };
}

export function bullets(texts: readonly string[]): readonly string[] {
  return texts.map((text) => `  - ${escapedLine(text)}`);
}

/** @param moves as their dry runs have measured them */
export function planText(plan: Retirement, moves: readonly MoveReport[]): string {
  const { facts, left } = plan;
  const name = nameOf(facts.node);
  const steps = [
    ...moves.map(moveText),
    ...runningJobs(facts).map((job) => `Wait for the end of the job ${job}.`),
    drainText(plan),
    ...demotionText(facts),
    `Remove ${name} from the cluster.`,
  ];
  const edge = facts.http.Edges.find(({ NodeID }) => NodeID === facts.node.ID);
  const lines = [
    `To retire ${escapedLine(name)}, Skep will:`,
    ...steps.map((step, at) => `  ${at + 1}. ${escapedLine(step)}`),
    ...(left.length > 0 ? ["Left behind:", ...bullets(left.map(({ text }) => text))] : []),
    ...(edge === undefined ? [] : [escapedLine(edgeText(name, edge.Addr))]),
  ];
  return `${lines.join("\n")}\n`;
}

function edgeText(name: string, address: string): string {
  const known = isPublicAddress(address) ? address : "its public address";
  return `${name} is an edge. Take ${known} out of your sites' DNS records first.`;
}

function moveText(move: MoveReport): string {
  const stop = move.Services.length > 0 ? `, with a short stop of ${move.Services.join(", ")}` : "";
  return `Move ${volumesText(move)} (${formatBytes(move.Bytes)}) to ${move.To}${stop}.`;
}

function drainText({ facts, rehearsal }: Retirement): string {
  const moved = new Set(rehearsal.moves.flatMap(({ Services }) => Services));
  const names = rehearsal.services
    .filter(({ Name, Replaced }) => Replaced > 0 && !moved.has(Name))
    .map(({ Name }) => Name);
  const wait = names.length > 0 ? `, and wait for ${names.join(", ")} on the other nodes` : "";
  return `Drain ${nameOf(facts.node)}${wait}.`;
}

function demotionText({ node, others }: ClusterFacts): readonly string[] {
  if (!isManager(node)) return [];
  const count = others.filter(({ Spec }) => Spec.Role === "manager").length;
  const lead = node.ManagerStatus?.Leader ? " Another manager takes the lead." : "";
  const remain = count === 1 ? "1 manager remains" : `${count} managers remain`;
  const risk = count < 3 ? ", so the cluster can't lose one: promote another node afterwards" : "";
  return [`Demote ${nameOf(node)}.${lead} ${remain}${risk}.`];
}
