import { expect, test } from "vitest";
import { networkStatus } from "./network-status.ts";

test("counts each address once, and free ones only in the range", () => {
  const config = {
    Subnet: "10.0.0.0/24",
    IPRange: "10.0.0.128/25",
    Gateway: "10.0.0.1",
    AuxiliaryAddresses: { printer: "10.0.0.130" },
  };
  const held = ["10.0.0.1/24", "10.0.0.129/24", "10.9.0.1/24", "fd00::2/64", ""];
  expect(networkStatus([config], held)).toEqual({
    IPAM: { Subnets: { "10.0.0.0/24": { IPsInUse: 5, DynamicIPsAvailable: 125 } } },
  });
});

test.each(["fd00::/64", "fd00::/48"])("the free addresses of %s fit 64 bits", (Subnet) => {
  const [, free = ""] =
    /Available":(\d+)\}/.exec(JSON.stringify(networkStatus([{ Subnet }], []))) ?? [];
  expect(BigInt(free)).toBeLessThan(2n ** 64n);
  expect(BigInt(free)).toBeGreaterThan(2n ** 63n);
});
