/**
 * Random changes, slow agents and new leaders: each agent must end up with the right network state,
 * and no task may stop while an agent still sends connections to it.
 */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeNetworkState } from "../../agent/network/decode-state.ts";
import {
  type NetworkMember,
  NetworkModel,
  type NetworkUpdate,
  type OverlayNetwork,
} from "../../agent/network/model.ts";
import { parseUpdate } from "../../agent/network/parse-rows.ts";
import { FORMER_EDGE_MS } from "../../manager/dispatcher/admitted-edges.ts";
import type { NetworkCursor, NetworkState } from "../../manager/dispatcher/network-cursor.ts";
import { NetworkView } from "../../manager/dispatcher/network-view.ts";
import type { Change } from "../../manager/store/types.ts";
import { skep } from "../../proto/messages.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId, TaskId } from "../../shared/util/ids.ts";
import {
  cluster as clusterWith,
  DESIRED,
  expected,
  NETWORKS,
  NODES,
  network,
  node,
  objectsIn,
  ordered,
  routedRevision,
  STATES,
  service,
  Tables,
  task,
} from "../lib/network-world.ts";

/** Keeps its model across connections. */
class Agent {
  readonly id: NodeId;
  readonly model = new NetworkModel();
  cursor: NetworkCursor | undefined;
  readonly drained: TaskId[] = [];
  #parts: NetworkState[] = [];
  #unacked: number[] = [];
  /** Counts removals too. */
  rows = 0;

  constructor(id: string) {
    this.id = id as NodeId;
  }

  open(view: NetworkView): void {
    this.close(view);
    this.#parts = [];
    this.#unacked = [];
    this.cursor = view.open(this.id, () => {});
  }

  close(view: NetworkView | undefined): void {
    if (this.cursor !== undefined) view?.close(this.cursor);
    this.cursor = undefined;
  }

  take(view: NetworkView): boolean {
    const { cursor } = this;
    const message = cursor?.next(() => view.rowsOf(cursor.networkHost), 0);
    if (message === undefined) return false;
    this.rows += Object.values(message).filter(Array.isArray).flat().length;
    const wire = skep.v1.NetworkState.encode(message).finish();
    this.#parts.push(skep.v1.NetworkState.decode(wire));
    if (message.more === true) return true;
    const change = this.model.apply(this.#checked());
    this.drained.push(...change.drained);
    this.#parts = [];
    this.#unacked.push(message.version ?? 0);
    return true;
  }

  /** Only nodes without a known address may be missing. */
  #checked(): NetworkUpdate {
    const known = (id: NetworkId): OverlayNetwork | undefined => this.model.network(id);
    const { update, leftOut } = parseUpdate(decodeNetworkState(this.#parts), known);
    expect(leftOut.filter(({ why }) => !why.includes("no usable address"))).toEqual([]);
    return update;
  }

  ack(): boolean {
    const version = this.#unacked.shift();
    if (version !== undefined) this.cursor?.ack(version);
    return version !== undefined;
  }
}

const on = fc.subarray([...NETWORKS]);
const op = fc.oneof(
  fc.record({
    kind: fc.constant("network" as const),
    id: fc.constantFrom(...NETWORKS),
    allocated: fc.boolean(),
    label: fc.constantFrom("1", "2"),
  }),
  fc.record({
    kind: fc.constant("node" as const),
    id: fc.constantFrom(...NODES),
    moved: fc.boolean(),
    down: fc.boolean(),
    process: fc.boolean(),
    lost: fc.boolean(),
    edge: fc.boolean(),
    on,
  }),
  fc.record({
    kind: fc.constant("service" as const),
    id: fc.nat(2),
    publishes: fc.boolean(),
    routes: fc.boolean(),
    alias: fc.constantFrom("db", "cache"),
    on,
  }),
  fc.record({
    kind: fc.constant("task" as const),
    id: fc.nat(7),
    node: fc.constantFrom(...NODES),
    state: fc.constantFrom(...STATES),
    desired: fc.constantFrom(...DESIRED),
    withdrawn: fc.boolean(),
    on,
  }),
  fc.record({
    kind: fc.constant("remove" as const),
    table: fc.constantFrom("network" as const, "service" as const, "task" as const),
    id: fc.constantFrom(...NETWORKS, "s0", "s1", "s2", "t0", "t1", "t2", "t3"),
  }),
  fc.record({
    kind: fc.constantFrom("open" as const, "cut" as const, "take" as const, "ack" as const),
    id: fc.constantFrom(...NODES),
  }),
  fc.record({ kind: fc.constantFrom("leader" as const, "settle" as const) }),
  fc.record({ kind: fc.constant("ingress" as const), isOpen: fc.boolean() }),
);
type Op = typeof op extends fc.Arbitrary<infer T> ? T : never;

class Cluster {
  readonly tables = new Tables();
  readonly agents: ReadonlyMap<string, Agent> = new Map(NODES.map((id) => [id, new Agent(id)]));
  view = new NetworkView();

  constructor() {
    for (const id of NETWORKS) this.note(this.tables.put("network", network(id, true, "1")));
    // The tasks of s0 have no known spec.
    for (const id of [1, 2]) this.note(this.tables.put("specRevision", routedRevision(id, false)));
    for (const id of NODES) {
      const pick = { id, moved: false, down: false, process: false };
      this.note(this.tables.put("node", node({ ...pick, on: ["ingress", "front"] })));
    }
  }

  note(change: Change | undefined): void {
    if (change !== undefined) this.view.note(change);
  }

  agent(id: string): Agent {
    return this.agents.get(id) as Agent;
  }

  do(one: Op): void {
    switch (one.kind) {
      case "network":
        this.note(this.tables.put("network", network(one.id, one.allocated, one.label)));
        return;
      case "node":
        this.note(this.tables.put("node", node(one)));
        return;
      case "service":
        this.note(this.tables.put("service", service(one)));
        return;
      case "task":
        this.note(this.tables.put("task", task(one)));
        return;
      case "remove":
        this.note(this.tables.remove(one.table, one.id));
        return;
      case "open":
        this.agent(one.id).open(this.view);
        return;
      case "cut":
        this.agent(one.id).close(this.view);
        return;
      case "take":
        this.take(this.agent(one.id));
        return;
      case "ack":
        this.agent(one.id).ack();
        return;
      case "ingress":
        this.note(this.tables.put("cluster", clusterWith(one.isOpen)));
        return;
      case "settle":
        this.settle();
        return;
      case "leader":
        for (const agent of this.agents.values()) agent.close(undefined);
        this.view = new NetworkView();
        this.view.load(this.tables.tx);
        return;
    }
  }

  take(agent: Agent): boolean {
    const known = agent.drained.length;
    const took = agent.take(this.view);
    for (const id of agent.drained.slice(known)) this.checkDrained(id);
    return took;
  }

  /** No connected agent may still send connections to a drained task. */
  checkDrained(id: TaskId): void {
    const task = this.tables.rows.task.get(id) as Task | undefined;
    // The task has moved or should run again.
    if (task?.desiredState === "running" && task.status.withdrawn !== true) return;
    for (const agent of this.agents.values()) {
      if (agent.cursor === undefined) continue;
      const ready = [...agent.model.membersOf(id)].filter(
        (member) => member.ready && !this.#isHidden(agent, member, task),
      );
      expect({ task: id, agent: agent.id, ready }).toEqual({
        task: id,
        agent: agent.id,
        ready: [],
      });
    }
  }

  /** The row is on its way out, because the host or the task has left the other's reach. */
  #isHidden({ cursor }: Agent, { id, networkId }: NetworkMember, task?: Task): boolean {
    const rows = this.view.rowsOf(cursor?.networkHost ?? "");
    const network = rows.network(networkId);
    if (task?.networks.every((one) => one.networkId !== networkId)) return true;
    return network === undefined || (network.closed === true && rows.member(id) === undefined);
  }

  /** Former edges lose their admission and their routes meanwhile. */
  rest(): void {
    for (const now of [0, FORMER_EDGE_MS, 2 * FORMER_EDGE_MS]) {
      this.settle();
      this.view.sweep(now);
    }
    this.settle();
  }

  settle(): void {
    for (const agent of this.agents.values()) if (agent.cursor === undefined) agent.open(this.view);
    let moved = true;
    while (moved) {
      moved = false;
      for (const agent of this.agents.values()) {
        moved = this.take(agent) || moved;
        moved = agent.ack() || moved;
      }
    }
  }
}

describe("the leader's network updates", () => {
  test("always converge to the state in the store", async () => {
    await fc.assert(
      fc.property(fc.array(op, { maxLength: 60, size: "max" }), (ops) => {
        const cluster = new Cluster();
        for (const one of ops) cluster.do(one);
        cluster.rest();
        for (const [id, agent] of cluster.agents) {
          const empty = { networks: [], peers: [], members: [], services: [] };
          const wanted = id === "x1" ? empty : ordered(expected(objectsIn(cluster.tables.tx), id));
          expect({ id, ...ordered(agent.model.snapshot()) }).toEqual({ id, ...wanted });
        }
      }),
      { numRuns: 400 },
    );
  });

  test("let a leaving task stop once all agents have acknowledged, not before", () => {
    const cluster = new Cluster();
    const pick = { id: 1, node: "a1", state: "running", withdrawn: false } as const;
    cluster.do({ kind: "task", ...pick, desired: "running", on: ["front"] });
    cluster.settle();
    cluster.do({ kind: "task", ...pick, desired: "shutdown", on: ["front"] });
    const [owner, mate, other] = [cluster.agent("a1"), cluster.agent("a2"), cluster.agent("b1")];
    for (const agent of cluster.agents.values()) while (cluster.take(agent));
    expect([...other.model.membersOf("t1" as TaskId)].map(({ ready }) => ready)).toEqual([false]);
    for (const agent of [owner, mate, other]) agent.ack();
    while (cluster.take(owner));
    expect(owner.drained).toEqual([]);
    cluster.do({ kind: "cut", id: "c1" });
    while (cluster.take(owner));
    expect(owner.drained).toEqual(["t1"]);
    cluster.do({ kind: "open", id: "a1" });
    while (cluster.take(owner));
    expect(owner.drained).toEqual(["t1", "t1"]);
  });

  test.each([
    ["20 s for an agent that hangs", false, 20_000],
    ["2 s after a change of leader, if all agents have answered", true, 2_000],
  ])("wait no longer than %s", (_, leaderChanges, boundMs) => {
    const cluster = new Cluster();
    const pick = { id: 1, node: "a1", state: "running", withdrawn: false } as const;
    cluster.do({ kind: "task", ...pick, desired: "running", on: ["front"] });
    cluster.settle();
    cluster.do({ kind: "task", ...pick, desired: "shutdown", on: ["front"] });
    if (leaderChanges) {
      cluster.do({ kind: "leader" });
      cluster.settle();
    }
    const owner = cluster.agent("a1");
    cluster.view.sweep(0);
    cluster.view.sweep(boundMs - 1);
    while (owner.take(cluster.view));
    expect(owner.drained).toEqual([]);
    cluster.view.sweep(boundMs);
    while (owner.take(cluster.view) || owner.ack());
    expect(owner.drained).toEqual(["t1"]);
  });

  test("wait only once for an agent that hangs, until it has caught up", () => {
    const cluster = new Cluster();
    const pick = { kind: "task", node: "a1", state: "running", withdrawn: false } as const;
    for (const id of [1, 2, 3, 4]) cluster.do({ ...pick, id, desired: "running", on: ["front"] });
    cluster.settle();
    const [owner, hangs] = [cluster.agent("a1"), cluster.agent("b1")];
    const all = [...cluster.agents.values()];
    const stop = (id: number, answering: readonly Agent[]): readonly TaskId[] => {
      const before = owner.drained.length;
      cluster.do({ ...pick, id, desired: "shutdown", on: ["front"] });
      for (const agent of all) while (cluster.take(agent));
      for (const agent of answering) while (agent.ack());
      while (cluster.take(owner));
      return owner.drained.slice(before);
    };
    const others = all.filter((agent) => agent !== hangs);
    expect(stop(1, others)).toEqual([]);
    for (const now of [0, 20_000]) cluster.view.sweep(now);
    expect(stop(2, others)).toEqual(["t1", "t2"]);
    for (let answer = 0; answer < 10; answer++) {
      hangs.cursor?.note("member", "t3/front");
      while (cluster.take(hangs) || hangs.ack());
    }
    expect(stop(3, others)).toEqual([]);
    expect(stop(4, all)).toEqual(["t3", "t4"]);
  });

  test("remove tasks that ended while a network host was off their network", () => {
    const cluster = new Cluster();
    const pickB1 = { kind: "node", id: "b1", moved: false, down: false } as const;
    const there = { ...pickB1, process: false, lost: false } as const;
    const pick = { id: 1, node: "a1", state: "running", withdrawn: false } as const;
    cluster.do({ kind: "task", ...pick, desired: "running", on: ["front"] });
    cluster.settle();
    cluster.do({ ...there, on: ["ingress"] });
    cluster.do({ kind: "remove", table: "task", id: "t1" });
    cluster.do({ ...there, on: ["ingress", "front"] });
    cluster.settle();
    expect([...cluster.agent("b1").model.members()]).toEqual([]);
  });

  test("exclude networks that a network host is not on", () => {
    const cluster = new Cluster();
    cluster.settle();
    cluster.do({ kind: "service", id: 1, on: ["back"], publishes: false, alias: "db" });
    for (let id = 0; id < 8; id++) {
      const pick = { node: "b1", state: "running", desired: "running", withdrawn: false } as const;
      cluster.do({ kind: "task", id, ...pick, on: ["back"] });
    }
    for (const agent of cluster.agents.values()) expect(agent.take(cluster.view)).toBe(false);
  });

  test("split thousands of members into parts that apply together", () => {
    const cluster = new Cluster();
    const pick = { node: "b1", state: "running", desired: "running", withdrawn: false } as const;
    for (let id = 0; id < 2_500; id++) cluster.do({ kind: "task", id, ...pick, on: ["front"] });
    const agent = cluster.agent("a1");
    agent.open(cluster.view);
    const seen: number[] = [];
    while (agent.take(cluster.view)) seen.push([...agent.model.members()].length);
    expect(seen).toEqual([0, 0, 2_500]);
  });
});

describe("a host on the closed ingress network", () => {
  const running = { kind: "task", state: "running", desired: "running", withdrawn: false } as const;
  const up = { kind: "node", moved: false, down: false, process: false, on: ["ingress"] } as const;
  const site = { kind: "service", on: [], publishes: false, routes: true, alias: "db" } as const;

  /** a1 is the edge. b1 has t1 of s1, and c1 has t2 of s2. */
  function withSites(): Cluster {
    const cluster = new Cluster();
    for (const id of NODES) cluster.do({ ...up, id, edge: id === "a1" });
    for (const id of [1, 2]) cluster.do({ ...site, id });
    cluster.do({ ...running, id: 1, node: "b1", on: ["ingress"] });
    cluster.do({ ...running, id: 2, node: "c1", on: ["ingress"] });
    cluster.settle();
    return cluster;
  }

  function known(cluster: Cluster, id: string): string {
    const { peers, members, services } = cluster.agent(id).model.snapshot();
    const ids = [
      peers.map((p) => p.nodeId),
      members.map((m) => m.taskId),
      services.map((s) => s.id),
    ];
    return ids.flat().sort().join(" ");
  }

  test("knows only its own sites and the edges, and an edge knows all", () => {
    const cluster = withSites();
    expect(known(cluster, "b1")).toBe("a1 a2 s1 t1");
    expect(known(cluster, "a2")).toBe("b1 c1 s1 s2 t1 t2");
  });

  test("gets no row when another host's site changes, and does not hold up its stop", () => {
    const cluster = withSites();
    const [owner, other] = [cluster.agent("b1"), cluster.agent("c1")];
    other.rows = 0;
    cluster.do({ ...running, id: 7, node: "b1", on: ["ingress"] });
    cluster.do({ ...site, id: 1, on: ["back"] });
    cluster.do({ ...up, id: "b1", down: true });
    cluster.do({ ...running, id: 1, node: "b1", on: ["ingress"], desired: "shutdown" });
    const answer = (id: string): void => {
      while (cluster.take(cluster.agent(id)) || cluster.agent(id).ack());
    };
    for (const id of ["b1", "a2", "b1"]) answer(id);
    expect(owner.drained).toEqual([]);
    for (const id of ["a1", "b1"]) answer(id);
    expect(owner.drained).toEqual(["t1"]);
    cluster.do({ kind: "remove", table: "task", id: "t1" });
    cluster.settle();
    expect(other.rows).toBe(0);
  });

  test("knows all hosts and published tasks, and all tasks while it has a published one", () => {
    const cluster = withSites();
    cluster.do({ ...site, id: 2, publishes: true });
    cluster.settle();
    expect(known(cluster, "b1")).toBe("a1 a2 c1 s1 s2 t1 t2");
    cluster.do({ ...site, id: 0, routes: false, publishes: true });
    cluster.do({ ...site, id: 2 });
    cluster.settle();
    expect(known(cluster, "c1")).toBe("a1 a2 b1 s0 s2 t2");
    cluster.do({ ...running, id: 3, node: "c1", on: ["ingress"], state: "assigned" });
    cluster.settle();
    expect(known(cluster, "c1")).toBe("a1 a2 b1 s0 s1 s2 t1 t2 t3");
  });

  test("keeps a task that was published for the connections that it still has", () => {
    const cluster = withSites();
    cluster.note(cluster.tables.put("specRevision", routedRevision(0, true)));
    cluster.do({ ...running, id: 3, node: "c1", on: ["ingress"], desired: "shutdown" });
    cluster.settle();
    expect(known(cluster, "b1")).toBe("a1 a2 c1 s1 t1 t3");
  });

  test("learns all as an edge, and forgets it a minute after it has ceased to be one", () => {
    const cluster = withSites();
    cluster.do({ ...up, id: "b1", edge: true });
    cluster.do({ ...up, id: "b1", edge: false });
    cluster.settle();
    expect(known(cluster, "b1")).toBe("a1 a2 c1 s1 s2 t1 t2");
    expect(known(cluster, "c1")).toBe("a1 a2 b1 s2 t2");
    cluster.rest();
    expect(known(cluster, "b1")).toBe("a1 a2 s1 t1");
    expect(known(cluster, "c1")).toBe("a1 a2 s2 t2");
  });

  test("keeps what a former edge knows through a change of the leader, without admitting it", () => {
    const cluster = withSites();
    const demoted = node({ ...up, id: "a1" });
    cluster.tables.put("node", { ...demoted, meta: { ...demoted.meta, updatedMs: 600_000 } });
    cluster.do({ kind: "leader" });
    cluster.view = new NetworkView();
    cluster.view.load(cluster.tables.tx, 601_000);
    cluster.settle();
    expect(known(cluster, "a1")).toBe("b1 c1 s1 s2 t1 t2");
    expect(known(cluster, "b1")).toBe("a1 a2 s1 t1");
    expect(cluster.agent("b1").model.peer("a1" as NodeId)?.edge).toBeFalsy();
    cluster.rest();
    expect(known(cluster, "b1")).toBe("s1 t1");
  });

  test("learns all when the network is opened", () => {
    const cluster = withSites();
    cluster.do({ kind: "ingress", isOpen: true });
    cluster.settle();
    expect(known(cluster, "b1")).toBe("a1 a2 c1 s1 s2 t1 t2");
  });
});
