/**
 * Plans the table that keeps this host's containers from the other nodes' metrics port. Their
 * packets would leave with this host's address, which that port admits.
 */
import { METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import type { NodeAddress } from "../../../shared/features/monitoring/port-topic.ts";
import { parseIpAddress } from "../../../shared/util/ip.ts";
import { type CommandText, cmd, joined } from "../../network/kernel/commands/command-text.ts";
import { FAMILIES, familyOf, WORDS } from "../../network/kernel/nft/families.ts";
import { baseChain, emptyTable, type NftTable, named } from "../../network/kernel/nft/nft-table.ts";

export const METRICS_TABLE: CommandText = cmd`inet skep_metrics`;

/** A node with its own `metrics-addr` stays reachable, as for a Prometheus in a container. */
export function planMetricsGuard(nodes: readonly NodeAddress[]): NftTable {
  const rules = FAMILIES.flatMap((family) => {
    const setOf = (some: readonly NodeAddress[]): CommandText => {
      const addresses = some.flatMap(({ address }) => parseIpAddress(address) ?? []);
      return joined([...new Set(addresses.filter((one) => familyOf(one) === family))], ", ");
    };
    const [{ nft }, open] = [WORDS[family], setOf(nodes.filter(({ isOpen }) => isOpen))];
    if (open === "") return [];
    // This host may be the router between two nodes.
    return cmd`tcp dport ${METRICS_PORT} ${nft} daddr { ${open} } ${nft} saddr != { ${setOf(nodes)} } drop`;
  });
  if (rules.length === 0) return emptyTable(METRICS_TABLE);
  const through = baseChain(cmd`filter hook forward priority -5`, rules);
  return { ...emptyTable(METRICS_TABLE), chains: named({ through }) };
}
