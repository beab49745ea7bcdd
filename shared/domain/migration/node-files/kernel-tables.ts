/** Names what earlier releases have left in a host's kernel, which outlives a restart of skepd. */

/**
 * The nftables tables of the family `inet` that the agent removes when it writes the mesh's table.
 * 0.2.0 set the entry nodes' conntrack zones in `skep_zones`.
 */
export const REPLACED_TABLES: readonly string[] = ["skep_zones"];
