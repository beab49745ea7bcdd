/** Takes nodes one at a time, for `skep upgrade` and `skep node reboot`. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { MachineProgress } from "../machines/progress.ts";
import { nameOf } from "../nodes.ts";
import { newOutage, type SitesView } from "./health.ts";

export type Show = (text: string | undefined) => void;

export interface Taken<Cluster> {
  readonly cluster: Cluster;
  /** The node's last line. */
  readonly result: string;
}

export interface Turn<Cluster> {
  readonly node: ApiNode;
  take(show: Show): Promise<Taken<Cluster>>;
  /** Runs after a failure or Ctrl-C. Resolves with sentences on how the node is left. */
  stop(): Promise<readonly string[]>;
}

/**
 * Stops at the first node that fails. Resolves with the cluster as it is in the end.
 * @param pending is asked again after each node, because the lead may move
 */
export async function oneAtATime<Cluster extends SitesView>(
  context: CliContext,
  what: string,
  first: Cluster,
  pending: (cluster: Cluster) => readonly Turn<Cluster>[],
): Promise<Cluster> {
  const namesOf = (turns: readonly Turn<Cluster>[]): string[] =>
    turns.map(({ node }) => nameOf(node));
  const progress = new MachineProgress(context, namesOf(pending(first)));
  for (let cluster = first; ;) {
    const [turn, ...later] = pending(cluster);
    if (turn === undefined) {
      progress.finish();
      return cluster;
    }
    const name = nameOf(turn.node);
    try {
      const outage = newOutage(first, cluster);
      if (outage !== undefined) throw new CliError(EXIT.notConverged, escapedLine(outage));
      const taken = await turn.take((text) => text !== undefined && progress.set(name, text));
      progress.set(name, taken.result, "done");
      cluster = taken.cluster;
    } catch (error) {
      const isInterrupted = context.signal.aborted;
      progress.set(name, isInterrupted ? "interrupted" : "failed", "failed");
      progress.finish();
      const known = isInterrupted ? new CliError(EXIT.interrupted, "interrupted") : error;
      if (!(known instanceof CliError)) throw error;
      const cause = known.message.replace(/\.$/, "");
      const lines = [
        `the ${what} stopped at ${escapedLine(name)}: ${cause}.`,
        ...(await turn.stop()).map(escapedLine),
        later.length > 0 && `Not touched: ${escapedLine(namesOf(later).join(", "))}.`,
        isInterrupted ? "Run the command again to finish." : "Fix that, and run the command again.",
      ];
      throw new CliError(
        known.exitCode,
        lines.filter((line) => typeof line === "string").join("\n"),
      );
    }
  }
}

/** Returns a function that throws if it gets obstacles. */
export function refusing(verb: string): (obstacles: readonly string[]) => void {
  return (obstacles) => {
    if (obstacles.length === 0) return;
    const lines = obstacles.map((obstacle) => `\n  ${escapedLine(obstacle)}`);
    throw new CliError(EXIT.failed, `cannot ${verb}, and nothing was changed:${lines.join("")}`);
  };
}
