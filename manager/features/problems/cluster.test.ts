/** Problems of nodes, managers, disks, backups and certificates, on virtual time. */

import { describe, expect, test } from "vitest";
import { DISKS_TOPIC } from "../../../shared/features/problems/disks-topic.ts";
import { on, ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";
import { META, node, service } from "../../../test/lib/objects.ts";
import { mounting } from "../../../test/lib/volume-cluster.ts";
import { State } from "../../store/state.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { DELIVERY, Delivery } from "../sites/certificates/delivery.ts";
import { findingsAmong } from "../sites/certificates/problems.ts";
import { renewAdvice } from "../sites/certificates/status.ts";
import { EDGE_REPORTS } from "../sites/edge-reports.ts";
import { PROBLEMS } from "./feature.ts";
import { clusterCertificateFindings } from "./nodes/certificates.ts";
import { SILENT_ENGINES } from "./nodes/engine-faults.ts";
import { PROBLEMS_VIEW } from "./source.ts";

const GIB = 2 ** 30;
const DAY_MS = 86_400_000;
const signs = ({ news }: ProblemCluster) => news.map(([sign]) => sign).join("");

describe("a lost node", () => {
  test("is one problem with its consequences, until it is back", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("db", mounting(["data"], on("d")));
    await cluster.add("pinned", on("d"));
    await cluster.add("agent", { ...on("d"), Mode: { Global: {} }, TaskTemplate: image });
    await cluster.add("web", { Mode: { Replicated: { Replicas: 4 } }, TaskTemplate: image });
    await cluster.setState("d", "down");
    for (const seconds of [10, 200]) {
      await cluster.run(seconds);
      expect(cluster.problems()).toMatchObject([
        { kind: "lost-node", severity: "critical", next: { command: "skep volume ls" } },
      ]);
      expect(cluster.problems()[0].consequences.map(({ text }) => text)).toEqual([
        "db runs 0 of 1 replicas and waits for volume data",
        "pinned runs 0 of 1 replicas",
        "agent runs 3 of 4 replicas",
      ]);
      cluster.leader = "b";
    }
    await cluster.setState("d", "ready");
    await cluster.run(8);
    expect(cluster.news).toEqual(["+ The node host-d is down", "- The node host-d is down"]);
  });
  const image = { ContainerSpec: { Image: "app" } };

  test("is no problem for a moment, or after a drain", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.setState("d", "down");
    await cluster.run(4);
    await cluster.setState("d", "ready");
    await cluster.setAvailability("d", "drain");
    await cluster.setState("d", "down");
    await cluster.run(30);
    expect(cluster.news).toEqual([]);
  });

  test("shares its problem with a thousand others, but not with a later one", async () => {
    const cluster = await ProblemCluster.withManagers();
    const downSinceMs = cluster.clock.now();
    await cluster.store.update((tx) => {
      for (let at = 0; at < 1_000; at++) {
        tx.create("node", { ...node(`n${at}`, { state: "down" }), downSinceMs });
      }
    });
    await cluster.run(30);
    await cluster.setState("d", "down");
    await cluster.run(10);
    expect(cluster.news).toEqual([
      "+ The nodes host-n0, host-n1 and 998 more are down",
      "+ The node host-d is down",
    ]);
    expect(JSON.stringify(cluster.problems()).length).toBeLessThan(6_000);
  });
});

describe("the quorum", () => {
  test("is at risk in one problem while a manager is unreachable, and then down", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.unreachable.add("b");
    await cluster.run(20);
    await cluster.setState("b", "down");
    await cluster.run(20);
    expect(cluster.news).toEqual(["+ The manager host-b is unreachable"]);
    expect(cluster.problems()).toMatchObject([
      { kind: "lost-node", consequences: [{ text: expect.stringContaining("at risk: 2 of 3") }] },
    ]);
  });

  test("is not lost in an election, which only unsettles the list", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.run(15);
    cluster.leader = undefined;
    await cluster.run(5);
    expect(cluster.manager().list().settling).toBe(true);
    cluster.leader = "b";
    await cluster.run(15);
    expect([cluster.manager().isSettled(), cluster.news]).toEqual([true, []]);
  });

  test("is lost beside the last known problems, also after a restart", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.create("web", on("nowhere"));
    await cluster.run(15);
    cluster.leader = undefined;
    cluster.unreachable.add("a").add("b");
    await cluster.run(10);
    const before = cluster.problems();
    expect(before).toMatchObject([
      { id: "quorum-lost-7", cause: expect.stringContaining("host-a and host-b do not answer") },
      { kind: "waiting-tasks" },
    ]);
    expect(JSON.stringify(before)).not.toContain("force-new-cluster");
    cluster.restartManager("c");
    await cluster.run(20);
    expect(cluster.problems()).toEqual(before);
    cluster.unreachable.clear();
    cluster.leader = "a";
    await cluster.run(20);
    expect(signs(cluster)).toBe("++-");
  });
});

test("a follower without answers of the leader judges by itself", async () => {
  const cluster = await ProblemCluster.withManagers();
  cluster.leaderAnswers = false;
  await cluster.create("web", on("nowhere"));
  await cluster.run(25);
  expect(cluster.problems().map(({ kind }) => kind)).toEqual(["stalled-writes", "waiting-tasks"]);
});

test("the list has at most eleven problems of a kind, and counts them in the metric", async () => {
  const cluster = await ProblemCluster.withManagers();
  for (let at = 0; at < 40; at++) await cluster.create(`s${at}`, on(`nowhere${at}`));
  await cluster.run(30);
  expect(signs(cluster)).toBe("+".repeat(11));
  expect(cluster.problems().flatMap(({ services }) => services)).toHaveLength(40);
  const views = {
    ...NO_VIEWS,
    read: (key) => (key === PROBLEMS_VIEW ? cluster.manager() : undefined),
  };
  const [family] = cluster.store.view((tx) => PROBLEMS.metrics().families(tx, false, 0, views));
  expect(family.samples.filter(({ value }) => value > 0)).toMatchObject([
    { labels: { kind: "waiting-tasks", severity: "critical" }, value: 11 },
  ]);
});

describe("a disk", () => {
  const disk = (percent: number, sizeGib = 100, inodesUsed = 1) => ({
    use: "engine",
    path: "/var/lib/it's",
    usedBytes: (percent * sizeGib * GIB) / 100,
    freeBytes: ((100 - percent) * sizeGib * GIB) / 100,
    inodesUsed,
  });

  test("is a problem from 90% until below 87%, also for a leader that has no report", async () => {
    const cluster = await ProblemCluster.withManagers();
    const severities = [];
    for (const percent of [88, 91, 88, 99, undefined, 86]) {
      if (percent === undefined) cluster.leader = "b";
      else cluster.manager(cluster.leader).noteDisks("d", [disk(percent)]);
      await cluster.run(20);
      severities.push(cluster.problems()[0]?.severity ?? "-");
    }
    expect(severities).toEqual(["-", "warning", "warning", "critical", "critical", "-"]);
    expect(signs(cluster)).toBe("+-");
  });

  test("has room while 100 GiB are free, unless its inodes run out", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.manager("a").noteDisks("c", [disk(95, 10_000)]);
    cluster.manager("a").noteDisks("d", [disk(10, 100, 99)]);
    await cluster.run(10);
    expect(cluster.problems()).toMatchObject([
      { next: { command: "du -x --inodes -d 2 -- '/var/lib/it'\\''s'" } },
    ]);
  });

  test("is refused or tamed if its report is hostile", () => {
    const parse = DISKS_TOPIC.parseReport;
    expect(() => parse({ freeBytes: -1 }, "engine")).toThrow("freeBytes");
    expect(() => parse({}, "other")).toThrow("expected engine or images or skepd");
    expect(parse({ path: `/a\n${"b".repeat(999)}` }, "skepd").path).toMatch(/^\/a b{196}…$/);
  });
});

test.each([
  ["the first one, with a node's loss", 1, 0, 0],
  ["the second one", 2, 0, 1],
  ["the first one, a minute before the loss", 1, 60_000, 1],
])("a failed backup has a problem of its own, or not: %s", async (_, failures, earlyMs, count) => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.setState("d", "down");
  const endedMs = cluster.clock.now() - earlyMs;
  const outcome = { runId: "r", endedMs, failures, error: "stopped", retryMs: endedMs + 60_000 };
  const record = { id: "data", meta: META, schedule: "0 3 * * * (UTC)", sinceMs: endedMs, outcome };
  await cluster.store.update((tx) => tx.create("volumeBackup", record));
  await cluster.run(15);
  expect(cluster.problems().filter(({ kind }) => kind === "failed-backup")).toHaveLength(count);
});

test("a failed backup shows its command's output only as evidence, until one succeeds", async () => {
  const cluster = await ProblemCluster.withManagers();
  const error = "the command of skep.backup.command exited with 1: password=hunter2";
  const outcome = { runId: "r", endedMs: cluster.clock.now(), failures: 1, error };
  const record = { meta: META, schedule: "manual", sinceMs: 0, outcome };
  await cluster.store.update((tx) => {
    for (const id of ["data", "logs"]) tx.create("volumeBackup", { id, ...record });
  });
  await cluster.run(15);
  const [{ evidence, ...rest }] = cluster.problems();
  expect(rest.title).toBe("The backup of data and logs has failed");
  expect(evidence.logLines).toEqual(["password=hunter2"]);
  expect(JSON.stringify(rest)).not.toContain("hunter2");
  await cluster.store.update((tx) => {
    for (const stored of [...tx.all("volumeBackup")]) {
      tx.update("volumeBackup", { ...stored, outcome: { runId: "s", endedMs: 1, failures: 0 } });
    }
  });
  await cluster.run(6);
  expect(signs(cluster)).toBe("+-");
});

test("an engine that stays silent is one problem, also when its node then goes down", async () => {
  const cluster = await ProblemCluster.withManagers();
  const silentEngines = new Map(["c", "d"].map((id) => [id, new Map()]));
  cluster.views.publish(SILENT_ENGINES, silentEngines, new AbortController().signal);
  await cluster.run(10);
  silentEngines.delete("c");
  await cluster.run(10);
  await cluster.setState("d", "down");
  await cluster.run(20);
  expect(cluster.news).toEqual(["+ The container engine of host-d does not answer"]);
  expect(cluster.problems()).toMatchObject([{ kind: "lost-node" }]);
  await cluster.setState("d", "ready");
  await cluster.run(30);
  expect(cluster.news).toEqual(["+ The container engine of host-d does not answer"]);
  expect(cluster.problems()).toMatchObject([{ kind: "engine" }]);
});

test("a receiver is a problem from its fifth failure, until it is removed", async () => {
  const cluster = await ProblemCluster.withManagers();
  const failed = { atMs: cluster.clock.now(), reason: "it answered 404" };
  await cluster.store.update((tx) => {
    for (const failures of [4, 5]) {
      const outbox = { problems: [], deploys: [], failures, failed };
      tx.create("receiver", { id: `r${failures}`, name: `hook${failures}`, meta: META, outbox });
    }
  });
  await cluster.run(8);
  expect(cluster.news).toEqual(["+ Notifications don't reach hook5"]);
  await cluster.store.update((tx) => tx.remove("receiver", "r5"));
  await cluster.run(12);
  expect(signs(cluster)).toBe("+-");
});

test("mixed versions are a problem after a minute", async () => {
  const cluster = await ProblemCluster.withManagers();
  const run = (skepVersion: string) =>
    cluster.changeNode("d", ({ description }) => ({
      description: { ...description, skepVersion },
    }));
  await run("0.5.0");
  await cluster.run(50);
  expect(cluster.news).toEqual([]);
  await cluster.run(20);
  expect(cluster.problems()).toMatchObject([{ nodes: [{ name: "host-d" }] }]);
  await cluster.removeNode("d");
  await cluster.run(12);
  expect(signs(cluster)).toBe("+-");
});

test("a site needs an edge that works, and a certificate", async () => {
  const cluster = await ProblemCluster.withManagers();
  let report = { state: "port-taken", version: "", problem: "" };
  cluster.views.publish(EDGE_REPORTS, { stateOf: () => report }, new AbortController().signal);
  await cluster.changeNode("d", ({ spec }) => ({
    spec: { ...spec, Labels: { "skep.edge": "on" } },
  }));
  await cluster.store.update((tx) => tx.create("service", site));
  await cluster.run(25);
  expect(cluster.problems()).toMatchObject([
    { title: "The edge host-d is broken", cause: "Another program has port 80 or 443." },
    { title: "The certificate of shop.example.com is missing", severity: "critical" },
  ]);
  report = undefined;
  await cluster.run(25);
  expect(signs(cluster)).toBe("++");
  report = { state: "running", version: "3.0", problem: "" };
  await cluster.run(12);
  expect(cluster.news.at(-1)).toBe("- The edge host-d is broken");
});

test("a broken edge is one problem, although it serves no certificate", async () => {
  const cluster = await ProblemCluster.withManagers();
  const { signal } = new AbortController();
  let report = { state: "missing", version: "", problem: "no HAProxy" };
  const reportsOf = () => ({ get: () => ({ error: "no HAProxy" }) });
  const delivery = new Delivery({ order: () => {}, reportsOf });
  cluster.views.publish(EDGE_REPORTS, { stateOf: () => report }, signal);
  cluster.views.publish(DELIVERY, delivery, signal);
  await cluster.changeNode("d", ({ spec }) => ({
    spec: { ...spec, Labels: { "skep.edge": "on" } },
  }));
  const notAfterMs = cluster.clock.now() + 90 * DAY_MS;
  const times = { notBeforeMs: 0, receivedMs: 0, renewAtMs: notAfterMs, notAfterMs };
  const issued = { chainPem: "", keyPem: "", source: "local", issuer: "", ...times };
  await cluster.store.update((tx) => {
    tx.create("service", { ...site, spec: { ...site.spec, Labels: { "skep.http": "a.test:80" } } });
    tx.create("hostCertificate", { id: "a.test", meta: META, issued, uses: [] });
    delivery.order(tx, new Map(), ["d"]);
  });
  await cluster.run(40);
  expect(cluster.news).toEqual(["+ The edge host-d is broken"]);
  report = { state: "running", version: "3.0", problem: "" };
  await cluster.run(40);
  expect(cluster.problems()).toMatchObject([{ title: "The certificate of a.test has a problem" }]);
});

test("an expired certificate's cause is its end", () => {
  const NotAfter = "2026-03-01T04:00:00Z";
  const status = { Source: "secret", Secret: "own", State: "expired", NotAfter };
  const statuses = new Map([["a.test", { ...status, Problem: renewAdvice("own") }]]);
  const scene = { now: Date.parse(NotAfter) + DAY_MS, hasLasted: () => true, tx: new State() };
  const found = findingsAmong(scene, statuses);
  expect(found).toMatchObject([{ cause: "It expired at 2026-03-01 04:00 UTC." }]);
  expect(found[0].next.text).toContain("`skep secret set own`");
});

const site = service("shop", {
  Labels: { "skep.http": "shop.example.com:80" },
  Mode: { Replicated: { Replicas: 0 } },
});

test.each([
  [80, []],
  [85, ["warning The node certificate of host-n is not renewed"]],
  [
    990,
    [
      "warning The cluster's root certificate expires soon",
      "critical The node certificate of host-n is not renewed",
    ],
  ],
])("the cluster's certificates on day %i", (day, expected) => {
  const nodes = [{ ...node("n"), certificatePem: "node" }];
  const tx = { all: (kind) => (kind === "node" ? nodes : [{ rootCa: { certPem: "root" } }]) };
  const validityOf = (pem: string) => ({
    notBeforeMs: 0,
    notAfterMs: (pem === "root" ? 1_000 : 90) * DAY_MS,
  });
  const found = clusterCertificateFindings({ tx, now: day * DAY_MS }, validityOf);
  expect(found.map(({ severity, title }) => `${severity} ${title}`)).toEqual(expected);
});
