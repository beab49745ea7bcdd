import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { verdictsOf } from "../../../api/api-verdict.ts";
import { guessAddress } from "./addresses.ts";
import { troubleAfter, unwellAmong } from "./health.ts";
import { failureOf, installationObstacle } from "./outcome.ts";
import { type Cluster, inOrder, managerObstacles, planText, versionObstacles } from "./plan.ts";
import { START } from "./scripts.ts";
import { DOWN, LEADS, manager, problem, service, task, UNREACHABLE, worker } from "./testing.ts";
import { stepBetween } from "./versions.ts";

const OLD = { SkepVersion: "0.6.0" };

function cluster(more: Partial<Cluster> = {}): Cluster {
  const { nodes = [manager("a")], services = [service("web")], tasks = [task("web", "a")] } = more;
  const rest = { problems: [], isSettling: false, http: { Routes: [], Edges: [] } };
  return { nodes, services, tasks, verdicts: verdictsOf(services, tasks, nodes), ...rest, ...more };
}

test.each([
  ["0.5.0", "0.6.0", "next"],
  ["0.5.7", "0.6.2", "next"],
  ["0.6.0", "0.6.1", "next"],
  ["0.9.0", "0.10.0", "next"],
  ["0.9.0", "1.0.0", "next"],
  ["0.6.0-rc.2", "0.6.0-rc.10", "next"],
  ["0.6.0-rc.1", "0.6.0", "next"],
  ["0.6.0", "0.6.0", "same"],
  ["0.6.0", "0.6.0-rc.1", "down"],
  ["0.10.0", "0.9.0", "down"],
  ["0.5.0", "0.7.0", "skip"],
  ["0.9.0", "1.1.0", "skip"],
  ["0.9.0", "2.0.0", "skip"],
  ["latest", "0.6.0", undefined],
])("from %s to %s is %s", (from, to, step) => {
  expect(stepBetween(from, to)).toBe(step);
});

describe("the plan", () => {
  test("takes the followers, the leader and then the workers", () => {
    const nodes = [worker("w10"), manager("a", LEADS), worker("w2"), manager("c"), manager("b")];
    expect(inOrder(nodes).map(({ ID }) => ID)).toEqual(["b", "c", "a", "w2", "w10"]);
  });

  test.each(["0.7.0", "0.8.0"])("refuses %s beside an older node, also one that is down", (to) => {
    const nodes = [
      manager("a", { SkepVersion: "0.7.0" }),
      worker("v", OLD),
      worker("w", { ...DOWN, SkepVersion: "" }),
    ];
    expect(versionObstacles(nodes, to)).toEqual([
      expect.stringMatching(/^v runs Skep 0\.6\.0, and .* Upgrade every node to 0\.7\.0 first/),
      expect.stringMatching(/^w runs a Skep before 0\.7\.0, and /),
    ]);
  });

  test.each([
    [worker("w", OLD), /by hand, or run `skep upgrade` with the skep of 0\.7\.0\.$/],
    [worker("w", { SkepVersion: "0.2.0" }), /Install each package by hand\.$/],
    [worker("w", { ...OLD, ...DOWN }), /gone for good: `skep node rm w`\.$/],
    [manager("m", { ...OLD, ...DOWN }), /`skep node demote m`, then `skep node rm m`\.$/],
  ])("names a step that works for an older node (%#)", (node, step) => {
    expect(versionObstacles([node], "0.8.0").map(String)).toEqual([expect.stringMatching(step)]);
  });

  test("refuses a package that would skip a version", () => {
    expect(versionObstacles([manager("a", { SkepVersion: "0.7.0" })], "0.9.0")).toEqual([
      "a runs Skep 0.7.0, and 0.9.0 would skip a version. Upgrade it to 0.8 first.",
    ]);
  });

  test.each([
    [manager("b", DOWN), "The manager b is down"],
    [manager("b", UNREACHABLE), "The manager b is unreachable"],
    [worker("b", { Spec: { Role: "manager" } }), "b is becoming a manager"],
  ])("needs every manager: %#", (node, words) => {
    const obstacles = managerObstacles([manager("a"), node, worker("w", DOWN)]);
    expect(obstacles).toEqual([expect.stringContaining(words)]);
  });

  test("names a single manager, autolock and the problems that exist already", () => {
    const text = planText({
      cluster: cluster({ nodes: [manager("a", OLD)], problems: [problem("disk", { node: "a" })] }),
      version: "0.7.0",
      addresses: new Map([["a", "root@a"]]),
      backupFile: "/backup",
      isAutolocked: true,
    });
    expect(text).toMatch(
      /root@a +0.6.0 -> 0.7.0\n.*\/backup.*\n(.*\n){3}With one manager.*\nAutolock/,
    );
    expect(text).toMatch(/exist already.*\n {2}- a problem of the kind disk\n$/);
  });

  const planFor = (version: string, isLevelHeld: boolean): string =>
    planText({
      cluster: cluster({ nodes: [manager("a", { SkepVersion: "0.7.0" })] }),
      version,
      addresses: new Map([["a", "root@a"]]),
      isLevelHeld,
    });

  test("says how long a node can go back, what leads back afterwards, and the setting", () => {
    expect(planFor("0.8.0", false)).toContain(
      "The feature level rises when all nodes have run 0.8.0 for 10 minutes. Until then, a node can go back to 0.7.0.\n" +
        "After that, the only way back is to restore the backup from before this upgrade.\n" +
        "To try longer, run `skep settings set feature-level hold`.\n",
    );
  });

  test("says how to release a level that is held", () => {
    const text = planFor("0.8.0", true);
    expect(text).toContain("is held. After `skep settings set feature-level auto`, it rises when");
    expect(text).not.toContain("feature-level hold");
  });

  test("says nothing of the level for a patch release", () => {
    expect(planFor("0.7.1", false)).not.toContain("level");
  });
});

describe("after its upgrade, a node", () => {
  const edge = (State: "running" | "failed") => ({
    Routes: [],
    Edges: [{ NodeID: "a", Node: "a", Addr: "", Version: "", Problem: "", State }],
  });
  const disk = problem("disk", { node: "a" });
  const failed = [task("web", "a", "failed")];
  const changed = [{ ...service("web"), Version: { Index: 2 } }];

  test.each<[string, Partial<Cluster>, Partial<Cluster>, string | undefined]>([
    ["is well if nothing has changed", {}, {}, undefined],
    ["must report the version", {}, { nodes: [manager("a", OLD)] }, "reports Skep 0.6.0"],
    ["must be reachable", {}, { nodes: [manager("a", UNREACHABLE)] }, "don't reach it"],
    ["must keep its tasks", {}, { tasks: failed }, "a task of web has ended"],
    ["must serve again", { http: edge("running") }, { http: edge("failed") }, "edge is failed"],
    ["must have no new problem", {}, { problems: [disk] }, "kind disk"],
    ["is not judged by a stale list", {}, { isSettling: true }, "not up to date"],
    [
      "is not blamed for an edge that failed",
      { http: edge("failed") },
      { http: edge("failed") },
      undefined,
    ],
    [
      "is not blamed for an old problem",
      { problems: [disk] },
      { problems: [{ ...disk, id: "new" }] },
      undefined,
    ],
    [
      "is not blamed for a crash loop",
      { problems: [problem("crash-loop", { service: "web" })] },
      { tasks: failed },
      undefined,
    ],
    [
      "is not blamed for a deploy",
      {},
      {
        services: changed,
        tasks: [task("web", "b", "assigned")],
        nodes: [manager("a"), worker("b")],
      },
      undefined,
    ],
  ])("%s", (_name, before, now, words) => {
    const trouble = troubleAfter(cluster(before), cluster(now), "a", "0.7.0");
    expect(trouble?.text).toEqual(words && expect.stringContaining(words));
  });
});

test("a second run does not go past a node that has the version and is not well", () => {
  const nodes = [manager("a"), worker("b", DOWN), worker("c"), worker("d", { ...OLD, ...DOWN })];
  const problems = [
    { ...problem("disk", { node: "a" }), severity: "warning" as const },
    { ...problem("engine", { node: "c" }), severity: "critical" as const },
  ];
  expect(unwellAmong(cluster({ nodes, problems }), nodes, "0.7.0")).toEqual([
    "b has Skep 0.7.0 already, but it is down.",
    "c has Skep 0.7.0 already, but a problem of the kind engine.",
  ]);
});

test("a second run does not take a list of problems that is out of date for an empty one", () => {
  const nodes = [manager("a"), worker("b", OLD)];
  expect(unwellAmong(cluster({ nodes, isSettling: true }), nodes, "0.7.0")).toEqual([
    "a has Skep 0.7.0 already, but the managers' list of problems is not up to date.",
  ]);
});

describe("an address", () => {
  const hints = { remembered: {}, endpoint: "ssh://me@x:22/run/skep.sock", selfId: "a", given: [] };

  test.each([
    ["is remembered", worker("a"), { remembered: { a: "root@a" } }, "root@a"],
    ["is the CLI's own", worker("a"), {}, "me@x:22"],
    ["has the CLI's user and port", worker("b"), {}, "me@192.0.2.1:22"],
    ["has the command line's user", worker("b"), { given: ["admin@c"] }, "admin@192.0.2.1"],
    ["has root by default", worker("b"), { endpoint: "unix:///s" }, "root@192.0.2.1"],
    ["may be IPv6", worker("b", { Status: { State: "", Addr: "::2" } }), {}, "me@[::2]:22"],
    ["is never other text", worker("b", { Status: { State: "", Addr: "-oX=y" } }), {}, undefined],
  ])("%s", (_name, node, more, expected) => {
    expect(guessAddress(node, { ...hints, ...more })).toBe(expected);
  });
});

describe("a machine's answer", () => {
  test.each([
    ["saving \ninstalling \nupgraded \n", undefined],
    [
      "rolling-back \nrolled-back Error: no \u001b[2J\n",
      /does not start \(Error: no [^\p{Cc}]*0.6.0 runs again/u,
    ],
    ["broken \n", /rollback to 0.6.0 has failed too/],
    ["unchanged apt failed: E: full\n", /^nothing was installed: apt failed: E: full/],
    ["installing \n", /cut off/],
    ["", /cut off/],
  ])("%j", (output, words) => {
    expect(failureOf(output, "0.6.0", "0.7.0")).toEqual(words && expect.stringMatching(words));
  });

  test("says how Skep was installed", () => {
    expect(installationObstacle("package\n")).toBeUndefined();
    expect(installationObstacle("no-package\n")).toContain("npm");
    expect(installationObstacle("no-unit\n")).toContain("container image");
    expect(installationObstacle("constructor")).toContain("does not say");
  });

  test("comes from a job that bash can read", () => {
    const [, job] = START.split(/'?END_OF_JOB'?\n/);
    expect(job).toContain("say upgraded");
    const checked = spawnSync("bash", ["-n"], { input: job, encoding: "utf8" });
    expect(checked).toMatchObject({ status: 0, stderr: "" });
  });
});
