import { describe, expect, test } from "vitest";
import type { VolumeReport, VolumeSource } from "../../../../shared/domain/api/volume-report.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import { parseAbandoned } from "../retire/abandon.ts";
import type { ClusterFacts } from "../retire/facts.ts";
import { refusalOf } from "../retire/plan.ts";
import { DOWN, manager, service, task, worker } from "../upgrade/testing.ts";
import { anchorOf, groupsOf, isAgreed, lossesOf, stepObstacles, volumeSteps } from "./lost-data.ts";
import { inherit, isMeant, oldNamesake, placeOf, withPlace } from "./place.ts";
import { replacementText } from "./plan-text.ts";

const facts = (more: Partial<ClusterFacts> = {}): ClusterFacts => ({
  node: manager("a", DOWN),
  others: [manager("b"), manager("c")],
  selfId: "b",
  services: [service("db")],
  tasks: [task("db", "a")],
  volumes: [],
  http: { Routes: [], Edges: [] },
  ...more,
});
const home = (Name: string, Source?: VolumeSource, more: object = {}): VolumeReport => ({
  ...{ Name, NodeID: "a", Node: "a", State: "node down", Services: ["db"], Source },
  ...(Name.startsWith("/") && { Homes: [`db:${Name}`] }),
  ...more,
});
const BACKUP = { Kind: "backup", Snapshot: "5c1f09ab".repeat(8) } as const;
const COPY = { Kind: "copy", NodeID: "c", Node: "c", Time: "2026-03-01T04:00:00Z" } as const;
const snapshot = { ID: BACKUP.Snapshot, Time: "2026-03-02T04:00:00Z", Bytes: 2 ** 30 };
const stepsOf = (volumes: VolumeReport[], reading: object = { snapshot }) =>
  volumeSteps(facts({ volumes }), new Map(volumes.map(({ Name }) => [Name, reading])));
const NEW = { ID: "d", Spec: {}, Description: { Hostname: "d" }, Status: {} };

describe("a lost node's volumes", () => {
  test.each([
    ["a backup", home("data", BACKUP), ["restore"]],
    ["a copy", home("data", COPY), ["use"]],
    ["replicas", home("data", { Kind: "replicas" }), ["refill"]],
    ["nothing", home("data", { Kind: "none" }), ["abandon"]],
    ["no data", home("data", { Kind: "unneeded" }), []],
    ["a copy that is not measured", home("data", { Kind: "unknown" }), ["obstacle"]],
    ["managers that name no source", home("data"), ["obstacle"]],
    ["a folder's backup", home("/srv/data", BACKUP), ["leave"]],
    ["a backup and no service", home("data", BACKUP, { Services: [] }), ["leave"]],
    ["a new home", home("data", undefined, { NodeID: "b" }), []],
  ])("with %s", (_, volume, kinds) => {
    expect(stepsOf([volume]).map(({ kind }) => kind)).toEqual(kinds);
  });

  test("a backup that can't be read is not given up, and no task starts on a torn one", () => {
    const volumes = [home("data", BACKUP)];
    expect(stepsOf(volumes, { error: "no route to host" })).toMatchObject([{ kind: "obstacle" }]);
    expect(stepsOf(volumes, { snapshot, doubt: "only the dump" })).toMatchObject([
      { kind: "leave" },
    ]);
  });

  const refusal = (given: Partial<ClusterFacts>): string => {
    const left = lossesOf(facts(given), stepsOf([...(given.volumes ?? [])]));
    return refusalOf({ obstacles: [], left }, () => false).join("\n");
  };
  const mounting = (...Mounts: object[]) => ({
    services: [service("db", { TaskTemplate: { ContainerSpec: { Mounts } } })],
  });

  test("only data without any source need --abandon-data", () => {
    const volumes = [
      home("saved", BACKUP),
      home("whole", { ...COPY, Time: undefined }),
      home("r", { Kind: "replicas" }),
    ];
    expect(refusal({ volumes })).toBe("");
    expect(refusal({ volumes: [home("stale", COPY)] })).toContain("volume stale of db after 2026");
    expect(refusal({ volumes: [home("bare", { Kind: "none" })] })).toContain("volume bare of db");
    expect(refusal(mounting({ Type: "volume", Source: "own" }))).toContain("volume own on a");
    expect(refusal(mounting({ Type: "bind", Source: "/srv/x" }))).toContain("path /srv/x on a");
    const DriverConfig = { Options: { type: "nfs", device: ":/x", o: "addr=192.0.2.9" } };
    const harmless = mounting(
      { Type: "bind", Source: "/srv/x", ReadOnly: true },
      { Type: "bind", Source: "/var/run/docker.sock" },
      { Type: "volume", Source: "share", VolumeOptions: { DriverConfig } },
      { Type: "volume", Source: "saved" },
    );
    expect(refusal({ ...harmless, volumes })).toBe("");
  });

  test("data that need no backup need no flag, unless they are a replicated volume's last copy", () => {
    const Mounts = [{ Type: "volume", Source: "own" }];
    const writer = (name: string, Labels: object, mounts: object[] = Mounts) =>
      service(name, { Labels, TaskTemplate: { ContainerSpec: { Mounts: mounts } } });
    const none = { "skep.backup": "none" };
    const volumes = [home("bare", { Kind: "none" })];
    const reader = writer("reader", {}, [{ ...Mounts[0], ReadOnly: true }]);
    expect(refusal({ volumes, services: [writer("db", none), reader] })).toBe("");
    const shared = refusal({ volumes, services: [writer("db", none), writer("web", {})] });
    expect([/volume own/.test(shared), /volume bare/.test(shared)]).toEqual([true, false]);
    const replicated = writer("db", { ...none, "skep.volume.replicated": "on" });
    expect(refusal({ volumes, services: [replicated] })).toContain("volume bare");
  });

  test("--abandon-data with names gives up only those volumes", () => {
    const volumes = [home("cache", { Kind: "none" }), home("data", { Kind: "none" })];
    const left = lossesOf(facts({ volumes }), stepsOf(volumes));
    const lines = (...names: string[]) =>
      refusalOf({ obstacles: [], left }, parseAbandoned(true, names)).slice(1);
    expect([lines(), lines("cache", "data")]).toEqual([[], []]);
    expect(lines("cache")).toEqual([expect.stringContaining("volume data")]);
    expect(() => parseAbandoned(false, ["cache"])).toThrow("need --abandon-data");
  });

  test("the old copy of a volume that was restored already is named, and needs no flag", () => {
    const Copies = [{ ID: "c1", NodeID: "a", Role: "old", IsUnique: true }];
    const volumes = [home("data", undefined, { NodeID: "b", Copies })];
    expect(lossesOf(facts({ volumes }), [])).toMatchObject([{ isOnlyCopy: false }]);
  });

  test.each([
    [{}, [], ""],
    [{ FailsOver: ["db"] }, [], "db does not wait for its volumes"],
    [{}, ["node.labels.disk==ssd"], "belong on c, where their services can't run"],
    [{ Source: { ...COPY, NodeID: "b" } }, [], "are on several nodes"],
  ])("a copy with %j and the constraints %j has the obstacle %j", (more, Constraints, text) => {
    const volumes = [
      home("x", COPY, { Beside: ["y"] }),
      home("y", COPY, { Beside: ["x"], ...more }),
    ];
    const services = [service("db", { TaskTemplate: { Placement: { Constraints } } })];
    expect(stepObstacles(facts({ volumes, services }), stepsOf(volumes))).toEqual(
      text ? [expect.stringContaining(text)] : [],
    );
  });

  test("a step may lose less than the plan said, but not more", () => {
    const sources = [{ Kind: "none" }, COPY, BACKUP, { Kind: "replicas" }] as const;
    const steps = sources.flatMap((source) => stepsOf([home("data", source)]));
    for (const [at, step] of steps.entries()) {
      expect(steps.map((shown) => isAgreed(step, [shown]))).toEqual(steps.map((_, i) => i <= at));
      expect(isAgreed(step, [])).toBe(step.kind === "refill");
    }
  });

  test("the volumes of one task come back on one node", () => {
    const volumes = [
      home("x", BACKUP, { Beside: ["z"] }),
      home("y", BACKUP, { Beside: ["done"] }),
      home("z", COPY, { Beside: ["x"] }),
      home("alone", BACKUP),
      home("done", undefined, { NodeID: "b", Node: "b" }),
    ];
    const groups = groupsOf(stepsOf(volumes)).map((group) => [
      group.map(({ volume }) => volume.Name).join(),
      anchorOf(facts({ volumes }), group)?.Node,
    ]);
    expect(groups).toEqual([
      ["y", "b"],
      ["x,z", "c"],
      ["alone", undefined],
    ]);
  });
});

describe("the new node's place", () => {
  const withSpec = (Spec: object, more: Partial<ClusterFacts> = {}) =>
    facts({ node: manager("a", { Spec: { Role: "manager", ...Spec } }), ...more });

  test("a second run knows the role and the availability that the first one has changed", () => {
    const first = withSpec({ Availability: "active" }, { tasks: [] });
    const Spec = { ...withPlace(first.node.Spec, placeOf(first)), Role: "worker" };
    const second = withSpec({ ...Spec, Availability: "drain" }, { tasks: [] });
    expect(placeOf(second)).toEqual({ Role: "manager", Availability: "active" });
    expect(inherit(second, placeOf(second), NEW).spec).toEqual({ Role: "manager", Labels: {} });
  });

  test("only a node that never had work passes its drain on", () => {
    expect(placeOf(withSpec({ Availability: "drain" })).Availability).toBe("active");
    expect(placeOf(withSpec({ Availability: "drain" }, { tasks: [] })).Availability).toBe("drain");
  });

  test.each([
    [["node.labels.disk==ssd", "node.role==manager"], []],
    [["node.hostname==b"], []],
    [["node.hostname==a", "node.labels.disk==ssd"], ["db"]],
    [["node.id==a"], ["db"]],
  ])("with the constraints %j, it stands in for %j", (Constraints, names) => {
    const services = [service("db", { TaskTemplate: { Placement: { Constraints } } })];
    const given = withSpec({ Labels: { disk: "ssd", "skep.reboot": "{}" } }, { services });
    const { pinned, spec } = inherit(given, placeOf(given), NEW);
    expect(pinned).toEqual(names);
    expect(Object.keys(spec.Labels).sort()).toEqual([
      "disk",
      ...names.map(() => "skep.replaces.a"),
    ]);
    expect(nodeMeets(Constraints, nodeFrom({ ...NEW, Spec: spec }))).toBe(
      nodeMeets(Constraints, nodeFrom(given.node)),
    );
  });

  test("of two nodes with one name, the lost one is meant", () => {
    const [old, fresh] = [worker("a", DOWN), worker("a", { ID: "new" })];
    expect(oldNamesake([fresh, old], "a")).toBe(old);
    expect(oldNamesake([fresh, worker("a")], "a")).toBeUndefined();
  });
});

test("a removed node's short name does not mean the node whose id begins with it", () => {
  const node = worker("c", { ID: "a1b2c3d4e5" });
  expect(["a", "c", "a1b2c3"].map((name) => isMeant(node, name))).toEqual([false, true, true]);
});

test("the plan names each step and each loss", () => {
  const volumes = [home("data", BACKUP), home("db3", { Kind: "replicas" })];
  const node = manager("a", { ...DOWN, Spec: { Role: "manager", Labels: { disk: "ssd" } } });
  const given = facts({ node, volumes });
  const steps = stepsOf(volumes);
  const text = replacementText({
    facts: given,
    machine: { login: "root@d", name: "d", ip: "192.0.2.4", entry: "join" },
    inheritance: inherit(given, placeOf(given), NEW),
    contexts: ["skep"],
    obstacles: [],
    left: lossesOf(given, steps),
    steps,
  });
  expect(text).toBe(`To replace a with d, Skep will:
  1. Demote a.
  2. Join d as a manager, with the label disk=ssd.
  3. Restore volume data (1.00 GiB) on d, from snapshot 5c1f09ab.
  4. Start with an empty volume db3, which the other replicas fill.
  5. Point the context "skep" at another manager.
  6. Remove a from the cluster, and wait for its services.
This loses:
  - What was written to the volume data of db after 2026-03-02 04:00:00 UTC.
a is down. Continue only if it is off for good: if it is only cut off, its tasks still run.
`);
});
