/** What the views of services, stacks, volumes and schedules ask the API for, from a FakeCluster. */
import { compareSettings } from "../../../shared/domain/api/compare-settings.ts";
import type { Schedule } from "../../../shared/domain/api/service-report.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { ActivityChart } from "../../../shared/features/live/activity.ts";
import type { LiveChanges, LiveService } from "../../../shared/features/live/protocol.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { type FakeCluster, withReason } from "./fake-cluster.ts";
import { fakeDifference, fakeRollback, fakeSettings, fakeStackHistory } from "./fake-specs.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const GIB = 1024 ** 3;

const ago = (ms: number): string => new Date(Date.now() - ms).toISOString();

/** @returns the body, or undefined for what it does not know */
export function answerViewsGet(cluster: FakeCluster, path: string, query: URLSearchParams) {
  const [kind, name = "", ...rest] = path.replace("/skep/v1/", "").split("/");
  const number = (key: string) => (query.has(key) ? Number(query.get(key)) : undefined);
  const service = cluster.services.get(query.get("service") ?? name);
  switch ([kind, name && "*", ...rest].filter(Boolean).join("/")) {
    case "live/*":
      return name === "activity" && service ? activityOf(service, number) : undefined;
    case "services/*/settings":
      return service && fakeSettings(service);
    case "services/*/difference":
      return service && compareSettings(fakeSettings(service), fakeSettings(service, 1));
    case "stacks":
      return [...new Set([...cluster.services.values()].map(({ stack }) => stack))].map((Name) => ({
        Name,
        Version: 4,
        UpdatedAt: ago(2.5 * HOUR),
      }));
    case "stacks/*/history":
      return fakeStackHistory(cluster, name);
    case "stacks/*/difference":
    case "stacks/*/difference/whole":
      return fakeDifference(cluster, name, number("from"), number("to"), rest.includes("whole"));
    case "stacks/*/rollback":
      return fakeRollback(cluster, name, number("to"));
    case "stacks/*/variables":
    case "stacks/*/variables/values":
      return variablesOf(name, rest.includes("values"));
    case "volumes":
      return volumes().filter(
        ({ Services }) => !query.has("service") || Services.includes(query.get("service")),
      );
    case "volumes/*/size":
      return { Bytes: 0.25 * GIB };
    case "volume-moves":
      return moves();
    case "indispensable-nodes":
      return { nodes: ["w1"], text: "the cluster can't lose w1 (needed by shop_db)" };
    case "audit":
      return audit();
    case "schedules":
      return [...cluster.services.values()].flatMap((one) => scheduleOf(one) ?? []);
    case "schedules/*":
      return service && scheduleOf(service);
    default:
      return undefined;
  }
}

function variablesOf(stack: string, hasValues: boolean) {
  if (stack !== "shop") return { Revision: 0, Variables: [], ForPreviews: [] };
  const Variables = [
    { Name: "API_KEY", Value: "<b>sk-1</b>\nsecond line", UsedBy: ["shop_web"], Waits: false },
    { Name: "DB_PASSWORD", Value: "swordfish", UsedBy: ["shop_db", "shop_web"], Waits: true },
  ].map((one) => (hasValues ? one : { Name: one.Name }));
  return { Revision: 7, Variables, ForPreviews: [] };
}

function audit() {
  const head = { Who: "jane", From: "198.51.100.7", Stacks: ["shop"], Changes: [] };
  const change = { Verb: "update", Kind: "service", Name: "shop_web", Fields: ["Env.MODE"] };
  const Records = [
    { Time: ago(HOUR), Action: "deploy-stack", Subject: "shop", Changes: [change] },
    { Time: ago(MINUTE), Action: "GET", Subject: "/<b>swarm</b>", Refusal: "expected admin" },
  ].map((record, ID) => ({ ...head, ...record, ID: String(ID) }));
  return { KeepSeconds: 90 * 86_400, Records, Older: 0 };
}

/** Waves of requests, with a few bad minutes. */
function activityOf({ replicas = 1, labels }: LiveService, number): ActivityChart {
  const [from, to, points] = ["from", "to", "points"].map(number);
  const timesMs = Array.from({ length: points }, (_, i) => from + ((i + 1) * (to - from)) / points);
  const isBad = (i: number): boolean => i > 0.7 * points && i < 0.76 * points;
  const requests = timesMs.map((_, i) => 40 + 14 * Math.sin(i / 19) + 3 * Math.sin(i * 0.9));
  const errors = timesMs.map((_, i) => (isBad(i) ? 3 + Math.sin(i) : 0));
  const total = (rates) =>
    Math.round((rates.reduce((a, b) => a + b) * (to - from)) / points / 1000);
  const traffic = { requests, errors, totalRequests: total(requests), totalErrors: total(errors) };
  return {
    timesMs,
    running: timesMs.map((_, i) => (isBad(i) ? replicas - 1 : replicas)),
    wanted: timesMs.map(() => replicas),
    ...("skep.http" in labels && { traffic }),
  };
}

function volumes(): readonly VolumeReport[] {
  const volume = (Name: string, Node: string, service: string, more = {}): VolumeReport => ({
    Name,
    Node,
    NodeID: Node,
    State: "ready",
    Services: [service],
    ...more,
  });
  const backup = (hours: number, gib: number, more = {}) => ({
    Schedule: "0 3 * * *",
    IsRunning: false,
    Last: { Snapshot: "9f2c41d7", Time: ago(hours * HOUR), Bytes: gib * GIB },
    ...more,
  });
  return [
    volume("mail_spool", "worker-1", "mail_smtp", {
      Backup: backup(31, 0.8, { Error: "the repository's disk is full" }),
    }),
    volume("metrics_dashboards", "manager-2", "metrics_grafana"),
    volume("metrics_series", "manager-3", "metrics_prometheus", {
      State: "moving to worker-2 (copying)",
      Moving: { To: "worker-2", IsRestore: false },
    }),
    volume("shop_data", "worker-1", "shop_db", {
      Backup: backup(7, 12.4),
      OldCopies: [{ Node: "manager-1" }],
    }),
    volume("shop_index", "worker-2", "shop_search", { Backup: backup(7, 3.1) }),
  ];
}

function moves(): readonly MoveReport[] {
  const move = (volume: string, From: string, To: string, more): MoveReport => ({
    ID: volume,
    Volumes: [volume],
    Services: [],
    From,
    To,
    Pass: 1,
    CanCancel: false,
    ...more,
  });
  return [
    move("shop_data", "manager-1", "worker-1", {
      Cause: "command",
      Step: "keeping",
      Bytes: 12 * GIB,
      BytesDone: 12 * GIB,
      DowntimeMs: 4_200,
      CreatedAt: ago(50 * HOUR),
    }),
    move("metrics_series", "manager-3", "worker-2", {
      Cause: "drain",
      Step: "copying",
      Bytes: 41 * GIB,
      BytesDone: 26 * GIB,
      CreatedAt: ago(6 * MINUTE),
    }),
  ];
}

const JOBS = [
  ["invoices", "0 3 * * *", 24 * HOUR, "complete"],
  ["sitemap", "*/15 * * * *", 15 * MINUTE, "complete"],
  ["export", "30 * * * *", HOUR, "failed"],
] as const;

/** Adds scheduled jobs to the stack `shop`, each with the task of its last run. */
export function addJobs({ services, tasks, nodes }: FakeCluster): LiveChanges {
  const [model] = services.values();
  const [node] = nodes.keys();
  const added = JOBS.map(([name, cron, everyMs, state]) => {
    const service = {
      ...model,
      id: `job-${name}`,
      name: `shop_${name}`,
      mode: "replicated-job",
      replicas: 1,
      ports: [],
      labels: { "skep.cron": cron },
      nextRunMs: Date.now() + 0.6 * everyMs,
    };
    const createdMs = service.nextRunMs - everyMs;
    const task = {
      id: `run-${name}`,
      service: service.id,
      slot: 1,
      node,
      version: service.version,
      state,
      desired: "complete",
      createdMs,
      sinceMs: createdMs + 42_000,
      ...(state === "failed" && { exitCode: 2, ...withReason("task: non-zero exit (2)") }),
    };
    services.set(service.id, service);
    tasks.set(task.id, task);
    return { service, task };
  });
  return {
    set: { services: added.map(({ service }) => service), tasks: added.map(({ task }) => task) },
  };
}

function scheduleOf({ id, name, nextRunMs = 0 }: LiveService): Schedule | undefined {
  const [, Cron, everyMs, last] = JOBS.find(([job]) => id === `job-${job}`) ?? [];
  if (Cron === undefined) return undefined;
  const time = (runs: number, laterMs = 0) =>
    new Date(nextRunMs - runs * everyMs + laterMs).toISOString();
  const Runs = [8, 7, 6, 5, 4, 3, 2, 1].map((runs) => ({
    Result: runs <= 2 ? last : "complete",
    DueAt: time(runs),
    StartedAt: time(runs),
    EndedAt: time(runs, 42_000),
  }));
  const times = { NextRun: time(0), LastSuccess: time(last === "failed" ? 3 : 1) };
  return {
    ID: id,
    Name: name,
    Cron,
    Timezone: "Europe/Berlin",
    Overlap: "skip",
    Paused: false,
    Runs,
    ...times,
  };
}
