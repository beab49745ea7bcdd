import type { Node } from "../objects.ts";

/** Names a node in messages; by its id until it has described itself. */
export function hostnameOf({ id, description }: Pick<Node, "id" | "description">): string {
  return description?.hostname || id;
}
