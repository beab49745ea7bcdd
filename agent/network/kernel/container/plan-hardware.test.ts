import { expect, test } from "vitest";
import { ip } from "../../../../test/lib/network-values.ts";
import { planHardware } from "./plan-hardware.ts";

const RANDOM = "9a:11:22:33:44:55";
const LINKS = [
  { ifname: "lo", address: "00:00:00:00:00:00", addr_info: [{ local: "127.0.0.1" }] },
  { ifname: "eth0", address: "02:42:0a:00:01:05", addr_info: [{ local: "10.0.1.5" }] },
  { ifname: "eth1", address: RANDOM, addr_info: [{ local: "10.0.2.5" }, { local: "fd00::5" }] },
];

test("finds interfaces with the wrong MAC address", () => {
  const places = [
    { addresses: [ip("10.0.1.5")] },
    { addresses: [ip("10.0.2.5"), ip("fd00::5")] },
    { addresses: [ip("10.0.3.5")] },
  ];
  expect(planHardware(places, LINKS)).toEqual([
    { device: "eth0", mac: "02:42:0a:00:01:05", wrong: false },
    { device: "eth1", mac: "02:42:0a:00:02:05", wrong: true },
  ]);
});
