/** Judges what a new machine's network doctor has found, by what the managers know of the nodes. */

import type { Finding } from "../../../shared/domain/api/node-reports.ts";
import type { ClusterNode } from "./survey/survey.ts";

/** A machine that has never heard from a peer knows only its id. */
function isAbout({ subject }: Finding, { id, name }: ClusterNode): boolean {
  return subject === `peer ${name}` || subject === `peer ${id}`;
}

/**
 * Returns what is wrong. The doctor can't tell whether a silent node is off. The silence of a node
 * that is ready is a problem, and that of any other is only a warning.
 *
 * @param lostId the node that the machine replaces, whose silence is no finding
 */
export function judgeFindings(
  findings: readonly Finding[],
  nodes: readonly ClusterNode[],
  lostId?: string,
): readonly Finding[] {
  return findings.flatMap((finding): readonly Finding[] => {
    const peers = nodes.filter((node) => isAbout(finding, node));
    if (finding.level === "ok" || peers.some(({ id }) => id === lostId)) return [];
    if (peers.some(({ isReady }) => isReady)) return [{ ...finding, level: "problem" }];
    const address = /^manager \[?(.+?)\]?:\d+$/.exec(finding.subject)?.[1];
    const silent = [...peers, ...nodes.filter(({ ip }) => ip === address)];
    const isOff = silent.length > 0 && !silent.some(({ isReady }) => isReady);
    return [isOff ? { ...finding, level: "warning" } : finding];
  });
}
