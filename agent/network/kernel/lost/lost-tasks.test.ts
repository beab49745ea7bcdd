import { describe, expect, test } from "vitest";
import { networkUpdate } from "../../../../test/lib/network-values.ts";
import { NetworkModel } from "../../model.ts";
import { withIngressIpv6 } from "../mesh/ingress-ipv6.ts";
import { topologyOf } from "../topology.ts";
import { LostTasks } from "./lost-tasks.ts";
import { socketsTo, socketsWith, stillRefused } from "./plan-aborts.ts";
import { addressesOf, planLost, withLost } from "./plan-lost.ts";

const DOWN = { nodeDown: true };
const OVERDUE = { nodeDown: true, overdue: true };
const PROCESS = { addresses: [], hostAddr: "192.0.2.2" };

const row = (more = {}, taskId = "db") => ({
  ...{ id: `${taskId}/net`, taskId, networkId: "net", serviceId: "s", nodeId: "far" },
  ...{ addresses: ["10.0.0.9"], ready: true, ...more },
});

function world(...first: readonly object[]) {
  const model = new NetworkModel();
  const tasks = new LostTasks(model);
  const subnets = [{ subnet: "10.0.0.0/24", gateway: "10.0.0.1" }];
  const gateways = [{ networkId: "net", addresses: ["10.0.0.2"] }];
  const applied = [{ networkId: "net" }];
  let now = 0;
  const tell = (...members: readonly object[]): void => {
    const networks = [{ id: "net", vni: 1, ingress: true, subnets }];
    const peers = [{ nodeId: "far", addr: "192.0.2.2", gateways }];
    const change = model.apply(networkUpdate({ complete: true, networks, peers, members }));
    for (const { after } of change.members) tasks.note(after, now);
  };
  /** Each letter is a round in which the node answers (a) or is silent (s). */
  const rounds = (letters: string, eachMs = 1_000): readonly string[] => {
    for (const letter of letters) {
      now += eachMs;
      const probed = tasks.planProbes(applied).map(({ nodeId }) => nodeId);
      tasks.endRound(letter === "s" ? probed : [], applied, now);
    }
    return [...tasks.lost.values()].map(({ taskId }) => taskId);
  };
  const topology = () => withIngressIpv6(withLost(topologyOf(model), tasks.lost));
  const refused = () =>
    [...planLost(topology()).sets.values()].flatMap(({ elements }) => [...elements.keys()]);
  tell(...first);
  return { tasks, applied, tell, rounds, topology, refused };
}

describe("which tasks are lost", () => {
  test("none of a node that is up, and nothing probes it", () => {
    const { tasks, rounds } = world(row());
    expect([rounds("ssss"), tasks.suspects.size]).toEqual([[], 0]);
  });

  test("none of a node that answers now and then", () => {
    expect(world(row(OVERDUE)).rounds("ssassass")).toEqual([]);
  });

  test("an overdue task, without further rounds after its wait", () => {
    const { tell, rounds } = world(row(DOWN));
    expect(rounds("ssssssss")).toEqual([]);
    tell(row(OVERDUE));
    expect(rounds("s")).toEqual(["db"]);
  });

  test("a task stays lost under a new leader, until its node answers", () => {
    const { tell, rounds } = world(row(OVERDUE));
    expect(rounds("sss")).toEqual(["db"]);
    tell(row(DOWN));
    expect([rounds("s"), rounds("a")]).toEqual([["db"], []]);
  });

  test("a task that is removed with its node, for an hour", () => {
    const { tasks, tell, rounds } = world(row(DOWN));
    tell();
    expect([rounds("s"), rounds("s", 3_600_000), tasks.suspects.size]).toEqual([["db"], [], 0]);
  });

  test("a task that has not survived a quick reboot", () => {
    const { tell, rounds } = world(row(DOWN));
    tell(row());
    expect(rounds("a")).toEqual([]);
    tell();
    expect(rounds("a")).toEqual(["db"]);
  });

  test("none of a network that this host leaves out, whose addresses may be its LAN's", () => {
    const { applied, tell, rounds, refused } = world(row(OVERDUE));
    applied.pop();
    tell();
    expect([rounds("ssss"), refused()]).toEqual([[], []]);
  });

  test("none of this network host, whose own node the managers call down", () => {
    const { tell, rounds } = world(row({ ...OVERDUE, nodeId: "own" }));
    expect(rounds("ssss")).toEqual([]);
    tell();
    expect(rounds("s")).toEqual([]);
  });
});

test("probes the bridge of a node with containers, once on each network that this host has", () => {
  const applied = [{ networkId: "net" }];
  const { tasks } = world(row(DOWN), row({ ...DOWN, addresses: ["10.0.0.8"] }, "web"));
  expect(tasks.planProbes(applied)).toEqual([
    { nodeId: "far", host: "10.0.0.2", localAddress: "" },
  ]);
  expect(tasks.planProbes([])).toEqual([]);
  expect(world(row({ ...DOWN, ...PROCESS })).tasks.planProbes(applied)).toEqual([]);
});

describe("the host's rules", () => {
  test("refuse both addresses of a lost task, and balance nothing to it", () => {
    const { rounds, refused, topology } = world(row(OVERDUE));
    rounds("sss");
    expect(refused()).toEqual(["10.0.0.9", "fd53:6b65:7000::a00:9"]);
    expect(topology().members).toMatchObject([{ ready: false }]);
  });

  test.each([
    ["the node is back", row()],
    ["a new task has the address", row({}, "next")],
  ])("end before the next round when %s", (_, member) => {
    const { tell, rounds, refused, topology } = world(row(OVERDUE));
    rounds("sss");
    tell(member);
    expect(refused()).toEqual([]);
    expect(topology().members).toMatchObject([{ ready: true }]);
  });
});

describe("the sockets to abort", () => {
  const entry = (from: string, to: string, port: number, task: string, taskPort = port) =>
    `ipv4 2 tcp 6 431999 ESTABLISHED src=${from} dst=${to} sport=40000 dport=${port} zone-orig=1 ` +
    `src=${task} dst=${from} sport=${taskPort} dport=40000 [ASSURED] mark=0 use=2\n`;
  const lost = new Set(addressesOf(row()));

  test("are those that lead to a lost task, not those that it has opened", () => {
    const listing = [
      entry("10.0.0.5", "10.0.0.100", 80, "10.0.0.9"),
      entry("10.0.0.6", "10.0.0.100", 80, "10.0.0.8"),
      entry("10.0.0.9", "10.0.0.5", 80, "10.0.0.5"),
      entry("2001:0db8::5", "2001:0db8::1", 80, "fd53:6b65:7000:0000:0000:0000:0a00:0009"),
    ].join("");
    expect(socketsTo(lost, listing, new Set())).toEqual([
      "( src 10.0.0.5:40000 and dst 10.0.0.100:80 )",
      "( src [2001:db8::5]:40000 and dst [2001:db8::1]:80 )",
    ]);
  });

  test("include those that a server has with a lost client", () => {
    const { tasks, rounds, topology } = world(row(OVERDUE));
    const sockets = () => socketsWith(stillRefused([...tasks.lost.values()], topology()));
    rounds("ss");
    expect(sockets()).toEqual([]);
    rounds("s");
    expect(sockets()).toEqual(["dst 10.0.0.9", "dst [fd53:6b65:7000::a00:9]"]);
  });

  test("exclude one that has used a port again, and reached another task", () => {
    const both = ["10.0.0.9", "10.0.0.8"].map((task) => entry("10.0.0.5", "10.0.0.100", 80, task));
    for (const entries of [both, both.toReversed()])
      expect(socketsTo(lost, entries.join(""), new Set())).toEqual([]);
  });

  test("exclude those to the new holder of a lost task's address", () => {
    const { tasks, tell, rounds, topology } = world(row(OVERDUE));
    const addresses = () => stillRefused([...tasks.lost.values()], topology());
    rounds("sss");
    expect(addresses()).toEqual(lost);
    tell(row({}, "next"));
    expect([rounds("s"), addresses().size]).toEqual([["db"], 0]);
  });

  test("exclude a container's connection to itself, although the host has its like", () => {
    const local = (task: string) => entry("127.0.0.1", "127.0.0.1", 8000, task);
    const onHost = socketsTo(lost, local("10.0.0.9"), new Set());
    expect(onHost).toHaveLength(1);
    expect(socketsTo(lost, local("127.0.0.1"), new Set(onHost))).toEqual([]);
  });

  test("include a container's connection that the host has balanced", () => {
    const onHost = socketsTo(lost, entry("10.0.0.5", "192.0.2.1", 8000, "10.0.0.9", 80), new Set());
    const inside = entry("10.0.0.5", "192.0.2.1", 8000, "192.0.2.1");
    expect(socketsTo(lost, inside, new Set())).toEqual([]);
    expect(socketsTo(lost, inside, new Set(onHost))).toHaveLength(1);
  });
});
