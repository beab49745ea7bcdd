import * as fc from "fast-check";
import { expect, test } from "vitest";
import { PROTOCOLS, type Protocol } from "../../../../shared/domain/network/values.ts";
import { ip, ips, mac, raw, subnet } from "../../../../test/lib/network-values.ts";
import { zoneOf } from "../nft/balancer.ts";
import { diffTable, emptyTable } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { PublishedPort, Topology, TopologyMember, TopologyService } from "../topology.ts";
import { planLoopbackPorts } from "./loopback-ports.ts";
import { meshPorts } from "./mesh-ports.ts";
import { type MeshPlan, NO_MESH, planMesh } from "./plan-mesh.ts";

const INGRESS: OverlayPlan = {
  id: "ing",
  networkId: "ing",
  name: "ingress",
  engineName: "skep-ing",
  bridge: raw("skbing"),
  vxlan: raw("skxing"),
  vni: 4096,
  port: 4789,
  mtu: 1450,
  mac: mac("02:42:0a:00:00:02"),
  subnets: [{ subnet: subnet("10.0.0.0/24"), gateway: ip("10.0.0.2") }],
  internal: false,
  ingress: true,
  encrypted: false,
  local: ip("192.0.2.1"),
  entries: { neighbours: new Map(), forwards: new Map(), origins: new Map() },
  ways: [],
};
const INNER: OverlayPlan = {
  ...INGRESS,
  id: "in",
  bridge: raw("skbin"),
  ingress: false,
  internal: true,
};
const FRONT: OverlayPlan = { ...INNER, id: "fr", bridge: raw("skbfr"), internal: false };

const port = (protocol: Protocol, publishedPort = 8080): PublishedPort => ({
  protocol,
  targetPort: 80,
  publishedPort,
  publishMode: "ingress",
});
const service = (ports: readonly PublishedPort[], labels = {}): TopologyService => ({
  id: "s",
  name: "web",
  virtualIps: [],
  ports,
  labels,
});
const member = (n: number, more: Partial<TopologyMember> = {}): TopologyMember => ({
  id: `t${n}/ing`,
  taskId: `t${n}`,
  networkId: "ing",
  overlayId: "ing",
  serviceId: "s",
  nodeId: "n1",
  networkHost: "here",
  addresses: ips(`10.0.0.${n}`),
  ready: true,
  hostAddr: "",
  hostPorts: [],
  ...more,
});
const topology = (
  ports: readonly PublishedPort[],
  members: readonly TopologyMember[],
  labels = {},
): Topology => ({
  networks: [],
  peers: [
    {
      nodeId: "n2",
      networkHost: "there",
      addr: ip("192.0.2.2"),
      keys: [],
      gateways: [{ overlayId: "ing", addresses: ips("10.0.0.3") }],
    },
  ],
  members,
  services: [service(ports, labels)],
});
const plan = (
  of: Topology,
  before: MeshPlan = NO_MESH,
  more: { readonly taken?: readonly string[]; readonly overlays?: readonly OverlayPlan[] } = {},
): MeshPlan =>
  planMesh(
    {
      topology: of,
      overlays: more.overlays ?? [INGRESS],
      taken: new Set(more.taken ?? []),
      networkHost: "here",
      salt: "",
    },
    before,
  );
const targets = ({ table }: MeshPlan, name: string): readonly string[] =>
  [...new Set(table.sets.get(raw(name))?.elements.values())].sort();
const rules = ({ table }: MeshPlan, chain: string): string =>
  table.chains.get(raw(chain))?.rules.join("\n") ?? "";

test.each<[string, Topology, readonly string[]]>([
  ["a ready task", topology([port("tcp")], [member(5)]), ["10.0.0.5 . 80"]],
  [
    "not a task that is not ready",
    topology([port("tcp")], [member(5), member(6, { ready: false })]),
    ["10.0.0.5 . 80"],
  ],
  ["not on another network", topology([port("tcp")], [member(5, { networkId: "fr" })]), []],
  ["not of another service", topology([port("tcp")], [member(5, { serviceId: "x" })]), []],
  [
    "a process of a host, at its own port",
    topology(
      [port("tcp")],
      [
        member(5),
        member(6, {
          addresses: [],
          hostAddr: ip("192.0.2.9"),
          hostPorts: [port("tcp", 31_000), port("udp", 31_001)],
        }),
      ],
    ),
    ["10.0.0.5 . 80", "192.0.2.9 . 31000"],
  ],
])("a published port leads to: %s", (_, of, expected) => {
  const planned = plan(of);
  expect(targets(planned, "b_v4_tcp_8080")).toEqual(expected);
  const asked = planned.table.sets.get(raw("ports"))?.elements.has(raw("tcp . 8080"));
  expect(asked, "without a task the host refuses").toBe(expected.length > 0);
});

test("skips ports that are not in ingress mode", () => {
  expect(meshPorts(topology([{ ...port("tcp"), publishMode: "host" }], []))).toEqual(new Map());
});

test("does not redirect a port that another program uses", () => {
  const planned = plan(topology([port("tcp")], [member(5)]), NO_MESH, { taken: ["8080/tcp"] });
  expect(planned.table.sets.get(raw("ports"))?.elements.size).toBe(0);
  expect([...planned.ports.keys()]).toEqual(["8080/tcp"]);
});

test.each<[string, Record<string, string>, string, string]>([
  ["by itself", {}, "ports", "tcp . 8080"],
  ["everywhere", { "skep.publish.address": "0.0.0.0" }, "ports", "tcp . 8080"],
  ["at one address", { "skep.publish.address": "127.0.0.1" }, "ports_v4", "127.0.0.1 . tcp . 8080"],
  [
    "at one of IPv6",
    { "skep.publish.address": "2001:db8::1" },
    "ports_v6",
    "2001:db8::1 . tcp . 8080",
  ],
  ["at no address", { "skep.publish.address": "eth0" }, "", ""],
  ["written at length", { "skep.publish.address": "0:0:0:0:0:0:0:0" }, "ports", "tcp . 8080"],
])("the address where a port is published: %s", (_, labels, set, key) => {
  const { table } = plan(topology([port("tcp")], [member(5)], labels));
  for (const name of ["ports", "ports_v4", "ports_v6"]) {
    expect([...(table.sets.get(raw(name))?.elements.keys() ?? [])]).toEqual(
      name === set ? [key] : [],
    );
  }
});

test.each<[string, Protocol, Record<string, string>, string, string]>([
  ["one after the other", "tcp", {}, "numgen inc mod 1 ", "ct mark set 1526726656"],
  [
    "by the client",
    "tcp",
    { "skep.lb.sticky": "on" },
    "jhash ip saddr mod",
    "ct mark set 1526726656",
  ],
  ["by the client's port", "udp", {}, "jhash ip saddr . udp sport mod", "ct mark set 1526726656"],
  ["SCTP", "sctp", {}, "numgen inc mod 1 map @b_v4_sctp_8080", "meta l4proto sctp"],
  ["masqueraded", "tcp", { "skep.ingress.client-ip": "off" }, "numgen", "ct mark set 1526792192"],
])("picks a backend: %s", (_, protocol, labels, pick, mark) => {
  const planned = plan(topology([port(protocol)], [member(5)], labels));
  expect(rules(planned, `p_${protocol}_8080`)).toContain(pick);
  expect(rules(planned, `p_${protocol}_8080`)).toContain(mark);
});

const numbers = fc.uniqueArray(fc.integer({ min: 4, max: 60 }), { maxLength: 20 });

test("keeps a UDP client's backend and zone while other backends change", async () => {
  await fc.assert(
    fc.property(numbers, numbers, (first, second) => {
      const of = (all: readonly number[]): Topology =>
        topology(
          [port("udp")],
          all.map((n) => member(n)),
        );
      const before = plan(of(first));
      const after = plan(of(second), before);
      const [old, now] = [before, after].map(({ table }) => table.sets.get(raw("b_v4_udp_8080")));
      const zones = after.table.sets.get(raw("z_b_v4_udp_8080"));
      for (const [slot, target] of now?.elements ?? []) {
        expect(zones?.elements.get(slot)).toBe(String(zoneOf(target)));
        const earlier = old?.elements.get(slot);
        const stays = second.some((n) => earlier === `10.0.0.${n} . 80`);
        const came = !first.some((n) => target === `10.0.0.${n} . 80`);
        if (earlier !== undefined && stays && !came) expect(target).toBe(earlier);
      }
    }),
  );
});

test("every plan defines what it references, and replanning changes nothing", async () => {
  const pick = fc.record({ tasks: numbers, protocols: fc.subarray([...PROTOCOLS]) });
  await fc.assert(
    fc.property(fc.array(pick, { minLength: 1, maxLength: 5 }), (steps) => {
      let before: MeshPlan = { ...NO_MESH, table: emptyTable(NO_MESH.table.name) };
      for (const { tasks, protocols } of steps) {
        const of = topology(
          protocols.map((protocol) => port(protocol)),
          tasks.map((n) => member(n)),
        );
        const after = plan(of, before);
        const named = diffTable(emptyTable(after.table.name), after.table).matchAll(
          /@(?!th,)(\w+)|goto (\w+)/g,
        );
        for (const [, set = "", chain = ""] of named) {
          expect(after.table.sets.has(raw(set)) || after.table.chains.has(raw(chain))).toBe(true);
        }
        expect(diffTable(after.table, plan(of, after).table)).toBe("");
        before = after;
      }
    }),
  );
});

test("returns replies through the peer that the connection came from", () => {
  const { table, returns } = plan(topology([], []));
  const [hardware, mark] = ["02:42:0a:00:00:03", String(0x5c000003)];
  expect([...(table.sets.get(raw("peers"))?.elements ?? [])]).toEqual([[hardware, mark]]);
  expect([...(returns.sets.get(raw("ways"))?.elements ?? [])]).toEqual([[mark, hardware]]);
  expect(returns.chains.get(raw("returning"))?.rules.join()).toContain("ether daddr set");
});

test("plans no return routes for local agents or peers outside ingress", () => {
  const of = topology([], []);
  const [peer] = of.peers;
  if (peer === undefined) throw new Error("there is a peer");
  const here = { ...peer, networkHost: "here" };
  const elsewhere = { ...peer, gateways: [{ overlayId: "fr", addresses: ips("10.0.1.3") }] };
  const { table, returns } = plan({ ...of, peers: [here, elsewhere] });
  expect(table.sets.get(raw("peers"))?.elements.size).toBe(0);
  expect(returns.sets.get(raw("ways"))?.elements.size).toBe(0);
  expect(plan(of, NO_MESH, { overlays: [FRONT] }).returns.chains.size).toBe(0);
});

test("isolates networks from each other, and internal networks from outside", () => {
  const forward = rules(
    plan(topology([], []), NO_MESH, { overlays: [INGRESS, INNER, FRONT] }),
    "forward",
  );
  expect(forward).toContain('iifname "skbin" oifname != "skbin" drop');
  expect(forward).toContain('oifname "skbin" iifname != "skbin" drop');
  expect(forward).toContain('iifname "skbfr" oifname "skb*" oifname != "skbfr"');
  expect(forward).toContain('iifname "skb*" oifname "podman*" ct state new goto outsiders');
  const leaving = rules(plan(topology([], []), NO_MESH, { overlays: [INNER] }), "leaving");
  expect(leaving).not.toContain("masquerade");
});

test("allows traffic between the segments of one network", () => {
  const way = (bridge: string): OverlayPlan["ways"][number] => ({
    bridge: raw(bridge),
    subnets: [],
  });
  const inner = { ...INNER, ways: [way("skbin-2")] };
  const front = { ...FRONT, bridge: raw("skbfr-2"), ways: [way("skbfr")] };
  const { table } = planMesh(
    {
      topology: topology([], []),
      overlays: [inner, front],
      taken: new Set(),
      networkHost: "h",
      salt: "",
    },
    NO_MESH,
  );
  const forward = table.chains.get(raw("forward"))?.rules.join("\n");
  expect(forward).toContain('iifname "skbin" oifname != { "skbin", "skbin-2" } drop');
  expect(forward).toContain('oifname "skbin" iifname != { "skbin", "skbin-2" } drop');
  expect(forward).toContain('iifname "skbfr-2" oifname "skb*" oifname != { "skbfr", "skbfr-2" }');
});

test("a service's thousand ports need as many maps and chains as two", () => {
  const sizeFor = (count: number): number => {
    const ports = Array.from({ length: count }, (_, at) => port("udp", 8080 + at));
    const { table } = plan(topology(ports, [member(5)]));
    expect(table.sets.get(raw("ports"))?.elements.size).toBe(count);
    return table.sets.size + table.chains.size;
  };
  expect(sizeFor(1_000)).toBe(sizeFor(2));
});

test("a port that two services claim stays in the map when one of them goes", () => {
  const first = topology([port("tcp", 8079), port("tcp")], [member(5)]);
  const both = {
    ...first,
    services: [...first.services, { ...service([port("tcp")]), id: "u" }],
    members: [...first.members, member(6, { serviceId: "u" })],
  };
  const before = plan(both);
  const script = diffTable(before.table, plan(first, before).table);
  expect(script).toMatch(/add element inet skep ports \{.* tcp \. 8080 : goto p_tcp_8079_etc/);
});

test("each port has its own backends once a process is among them", () => {
  const ports = [port("tcp"), { ...port("tcp", 8081), targetPort: 81 }];
  const hostPorts = ports.map((one) => ({ ...one, publishedPort: 30_000 + one.targetPort }));
  const process = member(6, { hostAddr: ip("192.0.2.2"), hostPorts });
  const planned = plan(topology(ports, [member(5), process]));
  expect(targets(planned, "b_v4_tcp_8081")).toEqual(["10.0.0.5 . 81", "192.0.2.2 . 30081"]);
});

const boundAt = (address: string, ...ports: readonly PublishedPort[]): Topology => ({
  ...topology([], [member(5)]),
  networks: [INGRESS],
  services: [{ ...service([port("tcp", 80)]), boundPorts: [{ address, ports }] }],
});

test.each([
  ["127.0.0.1", "ip daddr 127.0.0.1 fib daddr type local goto p_tcp_8080_at_127_0_0_1"],
  ["0.0.0.0", "meta nfproto ipv4 fib daddr type local goto p_tcp_8080_at_0_0_0_0"],
])("a port bound to %s answers only there, beside an open port", (address, rule) => {
  const planned = plan(boundAt(address, port("tcp")));
  expect(rules(planned, "ranges")).toBe(`tcp dport { 8080 } ${rule}`);
  expect([...planned.table.sets.get(raw("ports")).elements.keys()]).toEqual(["tcp . 80"]);
});

test("a packet from outside with a loopback address meets no published port", () => {
  const planned = plan(boundAt("127.0.0.1", port("tcp")));
  expect(rules(planned, "asked").split("\n")[0]).toBe("ip daddr 127.0.0.0/8 return");
  expect(rules(planned, "asked_here")).not.toContain("127.0.0.0/8");
});

test("a thousand bound ports take one rule, and their zones another", () => {
  const range = Array.from({ length: 1_000 }, (_, at) => ({
    ...port("udp", 10_000 + at),
    targetPort: 10_000 + at,
  }));
  const planned = plan(boundAt("127.0.0.1", ...range));
  const match = "udp dport { 10000-10999 } ip daddr 127.0.0.1 fib daddr type local";
  expect(rules(planned, "ranges")).toBe(`${match} goto p_udp_10000_etc_at_127_0_0_1`);
  expect(rules(planned, "zones_of_ranges")).toBe(`${match} goto z_udp_10000_etc_at_127_0_0_1`);
});

test("only nodes reach a task with a bound port over the ingress network", () => {
  const planned = plan(boundAt("127.0.0.1", port("tcp")));
  const elements = (set: string): unknown[] => [
    ...planned.table.sets.get(raw(set)).elements.keys(),
  ];
  expect([elements("bound_v4"), elements("nodes_v4")]).toEqual([["10.0.0.5"], ["10.0.0.3"]]);
  expect(rules(planned, "neighbours")).toContain("ip saddr != @nodes_v4 drop");
  expect(rules(plan(boundAt("0.0.0.0", port("tcp"))), "neighbours")).toBe("");
});

test("the agent serves a port bound to ::1, and the kernel does not", () => {
  const bound = boundAt("::1", port("tcp"));
  expect(rules(plan(bound), "ranges")).toBe("");
  const backends = [{ host: "10.0.0.5", port: 80 }];
  expect(planLoopbackPorts(bound)).toEqual([
    { protocol: "tcp", port: 8080, address: "::1", service: "web", backends },
  ]);
});

test("keeps a node's users from the sites' ports once HAProxy has an account", () => {
  const toIngress = (edgeUid: number | undefined): string => {
    const desired = {
      topology: topology([], [member(5, { networkHost: "there", routedPorts: [8000] })]),
      overlays: [{ ...INGRESS, closed: true, entries: { ...INGRESS.entries, virtual: new Set() } }],
      ...{ taken: new Set<string>(), networkHost: "here", salt: "", edgeUid },
    };
    return rules(planMesh(desired, NO_MESH), "user_to_ingress");
  };
  const open = toIngress(undefined);
  expect(open).not.toContain("8000");
  expect(toIngress(110)).toBe(`meta skuid != 110 tcp dport { 8000 } goto user_refused\n${open}`);
});
