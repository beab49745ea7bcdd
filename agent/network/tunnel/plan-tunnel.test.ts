import { describe, expect, test } from "vitest";
import { parseWireguardKey } from "../../../shared/domain/network/values.ts";
import { ip, ips, raw, wireguardKey } from "../../../test/lib/network-values.ts";
import type { Peer, Topology } from "../kernel/topology.ts";
import type { Overlay } from "../segments.ts";
import {
  birthOf,
  type DevicePlan,
  diffDevice,
  parseDump,
  planTunnel,
  type SeenDevice,
  tunnelDevice,
} from "./plan-tunnel.ts";
import { tunnelAddress } from "./tunnel-address.ts";
import type { Keyring } from "./wireguard-keys.ts";

const NETWORK_HOST = "boot/4026531840";
const own = (n: number, slot: 0 | 1) => ({
  ...{ privateKey: wireguardKey(n), publicKey: wireguardKey(n + 1), slot, since: 0 },
});
const RING: Keyring = { current: own(1, 0) };
const overlay = (id: string, encrypted: boolean): Overlay => ({
  ...{
    id,
    networkId: id,
    name: id,
    vni: 4097,
    subnets: [],
    internal: false,
    ingress: false,
    encrypted,
  },
  ...{ options: {}, dataPathPort: 0 },
});
const peer = (n: number, more: Partial<Peer> = {}): Peer => ({
  nodeId: `n${n}`,
  networkHost: `there/${n}`,
  addr: ip(`192.0.2.${n}`),
  keys: [{ key: wireguardKey(100 + n), port: 7946 }],
  gateways: [{ overlayId: "secret", addresses: ips(`10.0.1.${n}`) }],
  ...more,
});
const topology = (peers: readonly Peer[], encrypted = true): Topology => ({
  networks: [overlay("front", false), overlay("secret", encrypted)],
  peers,
  members: [],
  services: [],
});
const plan = (peers: readonly Peer[], ring = RING) =>
  planTunnel({ ring, topology: topology(peers), networkHost: NETWORK_HOST, port: 7946, mtu: 1440 });
const peersIn = (peers: readonly Peer[]): readonly string[] =>
  (plan(peers)?.devices[0]?.peers ?? []).map(({ key, endpoints }) => `${key} ${endpoints.join()}`);

test("plans nothing without an encrypted network", () => {
  const of = topology([peer(2)], false);
  expect(
    planTunnel({ ring: RING, topology: of, networkHost: NETWORK_HOST, port: 1, mtu: 1440 }),
  ).toBeNull();
});

test("plans a device with its key, port, address and peers", () => {
  expect(plan([peer(2)])).toEqual({
    devices: [
      {
        name: "skw4026531840a",
        privateKey: wireguardKey(1),
        port: 7946,
        address: tunnelAddress(wireguardKey(2)),
        mtu: 1440,
        peers: [
          {
            key: wireguardKey(102),
            endpoints: ["192.0.2.2:7946"],
            address: tunnelAddress(wireguardKey(102)),
            keepaliveS: 25,
          },
        ],
      },
    ],
    out: { device: "skw4026531840a", address: tunnelAddress(wireguardKey(2)) },
  });
});

test.each<[string, readonly Peer[], readonly string[]]>([
  [
    "none on other networks alone",
    [peer(2, { gateways: [{ overlayId: "front", addresses: [] }] })],
    [],
  ],
  ["none of this network host", [peer(2, { networkHost: NETWORK_HOST })], []],
  ["none without a key", [peer(2, { keys: [] })], []],
  [
    "IPv6 in brackets",
    [peer(2, { addr: ip("2001:db8::2") })],
    [`${wireguardKey(102)} [2001:db8::2]:7946`],
  ],
  [
    "a key that is announced, too",
    [
      peer(2, {
        keys: [
          { key: wireguardKey(102), port: 7946 },
          { key: wireguardKey(50), port: 7947 },
        ],
      }),
    ],
    [`${wireguardKey(102)} 192.0.2.2:7946`, `${wireguardKey(50)} 192.0.2.2:7947`],
  ],
  [
    "all nodes of a network host, each key once",
    [
      peer(2),
      peer(3, {
        networkHost: "there/2",
        gateways: [],
        keys: [{ key: wireguardKey(102), port: 7946 }],
      }),
      peer(4, { networkHost: "there/2", gateways: [] }),
    ],
    [`${wireguardKey(102)} 192.0.2.2:7946`, `${wireguardKey(104)} 192.0.2.4:7946`],
  ],
  [
    "a key that another host claims, too",
    [peer(2), peer(3, { keys: [{ key: wireguardKey(102), port: 1 }] })],
    [`${wireguardKey(102)} 192.0.2.2:7946,192.0.2.3:1`],
  ],
])("peers: %s", (_, peers, expected) => {
  expect(peersIn(peers)).toEqual(expected);
});

describe("during key rotation", () => {
  test("the next key has its own device, but packets leave by the current", () => {
    const planned = plan([peer(2)], { current: own(1, 0), next: own(3, 1) });
    expect(planned?.devices.map(({ name, port }) => [name, port])).toEqual([
      ["skw4026531840a", 7946],
      ["skw4026531840b", 7947],
    ]);
    expect(planned?.out.device).toBe("skw4026531840a");
  });

  test("the previous key still receives, but sends no keepalives", () => {
    const planned = plan([peer(2)], { current: own(3, 1), previous: own(1, 0) });
    const keepalives = planned?.devices.map(({ peers }) => peers[0]?.keepaliveS);
    expect(keepalives).toEqual([25, 0]);
    expect(planned?.out.device).toBe("skw4026531840b");
  });
});

test("a device's name fits the kernel's 15 characters", () => {
  expect(tunnelDevice("boot/4294967295", 1).length).toBeLessThanOrEqual(15);
});

describe("a tunnel address", () => {
  test("is derived from the key, in the kernel's notation", () => {
    const bytes = Uint8Array.from({ length: 32 }, (_, at) => at);
    const key = parseWireguardKey(bytes);
    expect(key && tunnelAddress(key)).toBe("fd00:102:304:506:708:90a:b0c:d0e");
    expect(tunnelAddress(wireguardKey(0))).toBe("fd00::");
    expect(tunnelAddress(wireguardKey(7))).not.toBe(tunnelAddress(wireguardKey(8)));
  });
});

test("creates a device on the host, then moves it to the namespace", () => {
  expect(birthOf("skw1a", "kernel", "/run/netns/sk-1")).toEqual([
    ["link", "add", "skw1a", "type", "wireguard"],
    ["link", "set", "skw1a", "netns", "/run/netns/sk-1"],
  ]);
  expect(birthOf("skw1a", "userspace", "/run/netns/sk-1")).toEqual([
    ["link", "set", "skw1a", "netns", "/run/netns/sk-1"],
  ]);
});

const DEVICE: DevicePlan = {
  ...{ name: raw("skw1a"), privateKey: wireguardKey(1), port: 7946 },
  ...{ address: ip("fd00::1"), mtu: 1440 },
  peers: [
    {
      ...{ key: wireguardKey(9), endpoints: [raw("192.0.2.2:7946")] },
      ...{ address: ip("fd09::"), keepaliveS: 25 },
    },
  ],
};
const dump = (more: readonly string[]): SeenDevice =>
  parseDump([`${wireguardKey(1)}\t${wireguardKey(2)}\t7946\toff`, ...more, ""].join("\n"));
const PEER = `${wireguardKey(9)}\t(none)\t192.0.2.2:7946\tfd09::/128\t1000\t1\t2\t25`;
const told = new Map<string, string>([[wireguardKey(9), "192.0.2.2:7946"]]);
const now = 1000 * 1000;
const words = (seen: SeenDevice, before: ReadonlyMap<string, string> = told, at = now): string =>
  diffDevice(DEVICE, seen, before, at).words.join(" ");

describe("updating a WireGuard device", () => {
  test("changes nothing when the device is right", () => {
    expect(diffDevice(DEVICE, dump([PEER]), told, now)).toEqual({ words: [], input: "" });
  });

  test("configures a new device completely, with the key on standard input", () => {
    const seen = { privateKey: "", port: 0, peers: new Map() };
    expect(diffDevice(DEVICE, seen, new Map(), now)).toEqual({
      words: [
        ...["private-key", "/dev/stdin", "listen-port", "7946"],
        ...["peer", wireguardKey(9), "endpoint", "192.0.2.2:7946", "allowed-ips", "fd09::/128"],
        ...["persistent-keepalive", "25"],
      ],
      input: wireguardKey(1),
    });
  });

  test.each<[string, SeenDevice, string]>([
    ["a port that somebody changed", { ...dump([PEER]), port: 1 }, "private-key /dev/stdin"],
    ["a peer that somebody removed", dump([]), `peer ${wireguardKey(9)} endpoint`],
    [
      "a peer with more than its own",
      dump([PEER.replace("fd09::/128", "fd09::/128,::/0")]),
      `peer ${wireguardKey(9)} allowed-ips fd09::/128`,
    ],
    [
      "an unwanted peer",
      dump([PEER, PEER.replace(wireguardKey(9), wireguardKey(8))]),
      `peer ${wireguardKey(8)} remove`,
    ],
    ["no keepalive", dump([PEER.replace(/25$/, "off")]), "persistent-keepalive 25"],
  ])("%s", (_, seen, expected) => {
    expect(words(seen)).toContain(expected);
  });

  test("adds all peers again after a change of the device's key", () => {
    const seen = { ...dump([PEER]), privateKey: wireguardKey(3) };
    expect(words(seen)).toBe(
      `private-key /dev/stdin listen-port 7946 peer ${wireguardKey(9)} remove peer ${wireguardKey(9)} ` +
        "endpoint 192.0.2.2:7946 allowed-ips fd09::/128 persistent-keepalive 25",
    );
  });

  test("alternates between two hosts that claim a key until one answers", () => {
    const endpoints = ["192.0.2.2:7946", "192.0.2.3:1"].map(raw);
    const device = { ...DEVICE, peers: DEVICE.peers.map((one) => ({ ...one, endpoints })) };
    const at = (endpoint: string, when: number): string =>
      diffDevice(
        device,
        dump([PEER.replace("192.0.2.2:7946", endpoint)]),
        new Map(),
        when,
      ).words.join(" ");
    const silent = now + 181_000;
    expect(at("192.0.2.2:7946", silent)).toContain("endpoint 192.0.2.3:1");
    expect(at("192.0.2.3:1", silent)).toContain("endpoint 192.0.2.2:7946");
    expect(at("192.0.2.3:1", now)).toBe("");
  });

  test("keeps the endpoint of a roaming peer until the peer is silent", () => {
    const roamed = dump([PEER.replace("192.0.2.2:7946", "198.51.100.7:1024")]);
    expect(words(roamed)).toBe("");
    expect(words(roamed, told, now + 181_000)).toContain("endpoint 192.0.2.2:7946");
    expect(words(roamed, new Map([[wireguardKey(9), "192.0.2.3:7946"]]))).toContain("endpoint");
  });
});
