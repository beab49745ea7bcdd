/** Reads the line with which Docker's API ends a log that lacks a node's part. It is Swarm's too. */

const PREFIX = "warning: ";
/** The manager joins the nodes' reasons, and a node those of its tasks. */
const BETWEEN_REASONS = /, (?=node \w+)|; (?=task \w+: )/;

export interface IncompleteLog {
  readonly text: string;
  /** One for each node or task. Each ends with the words of the engine or of the node. */
  readonly reasons: readonly string[];
}

export function incompleteLogIn(line: string): IncompleteLog | undefined {
  if (!line.startsWith(`${PREFIX}incomplete log stream`)) return undefined;
  return { text: line.slice(PREFIX.length), reasons: line.split(BETWEEN_REASONS) };
}
