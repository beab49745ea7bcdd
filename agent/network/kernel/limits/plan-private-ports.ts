/** Plans the rules that keep public addresses from the private ports of this host. */

import { PRIVATE_RANGES } from "../../../../shared/domain/network/public-address.ts";
import { parseSubnet } from "../../../../shared/domain/network/subnet.ts";
import type { PrivatePorts } from "../../model.ts";
import { cmd, joined } from "../commands/command-text.ts";
import { eachFamily, FAMILIES, type Family, familyOf, WORDS } from "../nft/families.ts";
import { type NftSet, named, nftSet } from "../nft/nft-table.ts";
import { type Limits, NO_LIMITS } from "./limits.ts";

const RANGES = PRIVATE_RANGES.flatMap((text) => parseSubnet(text) ?? []);

/** @param taken other programs listen on these ingress ports, and their clients are not ours */
export function planPrivatePorts(
  given: PrivatePorts | undefined,
  taken: ReadonlySet<string>,
): Limits {
  if (given === undefined) return NO_LIMITS;
  const keys = given.ports
    .filter(
      (one) => one.publishMode === "host" || !taken.has(`${one.publishedPort}/${one.protocol}`),
    )
    .map(({ protocol, publishedPort }) => cmd`${protocol} . ${publishedPort}`);
  const nodesOf = (family: Family): NftSet =>
    nftSet(
      cmd`type ${WORDS[family].type}`,
      given.nodes.filter((address) => familyOf(address) === family),
    );
  const fromPrivate = FAMILIES.map((family) => {
    const ranges = RANGES.filter((range) => familyOf(range) === family);
    return cmd`${WORDS[family].nft} saddr { ${joined(ranges, ", ")} } accept`;
  });
  const rules = [
    // An overlay may have a public subnet.
    cmd`iifname "skb*" accept`,
    ...fromPrivate,
    ...eachFamily(({ nft, suffix }) => cmd`${nft} saddr @nodes_${suffix} accept`),
    cmd`drop`,
  ];
  return {
    checks: [cmd`meta l4proto . th dport @private_ports fib daddr type local goto to_private`],
    sets: named({
      private_ports: nftSet(cmd`type inet_proto . inet_service`, keys),
      nodes_v4: nodesOf("v4"),
      nodes_v6: nodesOf("v6"),
    }),
    chains: named({ to_private: { rules } }),
  };
}
