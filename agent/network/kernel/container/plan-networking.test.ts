import { expect, test } from "vitest";
import { ip, ips, subnet } from "../../../../test/lib/network-values.ts";
import { ingressIpv6 } from "../mesh/ingress-ipv6.ts";
import { macOf } from "../overlay/plan-overlay.ts";
import { type Endpoint, planNetworking } from "./plan-networking.ts";

const IPV4 = { subnet: subnet("10.0.0.0/24"), gateway: ip("10.0.0.2") };
const IPV6 = { subnet: subnet("fd00::/64"), gateway: ip("fd00::2") };
const INGRESS: Endpoint = {
  overlay: { engineName: "skep-ingress", ingress: true, subnets: [IPV4, IPV6] },
  addresses: ips("10.0.0.7"),
  isKept: false,
};

function plain(third: number): Endpoint {
  const subnets = [{ subnet: subnet(`10.0.${third}.0/24`), gateway: ip(`10.0.${third}.2`) }];
  const overlay = { engineName: `skep-${third}`, ingress: false, subnets };
  return { overlay, addresses: ips(`10.0.${third}.7`), isKept: false };
}

test("gives a container its address, and the hardware address that other nodes derive", () => {
  expect(planNetworking([plain(1)]).networks).toEqual([
    { engineNetwork: "skep-1", ipv4: "10.0.1.7", macAddress: macOf(ips("10.0.1.7")) },
  ]);
});

test("names the gateway of the first network besides ingress as the only name server", () => {
  expect(planNetworking([INGRESS, plain(1), plain(2)]).nameServers).toEqual(["10.0.1.2"]);
  expect(planNetworking([INGRESS]).nameServers).toEqual([]);
});

test.each<[string, Partial<Endpoint>, string | undefined]>([
  ["is derived from the IPv4 address", {}, ingressIpv6(ip("10.0.0.7")) ?? "none"],
  ["is the managers', if they gave one", { addresses: ips("10.0.0.7", "fd00::7") }, "fd00::7"],
  ["is absent while the engine keeps an older network", { isKept: true }, undefined],
  ["is absent without a subnet", { overlay: { ...INGRESS.overlay, subnets: [IPV4] } }, undefined],
])("the IPv6 address on the ingress network %s", (_name, change, ipv6) => {
  expect(planNetworking([{ ...INGRESS, ...change }]).networks[0]?.ipv6).toBe(ipv6);
});
