/** Tells where other nodes send a node's container traffic. */
import type { Node } from "../objects.ts";

/**
 * The data address of a node that other nodes must not send to. Managers and agents of every
 * release refuse it as an address, so storing it needs no feature level.
 */
export const NO_ADDRESS = "0.0.0.0";

export function dataAddressOf({
  status,
}: {
  readonly status: Pick<Node["status"], "addr" | "dataAddr">;
}): string {
  return status.dataAddr ?? status.addr;
}

/** True if the node's own address is gone, or belongs to another node. */
export function lacksAddress(node: Pick<Node, "status"> | undefined): boolean {
  return node?.status.dataAddr === NO_ADDRESS;
}
