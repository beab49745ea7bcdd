/** Plays each trouble to the shipped rules, from its start to its recovery. */

import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { CHECKOUT } from "../../lib/manual.ts";
import { tempFolder } from "../../lib/temp-folder.ts";

const RULES = ["skep", "postgres-ha"].map((name) =>
  join(CHECKOUT, `deploy/prometheus/rules/${name}.yml`),
);
const STEP_S = 15;
const [START_S, RECOVERY_S, END_S] = [120, 1_440, 2_400];

/** Gives a series' value at a time, or undefined for no sample. */
type Values = (seconds: number) => number | undefined;
type Series = Readonly<Record<string, Values>>;

const gauge =
  (healthy: number | undefined, troubled: number | undefined, delayS = 0): Values =>
  (seconds) =>
    seconds >= START_S + delayS && seconds < RECOVERY_S ? troubled : healthy;

/** Takes the rates for each second. */
const counter =
  (healthy: number, troubled: number): Values =>
  (seconds) => {
    const troubledS = Math.max(0, Math.min(seconds, RECOVERY_S) - START_S);
    return troubledS * troubled + (seconds - troubledS) * healthy;
  };

/** One sample a second. They are below `fast`, and during the trouble between that and `slow`. */
const histogram = (name: string, labels: string, fast: number, slow: number): Series => ({
  [`${name}_bucket{${labels},le="${fast}"}`]: counter(1, 0),
  [`${name}_bucket{${labels},le="${slow}"}`]: counter(1, 1),
  [`${name}_bucket{${labels},le="+Inf"}`]: counter(1, 1),
  [`${name}_count{${labels}}`]: counter(1, 1),
});

/** The managers list it after a grace period. */
function problem(kind: string, subject: string, severity = "critical", delayS = 30): Series {
  const listed = gauge(undefined, 1, delayS);
  const labels = `instance="a",node="a",id="p",kind="${kind}"`;
  return {
    [`skep_problem_info{${labels},severity="${severity}",expected="false"}`]: listed,
    [`skep_problem_subject{${labels},${subject}}`]: listed,
  };
}

const B = 'instance="b",node="b"';
const NODE_B = 'node_id="n2",hostname="b"';
const [WEB, DB] = ['service="web"', 'service="pg_db"'];
const PG = `job="postgres-ha",${DB},task="pg_db.2"`;
const HAS_LEADER = 'skep_raft_has_leader{instance="a"}';
const LEADS = 'swarm_manager_leader{instance="a"}';
const NO_LEADER = { [HAS_LEADER]: gauge(1, 0), [LEADS]: gauge(1, 0) };

const SILENT = { [`up{job="skep",${B}}`]: gauge(1, 0) };
const SILENT_MANAGER = { ...SILENT, [`skep_manager_up{${B}}`]: gauge(1, undefined) };
const NO_MANAGER = { [`skep_manager_up{${B}}`]: gauge(1, 0) };
const NO_ENGINE = { [`skep_runtime_up{${B}}`]: gauge(1, 0) };
const NO_EDGE = { [`skep_edge_up{${B}}`]: gauge(1, 0) };
const FULL_DISK = { [`skep_raft_disk_full{${B}}`]: gauge(0, 1) };
const OLD_CERTIFICATE = { [`skep_node_certificate_expiry_seconds{${B}}`]: gauge(1e7, 80_000) };
const LOW_MEMORY = {
  [`skep_node_memory_bytes{${B}}`]: gauge(50, 97),
  [`skep_node_memory_total_bytes{${B}}`]: gauge(100, 100),
};
/** The scheduler may leave it half a GiB. Only after ten minutes does a leak take that too. */
const LARGE_NODE = {
  [`skep_node_memory_bytes{${B}}`]: (seconds) =>
    (gauge(32, 63)(seconds) + gauge(0, 0.9, 600)(seconds)) * 2 ** 30,
  [`skep_node_memory_total_bytes{${B}}`]: () => 64 * 2 ** 30,
};
const noSignal = (signal: string): Series => ({
  [`skep_scale_signal_up{${WEB},signal="${signal}"}`]: gauge(1, 0),
  [`skep_scale_signal_server{${WEB},signal="redis",server="queue"}`]: gauge(1, 1),
});
const ERRORS = {
  [`skep_http_requests_total{${WEB},code="2xx"}`]: counter(1, 0),
  [`skep_http_requests_total{${WEB},code="5xx"}`]: counter(0, 1),
};
const SLOW = histogram("skep_http_response_seconds", WEB, 2.5, 5);
const NO_PRIMARY = {
  [`patroni_primary{${PG}}`]: gauge(1, 0),
  [`patroni_postgres_streaming{${PG}}`]: gauge(0, 0),
};
const nearLimit = (task: string): Series => ({
  [`container_memory_working_set_bytes{${WEB},task="${task}"}`]: gauge(50, 98),
  [`container_spec_memory_limit_bytes{${WEB},task="${task}"}`]: gauge(100, 100),
});

/** Each row has the only alert that may fire, and how long it may outlast the recovery. */
const TROUBLES: readonly [trouble: string, alert: string, series: Series, lingersS?: number][] = [
  ["a job fails", "SkepProblem", problem("failed-job", WEB, "warning")],
  [
    "a node is lost",
    "SkepProblem",
    { ...SILENT, ...ERRORS, ...problem("lost-node", NODE_B), ...problem("lost-node", WEB) },
  ],
  ["a firewall hides a node's metrics", "SkepTargetDown", SILENT],
  [
    "the quorum is lost",
    "SkepProblem",
    { ...NO_LEADER, ...SILENT_MANAGER, ...problem("quorum", NODE_B, "critical", 15) },
  ],
  [
    "the only manager is lost",
    "SkepNoLeader",
    { [HAS_LEADER]: gauge(1, undefined), ...SILENT_MANAGER },
  ],
  [
    "the only manager is locked",
    "SkepNoLeader",
    { [HAS_LEADER]: gauge(1, undefined), ...NO_MANAGER },
  ],
  [
    "a manager is locked",
    "SkepProblem",
    { ...NO_MANAGER, ...problem("quorum", NODE_B, "warning") },
  ],
  ["a manager does not answer its node", "SkepManagerDown", NO_MANAGER],
  ["an engine hangs", "SkepProblem", { ...NO_ENGINE, ...problem("engine", NODE_B) }],
  ["an engine hangs unknown to the leader", "SkepRuntimeDown", NO_ENGINE],
  ["an edge fails", "SkepProblem", { ...NO_EDGE, ...problem("edge", NODE_B) }],
  ["an edge fails unknown to the leader", "SkepEdgeDown", NO_EDGE],
  ["a disk is full", "SkepProblem", { ...FULL_DISK, ...problem("disk", NODE_B) }],
  ["a disk is full unknown to the leader", "SkepDiskFull", FULL_DISK],
  [
    "a certificate is not renewed",
    "SkepProblem",
    { ...OLD_CERTIFICATE, ...problem("certificate", NODE_B) },
  ],
  ["a certificate ends unknown to the leader", "SkepCertificateEnds", OLD_CERTIFICATE],
  ["a node's memory runs out", "SkepProblem", { ...LOW_MEMORY, ...problem("memory", NODE_B) }],
  ["a node's memory runs out unknown to the leader", "SkepNodeMemoryLow", LOW_MEMORY],
  [
    "a large node is filled, and runs out later",
    "SkepProblem",
    { ...LARGE_NODE, ...problem("memory", NODE_B, "warning", 615) },
  ],
  ["a site is down", "SkepProblem", { ...ERRORS, ...problem("failing-site", WEB, "critical", 90) }],
  ["a site fails slowly", "SkepSiteErrors", { ...ERRORS, ...SLOW }],
  ["a site is slow", "SkepSiteSlow", SLOW, 75],
  [
    "two replicas are near their limit",
    "SkepMemoryNearLimit",
    { ...nearLimit("web.1"), ...nearLimit("web.2") },
  ],
  [
    "a load exceeds its range",
    "SkepScaleAtMaximum",
    {
      [`skep_scale_wished_replicas{${WEB}}`]: gauge(2, 9),
      [`skep_scale_max_replicas{${WEB}}`]: gauge(5, 5),
      [`skep_scale_pinned{${WEB}}`]: gauge(0, 0),
    },
  ],
  ["a signal fails", "SkepScaleSignalDown", noSignal("redis")],
  [
    "a signal's server is dead",
    "SkepProblem",
    { ...noSignal("redis"), ...problem("crash-loop", 'service="queue"') },
  ],
  [
    "no edge counts requests",
    "SkepProblem",
    { ...noSignal("requests"), ...problem("edge", NODE_B) },
  ],
  [
    "two managers lose Redis",
    "SkepHistoryLost",
    {
      'skep_telemetry_connected{instance="a"}': gauge(1, 0),
      [`skep_telemetry_connected{${B}}`]: gauge(1, 0),
    },
  ],
  [
    "a node has no metrics port",
    "SkepNodeNotScraped",
    {
      'swarm_manager_nodes{instance="a",state="ready"}': gauge(1, 2),
      'up{job="skep",instance="a"}': gauge(1, 1),
    },
  ],
  [
    "starts are slow",
    "SkepSchedulingSlow",
    histogram("swarm_dispatcher_scheduling_delay_seconds", B, 5, 60),
    120,
  ],
  ["flushes are slow", "SkepDiskSlow", histogram("skep_raft_fsync_seconds", B, 0.05, 1), 120],
  [
    "the leader keeps changing",
    "SkepElections",
    { [`skep_raft_elections_total{${B}}`]: counter(0, 0.1) },
    180,
  ],
  [
    "a process is overloaded",
    "SkepEventLoopBlocked",
    { [`skep_event_loop_lag_max_seconds{${B}}`]: gauge(0, 2) },
  ],
  [
    "no member of PostgreSQL passes its check",
    "SkepProblem",
    { ...NO_PRIMARY, ...problem("failing-check", DB) },
  ],
  ["PostgreSQL has no primary, unknown to the leader", "PostgresNoPrimary", NO_PRIMARY],
  [
    "a standby is stuck",
    "PostgresStandbyLags",
    {
      [`patroni_xlog_location{job="postgres-ha",${DB}}`]: gauge(1e9, 1e9),
      [`patroni_xlog_replayed_location{${PG}}`]: gauge(1e9, 0),
      [`patroni_replica{${PG}}`]: gauge(1, 1),
    },
  ],
  [
    "a member's disk stalls",
    "PostgresDiskStalled",
    { [`postgres_disk_stalled{${PG}}`]: gauge(0, 1) },
  ],
  [
    "the archive has a gap",
    "PostgresArchiveStale",
    { 'postgres_archive_ok{job="postgres-ha",service="pg_archive"}': gauge(1, 0) },
  ],
];

function inputOf(series: Series): readonly object[] {
  const all = { [HAS_LEADER]: gauge(1, 1), [LEADS]: gauge(1, 1), ...series };
  const times = Array.from({ length: END_S / STEP_S + 1 }, (_, step) => step * STEP_S);
  return Object.entries(all).map(([series, valueAt]) => ({
    series,
    values: times.map((seconds) => valueAt(seconds) ?? "stale").join(" "),
  }));
}

/** Expects one series of this alert to have fired between the two times, and nothing else. */
function firing(fromS: number, toS: number, alert?: string): object {
  return {
    expr: `count by (alertname) (max_over_time(ALERTS{alertstate="firing"}[${toS - fromS + 1}s]))`,
    eval_time: `${toS}s`,
    exp_samples: alert === undefined ? [] : [{ labels: `{alertname="${alert}"}`, value: 1 }],
  };
}

test.skipIf(unavailable("promtool"))(
  "each trouble sends one alert, which ends with it",
  LONG,
  () => {
    const tests = TROUBLES.map(([name, alert, series, lingersS = STEP_S * 2]) => ({
      name,
      interval: `${STEP_S}s`,
      input_series: inputOf(series),
      promql_expr_test: [
        firing(0, START_S - STEP_S),
        firing(0, END_S, alert),
        firing(RECOVERY_S - STEP_S, RECOVERY_S - STEP_S, alert),
        firing(RECOVERY_S + lingersS, END_S),
      ],
    }));
    const file = join(tempFolder(), "troubles.yml");
    writeFileSync(
      file,
      JSON.stringify({ rule_files: RULES, evaluation_interval: `${STEP_S}s`, tests }),
    );
    const { stdout, stderr } = spawnSync("promtool", ["test", "rules", file], { encoding: "utf8" });
    expect((stdout + stderr).trim()).toBe("SUCCESS");
  },
);

test("each alert has a trouble here, and a section in the runbook", () => {
  const alerts = RULES.flatMap((file) => parse(readFileSync(file, "utf8")).groups)
    .flatMap(({ rules }) => rules.flatMap(({ alert }) => alert ?? []))
    .sort();
  const runbook = readFileSync(join(CHECKOUT, "docs/guides/runbook.md"), "utf8");
  const sections = [...runbook.matchAll(/^### ((?:Skep|Postgres)[A-Z].*)/gm)];
  expect([...new Set(TROUBLES.map(([, alert]) => alert))].sort()).toEqual(alerts);
  expect(sections.flatMap(([, names]) => names.split(", ")).sort()).toEqual(alerts);
});
