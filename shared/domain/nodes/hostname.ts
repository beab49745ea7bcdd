import type { Node } from "../objects.ts";

/** Names a node in messages; by its id until it has described itself. */
export function hostnameOf({ id, description }: Node): string {
  return description?.hostname || id;
}
