/**
 * A sick node gets new tasks only if no other node can take them.
 *
 * The sickness begins the node's status message. Managers of every release store that field, so it
 * needs no feature level, and `docker node inspect` shows it. A leader that does not know it removes
 * it when the node connects.
 */
import type { Node } from "../objects.ts";
import { sicknessIn, withoutSickness } from "../old-texts/node.ts";
import type { Sickness } from "./node-reason.ts";

export const SICKNESSES: Readonly<Record<Sickness, string>> = {
  shutdown: "its machine shuts down",
  engine: "its container engine does not answer",
  disk: "its disk is full",
  processes: "its container engine cannot start processes",
  "engine-disk": "the disk of its container engine fails",
  "skepd-disk": "the disk of its skepd fails",
};

/** Undefined for a node that is well, and for one that is not ready. */
export function sicknessOf(node: Pick<Node, "status"> | undefined): Sickness | undefined {
  return node?.status.state === "ready" ? sicknessIn(node.status.message) : undefined;
}

/** The containers of such a node may run and look healthy, but they can't use their files. */
export function hasFailingEngineDisk(node: Node | undefined): boolean {
  return sicknessOf(node) === "engine-disk";
}

/** Replaces the sickness in a node's status message, and keeps the rest. */
export function withSickness(message: string, sickness: Sickness | undefined): string {
  return [sickness && SICKNESSES[sickness], withoutSickness(message)].filter(Boolean).join("; ");
}
