import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ip, ips, raw } from "../../../../test/lib/network-values.ts";
import { diffTable, emptyTable } from "../nft/nft-table.ts";
import type { Topology, TopologyMember } from "../topology.ts";
import { NO_VIRTUAL, planVirtual, type VirtualPlan } from "./plan-virtual.ts";

const VIP = ip("10.0.1.100");
const member = (n: number, more: Partial<TopologyMember> = {}): TopologyMember => ({
  id: `t${n}/front`,
  taskId: `t${n}`,
  networkId: "front",
  overlayId: "front",
  serviceId: "web",
  nodeId: "n1",
  networkHost: "here",
  addresses: ips(`10.0.1.${n}`),
  ready: true,
  hostAddr: "",
  hostPorts: [],
  ...more,
});
const onHost = (n: number): TopologyMember =>
  member(n, {
    addresses: [],
    hostAddr: ip("192.0.2.9"),
    hostPorts: [
      { protocol: "tcp", targetPort: 80, publishedPort: 31_000 + n, publishMode: "host" },
    ],
  });
const topology = (members: readonly TopologyMember[], labels = {}, addr = VIP): Topology => ({
  networks: [],
  peers: [],
  members,
  services: [
    { id: "web", name: "web", virtualIps: [{ networkId: "front", addr }], ports: [], labels },
  ],
});
const plan = (
  of: Topology,
  before: VirtualPlan = NO_VIRTUAL,
  networks: readonly string[] = ["front"],
): VirtualPlan => planVirtual({ topology: of, networkIds: new Set(networks), salt: "me" }, before);
const rules = ({ table }: VirtualPlan): string =>
  [...table.chains]
    .flatMap(([name, chain]) => (name.startsWith("s_") ? chain.rules : []))
    .join("\n");
const targets = ({ table }: VirtualPlan): readonly string[] =>
  [...table.sets]
    .flatMap(([name, set]) => (/^[bh]_/.test(name) ? [...set.elements.values()] : []))
    .sort();
const zone = ({ table }: VirtualPlan): string | undefined =>
  table.sets.get(raw("zones_v4"))?.elements.get(raw(VIP));

test.each<[string, Topology, readonly string[], readonly string[]]>([
  ["ready tasks", topology([member(5), member(6, { ready: false })]), ["front"], ["10.0.1.5"]],
  ["not those of others", topology([member(5, { serviceId: "x" })]), ["front"], []],
  ["not from another network", topology([member(5)]), ["back"], []],
  [
    "tasks and processes, at their ports",
    topology([member(5), onHost(7)]),
    ["front"],
    ["10.0.1.5", "10.0.1.5 . 80", "192.0.2.9 . 31007"],
  ],
])("an address leads to: %s", (_, of, networks, expected) => {
  expect(targets(plan(of, NO_VIRTUAL, networks))).toEqual(expected);
});

test("refuses connections to a virtual address without tasks", () => {
  const { table } = plan(topology([]));
  expect(table.sets.get(raw("virtual_v4"))?.elements.size).toBe(0);
  expect([...(table.sets.get(raw("all_v4"))?.elements.keys() ?? [])]).toEqual([VIP]);
  expect(table.chains.get(raw("refuse"))?.rules).toContain(
    "meta l4proto tcp reject with tcp reset",
  );
});

test("a sticky service picks the backend by the client's address", () => {
  expect(rules(plan(topology([member(5)], { "skep.lb.sticky": "on" })))).toContain(
    "jhash ip saddr mod",
  );
  expect(rules(plan(topology([member(5)], { "skep.lb.sticky": "off" })))).toContain(
    "numgen inc mod 1",
  );
});

test("an IPv6 virtual address leads to IPv6 backends", () => {
  const both = member(5, { addresses: ips("10.0.1.5", "fd00::5") });
  expect(targets(plan(topology([both], {}, ip("fd00::100"))))).toEqual(["fd00::5"]);
});

const numbers = fc.uniqueArray(fc.integer({ min: 3, max: 40 }), { maxLength: 10 });
const of = (all: readonly number[]): Topology => topology(all.map((n) => member(n)));

test("the conntrack zone depends only on the current backends", async () => {
  await fc.assert(
    fc.property(numbers, numbers, (first, second) => {
      const later = plan(of(second), plan(of(first)));
      expect(zone(later)).toBe(zone(plan(of(second))));
    }),
  );
});

test("each set of backends has its own conntrack zone", () => {
  const zones = [[], [5], [6], [5, 6]].map((all) => zone(plan(of(all))));
  expect(zones[0]).toBeUndefined();
  expect(new Set(zones).size).toBe(4);
});

test("every plan defines what it references, and replanning changes nothing", async () => {
  await fc.assert(
    fc.property(fc.array(numbers, { minLength: 1, maxLength: 5 }), (steps) => {
      let before = NO_VIRTUAL;
      for (const step of steps) {
        const after = plan(of(step), before);
        const script = diffTable(emptyTable(after.table.name), after.table);
        for (const [, set = "", chain = ""] of script.matchAll(/@(\w+)|goto (\w+)/g)) {
          expect(after.table.sets.has(raw(set)) || after.table.chains.has(raw(chain))).toBe(true);
        }
        expect(diffTable(after.table, plan(of(step), after).table)).toBe("");
        expect(targets(after)).toEqual(step.map((n) => `10.0.1.${n}`).sort());
        before = after;
      }
    }),
  );
});

test("no set declares a size, for which the kernel would take memory in each container", () => {
  const { table } = plan(topology([member(5)]));
  expect(diffTable(emptyTable(table.name), table)).not.toMatch(/\bsize\b/);
});
