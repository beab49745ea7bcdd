import { expect, test } from "vitest";
import { routedNetworks } from "./kernel-routes.ts";

const MAIN = `Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
eth0 00000000 010200C0 0003 0 0 0 00000000 0 0 0
tun0 00000000 00000000 0001 0 0 0 00000080 0 0 0
eth1 0000000A FE09000A 0003 0 0 100 0000FFFF 0 0 0
skbingress 0000010A 00000000 0001 0 0 0 00FFFFFF 0 0 0
`.replaceAll(" ", "\t");
const TRIE = `Id 52:
  |-- 10.7.0.0
     /24 universe UNICAST
     /20 link UNICAST
     /16 universe BLACKHOLE
Main:
  +-- 0.0.0.0/0 3 0 5
     |-- 10.1.0.0
        /24 link UNICAST
     |-- 10.1.0.2
        /32 host LOCAL
`;

test("lists the routers and the routes of all tables, but no default route and no overlay", () => {
  expect(routedNetworks(MAIN, TRIE).join(" ")).toBe(
    "10.0.0.0/16 10.7.0.0/20 10.7.0.0/24 192.0.2.1/32 10.0.9.254/32",
  );
});

test("keeps the widest routes and the routers of a long table", () => {
  const leaf = (_, at) => `|-- 100.64.${at >> 8}.${at % 256}\n /32 link UNICAST\n`;
  const routes = routedNetworks(MAIN, Array.from({ length: 2_000 }, leaf).join("") + TRIE);
  expect(routes).toHaveLength(256);
  expect(routes.slice(0, 5)).toEqual(routedNetworks(MAIN, TRIE));
});
