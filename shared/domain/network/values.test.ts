import { expect, test } from "vitest";
import { parseDnsName, parsePort, parseProtocol, parseWireguardKey } from "./values.ts";

test.each([
  ["db", "db"],
  ["My_App.internal", "my_app.internal"],
  ["a".repeat(63), "a".repeat(63)],
  ["a".repeat(64), undefined],
  [Array(64).fill("abc").join("."), undefined],
  ["", undefined],
  ["-a", undefined],
  ["a..b", undefined],
  ["a b", undefined],
  ["a\n", undefined],
  ["a;reboot", undefined],
])("the DNS name %j is parsed as %j", (text, name) => {
  expect(parseDnsName(text)).toBe(name);
});

test.each([0, 65_536, 1.5, -1, Number.NaN, "80", null])("%j is not a port", (value) => {
  expect(parsePort(value)).toBeUndefined();
});

test("accepts only tcp, udp and sctp as protocols", () => {
  expect(["tcp", "udp", "sctp", "TCP", "tcp dport 1", undefined].map(parseProtocol)).toEqual([
    "tcp",
    "udp",
    "sctp",
    undefined,
    undefined,
    undefined,
  ]);
});

test("a WireGuard key has 32 bytes", () => {
  expect(parseWireguardKey(new Uint8Array(32))).toBe(`${"A".repeat(43)}=`);
  expect(parseWireguardKey(new Uint8Array(31))).toBeUndefined();
  expect(parseWireguardKey(new Uint8Array(33))).toBeUndefined();
});
