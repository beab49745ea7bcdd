import { expect, test } from "vitest";
import type { Cluster, Node } from "../../../shared/domain/objects.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { State } from "../../store/state.ts";
import { adoptState, clusterOf } from "./restored-state.ts";

const META = { versionIndex: 7, createdMs: 1, updatedMs: 2 };

function node(id: string, role: "manager" | "worker", more: Partial<Node> = {}): Node {
  return {
    id: id as NodeId,
    meta: META,
    spec: { Labels: { zone: id }, Role: role, Availability: "drain" },
    status: { state: "ready", message: "", addr: "192.0.2.1" },
    role,
    membership: "accepted",
    ...more,
  };
}

function stateWith(clusters: readonly Partial<Cluster>[]): State {
  const state = new State();
  for (const cluster of clusters) {
    state.put("cluster", { id: "c1", spec: {}, rootCa: { keyPem: "k" }, ...cluster } as Cluster);
  }
  return state;
}

test("turns the old managers into down workers and keeps their settings", () => {
  const state = stateWith([{}]);
  state.put("node", node("m1", "manager", { manager: { raftId: 9, addr: "192.0.2.1:2377" } }));
  // Demoted by a user, but still a manager.
  state.put("node", node("m2", "worker", { role: "manager" }));
  state.put("node", node("w1", "worker"));
  adoptState(state, node("new", "manager"), 50);
  const former = {
    role: "worker",
    spec: { Role: "worker", Availability: "drain", Labels: { zone: "m1" } },
    status: { state: "down" },
    downSinceMs: 50,
  };
  expect(state.get("node", "m1" as NodeId)).toMatchObject(former);
  expect(state.get("node", "m1" as NodeId)).not.toHaveProperty("manager");
  expect(state.get("node", "m2" as NodeId)).toMatchObject({ role: "worker", downSinceMs: 50 });
  expect(state.get("node", "w1" as NodeId)).toEqual(node("w1", "worker"));
  expect(state.by("node", "role", "manager").map(({ id }) => id)).toEqual(["new"]);
});

test.each<[string, Partial<Cluster>[], string]>([
  ["no cluster", [], "it has no cluster"],
  ["two clusters", [{}, { id: "c2" as Cluster["id"] }], "more than one"],
  ["another cluster's ID", [{ id: "c2" as Cluster["id"] }], "it contains cluster c2"],
  ["no root key", [{ rootCa: { keyPem: "" } as Cluster["rootCa"] }], "no key of the root"],
])("refuses a backup with %s", (_name, clusters, why) => {
  expect(() => clusterOf(stateWith(clusters), "c1")).toThrow(why);
});

const TOKEN = { id: "t", name: "ops", expiresMs: 60 };

test.each([
  ["a login", [], [{ id: "a", name: "jane", expiresMs: 1 }], [true]],
  ["a token of the page", [TOKEN], [], [true]],
  ["only an expired token", [{ ...TOKEN, expiresMs: 40 }], [], []],
])(
  "makes all wait in a backup with %s, and marks the base level",
  (_, uiTokens, logins, waiting) => {
    const state = stateWith([{ uiTokens }]);
    for (const login of logins) state.put("access", login);
    adoptState(state, node("new", "manager"), 50);
    const all = [...state.all("access"), ...clusterOf(state, "c1").uiTokens];
    expect(all.map(({ waits }) => waits)).toEqual(waiting);
    expect(state.level).toBe(7);
  },
);
