/** Words the commands that remove a node, for the reasons of tasks and moves that wait for it. */

import { advising, cmd, type Sentence } from "../../util/sentence.ts";
import type { Node } from "../objects.ts";

/** The cluster refuses to remove a manager. The id is safe in a shell, and names only one node. */
export function removalOf(
  node: Pick<Node, "id" | "role"> & { readonly status: Pick<Node["status"], "state"> },
): Sentence {
  const remove = cmd`skep node rm --force${node.status.state === "ready"} ${node.id}`;
  const demote = cmd`skep node demote ${node.id}`;
  return node.role === "manager" ? advising`${demote}, then ${remove}` : remove;
}
