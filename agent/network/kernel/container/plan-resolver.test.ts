import { expect, test } from "vitest";
import { ip, ips } from "../../../../test/lib/network-values.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { askedServers, resolverChains, resolverOf } from "./plan-resolver.ts";

const overlay = (id: string, gateways: readonly string[], ingress = false): OverlayPlan =>
  ({
    id,
    ingress,
    subnets: ips(...gateways).map((gateway) => ({ gateway })),
  }) as unknown as OverlayPlan;
const OVERLAYS = [
  overlay("ingress", ["10.0.0.2"], true),
  overlay("six", ["fd01::2"]),
  overlay("new", []),
  overlay("both", ["fd02::2", "10.0.2.2"]),
  overlay("other", ["10.0.3.2"]),
];

test.each<[string, readonly string[], string]>([
  ["on one of ours", ["both"], "10.0.2.2"],
  ["the first of several", ["other", "ingress", "both"], "10.0.2.2"],
  ["published ports alone", ["ingress"], ""],
  ["without IPv4", ["six"], ""],
  ["without an address yet", ["new"], ""],
  ["on none", [], ""],
])("chooses a container's name server: %s", (_what, ids, expected) => {
  expect(resolverOf(OVERLAYS, new Set(ids))).toBe(expected);
});

test("adds no rules without a name server", () => {
  expect(resolverChains("").size).toBe(0);
});

test("redirects UDP and TCP queries to the name server, with masquerading", () => {
  const rules = [...resolverChains(ip("10.0.2.2")).values()].flatMap((chain) => chain.rules);
  expect(rules).toEqual([
    "ip daddr 127.0.0.11 udp dport 53 dnat ip to 10.0.2.2:53",
    "ip daddr 127.0.0.11 tcp dport 53 dnat ip to 10.0.2.2:53",
    "ip daddr 10.0.2.2 ct status dnat masquerade",
    'iifname != "lo" ip daddr 127.0.0.0/8 drop',
  ]);
});

test("also redirects queries to the name servers that the engine configured", () => {
  const asked = askedServers(["192.0.2.53", "fd02::53", "127.0.0.1", "10.0.3.2"], OVERLAYS);
  expect(asked).toEqual(["192.0.2.53"]);
  const [ask] = resolverChains(ip("10.0.2.2"), asked).values();
  expect(ask?.rules).toContain("ip daddr 192.0.2.53 udp dport 53 dnat ip to 10.0.2.2:53");
});
