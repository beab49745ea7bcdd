/** Words the commands that remove a node, for the reasons of tasks and moves that wait for it. */

import { sh } from "../../util/command-line.ts";
import type { Node } from "../objects.ts";

/** The cluster refuses to remove a manager. The id is safe in a shell, and names only one node. */
export function removalOf(
  node: Pick<Node, "id" | "role"> & { readonly status: Pick<Node["status"], "state"> },
): string {
  const remove = `\`${sh`skep node rm --force${node.status.state === "ready"} ${node.id}`}\``;
  const demote = sh`skep node demote ${node.id}`;
  return node.role === "manager" ? `\`${demote}\`, then ${remove}` : remove;
}
