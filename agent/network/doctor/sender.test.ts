import { expect, test } from "vitest";
import type { IpSubnet } from "../../../shared/domain/network/subnet.ts";
import type { IpAddress } from "../../../shared/util/ip.ts";
import { senderTo } from "./sender.ts";

const subnet = (text: string, gateway: string, sharedGateway?: string) => ({
  subnet: text as IpSubnet,
  gateway: gateway as IpAddress,
  ...(sharedGateway !== undefined && { sharedGateway: sharedGateway as IpAddress }),
});

const ONE = [subnet("10.0.1.0/24", "10.0.1.2")];
const TWO = [
  subnet("10.61.0.0/29", "10.61.0.2", "10.61.0.1"),
  subnet("10.62.0.0/29", "10.62.0.1", "10.62.0.1"),
  subnet("fd62::/64", "fd62::2", "fd62::1"),
];

test.each([
  ["a network of one segment", ONE, "10.0.1.9", ""],
  ["a segment where the node has an address", TWO, "10.61.0.3", ""],
  ["one where it shares its address", TWO, "10.62.0.3", "10.61.0.2"],
  ["IPv6", TWO, "fd62::3", ""],
])("chooses the source address for %s", (_title, subnets, to, from) => {
  expect(senderTo({ subnets }, to as IpAddress)).toBe(from);
});
