import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ip, ips, mac, subnet, wireguardKey } from "../../../../test/lib/network-values.ts";
import type { Overlay } from "../../segments.ts";
import { filePath } from "../commands/command-text.ts";
import { entriesThere, groupEntries, vxlanState } from "../commands/links.ts";
import type { Peer, Topology, TopologyMember } from "../topology.ts";
import { DOCKER_NETWORKS } from "./engine-network.ts";
import { planDevices } from "./plan-devices.ts";
import {
  addVxlan,
  createBridge,
  diffEntries,
  macOf,
  type OverlayPlan,
  planOverlay,
  type SeenOverlayEntries,
  SOURCE_PORTS,
  type Underlay,
} from "./plan-overlay.ts";

const OVERLAY: Overlay = {
  id: "front",
  networkId: "front",
  name: "front",
  vni: 4097,
  subnets: [{ subnet: subnet("10.0.1.0/24"), gateway: ip("10.0.1.2") }],
  internal: false,
  ingress: false,
  encrypted: false,
  options: {},
  dataPathPort: 0,
};
const HERE: Underlay = { networkHost: "here", address: ip("192.0.2.1"), mtu: 1500, ipv6: true };
const peer = (n: number, networkHost = "there"): Peer => ({
  nodeId: `n${n}`,
  networkHost,
  addr: ip(`192.0.2.${n}`),
  keys: [],
  gateways: [{ overlayId: "front", addresses: ips(`10.0.1.20${n}`) }],
});
const member = (n: number, node: number, networkHost = "there", ready = true): TopologyMember => ({
  id: `t${n}/front`,
  taskId: `t${n}`,
  networkId: "front",
  overlayId: "front",
  serviceId: "s",
  nodeId: `n${node}`,
  networkHost,
  addresses: ips(`10.0.1.${n}`),
  ready,
  hostAddr: "",
  hostPorts: [],
});
const topology = (peers: readonly Peer[], members: readonly TopologyMember[]): Topology => ({
  networks: [OVERLAY],
  peers,
  members,
  services: [],
});
const plan = (of: Topology, overlay: Overlay = OVERLAY, here = HERE): OverlayPlan => {
  const planned = planOverlay(overlay, of, here);
  if (planned === null) throw new Error("no plan");
  return planned;
};

test.each<[string, Overlay, Underlay, number]>([
  ["room for the outer headers", OVERLAY, HERE, 1450],
  ["room for WireGuard's, too", { ...OVERLAY, encrypted: true }, HERE, 1370],
  [
    "and more over IPv6",
    { ...OVERLAY, encrypted: true },
    { ...HERE, address: ip("2001:db8::1") },
    1350,
  ],
  ["more of them over IPv6", OVERLAY, { ...HERE, address: ip("2001:db8::1") }, 1430],
  [
    "what is asked for",
    { ...OVERLAY, options: { "com.docker.network.driver.mtu": "1400" } },
    HERE,
    1400,
  ],
  ["never less than IPv6 takes", OVERLAY, { ...HERE, mtu: 1300 }, 1280],
])("MTU: %s", (_, overlay, here, mtu) => {
  expect(plan(topology([], []), overlay, here).mtu).toBe(mtu);
});

test.each<[string, Partial<Overlay>]>([
  [
    "without an address of this node's",
    { subnets: [{ subnet: subnet("10.0.1.0/24"), gateway: "" }] },
  ],
  ["without a VNI", { vni: 0 }],
])("makes no plan yet %s", (_, more) => {
  expect(planOverlay({ ...OVERLAY, ...more }, topology([], []), HERE)).toBeNull();
});

test.each<[string, Topology, readonly string[]]>([
  ["a peer's own address", topology([peer(2)], []), ["10.0.1.202"]],
  ["none of this network host", topology([peer(2, "here")], [member(5, 2, "here")]), []],
  [
    "members there, ready or not",
    topology([peer(2)], [member(5, 2, "there", false)]),
    ["10.0.1.202", "10.0.1.5"],
  ],
  ["not of an unknown node", topology([], [member(5, 3)]), []],
])("entries: %s", (_, of, addresses) => {
  const { entries } = plan(of);
  expect([...entries.neighbours.keys()]).toEqual(addresses);
  expect([...entries.forwards.keys()]).toEqual(addresses.map((one) => macOf(ips(one))));
});

describe("an encrypted overlay", () => {
  const secret: Overlay = { ...OVERLAY, encrypted: true };
  const key = wireguardKey(9);
  const keyed = (n: number): Peer => ({ ...peer(n), keys: [{ key, port: 7946 }] });
  const address = "fd09:909:909:909:909:909:909:909";

  test("sends to the peers' tunnel addresses, never to their node addresses", () => {
    const { forwards } = plan(topology([keyed(2)], [member(5, 2)]), secret).entries;
    expect([...forwards.values()]).toEqual([address, address]);
  });

  test("sends nothing to a peer without a key", () => {
    const { forwards, neighbours } = plan(topology([peer(2)], [member(5, 2)]), secret).entries;
    expect(forwards.size + neighbours.size).toBe(0);
  });

  test("creates its device from the tunnels' namespace, unlike a plain overlay", () => {
    const add = (overlay: Overlay): string =>
      addVxlan(plan(topology([], []), overlay), filePath("/proc/7/ns/net"));
    expect(add(secret)).toBe(
      "link add skxfront netns /proc/7/ns/net mtu 1370 type vxlan id 4097 dstport 4789 " +
        "srcport 860 1023 remote fd00:: nolearning",
    );
    expect(add(OVERLAY)).toBe(
      "link add skxfront mtu 1450 type vxlan id 4097 dstport 4789 srcport 860 1023 " +
        "local 192.0.2.1 nolearning",
    );
  });

  test.each<[string, Overlay, object, string]>([
    ["encrypted", secret, { link_netnsid: 0 }, "right"],
    ["encrypted, but leaves by the host", secret, {}, "other"],
    ["plain", OVERLAY, { local: HERE.address }, "right"],
    [
      "plain, but leaves by the tunnels",
      OVERLAY,
      { link_netnsid: 0, local: HERE.address },
      "other",
    ],
    [
      "may send from a port that the guard drops",
      OVERLAY,
      { local: HERE.address, port_range: { low: 860, high: 1024 } },
      "other",
    ],
  ])("checks the VXLAN device: %s", (_, overlay, seen, expected) => {
    const planned = plan(topology([], []), overlay);
    const { local, port_range, ...more } = { local: "", port_range: SOURCE_PORTS, ...seen };
    const link = {
      ...{ ifname: "skxfront", master: "skbfront", mtu: planned.mtu, flags: ["UP"], ...more },
      linkinfo: { info_data: { id: 4097, port: 4789, port_range, local } },
    };
    expect(vxlanState(planned, [link])).toBe(expected);
  });
});

test("recreates a bridge with its address and the containers' ports", () => {
  expect(createBridge(plan(topology([], [])), ["veth1"])).toEqual([
    "link add skbfront type bridge",
    "link set skbfront address 02:42:0a:00:01:02",
    "addr replace 10.0.1.2/24 dev skbfront",
    "link set skbfront up",
    "link set veth1 master skbfront",
  ]);
});

/** A small model of the kernel's tables. */
class Kernel {
  readonly neighbours = new Map<string, string>();
  readonly own = new Map<string, string>();
  readonly inBridge = new Set<string>();

  run(lines: readonly string[]): void {
    for (const line of lines) {
      const [what = "", verb = "", key = ""] = line.split(" ");
      const dst = / dst (\S+)/.exec(line)?.[1] ?? "";
      if (what === "neigh" && verb === "replace") {
        this.neighbours.set(key, / lladdr (\S+)/.exec(line)?.[1] ?? "");
      } else if (what === "neigh") this.neighbours.delete(key);
      else if (verb === "replace" && line.endsWith("master static sticky")) this.inBridge.add(key);
      else if (verb === "replace") this.own.set(key, dst);
      else if (line.endsWith("master")) this.inBridge.delete(key);
      else if (this.own.get(key) === dst) this.own.delete(key);
    }
  }

  seen({ bridge, vxlan }: OverlayPlan): SeenOverlayEntries {
    const forwards = [
      ...[...this.own].map(([mac, dst]) => ({ mac, ifname: vxlan, dst, state: "permanent" })),
      ...[...this.inBridge].map((mac) => ({
        mac,
        ifname: vxlan,
        master: bridge,
        state: "static",
        flags: ["sticky"],
      })),
      // The device's own entry.
      { mac: "7e:00:00:00:00:01", ifname: vxlan, master: bridge, state: "permanent" },
    ];
    const neighbours = [...this.neighbours].map(([dst, lladdr]) => ({ dst, dev: bridge, lladdr }));
    return entriesThere({ bridge, vxlan } as OverlayPlan, groupEntries(forwards, neighbours));
  }
}

const members = fc.uniqueArray(
  fc.record({ n: fc.integer({ min: 3, max: 99 }), node: fc.integer({ min: 2, max: 4 }) }),
  { maxLength: 12, selector: ({ n }) => n },
);

test("restores the planned kernel entries from any earlier state", async () => {
  const removals = fc.array(fc.tuple(fc.integer({ min: 3, max: 99 }), fc.nat(2)), { maxLength: 8 });
  await fc.assert(
    fc.property(members, members, removals, (first, second, removed) => {
      const of = (all: readonly { n: number; node: number }[]): OverlayPlan =>
        plan(
          topology(
            [peer(2), peer(3), peer(4)],
            all.map(({ n, node }) => member(n, node)),
          ),
        );
      const kernel = new Kernel();
      const bring = (to: OverlayPlan): void => {
        const { ip, bridge } = diffEntries(to, kernel.seen(to));
        kernel.run([...ip, ...bridge]);
      };
      bring(of(first));
      for (const [n, what] of removed) {
        if (what === 0) kernel.neighbours.delete(`10.0.1.${n}`);
        if (what === 1) kernel.own.delete(macOf(ips(`10.0.1.${n}`)));
        if (what === 2) kernel.inBridge.delete(macOf(ips(`10.0.1.${n}`)));
      }
      const wanted = of(second);
      bring(wanted);
      expect(new Map([...kernel.neighbours].sort())).toEqual(
        new Map([...wanted.entries.neighbours].sort()),
      );
      for (const hardware of kernel.inBridge) {
        expect(kernel.own.get(hardware)).toBe(wanted.entries.forwards.get(mac(hardware)));
      }
      expect(kernel.inBridge.size).toBe(wanted.entries.forwards.size);
    }),
  );
});

test("gives each segment only its own entries, and routes to the others", () => {
  const second: Overlay = {
    ...{ ...OVERLAY, id: "front.2", vni: 4098 },
    subnets: [{ subnet: subnet("10.2.0.0/24"), gateway: ip("10.2.0.2") }],
  };
  const of: Topology = {
    ...topology([peer(2)], [member(7, 2), { ...member(8, 2), overlayId: "front.2" }]),
    networks: [OVERLAY, second],
  };
  const [first, other] = [plan(of), plan(of, second)];
  expect([...first.entries.neighbours.keys()]).toEqual(["10.0.1.202", "10.0.1.7"]);
  expect([...other.entries.neighbours.keys()]).toEqual(["10.0.1.8"]);
  expect(first.ways).toEqual([{ bridge: "skbfront-2", subnets: second.subnets }]);
  expect(other.ways).toEqual([{ bridge: "skbfront", subnets: OVERLAY.subnets }]);
  expect(DOCKER_NETWORKS.body({ ...other, unfiltered: false })).toMatchObject({
    Options: { "com.docker.network.bridge.enable_ip_masquerade": "false" },
  });
  const whole = { ...plan(topology([], [])), unfiltered: false };
  expect(JSON.stringify(DOCKER_NETWORKS.body(whole))).not.toContain("masquerade");
});

test("accepts frames from nodes that share a segment's gateway address", () => {
  const shared = ip("10.2.0.1");
  const second: Overlay = {
    ...{ ...OVERLAY, id: "front.2", vni: 4098 },
    subnets: [{ subnet: subnet("10.2.0.0/24"), gateway: ip("10.2.0.2"), sharedGateway: shared }],
  };
  const of: Topology = { ...topology([peer(2)], []), networks: [OVERLAY, second] };
  const { entries } = plan(of, second);
  expect([...entries.origins]).toEqual([[macOf([shared]), [peer(2).addr]]]);
  expect([...entries.forwards]).toEqual([]);
  expect(plan({ ...of, networks: [second] }, second).entries.origins.size).toBe(0);
});

describe("the commands for an overlay whose state is unknown", () => {
  const wanted = plan(topology([peer(2)], [member(5, 2)]));
  const bridge = {
    ...{ ifname: "skbfront", address: wanted.mac, flags: ["UP"] },
    addr_info: [{ local: "10.0.1.2" }],
  };
  const info_data = { id: 4097, port: 4789, local: "192.0.2.1", port_range: SOURCE_PORTS };
  const vxlan = {
    ...{ ifname: "skxfront", master: "skbfront", mtu: 1450, flags: ["UP"] },
    linkinfo: { info_data },
  };
  const neighbours = [...wanted.entries.neighbours, ["10.0.1.99", "02:42:0a:00:01:63"]];
  const seen = groupEntries(
    [...wanted.entries.forwards].flatMap(([mac, dst]) => [
      { mac, ifname: "skxfront", dst },
      { mac, ifname: "skxfront", master: "skbfront", state: "static", flags: ["sticky"] },
    ]),
    neighbours.map(([dst, lladdr]) => ({ dst, lladdr, dev: "skbfront" })),
  );
  const commands = (links, overlay = wanted) =>
    planDevices(overlay, { links, seen, ports: [], host: filePath("/proc/1/ns/net") });
  const whole = diffEntries(wanted, { neighbours: new Map(), forwards: new Map() });
  const stale = "neigh del 10.0.1.99 dev skbfront";

  test("only remove a stale entry if the devices are right", () => {
    const planned = commands([bridge, vxlan]);
    expect(planned).toMatchObject({ removals: [], inTunnels: [], ip: [stale] });
    expect(planned.bridge.filter((line) => line.startsWith("fdb"))).toEqual([]);
  });

  test("write the neighbours again after the bridge's address, which makes the kernel drop them", () => {
    const { ip: lines } = commands([{ ...bridge, address: "02:00:00:00:00:01" }, vxlan]);
    expect(lines[0]).toBe(`link set skbfront address ${wanted.mac}`);
    expect(lines.slice(-3)).toEqual([...whole.ip, stale]);
  });

  test("finish a VXLAN device that an interrupted pass has left learning", () => {
    const learning = { ...vxlan, linkinfo: { info_data, info_slave_data: { learning: true } } };
    expect(vxlanState(wanted, [learning])).toBe("astray");
    const planned = commands([bridge, learning]);
    expect(planned.removals).toEqual([]);
    expect(planned.bridge).toEqual([expect.stringContaining("learning off")]);
  });

  test("give a replaced VXLAN device all entries, whatever the old one had", () => {
    const planned = commands([bridge, { ...vxlan, mtu: 1400 }]);
    expect(planned.removals).toEqual(["link del skxfront"]);
    expect(planned.bridge.slice(1)).toEqual(whole.bridge);
  });

  test("make an encrypted network's device in the tunnels' namespace alone", () => {
    const planned = commands([bridge], { ...wanted, encrypted: true });
    expect(planned.inTunnels).toEqual([expect.stringMatching(/^link add skxfront netns /)]);
    expect(planned.ip.join()).not.toContain("link add");
  });
});
