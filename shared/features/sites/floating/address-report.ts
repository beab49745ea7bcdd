/** `GET /skep/v1/http/addresses` answers with these. */
import type { HolderState } from "./addresses-topic.ts";

export interface AddressesReport {
  readonly Addresses: readonly AddressStatus[];
}

export interface AddressStatus {
  /** With its prefix length. */
  readonly Address: string;
  readonly Interface?: string;
  /** True if the operator's script moves the address. */
  readonly Script: boolean;
  /** Set if an edge takes the address only after the leader has answered it. */
  readonly AskLeader?: true;
  readonly Edges: readonly HolderStatus[];
  /** Empty while exactly one edge holds the address, and no edge has a problem with it. */
  readonly Problem: string;
}

export interface HolderStatus {
  readonly Node: string;
  readonly NodeID: string;
  /** `unknown` while the edge has not reported to the leader. */
  readonly State: HolderState | "unknown";
  readonly Problem: string;
}

export function edgesWith(
  { Edges }: Pick<AddressStatus, "Edges">,
  state: HolderStatus["State"],
): string[] {
  return Edges.filter(({ State }) => State === state).map(({ Node }) => Node);
}
