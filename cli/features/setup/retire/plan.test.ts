import { describe, expect, test } from "vitest";
import type { PlannedService } from "../../../../shared/domain/api/plan-report.ts";
import type { ProblemList } from "../../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../../shared/domain/verdict/verdict.ts";
import type { HttpReport } from "../../../../shared/features/sites/http-report.ts";
import { inProd } from "../../../../test/lib/addressed.ts";
import { DOWN, manager, problem, service, task, UNREACHABLE, worker } from "../upgrade/testing.ts";
import { awaitedAfterDrain, baselineOf, unwellServices } from "./awaited.ts";
import {
  type ClusterFacts,
  type Holdings,
  mountedVolumes,
  type NodeCopy,
  type Rehearsal,
} from "./facts.ts";
import { obstaclesToAsking, oldCopyObstacles } from "./obstacles.ts";
import { asPlainWorker, planRetirement, refusalOf } from "./plan.ts";

type Given = Partial<ClusterFacts & Holdings> & {
  planned?: Partial<PlannedService>;
  refusals?: string[];
};

const facts = (more: Given = {}): ClusterFacts => ({
  node: worker("old"),
  others: [manager("a")],
  selfId: "a",
  services: [service("db")],
  tasks: [task("db", "old")],
  volumes: [],
  http: { Routes: [], Edges: [] },
  ...more,
});

const NOTHING: Holdings = {
  copies: [],
  repositories: [],
  engineVolumes: [],
  keptImages: [],
  mounts: new Map(),
  builtImages: new Map(),
};

function refusal(given: Given, isAbandoned = false): string {
  const holdings = { ...NOTHING, ...given };
  const planned = {
    ID: "db",
    Stopped: 0,
    Waiting: [],
    Tasks: [],
    ...given.planned,
  } as PlannedService;
  const rehearsal: Rehearsal = { moves: [], refusals: given.refusals ?? [], services: [planned] };
  return refusalOf(planRetirement(facts(given), holdings, rehearsal), () => isAbandoned).join("\n");
}

const home = (Name: string, Services: string[]) => ({
  ...{ Name, NodeID: "old", Node: "old", State: "ready", Services },
  ...(Name.startsWith("/") && { Homes: [`db:${Name}`] }),
});
const copy = (more: Partial<NodeCopy>): NodeCopy => ({
  ...{ ID: "c1", NodeID: "old", Node: "old", Name: "data.old.c1", Volume: "data" },
  ...({ Role: "old", IsUnique: false } as const),
  ...more,
});
const db = (ContainerSpec: object, more: object = {}) => [
  service("db", { TaskTemplate: { ContainerSpec }, ...more }),
];
const edges = (...states: string[]) =>
  ({
    Routes: [{ Host: "shop.test" }],
    Edges: states.map((State, at) => ({ NodeID: at ? "a" : "old", State })),
  }) as unknown as HttpReport;
const DATA = { Name: "data", Driver: "local", Labels: { "skep.created-for": "x" } };
const ANONYMOUS = new Map([
  ["db-old", [{ Type: "volume", Name: "a".repeat(64), Destination: "/d" }]],
]);
const ONLY_HERE = { TaskTemplate: { Placement: { Constraints: ["node.hostname==old"] } } };

test.each<[string, Given, string]>([
  ["the last manager", { node: manager("old"), others: [worker("w")] }, "skep node promote w"],
  [
    "a quorum",
    { node: manager("old"), others: [manager("a"), manager("b", UNREACHABLE)] },
    "no quorum",
  ],
  ["the CLI's own manager", { node: manager("old"), selfId: "old" }, "cut itself off"],
  ["the last edge that serves", { http: edges("running", "missing") }, "serves shop.test"],
  ["a folder", { volumes: [home("/srv/pg", ["db"])] }, "Skep moves no folders"],
  [
    "a volume that can't move",
    { refusals: ["cannot move volume data"] },
    "Cannot move volume data",
  ],
  [
    "a constraint, also without tasks",
    { services: [service("db", ONLY_HERE)], tasks: [] },
    "only on old",
  ],
  [
    "a task without room",
    { planned: { Waiting: [{ Tasks: [], Count: 1, Reason: "full" }] } },
    "no other node: full",
  ],
  ["a task that is not replaced", { planned: { Stopped: 1 } }, "restart policy"],
  [
    "a global service's last task",
    { services: db({}, { Mode: { Global: {} } }), planned: { Stopped: 1 } },
    "runs on no other node",
  ],
  [
    "a built image",
    { services: db({ Image: "x" }), builtImages: new Map([["x", []]]) },
    "no other node has it",
  ],
  [
    "an image that the next node lacks",
    {
      services: db({ Image: "x" }),
      builtImages: new Map([["x", ["b"]]]),
      planned: { Tasks: [{ Name: "", Action: "replace", To: "a" }] },
    },
    "a lacks it",
  ],
  ["the cluster's only copy of an image", { keptImages: ["x@sha256:1"] }, "keeps the image x"],
])("no flag gives up %s", (_name, given, words) => {
  expect(refusal(given, true)).toContain(words);
});

test("a retirement waits for images only if nothing else is in the way", () => {
  const awaits = (keptImages, refusals) =>
    planRetirement(facts({}), { ...NOTHING, keptImages }, { moves: [], refusals, services: [] })
      .awaitsImages;
  expect([awaits(["x"], []), awaits([], []), awaits(["x"], ["no room"])]).toEqual([
    true,
    false,
    false,
  ]);
});

test.each<[string, Given, string]>([
  [
    "an old copy with writes",
    { copies: [copy({ IsUnique: true })] },
    "skep volume discard data --copy c1",
  ],
  [
    "a repository in a folder",
    { repositories: [{ Volume: "data", NodeID: "old", Secret: "s" }] },
    "backups of data",
  ],
  ["a former service's folder", { volumes: [home("/srv/pg", [])] }, "a former service"],
  ["a volume without a home", { engineVolumes: [DATA] }, "no home on this node"],
  [
    "a plain bind mount",
    { services: db({ Mounts: [{ Type: "bind", Source: "/srv" }] }) },
    "writes to the path /srv",
  ],
])("only --abandon-data gives up %s", (_name, given, words) => {
  expect(refusal(given)).toContain(words);
  expect(refusal(given, true)).toBe("");
});

test.each<[string, Given]>([
  ["a manager and edge among several", { node: manager("old"), http: edges("running", "running") }],
  ["a volume that moves", { volumes: [home("data", [])], engineVolumes: [DATA] }],
  [
    "what a move has left",
    { copies: [copy({})], engineVolumes: [{ ...DATA, Name: "data.old.c1" }] },
  ],
  [
    "a copy that is not set aside yet",
    { copies: [copy({ State: "not yet set aside" })], engineVolumes: [DATA] },
  ],
  ["a volume on NFS", { engineVolumes: [{ ...DATA, Options: { type: "nfs", device: ":/x" } }] }],
  ["a volume of `docker run`", { engineVolumes: [{ ...DATA, Labels: null }] }],
  [
    "the Docker socket",
    { services: db({ Mounts: [{ Type: "bind", Source: "/var/run/docker.sock" }] }) },
  ],
  ["an anonymous volume without data", { mounts: ANONYMOUS }],
  [
    "several replicas' anonymous volumes",
    { services: db({}, { Mode: { Replicated: { Replicas: 2 } } }), mounts: ANONYMOUS },
  ],
  [
    "data that another node of the engine has",
    {
      node: worker("old", { SkepMachine: "m" }),
      others: [manager("a", { SkepMachine: "m" })],
      engineVolumes: [DATA],
    },
  ],
])("nothing is lost with %s", (_name, given) => {
  expect(refusal(given)).toBe("");
});

test("a process task's volume needs a home, or --abandon-data", () => {
  const Spec = { ContainerSpec: { Mounts: [{ Type: "volume", Source: "data" }] } };
  const given = { tasks: [{ ...task("db", "old"), Spec }] } as Given;
  const engineVolumes = mountedVolumes(facts(given));
  expect(refusal({ ...given, engineVolumes })).toContain("The volume data of db has no home");
  expect(refusal({ ...given, engineVolumes, volumes: [home("data", ["db"])] })).toBe("");
});

test("the demotion ends an edge, and makes none", () => {
  const demoted = (edge: string) => asPlainWorker({ Labels: { "skep.edge": edge, zone: "1" } });
  expect(demoted("on")).toEqual({ Role: "worker", Labels: { zone: "1" } });
  expect(demoted("off").Labels).toEqual({ "skep.edge": "off", zone: "1" });
});

test("a node that is down is refused, with its volumes and the tasks that must not run twice", () => {
  const services = [service("db", { Labels: { "skep.failover": "never" } })];
  const down = facts({ node: worker("old", DOWN), services, volumes: [home("data", ["db"])] });
  expect(obstaclesToAsking(down).join()).toMatch(/home of data.*second task of db.*node rm old/);
});

test("a refusal keeps the commands of its obstacles and of the data that it would lose", () => {
  const volumes = [home("/srv/my pg", ["db"])];
  const holdings = { ...NOTHING, copies: [copy({ IsUnique: true })] };
  const plan = planRetirement(facts({ volumes }), holdings, {
    moves: [],
    refusals: [],
    services: [],
  });
  const text = inProd(refusalOf(plan, () => false).join("\n"));
  expect(text).toContain("skep --context prod volume forget '/srv/my pg'");
  expect(text).toContain("skep --context prod volume discard data --copy c1");
});

test("a manager of 0.5.0 can't say what a node has", () => {
  const mixed = facts({ others: [manager("a", { SkepVersion: "0.5.0" })] });
  expect(obstaclesToAsking(mixed).join()).toContain("Upgrade every node to 0.7.0 first");
});

describe("after the drain", () => {
  const list = (more: Partial<Verdict>, ...problems: ProblemList["problems"]): ProblemList => {
    const verdict = {
      id: "db",
      name: "db",
      state: "well",
      isOk: true,
      reason: "",
      ready: 2,
      wanted: 2,
    } as const;
    return { cluster: "", atMs: 0, problems, services: [{ ...verdict, ...more }] };
  };
  const short = (kind: "crash-loop" | "waiting-tasks", ready = 1) =>
    list(
      { state: "degraded", isOk: false, ready, problem: kind },
      problem(kind, { service: "db" }),
    );
  const drained = worker("old", { Spec: { Availability: "drain" } });
  const ended = facts({ node: drained, tasks: [task("db", "old", "shutdown")] });

  test("the services must be well, and the node's tasks must have ended", () => {
    const baseline = baselineOf(facts(), list({}));
    expect(awaitedAfterDrain(baseline, ended, short("waiting-tasks"))).toContain("db is degraded");
    expect(awaitedAfterDrain(baseline, facts(), list({}))).toContain("still running on old");
    expect(awaitedAfterDrain(baseline, ended, list({}))).toBeUndefined();
  });

  test("a service that had a problem must only be no worse", () => {
    const baseline = baselineOf(facts(), short("waiting-tasks"));
    expect(awaitedAfterDrain(baseline, ended, short("waiting-tasks"))).toBeUndefined();
    expect(awaitedAfterDrain(baseline, ended, short("waiting-tasks", 0))).toBeDefined();
  });

  test("a second run does not excuse what the first one's drain has caused", () => {
    const awaited = (now: ProblemList) => awaitedAfterDrain(baselineOf(ended, now), ended, now);
    expect(awaited(short("waiting-tasks"))).toBeDefined();
    expect(awaited(short("crash-loop"))).toBeDefined();
  });

  test("a second run excuses a crash loop that the node has had too", () => {
    const crashed = facts({ node: drained, tasks: [task("db", "old", "failed")] });
    const now = short("crash-loop");
    expect(awaitedAfterDrain(baselineOf(crashed, now), crashed, now)).toBeUndefined();
  });

  describe("that the first run has undone", () => {
    const of = (node: string, State: string, Image: string) => ({
      ...task("db", node, State),
      DesiredState: State === "shutdown" ? State : "running",
      Spec: { ContainerSpec: { Image } },
    });
    const awaited = (image: string, ready: number) => {
      const tasks = [of("old", "shutdown", "db:1"), of("a", "starting", image)];
      const now = short("crash-loop", ready);
      return awaitedAfterDrain(baselineOf(facts({ tasks }), now), { ...ended, tasks }, now);
    };

    test("a service that runs nowhere else is not excused", () => {
      expect(awaited("db:1", 0)).toContain("db is degraded (0 of 2");
    });

    test("one that a deploy has broken is excused, and so is one that runs elsewhere", () => {
      expect(awaited("db:2", 0)).toBeUndefined();
      expect(awaited("db:1", 1)).toBeUndefined();
    });
  });

  describe("and after the first run's move", () => {
    // The managers have dropped the node's last task.
    const moved = facts({ tasks: [], volumes: [{ ...home("data", ["db"]), NodeID: "a" }] });
    const copiesOf = (more: Partial<NodeCopy>) =>
      planRetirement(
        moved,
        { ...NOTHING, copies: [copy(more)] },
        { moves: [], refusals: [], services: [] },
      ).oldCopies;
    const obstacles = (now: ProblemList, more = {}) => oldCopyObstacles(moved, copiesOf(more), now);

    test("a service that fails keeps the node with its old copy", () => {
      expect(obstacles(short("crash-loop", 0)).join()).toMatch(
        /^db is degraded.*`skep volume use data old --copy c1`.*`skep volume discard data --copy c1`/,
      );
      expect(obstacles(list({ state: "down", isOk: false }))).toHaveLength(1);
    });

    test("so it does if that copy is the only one, as when the new home is empty", () => {
      const now = short("crash-loop", 0);
      expect(obstacles(now, { IsUnique: true })).toHaveLength(1);
      const baseline = baselineOf(moved, list({}), copiesOf({ IsUnique: true }));
      expect(awaitedAfterDrain(baseline, moved, now)).toContain("db is");
    });

    test("a service that is well, another volume's copy and a discarded one keep nothing", () => {
      expect(obstacles(list({}))).toEqual([]);
      expect(obstacles(short("crash-loop"), { Volume: "other" })).toEqual([]);
      expect(obstacles(short("crash-loop"), { State: "being deleted" })).toEqual([]);
    });

    test("a service that starts, or is between two crashes, must be well before the removal", () => {
      const starting = list({ state: "starting", isOk: false, ready: 0 });
      expect(obstacles(starting)).toEqual([]);
      for (const first of [starting, list({})]) {
        const baseline = baselineOf(moved, first, copiesOf({}));
        expect(awaitedAfterDrain(baseline, moved, short("crash-loop", 0))).toContain("db is");
        expect(awaitedAfterDrain(baseline, moved, list({}))).toBeUndefined();
      }
    });
  });

  test("a service that is not well is named, also if it has left the node", () => {
    expect(unwellServices(short("crash-loop"))).toEqual(["db is degraded (1 of 2 replicas)"]);
    expect(unwellServices(list({}))).toEqual([]);
  });
});
