import { expect, test } from "vitest";
import type { IpSubnet } from "../../../shared/domain/network/subnet.ts";
import type { IpAddress } from "../../../shared/util/ip.ts";
import { cmd, identifier } from "./commands/command-text.ts";
import type { NftChain } from "./nft/nft-table.ts";
import { planNamePath, unansweredChains } from "./plan-name-path.ts";

const subnet = (base: string, prefix: number) => ({
  subnet: `${base}0/${prefix}` as IpSubnet,
  gateway: `${base}2` as IpAddress,
});
const FRONT = {
  bridge: cmd`skbfront`,
  ingress: false,
  subnets: [subnet("10.0.1.", 24), subnet("fd00:1::", 64)],
  ways: [{ bridge: cmd`skbfront-1`, subnets: [subnet("10.0.2.", 24)] }],
};
const INGRESS = { bridge: cmd`skbin`, ingress: true, subnets: [subnet("10.0.0.", 24)], ways: [] };
const DNS = "meta l4proto { tcp, udp } th dport 53";

const rulesOf = (chains: ReadonlyMap<string, NftChain>, name: string): readonly string[] =>
  chains.get(identifier(name))?.rules ?? [];

test("takes queries only from addresses of the bridge's own network", () => {
  expect(rulesOf(planNamePath([FRONT], cmd`skn7`).chains, "from_skbfront")).toEqual([
    `ip daddr 10.0.1.2 ${DNS} ip saddr { 10.0.1.0/24, 10.0.2.0/24 } dup to "skn7"`,
    `ip6 daddr fd00:1::2 ${DNS} ip6 saddr { fd00:1::0/64 } dup to "skn7"`,
  ]);
});

test("lets nothing from the server's namespace into the host", () => {
  expect(rulesOf(planNamePath([INGRESS], cmd`skn7`).chains, "answers")).toEqual([
    'ip daddr 10.0.0.0/24 fwd ip to ip daddr device "skbin"',
    "drop",
  ]);
});

test("leaves queries on the ingress network to a published port 53", () => {
  expect(rulesOf(unansweredChains([INGRESS]), "drop_query")).toEqual([
    'iifname "skbin" ip daddr 10.0.0.2 udp dport 53 @th,80,16 0x1000 drop',
  ]);
});
