/** Plans how a task runs as a process. Refuses what the runtime can't do. */

import type { ContainerSpec, Labels } from "../../../shared/domain/spec.ts";
import { planHealth } from "../../health/health.ts";
import { genericResourceEnv, taskTemplate } from "../docker/container-plan.ts";
import type { PlacedFile } from "../docker/file-mounts.ts";
import { type RunnableFile, type RunnableTask, TaskRejected } from "../runtime.ts";
import { type Confinement, refusalOf, unexpected } from "./container-fields.ts";
import {
  DEFAULT_PATH,
  type Launch,
  type LaunchPort,
  type LaunchRoot,
  type LaunchUser,
} from "./launch.ts";
import { planMounts } from "./plan-mounts.ts";
import { type Accounts, groupId, namedUser, ownId, type TaskUser } from "./task-user.ts";

export interface ProcessContext {
  readonly isRoot: boolean;
  readonly cgroups: boolean;
  readonly files: readonly PlacedFile[];
  readonly volumeFolder: string;
  readonly accounts: Accounts;
  readonly uidMap: string;
  /** The owner of the service's volumes, if they exist. */
  readonly volumeOwner: number | null;
  readonly hostFiles: Omit<LaunchRoot, "readOnly">;
}

export const HOST_IMAGE = "host";
const DEFAULT_LOG_BYTES = 10 * 2 ** 20;

export function processPlan(runnable: RunnableTask, context: ProcessContext): Launch {
  const { task } = runnable;
  const template = taskTemplate(runnable);
  const spec = template.ContainerSpec ?? {};
  const user = planUser(task.id, spec, context);
  const taskIsRoot = user?.uid === 0;
  refuseUnsupported(runnable, {
    agentIsRoot: context.isRoot,
    taskIsRoot,
    cgroups: context.cgroups,
  });
  const argv = commandOf(spec);
  const mounts = planMounts(task.id, spec, user, context);
  const limits = template.Resources?.Limits;
  return {
    taskId: task.id,
    nodeId: task.nodeId,
    argv,
    env: planEnv(spec, user?.home ?? "/", runnable),
    dir: spec.Dir || "/",
    user: user === null ? null : { uid: user.uid, gid: user.gid, groups: user.groups },
    root:
      user === null || taskIsRoot
        ? null
        : { ...context.hostFiles, readOnly: spec.ReadOnly === true },
    noNewPrivileges: !taskIsRoot || spec.Privileges?.NoNewPrivileges === true,
    oomScoreAdj: context.isRoot ? (spec.OomScoreAdj ?? 0) : null,
    hostname: spec.Hostname ?? "",
    ulimits: planUlimits(spec, taskIsRoot),
    mounts,
    limits: context.cgroups
      ? {
          memoryBytes: limits?.MemoryBytes ?? 0,
          memoryReservationBytes: template.Resources?.Reservations?.MemoryBytes ?? 0,
          nanoCpus: limits?.NanoCPUs ?? 0,
          pids: limits?.Pids ?? 0,
        }
      : null,
    namespaces: context.isRoot,
    stopSignal: spec.StopSignal || "SIGTERM",
    ports: planPorts(runnable),
    logMaxBytes: parseSize(template.LogDriver?.Options?.["max-size"]) ?? DEFAULT_LOG_BYTES,
    health: planHealth(spec.Healthcheck),
    anonymousVolumes: mounts
      .filter(({ source }) => source.startsWith(`${context.volumeFolder}/${task.id}-`))
      .map(({ source }) => source),
  };
}

function refuseUnsupported(runnable: RunnableTask, how: Confinement): void {
  const { ContainerSpec: spec = {}, Resources = {} } = taskTemplate(runnable);
  const image = (spec.Image ?? "").split("@")[0] ?? "";
  if (image !== HOST_IMAGE && image !== `${HOST_IMAGE}:latest`) {
    throw new TaskRejected(
      `ContainerSpec.Image: "${spec.Image ?? ""}" needs a container engine; this node runs ` +
        `processes of the host, expected image "${HOST_IMAGE}"`,
    );
  }
  const refusal = refusalOf(spec, Resources, how);
  if (refusal !== undefined) throw new TaskRejected(refusal);
}

export function commandOf(spec: ContainerSpec): readonly string[] {
  const argv = [...(spec.Command ?? []), ...(spec.Args ?? [])];
  if (argv.length === 0) throw unexpected("Command", "", "a command: the image host has none");
  return argv;
}

function planEnv(spec: ContainerSpec, home: string, { task }: RunnableTask): Labels {
  const env: Record<string, string> = { PATH: DEFAULT_PATH, HOME: home };
  if (spec.Hostname) env["HOSTNAME"] = spec.Hostname;
  for (const pair of [...genericResourceEnv(task), ...(spec.Env ?? [])]) {
    const equals = pair.indexOf("=");
    if (equals > 0) env[pair.slice(0, equals)] = pair.slice(equals + 1);
  }
  return env;
}

/**
 * The listen port is the port that the service publishes on the host. Others are chosen at the
 * start.
 */
function planPorts({ task }: RunnableTask): readonly LaunchPort[] {
  const ports = task.endpointPorts.map(
    ({ publishMode, protocol, targetPort, publishedPort }): LaunchPort => {
      const port = publishMode === "host" ? publishedPort : 0;
      return { protocol, targetPort, publishedPort: port, listenPort: port };
    },
  );
  // On a network, the task needs a port even if it publishes none.
  if (ports.length > 0 || task.networks.length === 0) return ports;
  return [{ protocol: "tcp", targetPort: 0, publishedPort: 0, listenPort: 0 }];
}

/** Without a port mapping, the process must know where to listen. */
export function portEnv(ports: readonly LaunchPort[]): Labels {
  const env: Record<string, string> = {};
  for (const { targetPort, listenPort } of ports) {
    env["PORT"] ??= String(listenPort);
    if (targetPort !== 0) env[`SKEP_PORT_${targetPort}`] = String(listenPort);
  }
  return env;
}

/** Null: the agent's own user. */
function planUser(taskId: string, spec: ContainerSpec, context: ProcessContext): TaskUser | null {
  if (!context.isRoot) return null;
  const { accounts, uidMap, volumeOwner } = context;
  const groups = (spec.Groups ?? []).map((name) => {
    const id = groupId(name, accounts);
    if (id === undefined) throw unexpected("Groups", name, "a group of this host or a numeric id");
    return id;
  });
  if (!spec.User) {
    const uid = volumeOwner ?? ownId(taskId, uidMap);
    return { uid, gid: uid, groups, home: "/" };
  }
  const user = namedUser(spec.User, accounts);
  if (user === undefined) {
    throw unexpected("User", spec.User, "a user and group of this host, or numeric ids");
  }
  return { ...user, groups: [...new Set([...user.groups, ...groups])] };
}

/**
 * Gives secrets and configs without an owner to the task's user, where a container would use root.
 */
export function ownedFiles(
  files: readonly RunnableFile[],
  spec: ContainerSpec,
  user: LaunchUser | null,
): readonly RunnableFile[] {
  if (spec.User || user === null) return files;
  return files.map((file) => ({ ...file, uid: file.uid || user.uid, gid: file.gid || user.gid }));
}

function planUlimits(spec: ContainerSpec, taskIsRoot: boolean): readonly string[] {
  const known =
    /^(as|core|cpu|data|fsize|locks|memlock|msgqueue|nice|nofile|nproc|rss|rtprio|rttime|sigpending|stack)$/;
  const limits = (spec.Ulimits ?? []).map(({ Name = "", Soft = -1, Hard = -1 }) => {
    if (!known.test(Name)) throw unexpected("Ulimits", Name, "a limit that prlimit(1) knows");
    const bound = (value: number): string => (value < 0 ? "unlimited" : String(value));
    return `${Name}=${bound(Soft)}:${bound(Hard)}`;
  });
  // A core dump would write secrets to the host.
  const dumps = taskIsRoot || limits.some((limit) => limit.startsWith("core="));
  return dumps ? limits : ["core=0:0", ...limits];
}

function parseSize(text: string | undefined): number | null {
  const match = /^(\d+)([kmg]?)b?$/i.exec(text ?? "");
  if (match === null) return null;
  const powers: Readonly<Record<string, number>> = { "": 0, k: 10, m: 20, g: 30 };
  return Number(match[1]) * 2 ** (powers[(match[2] ?? "").toLowerCase()] ?? 0);
}
