import { describe, expect, test } from "vitest";
import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import {
  abandoned,
  queuedRebootOf,
  type Reboot,
  rebootOf,
  withReboot,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import { inProd } from "../../../../test/lib/addressed.ts";
import { rebootAt } from "../../../../test/lib/reboot.ts";
import { verdictsOf } from "../../../api/api-verdict.ts";
import {
  DOWN,
  LEADS,
  manager,
  problem,
  service,
  task,
  UNREACHABLE,
  worker,
} from "../upgrade/testing.ts";
import * as awaited from "./awaited.ts";
import { choose, type Facts, forecastOf, inRebootOrder, obstacleTo, planText } from "./plan.ts";

const ALL = { named: [], upgrade: false, ifNeeded: false, timeoutMs: 600_000 };
const [a, b, c] = [manager("a", LEADS), manager("b"), manager("c")];
const servedByOne = (...Networks: object[]) => ({
  Labels: { "skep.lb.check": "8008/primary", "skep.lb.serve": "one" },
  TaskTemplate: { Networks },
});

function factsOf(given: Partial<Facts> = {}): Facts {
  const { services = [], tasks = [] } = given;
  const nodes = (given.nodes ?? [a, b, c]).map((node) => ({ SkepVersion: "0.7.0", ...node }));
  const rest = { problems: [], isSettling: false, atMs: 1_000, http: { Routes: [], Edges: [] } };
  const verdicts = verdictsOf(services, tasks, nodes);
  return {
    ...rest,
    volumes: [],
    addresses: [],
    backsUp: false,
    verdicts,
    ...given,
    nodes,
    services,
    tasks,
  };
}

const at = (node: ApiNode, step: Reboot["step"], more: Partial<Reboot> = {}): ApiNode => ({
  ...node,
  Spec: withReboot(node.Spec, rebootAt(step, more)),
});
const idsOf = (nodes: readonly ApiNode[]): string => nodes.map(({ ID }) => ID).join(" ");
const replicated = (name: string, Replicas: number, more = {}) =>
  service(name, { Mode: { Replicated: { Replicas } }, ...more });
/** A task on each of a, b and c, of which one passes its check. */
const members = (name: string, serving: string) =>
  ["a", "b", "c"].map((node, slot) => ({
    ...task(name, node),
    Slot: slot + 1,
    Status: { State: "running", SkepCheck: { Passes: node === serving, Detail: "" } },
  }));

describe("the order", () => {
  const order = (facts: Facts): string =>
    idsOf(inRebootOrder(facts, new Set(["a", "b", "c", "w"])));

  test("is that of an upgrade", () => {
    expect(order(factsOf({ nodes: [worker("w"), a, c, b] }))).toBe("b c a w");
  });

  test("ends with a primary, and with the one on more networks after its etcd", () => {
    const db = replicated("db", 3, servedByOne({}, {}));
    const etcd = replicated("etcd", 3, servedByOne({}));
    const tasks = [...members("db", "b"), ...members("etcd", "c")];
    expect(order(factsOf({ services: [db], tasks }))).toBe("c a b");
    expect(order(factsOf({ services: [db, etcd], tasks }))).toBe("a c b");
  });

  test("begins with the node that an earlier run has begun", () => {
    expect(order(factsOf({ nodes: [at(a, "rebooting"), at(b, "queued"), c] }))).toBe("a b c");
  });
});

describe("the quorum", () => {
  const [d, e] = [manager("d"), manager("e")];
  const lost = (node: ApiNode): ApiNode => ({ ...node, ...UNREACHABLE });

  test.each([
    ["three managers", true, [a, b, c]],
    ["three, of which another is unreachable", false, [a, lost(b), c]],
    ["three, of which another is down", false, [a, { ...b, ...DOWN }, c]],
    ["three, of which this one is unreachable", true, [lost(a), b, c]],
    ["four, of which one is unreachable", false, [a, lost(b), c, d]],
    ["five, of which one is unreachable", true, [a, lost(b), c, d, e]],
    ["five, of which two are unreachable", false, [a, lost(b), lost(c), d, e]],
    ["one, to which the operator agrees", true, [a]],
    ["two, to which the operator agrees", true, [a, b]],
    ["a worker, whatever the managers lack", true, [worker("w"), a, lost(b), c]],
  ])("of %s lets the first node go: %s", (_, goes, nodes) => {
    expect(obstacleTo(factsOf({ nodes }), nodes[0])).toEqual(
      goes ? undefined : expect.stringContaining("would lose its quorum"),
    );
  });

  test("is named in the plan only where it ends", () => {
    const text = (nodes: ApiNode[]) =>
      planText(factsOf({ nodes }), [{ node: nodes[0], address: "root@a", gaps: [] }], ALL, false);
    expect(text([a, b])).toContain("no quorum while one reboots");
    for (const nodes of [
      [a, b, c],
      [worker("w"), a],
    ])
      expect(text(nodes)).not.toContain("quorum");
  });
});

test("a member may go only if all the others could take over", () => {
  const services = [replicated("db", 3, servedByOne())];
  const [onA, onB, onC] = members("db", "a");
  const unfit = { ...onC, Status: { State: "running", SkepCheck: { Passes: false, Unfit: true } } };
  const refused = (...tasks: Facts["tasks"]): string =>
    idsOf([a, b, c].filter((node) => obstacleTo(factsOf({ services, tasks }), node)));
  expect([refused(onA, onB, onC), refused(onA, onB), refused(onA, onB, unfit)]).toEqual([
    "",
    "a b",
    "a b",
  ]);
});

describe("a run", () => {
  const chosen = (nodes: ApiNode[], request = ALL, ownId?: string) => {
    const asked = nodes.filter(({ ID }) => request.named.includes(ID));
    const { nodes: taken, obstacles } = choose(factsOf({ nodes }), request, asked, ownId);
    return obstacles.length > 0 ? obstacles.join("\n") : idsOf(taken);
  };

  test("after Ctrl-C takes only what the first has left, also a node that is down", () => {
    expect(chosen([a, at({ ...b, ...DOWN }, "rebooting"), at(c, "queued")])).toBe("b c");
  });

  test("is not done while all that the first has left is down", () => {
    const nodes = [a, b, c, at(worker("w", DOWN), "queued")];
    expect(chosen(nodes)).toMatch(/^An earlier run has left only nodes that are down: w\./);
    expect(chosen(nodes, { ...ALL, named: ["a"] })).toBe("a");
  });

  test("ignores the queue of another command, and one of yesterday", () => {
    expect(chosen([a, b, at(c, "queued", { named: ["c"] })])).toBe("a b c");
    expect(chosen([a, b, at(c, "queued")], { ...ALL, upgrade: true })).toBe("a b c");
    expect(chosen([a, b, at(c, "queued", { untilMs: 999 })])).toBe("a b c");
  });

  test("is refused while another command has begun a node", () => {
    for (const named of [["a"], ["b"]]) {
      expect(chosen([a, at(b, "leaving"), c], { ...ALL, named })).toMatch(
        /^Another command reboots b/,
      );
    }
  });

  test("names another command's node once, and keeps the advised command", () => {
    const { obstacles } = choose(
      factsOf({ nodes: [a, at(b, "leaving"), c] }),
      { ...ALL, upgrade: true },
      [],
    );
    expect(inProd(obstacles.join("\n"))).toContain("`skep --context prod status`");
  });

  test("leaves out a node that is down, and refuses it by name", () => {
    const nodes = [a, b, c, worker("w", DOWN)];
    expect(chosen(nodes)).toBe("a b c");
    expect(chosen(nodes, { ...ALL, named: ["w"] })).toBe("w is down.");
  });
});

describe("the forecast", () => {
  const planned = (ID: string, more = {}) => ({
    ID,
    Waiting: [],
    Stopped: 0,
    UpdateRules: { Order: "stop-first" },
    ...more,
  });
  const WAITS = { Waiting: [{}] };

  test("names each gap, and the services that wait", () => {
    const once = service("once", { TaskTemplate: { RestartPolicy: { Condition: "none" } } });
    const alone = ["db", "worker", "web", "cache", "once"];
    const facts = factsOf({
      services: [
        ...alone.slice(0, -1).map((name) => service(name)),
        once,
        service("nightly", { Mode: { ReplicatedJob: {} } }),
        service("elsewhere"),
        ...["pg", "etcd"].map((name) => replicated(name, 3, servedByOne())),
      ],
      tasks: [
        ...alone.map((name) => task(name, "a")),
        task("elsewhere", "b"),
        ...members("pg", "a"),
        ...members("etcd", "b"),
      ],
      volumes: [{ NodeID: "a", Services: ["db", "nightly"] }],
    });
    const drained = [
      ...["db", "pg", "etcd"].map((name) => planned(name, WAITS)),
      planned("worker"),
      planned("web", { UpdateRules: { Order: "start-first" } }),
      planned("cache", { Warnings: ["a new volume"] }),
      planned("once", { Stopped: 1 }),
    ];
    const soleImages = ["web", "db"].map((name) => ({ nodeId: "a", name, why: "" }));
    expect(forecastOf(facts, a, drained, soleImages)).toEqual({
      waits: ["db", "once", "nightly", "pg", "etcd"],
      ends: ["once"],
      losses: ["once", "cache"],
      gaps: [
        "cache starts elsewhere, without its data",
        "db is down until the node is back",
        "etcd runs 2 of 3 replicas",
        "once ends there, and its restart policy starts no other task",
        "pg is down until another of its tasks takes over",
        "web has its image only there, so its next node must first pull or fetch it",
        "worker is down until it has started elsewhere",
      ],
    });
  });

  test("names a task that leaves a folder behind", () => {
    const gaps = (mount: object) => {
      const Mounts = [{ Type: "bind", Source: "/srv/pg", ...mount }];
      const services = [service("db", { TaskTemplate: { ContainerSpec: { Mounts } } })];
      return forecastOf(factsOf({ services, tasks: [task("db", "a")] }), a, [planned("db")])
        .gaps[0];
    };
    expect(gaps({})).toContain("without its data");
    expect(gaps({ ReadOnly: true })).not.toContain("without its data");
  });

  test("says where the sites do not answer", () => {
    const gaps = (ids: string[], addresses = []) => {
      const Edges = ids.map((NodeID) => ({ NodeID, State: "running", Addr: "192.0.2.1" }));
      return forecastOf(factsOf({ http: { Routes: [{}], Edges }, addresses }), a, []).gaps.join();
    };
    expect(gaps(["a"], [{}])).toContain("no other edge");
    expect(gaps(["a", "b"])).toContain("don't answer at 192.0.2.1");
    const floating = (State: string) => [
      { Address: "192.0.2.9/24", Edges: [{ NodeID: "b", State }] },
    ];
    expect(gaps(["a", "b"], floating("unable"))).toContain("don't answer at 192.0.2.9");
    expect([gaps(["a", "b"], floating("ready")), gaps(["b"])]).toEqual(["", ""]);
  });
});

describe("a node waits", () => {
  const db = service("db");
  const web = service("web", { Labels: { "skep.after": "db:healthy" } });
  const withTasks = (...tasks: Facts["tasks"]) => factsOf({ services: [db, web], tasks });

  test.each([
    [
      "the job j runs",
      {
        services: [service("j", { Mode: { ReplicatedJob: {} } })],
        tasks: [task("j", "b", "starting")],
      },
    ],
    [
      "the job m runs",
      {
        services: [service("m"), service("x", { Labels: { "skep.after": "m:completed" } })],
        tasks: [task("m", "b")],
      },
    ],
    [
      "a backup of the volume v runs",
      { volumes: [{ Name: "v", NodeID: "b", Backup: { IsRunning: true } }] },
    ],
    [
      "the volume v is moving to b",
      { volumes: [{ Name: "v", NodeID: "a", State: "moving to b", Moving: { To: "b" } }] },
    ],
    ["a backup of the cluster runs", { backsUp: true }],
    [undefined, { volumes: [{ Name: "v", NodeID: "a", Backup: { IsRunning: true } }] }],
  ])("before its drain: %s", (text, given) => {
    expect(awaited.runningWork(factsOf(given), b)).toBe(text);
  });

  test("until the tasks without data run elsewhere, and the lead and the address have moved", () => {
    const reboot = rebootAt("leaving", { waits: ["db"] });
    const left = withTasks(task("db", "b"), task("web", "c"));
    const held = (State: string) => [
      {
        Address: "192.0.2.9/24",
        Edges: [
          { Node: "b", State: "holding" },
          { Node: "c", State },
        ],
      },
    ];
    const why = (facts: Facts, node = b) => awaited.toLeave(facts, node, reboot);
    expect(why(withTasks(task("db", "b"), task("web", "b")))).toBe(
      "web does not run elsewhere yet",
    );
    expect(why(withTasks(task("db", "b"), task("web", "c", "starting")))).toMatch(
      /^web is starting/,
    );
    expect(why(left, a)).toBe("it still leads");
    expect(why({ ...left, addresses: held("ready") })).toContain("holds the floating address");
    expect(why({ ...left, addresses: held("unable") })).toBeUndefined();
  });

  test("for as many replicas of a service that was not well as it had", () => {
    const three = (...tasks: Facts["tasks"]) =>
      factsOf({ services: [replicated("web", 3)], tasks });
    const on = (node: string, Slot: number, state?: string) => ({
      ...task("web", node, state),
      Slot,
    });
    const reboot = rebootAt("leaving", { enough: awaited.enoughIn(three(on("a", 1), on("b", 2))) });
    const why = (...tasks: Facts["tasks"]) => awaited.toLeave(three(...tasks), b, reboot);
    expect(why(on("a", 1), on("b", 2))).toBe("web does not run elsewhere yet");
    expect(why(on("a", 1), on("c", 2, "starting"))).toContain("1 of 3");
    expect(why(on("a", 1), on("c", 2))).toBeUndefined();
  });

  test("for a service that starts, before it counts its replicas", () => {
    const facts = withTasks(task("db", "c"), task("web", "b", "starting"));
    expect(awaited.toFinish(facts, b)).toContain("web is starting");
    expect(awaited.toFinish(facts, c)).toBeUndefined();
  });

  test("not for an update that is paused, or a start that is a problem", () => {
    const facts = withTasks(task("db", "c"), task("web", "b", "starting"));
    const problems = [{ kind: "failing-check", services: [{ id: "web" }] }];
    const services = facts.services.map((one) => ({ ...one, UpdateStatus: { State: "paused" } }));
    expect(awaited.toFinish({ ...facts, problems }, b)).toBeUndefined();
    expect(awaited.toFinish({ ...facts, services }, b)).toBeUndefined();
    const lost = [{ ...problems[0], kind: "lost-node" }];
    expect(awaited.toFinish({ ...facts, problems: lost }, b)).toBeUndefined();
    const unrelated = [{ ...problems[0], kind: "left-data" }];
    expect(awaited.toFinish({ ...facts, problems: unrelated }, b)).toContain("web is starting");
  });

  test("for the replicas that a crash loop spares, also after they have moved", () => {
    const inSlot = (Slot: number, State: string, ms: number) => ({
      ...task("web", "abc"[Slot - 1], State),
      ID: `${Slot} ${State}`,
      Slot,
      Status: { State, Timestamp: new Date(ms).toISOString() },
    });
    const loop = { kind: "crash-loop", startedMs: 500, services: [{ id: "web" }] };
    const running = [1, 2, 3].map((slot) => inSlot(slot, "running", 900));
    const tasks = [...running, inSlot(1, "failed", 100), inSlot(3, "failed", 800)];
    const facts = factsOf({ services: [replicated("web", 3)], tasks, problems: [loop] });
    expect(awaited.enoughIn(facts)).toEqual({ web: 2 });
  });

  test("not for a service without a ready replica", () => {
    const facts = withTasks(task("db", "c"), task("web", "b", "starting"));
    const reboot = rebootAt("leaving", { enough: awaited.enoughIn(facts) });
    expect(awaited.toLeave(facts, b, reboot)).toBeUndefined();
  });

  test("for dependents to stop before their database", () => {
    const reboot = rebootAt("stopping", { keeps: ["db", "web"] });
    const step = (...states: string[]) => {
      const facts = withTasks(task("web", "b", states[0]), task("db", "b", states[1]));
      return [awaited.keptFor(facts, b, reboot), awaited.toStop(facts, b)];
    };
    expect(step("running", "running")).toEqual([["db"], "web must stop"]);
    expect(step("shutdown", "running")).toEqual([[], "db must stop"]);
    expect(step("shutdown", "shutdown")).toEqual([[], undefined]);
  });

  test("until it is back, and all that was well is well again", () => {
    const well = withTasks(task("db", "b"), task("web", "c"));
    const late = withTasks(task("db", "b", "starting"), task("web", "c"));
    const loops = { ...well, problems: [problem("crash-loop", { service: "db" })] };
    const own = { ...problem("reboot", { node: "b" }), severity: "critical" };
    const why = (facts: Facts, node = b, enough = {}) =>
      awaited.toReturn(facts, node, rebootAt("returning", { enough }));
    expect(why(well, { ...b, ...DOWN })).toBe("it is down");
    expect(why(well, { ...b, ...UNREACHABLE })).toBe("the other managers don't reach it");
    expect(why({ ...well, http: { Edges: [{ NodeID: "b", State: "unknown" }] } })).toContain(
      "edge",
    );
    for (const facts of [late, loops]) {
      expect(why(facts)).toBeDefined();
      expect(why(facts, b, awaited.enoughIn(facts))).toBeUndefined();
    }
    expect(why({ ...well, problems: [own] })).toBeUndefined();
  });
});

describe("the availability", () => {
  const STEPS = ["finishing", "leaving", "stopping", "rebooting", "returning", undefined] as const;

  test.each([
    ["active", ["db"], "pause drain drain drain active active"],
    ["pause", ["db"], "pause drain drain drain active pause"],
    ["drain", [], "drain drain drain drain drain drain"],
  ])("%s comes back in the end", (availability, waits, expected) => {
    let last = rebootAt("queued");
    let spec = withReboot({ Availability: availability }, last);
    const seen = STEPS.map((step) => {
      const next = step && rebootAt(step, { availability, waits });
      [spec, last] = [awaited.specAt(spec, last, next), next];
      return spec.Availability;
    });
    expect([seen.join(" "), spec.Labels]).toEqual([expected, {}]);
  });

  test("comes back after Ctrl-C, and stays once an operator has chosen another", () => {
    const last = rebootAt("leaving", { availability: "pause" });
    const undone = awaited.specAt(
      withReboot({ Availability: "drain" }, last),
      last,
      rebootAt("queued"),
    );
    expect([undone.Availability, rebootOf(undone)]).toEqual(["pause", undefined]);
    const chosen = { Availability: "active" } as const;
    expect(awaited.specAt(chosen, last, rebootAt("rebooting"))).toBe(chosen);
  });

  test("lets a paused node take back the tasks that have stopped", () => {
    const last = rebootAt("stopping", { availability: "pause", waits: ["db"] });
    const spec = awaited.specAt(withReboot({}, last), last, { ...last, step: "postponed" });
    expect(spec.Availability).toBe("active");
  });

  test.each(["leaving", "stopping"] as const)("stays once the leader has ended %s", (step) => {
    const last = rebootAt(step, { waits: ["db"] });
    const spec = abandoned(withReboot({ Availability: "drain" }, last));
    expect(awaited.specAt(spec, last, { ...last, step: "rebooting" })).toBe(spec);
    const resumed = queuedRebootOf(spec);
    expect(rebootOf(awaited.specAt(spec, resumed, rebootAt("finishing"))).step).toBe("finishing");
  });

  test("stays if another run has the node", () => {
    const spec = withReboot({ Availability: "drain" }, rebootAt("rebooting", { runMs: 2 }));
    expect(awaited.specAt(spec, rebootAt("queued"), undefined)).toBe(spec);
  });
});
