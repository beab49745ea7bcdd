/** Renders the metrics of a node and a manager whose state gives each family a sample. */
import { diskFamilies } from "../../agent/features/problems/disks/metrics.ts";
import { edgeFamilies, Traffic } from "../../agent/features/sites/traffic.ts";
import { AgentMetrics } from "../../agent/stats/agent-metrics.ts";
import { UsageLoop } from "../../agent/stats/stats-loop.ts";
import { type Policy, policyOf } from "../../manager/features/autoscale/policy.ts";
import {
  type Reports,
  SCALED_SERVICES,
  ScaledService,
} from "../../manager/features/autoscale/scaled-service.ts";
import { SURVEY } from "../../manager/features/memory/survey.ts";
import { ATTEMPT_COUNTS, AttemptCounts } from "../../manager/features/notify/metrics.ts";
import { emptyOutbox } from "../../manager/features/notify/outbox.ts";
import { problem } from "../../manager/features/notify/testing.ts";
import { evidenceFamilies } from "../../manager/features/problems/evidence/metrics.ts";
import { PROBLEMS_VIEW } from "../../manager/features/problems/source.ts";
import { recordOf, withIssued } from "../../manager/features/sites/certificates/records.ts";
import { placeOf } from "../../manager/features/volume-backups/place.ts";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { FEATURES } from "../../manager/process/features.ts";
import { Histogram } from "../../manager/raft/histogram.ts";
import type { RaftDetails } from "../../manager/raft/options.ts";
import { storeForTest } from "../../manager/store/testing.ts";
import type { WriteTx } from "../../manager/store/types.ts";
import { MemoryTelemetryStore } from "../../manager/telemetry/memory-store.ts";
import { ManagerMetrics } from "../../manager/telemetry/metrics/metrics-loop.ts";
import { DutyViews } from "../../manager/topics/duty-views.ts";
import { ProcessMetrics } from "../../shared/node/metrics/process-metrics.ts";
import { renderFamilies } from "../../shared/node/metrics/render.ts";
import type { NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { mergeExpositions } from "../../shared/util/metrics.ts";
import { HandClock } from "./hand-clock.ts";
import { node, service, task } from "./objects.ts";

const never = new AbortController().signal;
const NODE = { id: "n1", name: "h1" };

function addSite(tx: WriteTx): void {
  const acme = { directory: "https://ca.test/", email: "", skipsSelfCheck: false, namedMs: 0 };
  tx.create("cluster", { ...clusterForTest(), acme });
  const shop = service("shop", { Labels: { "skep.http": "shop.example.com:80" } });
  const counts = { answers: 1, errors: 0 };
  const requests = { verdict: "no-worse", new: counts, old: counts } as const;
  const updateStatus = { state: "completed", startedMs: 0, message: "", requests } as const;
  tx.create("service", { ...shop, updateStatus });
  const certificate = { chainPem: "", keyPem: "", issuer: "", notBeforeMs: 0, notAfterMs: 1 };
  const record = recordOf(tx, "shop.example.com");
  tx.create("hostCertificate", withIssued(record, certificate, acme.directory, 0));
}

function addBackup(tx: WriteTx): void {
  const good = { snapshot: "s1", series: "at00000000", takenMs: 0, endedMs: 0, bytes: 1 };
  const last = { ...good, pausedMs: 0, place: placeOf(tx, {}) };
  tx.create("volumeBackup", { id: "data", schedule: "0 3 * * * (UTC)", sinceMs: 0, last });
  tx.create("clusterBackup", { id: "_cluster", schedule: "manual", sinceMs: 0, secrets: {}, last });
}

/** Adds a service that follows a query, and returns what the leader has decided about it. */
function addScaled(tx: WriteTx): ScaledService {
  const Labels = {
    "skep.scale": "1..3",
    "skep.scale.promql": "sum(up)",
    "skep.scale.promql.url": "http://shop:9090",
    "skep.scale.promql.target": "2",
  };
  const app = service("app", { Labels });
  tx.create("service", app);
  const scaled = new ScaledService();
  const reports = { answerTo: () => ({ value: 5 }) } as Reports;
  scaled.decide(tx, app, policyOf(app.spec) as Policy, reports, 0);
  return scaled;
}

function edgeText(): Promise<string> {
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
    openPlans: () => 0,
    taskStreams: () => ({ open: 0, opened: 0 }),
  });
  const stop = new AbortController();
  metrics.start(stop.signal);
  const updateStatus = { state: "paused" as const, startedMs: 0, message: "" };
  const schedule = { decidedMs: 0, paused: false, runs: [] };
  await store.update((tx) => {
    tx.raiseLevel();
    tx.create("node", node("n1"));
    tx.create("service", { ...service("web"), updateStatus, schedule });
    tx.create("task", task("t1", "web", { state: "running", nodeId: "n1" }));
    const preview = { parent: "shop", name: "pr", expiresMs: 1, volumes: [], inherited: [] };
    tx.create("ownedStack", { id: "shop-pr", owner: "branch", preview });
    tx.create("service", { ...service("shop-pr_web"), owner: "branch" });
    addSite(tx);
    addBackup(tx);
    tx.create("receiver", { id: "r1", name: "ops", outbox: emptyOutbox(0) });
    const problems = {
      list: () => ({ problems: [problem("web", { nodes: [NODE] })] }),
      verdicts: () => [{ id: "web", name: "web", state: "down", isOk: false }],
    };
    views.publish(PROBLEMS_VIEW, problems, never);
    views.publish(ATTEMPT_COUNTS, new AttemptCounts(), never);
    views.publish(SURVEY, { last: { rooms: new Map([["n1", 1]]), shortages: [] } }, never);
    views.publish(SCALED_SERVICES, new Map([["app" as ServiceId, addScaled(tx)]]), never);
  });
  metrics.onCall("/skep.v1.Control/Create", 0, 1);
  const text = await metrics.text();
  stop.abort();
  return (
    text +
    (await renderFamilies(evidenceFamilies([{ kind: "disk", node: NODE, state: "ok", ageMs: 0 }])))
  );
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
      spec: service("web", { Labels: { "com.docker.stack.namespace": "shop" } }).spec,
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

export async function exposition(): Promise<string> {
  return mergeExpositions([await agentText(), await edgeText(), await managerText()]);
}
