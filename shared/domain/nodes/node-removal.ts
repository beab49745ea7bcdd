/** Words the commands that remove a node, for the reasons of tasks and moves that wait for it. */

import type { Node } from "../objects.ts";

/** The cluster refuses to remove a manager. The id is safe in a shell, and names only one node. */
export function removalOf(
  node: Pick<Node, "id" | "role"> & { readonly status: Pick<Node["status"], "state"> },
): string {
  const force = node.status.state === "ready" ? " --force" : "";
  const remove = `\`skep node rm${force} ${node.id}\``;
  return node.role === "manager" ? `\`skep node demote ${node.id}\`, then ${remove}` : remove;
}
