import { describe, expect, test } from "vitest";
import { FirewallChanges } from "../../../network/kernel/watch/monitor-line.ts";
import { answerFaults, mtuFaults, resultsOf, setupFaults } from "./faults.ts";
import { Questions } from "./questions-loop.ts";
import { TaskLinks } from "./task-links-loop.ts";

const TASKS = Array.from({ length: 20 }, (_, at) => ({
  member: { id: `t${at}/net`, taskId: `t${at}`, networkId: "net" },
  overlay: { name: "back" },
  address: `10.0.0.${at}`,
}));

async function rounds(probe: Questions | TaskLinks, count: number) {
  for (let round = 1; round < count; round++) await probe.round(TASKS);
  return probe.round(TASKS);
}

test("what the node has left out is one result for each cause", () => {
  const taken = (id) => ({ row: `network ${id}`, why: "taken", harmed: id, isSubnetTaken: true });
  const failed = [...[..."abc"].map(taken), { row: "task t", why: "nft", harmed: "t" }];
  const faults = setupFaults({ failed, closedPorts: [{ port: "22/tcp", reason: "in use" }] });
  expect([...resultsOf(faults).values()]).toMatchObject([
    {
      cause: "subnet",
      about: [..."abc"],
      detail: "network a: taken; network b: taken; and 1 more",
    },
    { cause: "not-applied", about: ["t"] },
    { cause: "remark", about: [] },
  ]);
});

test.each([
  ["packets that pass a strict firewall", { reachesPeer: true }, []],
  ["a strict firewall that nothing has tried", {}, ["remark"]],
  ["a silent task beside it", { reachesNeighbour: false }, ["firewall"]],
  ["an unanswered query", { reachesPeer: true, unanswered: ["udp"] }, ["names"]],
  ["its own firewall", { reachesHost: false, reachesPeer: false, unanswered: ["udp"] }, []],
])("a container's answer with %s", (_name, answer, causes) => {
  const faults = answerFaults(TASKS[0], { reachesHost: true, unanswered: [], ...answer }, [
    "chain",
  ]);
  expect(faults.map(({ cause }) => cause)).toEqual(causes);
});

describe("the questions from inside containers", () => {
  test("rest until a hint, need two failures, and go on until the repair", async () => {
    const hints = new Set();
    let [asked, faults] = [0, []];
    const questions = new Questions(hints, async () => {
      asked++;
      return faults;
    });
    expect([await rounds(questions, 10), asked]).toEqual([[], 4]);
    faults = [{ cause: "firewall" }];
    hints.add("filters");
    expect(await rounds(questions, 1)).toEqual([]);
    expect(await rounds(questions, 5)).toHaveLength(4);
    faults = [];
    expect(await rounds(questions, 1)).toEqual([]);
    await rounds(questions, 1);
    asked = 0;
    expect([await rounds(questions, 10), asked]).toEqual([[], 0]);
  });

  test("are asked again if their process fails, and the round goes on", async () => {
    let isBroken = true;
    const questions = new Questions(new Set(), async () => {
      if (isBroken) throw new Error("cannot fork");
      return [{ cause: "firewall" }];
    });
    expect(await rounds(questions, 3)).toEqual([]);
    isBroken = false;
    expect(await rounds(questions, 2)).toHaveLength(4);
  });

  test.each([
    ["add rule ip filter DOCKER-USER counter drop", true],
    ["add chain inet filter forward { type filter hook forward priority 0; policy drop; }", true],
    ["add rule ip raw PREROUTING ip daddr 10.0.1.4 counter drop", true],
    ['add rule ip raw PREROUTING ip daddr 10.0.1.4 iifname != "skb1" counter drop', false],
    ["add element inet f2b-table banned { 10.0.1.4 }", true],
    ["add rule ip nat DOCKER tcp dport 80 dnat to 172.17.0.2:80", false],
    ["add element inet f2b-table banned { 192.0.2.9 }", false],
  ])("follow `%s`: %s", (line, isHint) => {
    expect(new FirewallChanges().has(line)).toBe(isHint);
  });

  test.each([
    ["iptables", true],
    ["ip6tables-resto", false],
  ])("follow a change of Skep's own chain by %s: %s", (name, isHint) => {
    const firewall = new FirewallChanges();
    const end = `# new generation 9 by process 70 (${name})`;
    const lines = ["add rule ip filter SKEP-FORWARD counter drop # handle 4", end, end];
    expect(lines.map((line) => firewall.has(line))).toEqual([false, isHint, false]);
  });

  test("don't follow the deletion of the engine's own rule, but of any other in its chain", () => {
    const firewall = new FirewallChanges();
    const add = (handle) =>
      `add rule ip raw PREROUTING ip daddr 10.0.1.4 iifname != "skb1" drop # handle ${handle}`;
    const drop = (family, handle) => `delete rule ${family} raw PREROUTING handle ${handle}`;
    const lines = [add(7), drop("ip6", 7), drop("ip", 8), drop("ip", 7)];
    const afterFlush = [add(9), "delete table ip raw", drop("ip", 9)];
    expect(lines.map((line) => firewall.has(line))).toEqual([false, true, true, false]);
    expect(afterFlush.map((line) => firewall.has(line))).toEqual([false, true, true]);
  });
});

test.each([
  ["has answered before", 3, "unanswered", true, ["t7"]],
  ["answers no ARP", 1, "unanswered", false, ["t7"]],
  ["has set up its own firewall at its start", 1, "unanswered", true, []],
  ["skepd may not send to", 3, "forbidden", true, []],
])("a silent task that %s", async (_name, goodRounds, silence, hasArp, cutOff) => {
  const hints = new Set();
  let answer = "answered";
  const links = new TaskLinks({
    hints,
    askTable: async (address) => (address === "10.0.0.7" ? answer : "answered"),
    resolvedAddresses: () => new Set(hasArp ? ["10.0.0.7"] : []),
  });
  await rounds(links, goodRounds);
  answer = silence;
  hints.add("devices");
  expect(await rounds(links, 1)).toEqual([]);
  expect((await rounds(links, 1)).flatMap(({ about }) => about)).toEqual(cutOff);
  answer = "answered";
  expect(await rounds(links, 1)).toEqual([]);
});

test.each([
  ["is above its network's", 1450, ["peer"], [{ cause: "task-mtu", about: ["web"] }]],
  ["is its network's", 1350, ["peer"], []],
  ["is unknown", 0, ["peer"], []],
  ["is above that of a network without other nodes", 1450, [], []],
])("judges a task whose MTU %s", (_name, mtu, peers, faults) => {
  const overlay = { name: "back", mtu: 1350, entries: { origins: new Set(peers) } };
  const task = { member: { serviceId: "web" }, overlay, mtu };
  expect(mtuFaults([overlay], [task], { mtu: 1400, address: "192.0.2.1" })).toMatchObject(faults);
});
