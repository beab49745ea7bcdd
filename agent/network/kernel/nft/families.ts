/** Lists nftables' keywords for the two address families. */
import type { BindAddress } from "../../../../shared/domain/network/bind-address.ts";
import type { IpSubnet } from "../../../../shared/domain/network/subnet.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { isIpv6 } from "../topology.ts";

export type Family = "v4" | "v6";
export const FAMILIES = ["v4", "v6"] as const;

interface FamilyWords {
  readonly nft: CommandText;
  readonly type: CommandText;
  /** `meta nfproto` has this value for the family. */
  readonly protocol: CommandText;
  readonly suffix: CommandText;
}

export const WORDS: Readonly<Record<Family, FamilyWords>> = {
  v4: { nft: cmd`ip`, type: cmd`ipv4_addr`, protocol: cmd`ipv4`, suffix: cmd`v4` },
  v6: { nft: cmd`ip6`, type: cmd`ipv6_addr`, protocol: cmd`ipv6`, suffix: cmd`v6` },
};

/** Returns one rule for each address family. */
export const eachFamily = (rule: (words: FamilyWords) => CommandText): readonly CommandText[] =>
  FAMILIES.map((family) => rule(WORDS[family]));

export const familyOf = (address: BindAddress | IpSubnet): Family =>
  isIpv6(address) ? "v6" : "v4";
