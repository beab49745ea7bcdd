import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { skep } from "../../proto/messages.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { decodeNetworkState } from "./decode-state.ts";
import type { NetworkUpdate } from "./model.ts";
import { parseUpdate, type Unchecked } from "./parse-rows.ts";

const FRONT = {
  ...{ id: "front", name: "front", vni: 4097 },
  subnets: [{ subnet: "10.0.1.0/24", gateway: "10.0.1.2" }],
};
const peer = (nodeId: string, more: object = {}) => ({ nodeId, addr: "192.0.2.2", ...more });
const member = (taskId: string, more: object = {}) => ({
  ...{ id: `${taskId}/front`, taskId, networkId: "front", addresses: ["10.0.1.7/24"] },
  ...more,
});
const parse = (state: skep.v1.NetworkState.$Properties) =>
  parseUpdate(decodeNetworkState([state]), () => undefined);
const port = (more: object) => ({ protocol: "tcp", targetPort: 80, publishedPort: 8080, ...more });

describe("leaves out only the invalid row", () => {
  test.each<[string, skep.v1.NetworkState.$Properties, string, string]>([
    ["a peer without an address", { peers: [peer("bad", { addr: "x" })] }, "node bad", '"x"'],
    [
      "a peer with commands for an address",
      { peers: [peer("bad", { addr: "1.2.3.4\ndelete table inet skep" })] },
      "node bad",
      "expected an IP address",
    ],
    [
      "a peer that everybody is",
      { peers: [peer("bad", { addr: "255.255.255.255" })] },
      "node bad",
      "255.255.255.255",
    ],
    [
      "a peer's bridge outside the network",
      { peers: [peer("bad", { gateways: [{ networkId: "front", addresses: ["10.9.0.1/24"] }] })] },
      "node bad",
      "one of network front",
    ],
    [
      "a task outside its network",
      { members: [member("bad", { addresses: ["10.0.2.7/24"] })] },
      "member bad/front",
      "one of network front",
    ],
    [
      "a task at its host, at no port",
      { members: [member("bad", { hostAddr: "192.0.2.9", hostPorts: [port({ protocol: "x" })] })] },
      "member bad/front",
      "80/x",
    ],
    [
      "a service at no port",
      { services: [{ id: "bad", name: "bad", ports: [port({ publishedPort: 70_000 })] }] },
      "service bad",
      "1 to 65535",
    ],
    [
      "a service with what is no id",
      { services: [{ id: "bad;drop", name: "bad" }] },
      "service bad;drop",
      "letters and digits",
    ],
    [
      "a network without a subnet",
      { networks: [{ id: "bad", subnets: [{ subnet: "all" }] }] },
      "network bad",
      "10.0.1.0/24",
    ],
    [
      "a network with no number",
      { networks: [{ id: "bad", vni: 2 ** 24 }] },
      "network bad",
      "0 to",
    ],
  ])("%s", (_, { networks, ...bad }, row, why) => {
    const good = {
      peers: [peer("good")],
      members: [member("good")],
      services: [{ id: "good", name: "good" }],
    };
    const { update, leftOut } = parse({
      networks: [FRONT, ...(networks ?? [])],
      peers: [...(bad.peers ?? []), ...good.peers],
      members: [...(bad.members ?? []), ...good.members],
      services: [...(bad.services ?? []), ...good.services],
    });
    expect(leftOut).toEqual([{ row, why: expect.stringContaining(why) }]);
    expect(update.networks.map(({ id }) => id)).toEqual(["front"]);
    expect(update.peers.map(({ nodeId }) => nodeId)).toEqual(["good"]);
    expect(update.members.map(({ taskId }) => taskId)).toEqual(["good"]);
    expect(update.services.map(({ id }) => id)).toEqual(["good"]);
    // An invalid row removes the earlier valid one.
    const removed = [
      ...[update.removedNetworks, update.removedPeers, update.removedMembers].flat(),
      ...update.removedServices,
    ];
    expect(removed).toHaveLength(1);
  });
});

test("a parsed address never contains anything but an address", async () => {
  const text = fc.oneof(fc.string(), fc.ipV4(), fc.ipV6(), fc.ipV4Extended());
  await fc.assert(
    fc.property(fc.array(text), (texts) => {
      const { update, leftOut } = parse({
        peers: texts.map((addr, at) => peer(`n${at}`, { addr })),
      });
      expect(update.peers.length + leftOut.length).toBe(texts.length);
      for (const { addr } of update.peers) expect(addr).toMatch(/^[0-9a-f.:]+$/);
    }),
  );
});

test("reads and checks the file of an earlier release", () => {
  const saved = {
    complete: true,
    networks: [FRONT],
    peers: [
      peer("n2", { wireguardKey: `${"A".repeat(43)}=`, wireguardPort: 7946 }),
      peer("n3", { addr: "x" }),
    ],
    members: [member("t1")],
  } as Unchecked<NetworkUpdate>;
  const { update, leftOut } = parseUpdate(saved, () => undefined);
  expect(update.peers).toMatchObject([{ nodeId: "n2", wireguardKey: `${"A".repeat(43)}=` }]);
  expect(update.members).toMatchObject([{ addresses: ["10.0.1.7"] }]);
  expect(leftOut).toHaveLength(1);
});

test("checks members against a network from an earlier update", () => {
  const [network] = parse({ networks: [FRONT] }).update.networks;
  const known = (id: NetworkId) => (id === "front" ? network : undefined);
  const later = { members: [member("t1", { addresses: ["10.9.9.9/24"] })] };
  expect(parseUpdate(decodeNetworkState([later]), known).leftOut).toHaveLength(1);
});
