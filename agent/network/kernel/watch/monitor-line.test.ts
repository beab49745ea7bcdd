import { expect, test } from "vitest";
import { ip, mac } from "../../../../test/lib/network-values.ts";
import { identifier as word } from "../commands/command-text.ts";
import {
  isOfOwnNamespace,
  type MonitorEvent,
  otherNamespaceOf,
  toldBy,
  touchedBy,
} from "./monitor-line.ts";

test.each<[string, MonitorEvent]>([
  [
    "Deleted 10.0.1.6 dev skbfront FAILED ",
    { kind: "neighbour", device: "skbfront", address: ip("10.0.1.6") },
  ],
  [
    "Deleted 10.0.1.6 dev skbfront lladdr 02:42:0a:00:01:06 PERMANENT",
    { kind: "neighbour", device: "skbfront", address: ip("10.0.1.6") },
  ],
  [
    "Deleted dev skxfront lladdr 02:42:0a:00:01:06 NOARP ",
    { kind: "forward", device: "skxfront", mac: mac("02:42:0a:00:01:06") },
  ],
  [
    "Deleted 203.0.113.1 dev skxfront lladdr 02:42:0a:00:01:06 NOARP PERMANENT",
    { kind: "forward", device: "skxfront", mac: mac("02:42:0a:00:01:06") },
  ],
  ["Deleted 5: skxfront: <BROADCAST,MULTICAST> mtu 1450", "look"],
  ["Deleted 7: skbfront    inet 10.0.1.2/24 scope global skbfront", "look"],
  [
    "27: veth1@if26: <BROADCAST,UP> mtu 1450 master skbfront state UP",
    { kind: "port", port: word("veth1"), bridge: "skbfront" },
  ],
  ["Deleted 27: veth1@if26: <BROADCAST,UP> mtu 1450 master skbfront state UP", "nothing"],
  ["4: skbfront: <BROADCAST,UP> mtu 1450 state UP group default event FEATURE CHANGE ", "nothing"],
  ["4: skbfront    inet6 fe80::42:aff:fe00:101/64 scope link proto kernel_ll ", "nothing"],
  ["10.0.1.6 dev skbfront lladdr 02:42:0a:00:01:06 REACHABLE", "nothing"],
  ["Deleted 192.0.2.7 dev eth0 lladdr 02:00:00:00:00:07 STALE", "nothing"],
  ["192.0.2.7 dev eth0 lladdr 02:00:00:00:00:07 REACHABLE", "nothing"],
])("ip monitor: %s", (line, told) => {
  expect(toldBy(line)).toEqual(told);
});

test.each([
  ["delete table inet skep", "rules"],
  ["delete rule inet skep_vxlan frames handle 4", "rules"],
  ["delete table ip filter", "other"],
  ["delete rule ip filter FORWARD handle 13", "other"],
  ["delete rule ip6 filter SKEP-FORWARD handle 22", "other"],
  ["insert rule ip filter SKEP-FORWARD counter drop # handle 23", "other"],
  ["add chain ip filter DOCKER-USER", "other"],
  ['add rule ip filter DOCKER iifname != "skbfront" counter drop', undefined],
  ["delete rule ip raw PREROUTING handle 12", undefined],
])("nft monitor: %s", (line, touched) => {
  expect(touchedBy(line)).toBe(touched);
});

test.each([
  ["[nsid 0]Deleted default via 10.0.0.2 dev eth0 ", 0],
  ["[nsid 12]2: eth0@if3: <BROADCAST,MULTICAST> mtu 1500 qdisc noop state DOWN", 12],
  ["[nsid current]fe80::/64 dev veth1 proto kernel metric 256 pref medium", undefined],
  ["    link/ether 02:00:00:00:00:09 brd ff:ff:ff:ff:ff:ff link-netnsid 0", undefined],
])("ip monitor all-nsid: %s", (line, id) => {
  expect(otherNamespaceOf(line)).toBe(id);
  expect(isOfOwnNamespace(line)).toBe(line.includes("veth1"));
});
