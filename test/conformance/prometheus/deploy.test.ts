/** The Prometheus and Grafana files in deploy/ match Skep's metrics. */

import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { diskFamilies } from "../../../agent/features/problems/disks/metrics.ts";
import { edgeFamilies, Traffic } from "../../../agent/features/sites/traffic.ts";
import { AgentMetrics } from "../../../agent/stats/agent-metrics.ts";
import { UsageLoop } from "../../../agent/stats/stats-loop.ts";
import { type Policy, policyOf } from "../../../manager/features/autoscale/policy.ts";
import {
  type Reports,
  SCALED_SERVICES,
  ScaledService,
} from "../../../manager/features/autoscale/scaled-service.ts";
import { ATTEMPT_COUNTS, AttemptCounts } from "../../../manager/features/notify/metrics.ts";
import { emptyOutbox } from "../../../manager/features/notify/outbox.ts";
import { problem } from "../../../manager/features/notify/testing.ts";
import { PROBLEMS_VIEW } from "../../../manager/features/problems/source.ts";
import { recordOf, withIssued } from "../../../manager/features/sites/certificates/records.ts";
import { clusterForTest } from "../../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { Histogram } from "../../../manager/raft/histogram.ts";
import type { RaftDetails } from "../../../manager/raft/options.ts";
import { storeForTest } from "../../../manager/store/testing.ts";
import type { WriteTx } from "../../../manager/store/types.ts";
import { MemoryTelemetryStore } from "../../../manager/telemetry/memory-store.ts";
import { ManagerMetrics } from "../../../manager/telemetry/metrics/metrics-loop.ts";
import { DutyViews } from "../../../manager/topics/duty-views.ts";
import { ProcessMetrics } from "../../../shared/node/metrics/process-metrics.ts";
import type { NodeId, ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { mergeExpositions, renderFamilies } from "../../../shared/util/metrics.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { unavailable } from "../../lib/machine.ts";
import { node, service, task } from "../../lib/objects.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const deploy = (path: string): string =>
  fileURLToPath(new URL(`../../../deploy/${path}`, import.meta.url));

const never = new AbortController().signal;

function addSite(tx: WriteTx): void {
  const acme = { directory: "https://ca.test/", email: "", skipsSelfCheck: false, namedMs: 0 };
  tx.create("cluster", { ...clusterForTest(), acme });
  tx.create("service", service("shop", { Labels: { "skep.http": "shop.example.com:80" } }));
  const certificate = { chainPem: "", keyPem: "", issuer: "", notBeforeMs: 0, notAfterMs: 1 };
  const record = recordOf(tx, "shop.example.com");
  tx.create("hostCertificate", withIssued(record, certificate, acme.directory, 0));
}

function addBackup(tx: WriteTx): void {
  tx.create("volumeBackup", { id: "data", schedule: "0 3 * * * (UTC)", sinceMs: 0 });
  tx.create("clusterBackup", { id: "_cluster", schedule: "manual", sinceMs: 0, secrets: {} });
}

/** Adds a service that follows a query, and returns what the leader has decided about it. */
function addScaled(tx: WriteTx): ScaledService {
  const Labels = {
    "skep.scale": "1..3",
    "skep.scale.promql": "sum(up)",
    "skep.scale.promql.url": "http://prometheus:9090",
    "skep.scale.promql.target": "2",
  };
  const app = service("app", { Labels });
  tx.create("service", app);
  const scaled = new ScaledService();
  const reports = { answerTo: () => ({ value: 5 }) } as Reports;
  scaled.decide(tx, app, policyOf(app.spec) as Policy, reports, 0);
  return scaled;
}

function edgeText(): string {
  const traffic = { ...new Traffic().of("shop" as ServiceId), started: 1 };
  return renderFamilies(edgeFamilies(true, [{ name: "shop", traffic, open: 1, readyTasks: 1 }]));
}

async function managerText(): Promise<string> {
  const clock = new HandClock();
  const { store, consensus } = storeForTest({ clock });
  const latency = new Histogram();
  latency.recordMs(1);
  const snapshot = latency.snapshot();
  const details = (): RaftDetails => ({
    fsync: snapshot,
    commit: snapshot,
    snapshot,
    applyLag: 0,
    logBytes: 0,
    firstIndex: 0,
    lastIndex: 0,
    snapshotIndex: 0,
    snapshotBytes: 0,
    matches: [],
    elections: 0,
    leaderChanges: 0,
    leaderGapMs: 0,
    stalls: 0,
    diskFull: false,
    messagesSent: 0,
    messagesReceived: 0,
    messagesDropped: 0,
  });
  const views = new DutyViews();
  const metrics = new ManagerMetrics({
    views,
    features: FEATURES,
    store,
    consensus: Object.assign(consensus, { details }),
    telemetry: new MemoryTelemetryStore(() => 0),
    now: () => 0,
    scheduler: () => ({ placed: 0, conflicts: 0, passes: 0, pendingGroups: 0 }),
    sessions: () => 1,
  });
  const stop = new AbortController();
  metrics.start(stop.signal);
  const updateStatus = { state: "paused" as const, startedMs: 0, message: "" };
  const schedule = { decidedMs: 0, paused: false, runs: [] };
  await store.update((tx) => {
    tx.create("node", node("n1"));
    tx.create("service", { ...service("web"), updateStatus, schedule });
    tx.create("task", task("t1", "web", { state: "running", nodeId: "n1" }));
    addSite(tx);
    addBackup(tx);
    tx.create("receiver", { id: "r1", name: "ops", outbox: emptyOutbox(0) });
    const problems = {
      list: () => ({ problems: [problem("web")] }),
      verdicts: () => [{ id: "web", name: "web", state: "down", isOk: false }],
    };
    views.publish(PROBLEMS_VIEW, problems, never);
    views.publish(ATTEMPT_COUNTS, new AttemptCounts(), never);
    views.publish(SCALED_SERVICES, new Map([["app" as ServiceId, addScaled(tx)]]), never);
  });
  metrics.onCall("/skep.v1.Control/Create", 0, 1);
  const text = await metrics.text();
  stop.abort();
  return text;
}

async function agentText(): Promise<string> {
  const loop = new UsageLoop({
    runtime: {
      list: async () => [],
      usage: async () => [
        {
          taskId: "t1" as TaskId,
          cpuSeconds: 1,
          memoryBytes: 1,
          memoryLimitBytes: 1,
          networkRxBytes: 1,
          networkTxBytes: 1,
          ioReadBytes: 1,
          ioWriteBytes: 1,
          pids: 1,
          oomKills: 1,
        },
      ],
    },
    running: () => ["t1" as TaskId],
    describe: () => ({
      task: task("t1", "web", { nodeId: "n1" }),
      spec: service("web").spec,
      containerId: "c1",
      startedMs: 1,
    }),
    state: () => ({ states: ["running"], connected: true }),
    node: { nodeId: "n1" as NodeId, hostname: "h1" },
    readNode: async () => ({ cpuRatio: 1, cpus: 2, memoryBytes: 1, memoryTotalBytes: 2 }),
    send: () => {},
    reportOomKills: () => {},
    clock: new HandClock(),
    logger: silentLogger,
  });
  await loop.sample(never);
  const metrics = new AgentMetrics({
    process: new ProcessMetrics("agent"),
    status: () => ({
      state: "active",
      nodeId: "n1",
      clusterId: "c1",
      nodeAddr: "",
      controlAvailable: true,
      isManager: true,
      error: "",
      remoteManagers: [],
      certificateExpiresMs: 1,
    }),
    version: "0",
    runtime: "fake",
  });
  metrics.attach(loop);
  const disks = new Map([["engine", { usedBytes: 1, freeBytes: 1 }]]);
  metrics.attach({ families: () => diskFamilies(disks) });
  return metrics.text();
}

const exposition = async (): Promise<string> =>
  mergeExpositions([await agentText(), edgeText(), await managerText()]);

test("skep serves every metric that the dashboard and the rules use", async () => {
  const served = new Set([...(await exposition()).matchAll(/^([a-z_]+)/gm)].map(([name]) => name));
  const used = [
    readFileSync(deploy("grafana/dashboards/skep.json"), "utf8"),
    readFileSync(deploy("prometheus/rules/skep.yml"), "utf8"),
  ].flatMap((text) => [...text.matchAll(/\b(?:skep|swarm|container|process)_[a-z_]+/g)]);
  const names = new Set(used.map(([name]) => name));
  expect(names.size).toBeGreaterThan(20);
  expect([...names].filter((name) => !served.has(name)).sort()).toEqual([]);
});

test("each alert has a test in which it fires, and a section in the runbook", () => {
  const yamlIn = (folder: string) =>
    readdirSync(deploy(folder)).map((name) =>
      parse(readFileSync(deploy(`${folder}/${name}`), "utf8")),
    );
  const alerts = yamlIn("prometheus/rules")
    .flatMap(({ groups }) => groups)
    .flatMap(({ rules }) => rules.flatMap(({ alert }) => alert ?? []));
  const fired = yamlIn("prometheus/tests")
    .flatMap(({ tests }) => tests)
    .flatMap(({ alert_rule_test = [] }) => alert_rule_test)
    .flatMap(({ alertname, exp_alerts }) => (exp_alerts?.length > 0 ? alertname : []));
  const runbook = readFileSync(deploy("../docs/guides/runbook.md"), "utf8");
  const explained = [...runbook.matchAll(/^### (.*)/gm)].flatMap(([, names]) => names.split(", "));
  expect(alerts.length).toBeGreaterThan(30);
  expect(alerts.filter((name) => !fired.includes(name))).toEqual([]);
  expect(alerts.filter((name) => !explained.includes(name))).toEqual([]);
});

test.skipIf(unavailable("promtool"))("promtool accepts the dashboard's queries", () => {
  const { panels } = JSON.parse(readFileSync(deploy("grafana/dashboards/skep.json"), "utf8"));
  const rules = panels
    .flatMap(({ targets = [] }) => targets)
    .map(({ expr }, at) => ({ record: `q${at}`, expr: expr.replaceAll("$__rate_interval", "1m") }));
  const file = join(tempFolder(), "queries.yml");
  writeFileSync(file, JSON.stringify({ groups: [{ name: "dashboard", rules }] }));
  expect(execFileSync("promtool", ["check", "rules", file]).toString()).toContain("SUCCESS");
});

test.skipIf(unavailable("promtool"))("promtool accepts the metrics, each series once", async () => {
  const text = await exposition();
  const series = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  const keys = series.map((line) => line.replace(/ \S+$/, ""));
  expect(new Set(keys).size).toBe(keys.length);
  // 3 means naming advice only, which some Swarm and prom-client metrics ignore.
  let status = 0;
  let output = "";
  try {
    execFileSync("promtool", ["check", "metrics"], { input: text, stdio: "pipe" });
  } catch (error) {
    const failed = error as { status: number; stderr: Buffer };
    status = failed.status;
    output = failed.stderr.toString();
  }
  expect([0, 3], output).toContain(status);
});

test.skipIf(unavailable("promtool"))("promtool accepts the configurations and the rules", () => {
  const promtool = (...args: readonly string[]): string =>
    execFileSync("promtool", args, { cwd: deploy("prometheus"), encoding: "utf8" });
  for (const config of ["prometheus.yml", "prometheus-dockerswarm.yml"]) {
    expect(promtool("check", "config", config)).toContain("SUCCESS");
  }
  const tests = readdirSync(deploy("prometheus/tests")).map((name) => `tests/${name}`);
  expect(promtool("test", "rules", ...tests)).toContain("SUCCESS");
});
