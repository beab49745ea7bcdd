/** Shows a process task as Docker's API shows a container. Pure. */
import type { ProbeOutcome } from "../health/health-loop.ts";
import type { Launch, LaunchPort } from "../runtime/process/launch.ts";
import type { TaskRecords } from "../runtime/process/observed.ts";
import type { Observed, UsageSample } from "../runtime/runtime.ts";

const NEVER = "0001-01-01T00:00:00Z";

export interface DescribedTask {
  readonly name: string;
  readonly observed: Observed;
  readonly records: TaskRecords;
  readonly probe?: ProbeOutcome | undefined;
}

export function describeProcess({ name, observed, records, probe }: DescribedTask): object {
  const { launch } = records;
  const [program = "", ...args] = launch.argv;
  const { state, pid, exitCode, oomKilled, error, health, startedMs, finishedMs } = observed;
  return {
    Id: observed.containerId,
    Created: timeOf(startedMs),
    Path: program,
    Args: args,
    State: {
      Status: state,
      Running: state === "running",
      Paused: false,
      Restarting: false,
      OOMKilled: oomKilled,
      Dead: false,
      Pid: pid,
      ExitCode: exitCode,
      Error: error,
      StartedAt: timeOf(startedMs),
      FinishedAt: timeOf(finishedMs),
      ...((health !== "none" || probe !== undefined) && { Health: healthOf(health, probe) }),
    },
    Image: "host",
    Name: `/${name}`,
    RestartCount: 0,
    Driver: "process",
    Platform: "linux",
    Mounts: mountsOf(launch),
    HostConfig: {
      NetworkMode: "host",
      Memory: launch.limits?.memoryBytes ?? 0,
      NanoCpus: launch.limits?.nanoCpus ?? 0,
      PidsLimit: launch.limits?.pids || null,
      RestartPolicy: { Name: "no", MaximumRetryCount: 0 },
      LogConfig: { Type: "json-file", Config: {} },
    },
    Config: {
      Hostname: launch.hostname,
      User: launch.user === null ? "" : `${launch.user.uid}:${launch.user.gid}`,
      Env: Object.entries(launch.env).map(([key, value]) => `${key}=${value}`),
      Cmd: launch.argv,
      Image: "host",
      WorkingDir: launch.dir,
      Tty: false,
      OpenStdin: false,
      StopSignal: launch.stopSignal,
      Labels: {},
    },
    NetworkSettings: { Ports: portsOf(records.started?.ports ?? []), Networks: {} },
  };
}

/** As in Docker, a task that has ended is unhealthy. */
function healthOf(health: Observed["health"], probe: ProbeOutcome | undefined): object {
  const Log = probe === undefined ? [] : [{ ExitCode: probe.exitCode, Output: probe.output }];
  return { Status: health === "none" ? "unhealthy" : health, FailingStreak: 0, Log };
}

function timeOf(at: number | null): string {
  return at === null ? NEVER : new Date(at).toISOString();
}

function mountsOf({ mounts }: Launch): readonly object[] {
  return mounts.map(({ type, source, target, options }) => ({
    Type: type === "tmpfs" ? "tmpfs" : "bind",
    Source: source,
    Destination: target,
    Mode: "",
    RW: !/(?:^|,)ro(?:,|$)/.test(options),
    Propagation: "",
  }));
}

function portsOf(ports: readonly LaunchPort[]): object {
  const shown = ports.filter(({ targetPort }) => targetPort !== 0);
  return Object.fromEntries(
    shown.map(({ protocol, targetPort, publishedPort }) => [
      `${targetPort}/${protocol}`,
      [{ HostIp: "0.0.0.0", HostPort: String(publishedPort) }],
    ]),
  );
}

export interface StatsMoment {
  readonly atMs: number;
  readonly usage: UsageSample;
  /** All processors' time since the boot, in nanoseconds. */
  readonly systemCpu: number;
  readonly processors: number;
}

/** Clients compute the load from two moments. */
export function describeStats(
  { name, containerId }: { readonly name: string; readonly containerId: string },
  now: StatsMoment,
  before: StatsMoment | undefined,
): object {
  const { usage } = now;
  const blocks = [
    { major: 0, minor: 0, op: "read", value: usage.ioReadBytes },
    { major: 0, minor: 0, op: "write", value: usage.ioWriteBytes },
  ];
  return {
    read: new Date(now.atMs).toISOString(),
    preread: before === undefined ? NEVER : new Date(before.atMs).toISOString(),
    id: containerId,
    name: `/${name}`,
    num_procs: 0,
    pids_stats: { current: usage.pids },
    cpu_stats: cpuOf(now),
    precpu_stats: before === undefined ? { cpu_usage: { total_usage: 0 } } : cpuOf(before),
    memory_stats: { usage: usage.memoryBytes, limit: usage.memoryLimitBytes, stats: {} },
    blkio_stats: { io_service_bytes_recursive: blocks },
    networks: { host: { rx_bytes: usage.networkRxBytes, tx_bytes: usage.networkTxBytes } },
  };
}

function cpuOf({ usage, systemCpu, processors }: StatsMoment): object {
  return {
    cpu_usage: { total_usage: Math.round(usage.cpuSeconds * 1e9) },
    system_cpu_usage: systemCpu,
    online_cpus: processors,
  };
}
