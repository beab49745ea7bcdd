import { expect, test } from "vitest";
import { networkUpdate } from "../../../../test/lib/network-values.ts";
import { NetworkModel } from "../../../network/model.ts";
import { PathProbe } from "./paths-loop.ts";
import { choosePeers } from "./plan-paths.ts";

const OVERLAYS = ["front", "back", "secret"].map((id, at) => ({
  id,
  networkId: id,
  vni: at + 1,
  mtu: 1450,
  encrypted: id === "secret",
  subnets: [{ subnet: `10.0.${at}.0/24`, gateway: `10.0.${at}.1` }],
}));

/** Node a has the peers b to f, whose addresses end in 2 to 6. */
function start(members = []) {
  const model = new NetworkModel();
  const peers = [..."bcdef"].map((nodeId, at) => ({
    nodeId,
    addr: `192.0.2.${at + 2}`,
    gateways: OVERLAYS.map(({ id }, net) => ({
      networkId: id,
      addresses: [`10.0.${net}.${at + 2}`],
    })),
  }));
  model.apply(networkUpdate({ complete: true, networks: OVERLAYS, peers, members }));
  const wire = { loss: (_path, _bytes) => 0, knock: "silent", packets: 0 };
  const probe = new PathProbe({
    nodeId: "a",
    model,
    overlays: () => OVERLAYS,
    knock: async () => wire.knock,
    measureLoss: async (path, bytes, count) => {
      wire.packets += count;
      return wire.loss(path, bytes);
    },
  });
  const rounds = async (count: number) => {
    for (let round = 1; round < count; round++) await probe.round();
    return Object.fromEntries(await probe.round());
  };
  return { wire, rounds };
}

const HEALTHY = { b: { state: "ok" }, f: { state: "ok" } };

test("a healthy round sends a few packets, and has the same results each time", async () => {
  const { wire, rounds } = start();
  expect([await rounds(1), wire.packets, await rounds(1)]).toEqual([HEALTHY, 18, HEALTHY]);
});

test("each of 50 nodes probes three peers a round, is probed by two or more, and reaches all in turn", () => {
  const ids = Array.from({ length: 50 }, (_, at) => `n${at + 10}`);
  const chosen = (own, round) =>
    choosePeers(
      own,
      ids.filter((id) => id !== own),
      [],
      round,
    );
  const probed = ids.flatMap((id) => chosen(id, 7));
  const counts = ids.map((id) => probed.filter((other) => other === id).length);
  expect(probed).toHaveLength(150);
  expect(counts.every((count) => count >= 2 && count <= 4)).toBe(true);
  expect(new Set(ids.flatMap((_, round) => chosen("n20", round))).size).toBe(49);
});

test.each([
  ["dead", ({ encrypted }) => Number(!encrypted), ["back", "front"]],
  ["dead", ({ encrypted }) => Number(encrypted), ["secret"]],
  ["large-packets", (_path, bytes) => Number(bytes >= 1422), ["back", "front", "secret"]],
  ["loss", () => 0.3, ["back", "front", "secret"]],
])(
  "a path fails as %s in the second round, and recovers in two: %#",
  async (cause, loss, about) => {
    const { wire, rounds } = start();
    wire.loss = loss;
    expect((await rounds(1)).b.state).toBe("not-checked");
    expect((await rounds(1)).b).toMatchObject({ state: "failing", cause, about });
    wire.loss = () => 0;
    expect(await rounds(2)).toEqual(HEALTHY);
  },
);

test("a route that discards the packets is a dead path", async () => {
  const { wire, rounds } = start();
  Object.assign(wire, { loss: () => 1, knock: "unsent" });
  expect((await rounds(2)).b.cause).toBe("dead");
});

test("peers that have long been silent leave room for a new suspect", () => {
  expect(choosePeers("a", [..."bcdefghi"], [..."cdefh"], 0)).toContain("h");
});

test("one broken network of a distant peer is found and followed", async () => {
  const { wire, rounds } = start();
  wire.loss = ({ address }) => Number(address === "10.0.1.4");
  await rounds(7);
  for (const _ of [1, 2, 3]) expect((await rounds(1)).d).toMatchObject({ about: ["back"] });
});

test.each([
  ["a short outage never fails", [1, 0, 0, 0], "...."],
  ["a slight loss never fails", [0.05, 0.15, 0.05, 0.15, 0.05], "....."],
  ["a loss around the limit does not flap", [0.2, 0.2, 0.1, 0, 0.2, 0.05, 0.1], ".FFFFFF"],
  ["a link that comes and goes fails", [1, 0, 1, 0, 1], "..FFF"],
])("%s", async (_name, losses, expected) => {
  const { wire, rounds } = start();
  let states = "";
  for (const loss of losses) {
    wire.loss = () => loss;
    states += (await rounds(1)).b.state === "failing" ? "F" : ".";
  }
  expect(states).toBe(expected);
});

test.each([
  ["a peer whose name server is silent", { loss: () => 1, knock: "answered" }],
  ["a path that the host's firewall forbids to skepd", { loss: () => undefined }],
])("%s is not checked", async (_name, fault) => {
  const { wire, rounds } = start();
  Object.assign(wire, fault);
  expect((await rounds(4)).b.state).toBe("not-checked");
});

test("the next peer takes the place of a neighbour that is down", async () => {
  const task = { id: "t/back", taskId: "t", networkId: "back", addresses: ["10.0.1.9"] };
  const { rounds } = start([{ ...task, nodeId: "b", nodeDown: true }]);
  expect(Object.keys(await rounds(1))).toEqual(["c", "f"]);
});
