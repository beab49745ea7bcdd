import { expect, test } from "vitest";
import { ip, ips, mac, raw } from "../../../../test/lib/network-values.ts";
import { diffTable } from "../nft/nft-table.ts";
import { planGuard } from "./plan-guard.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

const overlay = (vni: number, origins: readonly [string, readonly string[]][]): OverlayPlan =>
  ({
    vni,
    port: 4789,
    entries: { origins: new Map(origins.map(([from, places]) => [mac(from), ips(...places)])) },
  }) as unknown as OverlayPlan;
const FRONT = overlay(4097, [["02:42:0a:00:01:07", ["192.0.2.2"]]]);
const BACK = overlay(4098, [["02:42:0a:00:02:07", ["2001:db8::2", "2001:db8::3"]]]);

test("accepts a frame only from its sender's node and network", () => {
  const { sets, chains } = planGuard([FRONT, BACK], [ip("192.0.2.2")]);
  const checks = [...(sets.get(raw("senders"))?.elements ?? [])].map(([frame, jump]) => [
    frame,
    chains.get(raw(jump.replace("jump ", "")))?.rules,
  ]);
  expect(checks).toEqual([
    ["0x0010010000000000000002420a000107", ["ip saddr 192.0.2.2 accept"]],
    [
      "0x0010020000000000000002420a000207",
      ["ip6 saddr 2001:db8::2 accept", "ip6 saddr 2001:db8::3 accept"],
    ],
  ]);
  expect([...(sets.get(raw("nodes_v4"))?.elements.keys() ?? [])]).toEqual(["192.0.2.2"]);
});

test("a new task on a known node adds one element and nothing else", () => {
  const more = overlay(4097, [
    ["02:42:0a:00:01:07", ["192.0.2.2"]],
    ["02:42:0a:00:01:08", ["192.0.2.2"]],
  ]);
  expect(diffTable(planGuard([FRONT], []), planGuard([more], []))).toBe(
    "add element inet skep_vxlan senders " +
      "{ 0x0010010000000000000002420a000108 : jump from_192.0.2.2 }\n",
  );
});

test("leaves the VXLAN networks of other software alone", () => {
  const rules = planGuard([FRONT, BACK], []).chains.get(raw("frames"))?.rules;
  expect(rules?.at(-1)).toBe("@th,96,24 { 4097, 4098 } drop");
});

test("creates no table without networks", () => {
  expect(planGuard([], []).chains.size).toBe(0);
});
