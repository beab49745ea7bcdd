/** Tells where a problem's command must run, if the problem does not say it. */

import type { Subject } from "../../shared/domain/verdict/problem.ts";
import type { CommandTarget } from "../../shared/util/command-line.ts";

const FOR_THE_CLUSTER = /^(?:skep|docker (?:service|swarm)) /;

/** @param node the problem's first node */
export function defaultTarget(command: string, node: Subject | undefined): CommandTarget {
  return FOR_THE_CLUSTER.test(command) ? { kind: "cluster" } : { kind: "system", node };
}
