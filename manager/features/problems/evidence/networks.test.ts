import { describe, expect, test } from "vitest";
import { withCausesJoined } from "../causes.ts";
import { Patience } from "../patience.ts";
import { EvidenceBoard } from "./board.ts";
import { checkConnections } from "./connections.ts";
import { checkNetworks } from "./networks.ts";
import { checkPaths } from "./paths.ts";

/** The edge a serves the site on b, which shares the network back with db on c. Node d is idle. */
function start() {
  const task = (serviceId, nodeId, ...networks) => ({
    id: `${serviceId}.1`,
    serviceId,
    nodeId,
    desiredState: "running",
    status: { state: "running" },
    networks: networks.map((networkId) => ({ networkId, addresses: ["10.0.0.9/24"] })),
  });
  const rows = {
    cluster: [{ dataPathPort: 4790 }],
    node: [..."abcd"].map((id) => ({
      id,
      spec: { Labels: { "skep.edge": id === "a" ? "on" : "off" } },
      description: { hostname: id },
      status: { state: "ready", addr: "10.0.9.1" },
    })),
    network: [
      { id: "in", spec: { Name: "ingress", Ingress: true, Options: { encrypted: "" } } },
      { id: "back", spec: { Name: "back" } },
    ],
    service: [
      { id: "site", spec: { Labels: { "skep.http": "example.com:80" } } },
      { id: "db", spec: {} },
    ],
    task: [task("site", "b", "in", "back"), task("db", "c", "back")],
  };
  const tx = {
    all: (kind) => rows[kind],
    get: (kind, id) => rows[kind].find((row) => row.id === id),
    by: (_kind, _index, id) => rows.task.filter(({ nodeId }) => nodeId === id),
  };
  const [board, patience] = [new EvidenceBoard(), new Patience()];
  const hasLasted = (_kind, subject, graceMs, detail) =>
    patience.heldMs(`${subject} ${detail}`) >= graceMs;
  const views = { read: () => undefined };
  let now = 0;
  const report = (kind, nodeId, subjects, cause, about) => {
    const results = subjects.map((subject) => [
      subject,
      { state: "failing", cause, about, detail: "why" },
    ]);
    board.note(kind, nodeId, new Map([["*", { state: "ok", round: 1 }], ...results]));
  };
  return {
    node: (id) => tx.get("node", id),
    loses: (from, peers, about = ["in", "back"]) => report("path", from, [...peers], "dead", about),
    finds: (nodeId, cause, ...about) => report("network", nodeId, [cause], cause, about),
    wait(seconds: number) {
      let judged = [];
      for (const end = now + seconds * 1_000; now < end; now += 1_000) {
        patience.beginPass(now);
        judged = [checkPaths, checkNetworks, checkConnections].map((check) =>
          check({ tx, views, now, hasLasted }, board),
        );
      }
      return {
        findings: withCausesJoined(judged.flat().filter((one) => "severity" in one)),
        notices: judged.flat().filter((one) => "text" in one),
      };
    },
  };
}

const NOTHING = { findings: [], notices: [] };
const named = (...names) => names.map((name) => ({ name }));

describe("broken paths", () => {
  test("of one node are one problem that names that node, after a grace period", () => {
    const { loses, wait } = start();
    loses("b", "acd");
    for (const id of "acd") loses(id, "b");
    expect(wait(15)).toEqual(NOTHING);
    expect(wait(10)).toMatchObject({
      findings: [{ nodes: named("b"), services: named("db", "site") }],
      notices: [],
    });
  });

  test("between two nodes name both, and the cluster's port", () => {
    const { loses, wait } = start();
    loses("b", "c", ["back"]);
    expect(wait(25).findings).toMatchObject([
      { nodes: named("b", "c"), next: { text: expect.stringContaining("4790/udp") } },
    ]);
  });

  test("that no service uses are a notice", () => {
    const { loses, wait } = start();
    loses("d", "abc");
    expect(wait(25)).toMatchObject({
      findings: [],
      notices: [{ nodes: named("d"), text: expect.stringContaining("4790/udp") }],
    });
  });

  test("through the tunnel to a public address are a problem that names the port, also unused", () => {
    const { node, loses, wait } = start();
    node("d").status.addr = "203.0.113.4";
    node("d").description.wireguardPort = 7946;
    for (const id of "abc") loses(id, "d", ["in"]);
    const next = { text: expect.stringContaining("Open 7946/udp (WireGuard)") };
    expect(wait(25)).toMatchObject({
      findings: [{ severity: "warning", nodes: named("d"), services: [], next }],
      notices: [],
    });
  });

  test.each(["down", "unknown"])(
    "to a node that is %s are nothing, also just after its return",
    (state) => {
      const { node, loses, wait } = start();
      loses("b", "c");
      node("c").status.state = state;
      expect(wait(60)).toEqual(NOTHING);
      node("c").status.state = "ready";
      expect(wait(15)).toEqual(NOTHING);
    },
  );

  test("to the node itself, to an unknown node or to one without bridges are nothing", () => {
    const { node, loses, wait } = start();
    node("c").description.runtime = "process";
    loses("b", "bcx");
    expect(wait(60)).toEqual(NOTHING);
  });
});

describe("faults of a node's networks", () => {
  test("with one cause are one problem, which also explains the paths to those nodes", () => {
    const { finds, loses, wait } = start();
    for (const id of "ab") finds(id, "subnet", "in");
    loses("c", "ab", ["in"]);
    const command =
      "docker network rm ingress && docker network create -d overlay --ingress --opt encrypted= ingress";
    expect(wait(25)).toMatchObject({
      findings: [
        {
          severity: "critical",
          nodes: named("a", "b"),
          services: named("site"),
          next: { command },
        },
      ],
      notices: [],
    });
  });

  test.each([
    ["a network that the node does not need", "d", "subnet", "in"],
    ["another node's task", "b", "task-link", "db.1"],
    ["an unknown cause", "b", "constructor", "back"],
  ])("are a notice for %s", (_name, nodeId, cause, id) => {
    const { finds, wait } = start();
    finds(nodeId, cause, id);
    expect(wait(20)).toMatchObject({ findings: [], notices: [{ text: `On ${nodeId}, why.` }] });
  });
});

test.each([
  ["its own broken paths", "b", 1],
  ["no other node's broken paths", "c", 2],
])("a node whose tasks are cut off explains %s", (_name, nodeId, count) => {
  const { finds, loses, wait } = start();
  finds(nodeId, "task-link", "site.1", "db.1");
  loses("b", "acd");
  expect(wait(25).findings).toHaveLength(count);
});

describe("unanswered connections", () => {
  test("name the called service and the nodes at both ends", () => {
    const { finds, wait } = start();
    finds("b", "unanswered", "db.1");
    expect(wait(5)).toEqual(NOTHING);
    expect(wait(20)).toMatchObject({
      findings: [{ nodes: named("b", "c"), services: [{ name: "db", isUnreachable: true }] }],
      notices: [],
    });
  });

  test("are a consequence of a broken path", () => {
    const { finds, loses, wait } = start();
    finds("b", "unanswered", "db.1");
    loses("b", "c");
    expect(wait(25).findings).toMatchObject([{ key: "network paths" }]);
  });

  test("are nothing if a called task has gone, or its node is down", () => {
    const { node, finds, wait } = start();
    finds("b", "unanswered", "db.1", "db.0");
    expect(wait(25)).toEqual(NOTHING);
    finds("b", "unanswered", "db.1");
    node("c").status.state = "down";
    expect(wait(25)).toEqual(NOTHING);
  });
});

test("a hidden name server is a warning with the steps to another subnet", () => {
  const cluster = start();
  cluster.finds("b", "hidden-name-server", "in");
  const [finding] = cluster.wait(20).findings;
  expect(finding).toMatchObject({ severity: "warning", nodes: named("b"), services: [] });
  expect(finding.next.command).toContain("docker network rm ingress");
});
