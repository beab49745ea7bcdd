/** Keeps one cause to one problem: a finding that another explains becomes its consequence. */

import type { Subject } from "../../../shared/domain/verdict/problem.ts";
import { groupBy } from "../../../shared/util/group-by.ts";
import type { Finding } from "./finding.ts";

/** Follows each finding's `explainedBy` to the first cause. Of a circle, one finding stays. */
export function withCausesJoined(findings: readonly Finding[]): readonly Finding[] {
  const byKind = groupBy(findings, ({ kind }) => kind);
  const causes = new Map<Finding, Finding>();
  const rootOf = (finding: Finding): Finding => {
    const cause = causes.get(finding);
    return cause === undefined ? finding : rootOf(cause);
  };
  for (const effect of findings) {
    const cause = effect.explainedBy
      ?.flatMap((kind) => byKind.get(kind) ?? [])
      .find((other) => rootOf(other) !== effect && explains(other, effect));
    if (cause !== undefined) causes.set(effect, cause);
  }
  const effects = groupBy([...causes.keys()], rootOf);
  return findings
    .filter((finding) => !causes.has(finding))
    .map((root) => (effects.get(root) ?? []).reduce(withEffect, root));
}

/** A team's problem tells of that team alone, so it takes in no other finding. */
function explains(cause: Finding, effect: Finding): boolean {
  if (cause.owner !== undefined && cause.owner !== effect.owner) return false;
  return overlap(cause.nodes, effect.nodes) || overlap(cause.services, effect.services);
}

function overlap(some: readonly Subject[], others: readonly Subject[]): boolean {
  return some.some(({ id }) => others.some((other) => other.id === id));
}

function withEffect(cause: Finding, effect: Finding): Finding {
  const [first, second] = effect.services;
  const consequence = { text: effect.title, ...(first && !second && { service: first.id }) };
  const added = effect.services.filter((service) => !overlap([service], cause.services));
  const lost = new Set([...(cause.lostManagers ?? []), ...(effect.lostManagers ?? [])]);
  return {
    ...cause,
    ...(lost.size > 0 && { lostManagers: [...lost] }),
    severity: effect.severity === "critical" ? "critical" : cause.severity,
    consequences: [...cause.consequences, consequence],
    services: [...cause.services, ...added],
    joinedKeys: [...(cause.joinedKeys ?? []), effect.key],
  };
}
