/** A sick node gets new tasks only if no other node can take them. */
import type { Node } from "../objects.ts";
import type { Explanation, Sickness } from "./node-reason.ts";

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
  return node?.status.state === "ready" ? node.status.sickness : undefined;
}

/** The containers of such a node may run and look healthy, but they can't use their files. */
export function hasFailingEngineDisk(node: Node | undefined): boolean {
  return sicknessOf(node) === "engine-disk";
}

/** Replaces the sickness, also at the start of the message, where `docker node inspect` shows it. */
export function withSickness(
  { sickness: before, ...rest }: Explanation,
  sickness: Sickness | undefined,
): Explanation {
  const other = before ? rest.message.slice(`${SICKNESSES[before]}; `.length) : rest.message;
  const message = [sickness && SICKNESSES[sickness], other].filter(Boolean).join("; ");
  return { ...rest, message, ...(sickness && { sickness }) };
}
