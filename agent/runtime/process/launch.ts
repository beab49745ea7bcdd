/** The documents that tell the shim how to run a task. */
import type { HealthPlan } from "../../health/health.ts";

/** A row of fstab(5). */
export interface LaunchMount {
  readonly type: "none" | "tmpfs";
  /** Empty for a tmpfs. */
  readonly source: string;
  readonly target: string;
  readonly options: string;
}

export interface LaunchLimits {
  readonly memoryBytes: number;
  readonly memoryReservationBytes: number;
  readonly nanoCpus: number;
  readonly pids: number;
}

export interface LaunchUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

/**
 * The host's files that a non-root task sees, read-only.
 *
 * INVARIANT: apart from its mounts, the task sees no other file of the host.
 */
export interface LaunchRoot {
  readonly folders: readonly string[];
  readonly files: readonly string[];
  /** Such as /bin, which often leads to usr/bin. */
  readonly links: readonly string[];
  readonly hidden: readonly string[];
  readonly readOnly: boolean;
}

export interface Launch {
  readonly taskId: string;
  readonly nodeId: string;
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly dir: string;
  /** Null: the agent's own user. */
  readonly user: LaunchUser | null;
  /** Null: the host's file system. */
  readonly root: LaunchRoot | null;
  readonly noNewPrivileges: boolean;
  readonly oomScoreAdj: number | null;
  readonly hostname: string;
  /** `nofile=1024:2048` */
  readonly ulimits: readonly string[];
  readonly mounts: readonly LaunchMount[];
  readonly limits: LaunchLimits | null;
  /** Mount, pid, uts, ipc and cgroup namespaces. */
  readonly namespaces: boolean;
  readonly stopSignal: string;
  readonly ports: readonly LaunchPort[];
  readonly logMaxBytes: number;
  readonly health: HealthPlan | null;
  readonly anonymousVolumes: readonly string[];
  readonly failureHint?: FailureHint;
}

/** The likely reason, should the command fail. */
export interface FailureHint {
  readonly text: string;
  /** Absent: for every failure but a signal. */
  readonly exitCode?: number;
}

export interface LaunchPort {
  readonly protocol: "tcp" | "udp" | "sctp";
  readonly targetPort: number;
  /** 0: the agent chooses one at the start. */
  readonly publishedPort: number;
  /** Differs if only root may listen on the published port. */
  readonly listenPort: number;
}

/** `state.json`, written by the shim. */
export interface StartedRecord {
  readonly pid: number;
  /** Field 22 of /proc/PID/stat; detects a reused pid. */
  readonly startTicks: string;
  readonly bootId: string;
  readonly startedMs: number;
  readonly ports: readonly LaunchPort[];
  readonly cgroup: boolean;
  readonly shim: { readonly pid: number; readonly startTicks: string };
}

/** `exit.json`, written once, by the shim or the agent. */
export interface ExitRecord {
  readonly exitCode: number;
  readonly oomKilled: boolean;
  readonly error: string;
  /** The machine or the shim went down, so the exit code is a guess. */
  readonly wentDown?: true;
  readonly finishedMs: number;
}

/** Plus the signal's number, as in Docker. */
export const SIGNALLED = 128;
/** The file `error` says why. */
export const SETUP_FAILED = 125;
/** The file that marks the end of the set-up. */
export const SET_UP = "set-up";
export const DEFAULT_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
