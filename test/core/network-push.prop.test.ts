/**
 * Random changes, slow agents and new leaders: each agent must end up with the right network state,
 * and no task may stop while an agent still sends connections to it.
 */
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { decodeNetworkState } from "../../agent/network/decode-state.ts";
import {
  NetworkModel,
  type NetworkUpdate,
  type OverlayNetwork,
} from "../../agent/network/model.ts";
import { parseUpdate } from "../../agent/network/parse-rows.ts";
import type { NetworkCursor, NetworkState } from "../../manager/dispatcher/network-cursor.ts";
import { NetworkView } from "../../manager/dispatcher/network-view.ts";
import type { Change } from "../../manager/store/types.ts";
import { skep } from "../../proto/messages.ts";
import type { Task } from "../../shared/domain/objects.ts";
import type { NetworkId, NodeId, TaskId } from "../../shared/util/ids.ts";
import {
  DESIRED,
  expected,
  NETWORKS,
  NODES,
  network,
  node,
  objectsIn,
  ordered,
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
    on,
  }),
  fc.record({
    kind: fc.constant("service" as const),
    id: fc.nat(2),
    publishes: fc.boolean(),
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
  fc.record({ kind: fc.constant("leader" as const) }),
);
type Op = typeof op extends fc.Arbitrary<infer T> ? T : never;

class Cluster {
  readonly tables = new Tables();
  readonly agents: ReadonlyMap<string, Agent> = new Map(NODES.map((id) => [id, new Agent(id)]));
  view = new NetworkView();

  constructor() {
    for (const id of NETWORKS) this.note(this.tables.put("network", network(id, true, "1")));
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
      const ready = [...agent.model.membersOf(id)].filter((member) => member.ready);
      expect({ task: id, agent: agent.id, ready }).toEqual({
        task: id,
        agent: agent.id,
        ready: [],
      });
    }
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
  test("always converge to the state in the store", () => {
    fc.assert(
      fc.property(fc.array(op, { maxLength: 60 }), (ops) => {
        const cluster = new Cluster();
        for (const one of ops) cluster.do(one);
        cluster.settle();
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
