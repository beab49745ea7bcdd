/** Joins the rules that limit who may begin a connection into one table. */

import { type CommandText, cmd } from "../commands/command-text.ts";
import { LIMITS_TABLE } from "../names.ts";
import { baseChain, emptyTable, type NftTable } from "../nft/nft-table.ts";

export interface Limits extends Pick<NftTable, "sets" | "chains"> {
  /** The first packet of each connection that enters the host meets these rules, before any NAT. */
  readonly checks: readonly CommandText[];
}

export const NO_LIMITS: Limits = { checks: [], sets: new Map(), chains: new Map() };

export function limitsTable(parts: readonly Limits[]): NftTable {
  const checks = parts.flatMap((part) => part.checks);
  if (checks.length === 0) return emptyTable(LIMITS_TABLE);
  // A NAT hook costs later packets nothing. This one runs before the mesh's and the engine's.
  const hook = baseChain(cmd`nat hook prerouting priority -120`, checks);
  return {
    name: LIMITS_TABLE,
    sets: new Map(parts.flatMap(({ sets }) => [...sets])),
    chains: new Map([...parts.flatMap(({ chains }) => [...chains]), [cmd`beginning`, hook]]),
  };
}
