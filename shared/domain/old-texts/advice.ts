/** Tells where a problem's command must run, if the problem does not say it. */
import type { CommandTarget } from "../../util/command-line.ts";
import type { Subject } from "../verdict/problem.ts";

const FOR_THE_CLUSTER = /^(?:skep|docker (?:service|swarm)) /;

/** @param node the problem's first node */
export function targetOfOldCommand(command: string, node: Subject | undefined): CommandTarget {
  if (command === "skep access confirm") return { kind: "manager-root" };
  return FOR_THE_CLUSTER.test(command) ? { kind: "cluster" } : { kind: "system", node };
}
