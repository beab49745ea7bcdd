/**
 * A sick node answers the managers, but may be unable to start a task. It gets new tasks only if no
 * other node can take them.
 *
 * The sickness begins the node's status message. Managers of every release store that field, so it
 * needs no feature level, and `docker node inspect` shows it. A leader that does not know it removes
 * it when the node connects.
 */
import type { Node } from "../objects.ts";

export const SICKNESSES = {
  engine: "its container engine does not answer",
  disk: "its disk is full",
} as const;

export type Sickness = keyof typeof SICKNESSES;

const KINDS = Object.keys(SICKNESSES) as readonly Sickness[];
const SEPARATOR = "; ";

/** Reads a node's status message. */
export function sicknessIn(message: string): Sickness | undefined {
  return message === "" ? undefined : KINDS.find((kind) => message.startsWith(SICKNESSES[kind]));
}

/** Undefined for a node that is well, and for one that is not ready. */
export function sicknessOf(node: Pick<Node, "status"> | undefined): Sickness | undefined {
  return node?.status.state === "ready" ? sicknessIn(node.status.message) : undefined;
}

/** Replaces the sickness in a node's status message, and keeps the rest. */
export function withSickness(message: string, sickness: Sickness | undefined): string {
  const before = sicknessIn(message);
  const rest = before ? message.slice(SICKNESSES[before].length + SEPARATOR.length) : message;
  return [sickness && SICKNESSES[sickness], rest].filter(Boolean).join(SEPARATOR);
}
