import { expect, test } from "vitest";
import { nodeAddresses } from "./node-address.ts";

test.each([
  ["names no address", "", "10.0.0.5:4711", { addr: "10.0.0.5" }],
  ["names the address it connects from", "10.0.0.5", "10.0.0.5:4711", { addr: "10.0.0.5" }],
  [
    "has a separate data address",
    "192.168.0.5",
    "10.0.0.5",
    { addr: "10.0.0.5", dataAddr: "192.168.0.5", source: "10.0.0.5" },
  ],
  [
    "names another node",
    "10.0.0.6",
    "10.0.0.5:4711",
    { addr: "10.0.0.5", dataAddr: "10.0.0.6", source: "10.0.0.5" },
  ],
  [
    "is one of several on a loopback cluster",
    "127.0.1.3",
    "127.0.0.1:4711",
    { addr: "127.0.1.3", source: "127.0.0.1" },
  ],
  [
    "is on the manager's machine",
    "10.0.0.1",
    "127.0.0.1:4711",
    { addr: "10.0.0.1", source: "127.0.0.1" },
  ],
  ["connects from an unknown address", "", "unknown", { addr: "" }],
  ["connects over IPv6", "", "[2001:db8::5]:4711", { addr: "2001:db8::5" }],
])("finds the address of a node that %s", (_, named, seen, expected) => {
  expect(nodeAddresses(named, seen)).toEqual(expected);
});

test("refuses a loopback address from another machine", () => {
  expect(() => nodeAddresses("127.0.0.1", "10.0.0.5:1")).toThrow("advertise_addr: 127.0.0.1: ");
});

test.each(["x", "0.0.0.0", "224.0.0.1", "10.0.0.1; reboot", "255.255.255.255"])(
  "refuses %s as a node address",
  (text) => {
    expect(() => nodeAddresses(text, "10.0.0.5:1")).toThrow("advertise_addr: ");
  },
);
