/** Decides which of a task's mounts lead to a Docker API, and what the task gets in their place. */
import {
  apiAccessOf,
  DOCKER_SOCKET,
  exposesSocket,
  hostPathOf,
  isBind,
  SKEPD_SOCKET,
  USUAL_SOCKETS,
} from "../../../shared/domain/labels/api-access.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import { isInFolder, plainPath } from "../../../shared/util/plain-path.ts";
import { TaskRejected } from "../../runtime/runtime.ts";

/** A file of the host, after all links. */
export interface FoundFile {
  readonly realPath: string;
  /** Device and inode. */
  readonly identity: string;
}

export interface HostPaths {
  /** "remote" is an engine at a TCP address, whose host may have other files. */
  readonly runtime: "local" | "remote" | "process";
  /** The socket of a local engine. */
  readonly engine: string | undefined;
  /** skepd's sockets. */
  readonly own: readonly string[];
  /** Holds the manager's socket and those of all tasks. */
  readonly execRoot: string;
}

/** By the paths of `pathsToFind`. A path that does not exist is absent. */
export type FoundFiles = ReadonlyMap<string, FoundFile>;

export type SocketKind = "full" | "monitor" | "read";

export type PlannedMount =
  | { readonly kind: "other"; readonly mount: Mount }
  /** The task's own socket. */
  | { readonly kind: "socket"; readonly target: string; readonly readOnly: boolean };

export interface SocketPlan {
  readonly mounts: readonly PlannedMount[];
  /** Undefined if the task gets no socket of its own. */
  readonly socket: SocketKind | undefined;
  /** The socket whose owner, group and mode the task expects. */
  readonly replaces: "engine" | "skepd";
}

const SOCKET_NAME = /\/(?:docker|podman|skep)\.sock$/;
const ROOT_USER = /^(?:root|0+)(?::|$)/;

const mountsOf = (spec: ServiceSpec): readonly Mount[] =>
  spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];

const socketsOf = ({ engine, own }: HostPaths): readonly string[] => [
  ...(engine === undefined ? [] : [engine]),
  ...own,
];

/** Empty for a task that has nothing to do with an API. */
export function pathsToFind(spec: ServiceSpec, host: HostPaths): readonly string[] {
  const isRead = apiAccessOf(spec) === "read";
  const mounts = isRead ? mountsOf(spec) : mountsOf(spec).filter(isBind);
  const sources = mounts.flatMap((mount) => hostPathOf(mount) ?? []);
  if (sources.length === 0 && !isRead) return [];
  return [...new Set([...socketsOf(host), host.execRoot, ...sources])];
}

/** @throws TaskRejected if a task with `skep.api=read` could reach a full API */
export function planSocket(spec: ServiceSpec, host: HostPaths, found: FoundFiles): SocketPlan {
  const access = apiAccessOf(spec);
  const isRootProcess =
    host.runtime === "process" && ROOT_USER.test(spec.TaskTemplate?.ContainerSpec?.User ?? "");
  if (access === "read") {
    if (isRootProcess) throw rootProcessRefusal("skep.api=read cannot protect the node");
    return planRead(mountsOf(spec), host, found);
  }
  let replaces: SocketPlan["replaces"] = "skepd";
  const mounts = mountsOf(spec).map((mount, index) => {
    const source = isBind(mount) && host.runtime !== "remote" ? mount.Source : undefined;
    const meant = source === undefined ? undefined : meantBy(source, host, found);
    if (source === undefined || meant === undefined) return other(mount);
    if (meant === "engine" && access === "engine") {
      return other(engineMount(mount, source, host, found));
    }
    // The mount point would stay on the host, where skepd would take it for a broken engine.
    if (isRootProcess && USUAL_SOCKETS.some((one) => isSamePath(one, mount.Target ?? ""))) {
      throw rootProcessRefusal(`Mounts[${index}] cannot be placed at ${mount.Target}`);
    }
    if (meant === "engine") replaces = "engine";
    return socketMount(mount);
  });
  const kind = access === "monitor" ? "monitor" : "full";
  return { mounts, socket: mounts.some(isSocketMount) ? kind : undefined, replaces };
}

/** Another engine's socket means neither, or its client would gain this node's rights. */
function meantBy(
  source: string,
  host: HostPaths,
  found: FoundFiles,
): SocketPlan["replaces"] | undefined {
  if (isSamePath(source, DOCKER_SOCKET)) return "engine";
  if (host.engine !== undefined && isSameFile(source, host.engine, found)) return "engine";
  if (host.own.some((path) => isSameFile(source, path, found))) return "skepd";
  const isUsual = USUAL_SOCKETS.some((path) => isSamePath(source, path));
  if (!isUsual || found.has(source)) return undefined;
  return isSamePath(source, SKEPD_SOCKET) ? "skepd" : "engine";
}

/** The usual path may be missing, as beside Podman, or it may be skepd's. */
function engineMount(mount: Mount, source: string, host: HostPaths, found: FoundFiles): Mount {
  const isWrong = !found.has(source) || host.own.some((path) => isSameFile(source, path, found));
  return isWrong && host.engine !== undefined ? { ...mount, Source: host.engine } : mount;
}

function planRead(written: readonly Mount[], host: HostPaths, found: FoundFiles): SocketPlan {
  const mounts = written.map((mount, index) => {
    const path = hostPathOf(mount);
    if (path === undefined) return other(mount);
    const isSocket =
      meantBy(path, host, found) !== undefined ||
      spellings(path, found).some((one) => SOCKET_NAME.test(plainPath(one)));
    if (isSocket && isBind(mount)) return socketMount(mount);
    const shown = isSocket ? "the full API" : socketShownBy(path, host, found);
    if (shown === undefined) return other(mount);
    throw new TaskRejected(`ContainerSpec.Mounts[${index}]: ${exposesSocket(path, shown)}`);
  });
  const plan = { socket: "read", replaces: "engine" } as const;
  if (mounts.some(isSocketMount)) return { ...plan, mounts };
  const taken = written.findIndex(({ Target = "" }) => isSamePath(Target, DOCKER_SOCKET));
  if (taken >= 0) {
    throw new TaskRejected(
      `ContainerSpec.Mounts[${taken}]: skep.api=read puts its socket at ${DOCKER_SOCKET}: ` +
        `expected another target, or the source ${DOCKER_SOCKET}`,
    );
  }
  return { ...plan, mounts: [...mounts, socketMount({ Target: DOCKER_SOCKET, ReadOnly: true })] };
}

function socketShownBy(path: string, host: HostPaths, found: FoundFiles): string | undefined {
  const { execRoot } = host;
  const holds = (outer: string, inner: string): boolean =>
    spellings(outer, found).some((folder) =>
      spellings(inner, found).some((one) => isInFolder(one, folder)),
    );
  const socket = [...socketsOf(host), ...USUAL_SOCKETS].find((one) => holds(path, one));
  if (socket !== undefined) return socket;
  const overlaps =
    isSameFile(path, execRoot, found) || holds(path, execRoot) || holds(execRoot, path);
  return overlaps ? `the sockets in ${execRoot}` : undefined;
}

function spellings(path: string, found: FoundFiles): readonly string[] {
  return [path, found.get(path)?.realPath ?? path];
}

function isSamePath(a: string, b: string): boolean {
  return plainPath(a) === plainPath(b);
}

function isSameFile(a: string, b: string, found: FoundFiles): boolean {
  return isSamePath(a, b) || (found.has(a) && found.get(a)?.identity === found.get(b)?.identity);
}

function socketMount({ Target = "", ReadOnly = false }: Mount): PlannedMount {
  return { kind: "socket", target: Target, readOnly: ReadOnly };
}

function other(mount: Mount): PlannedMount {
  return { kind: "other", mount };
}

function isSocketMount({ kind }: PlannedMount): boolean {
  return kind === "socket";
}

function rootProcessRefusal(consequence: string): TaskRejected {
  return new TaskRejected(
    `ContainerSpec.User: a process that runs as root sees the host's own files, so ${consequence}: ` +
      "expected another user",
  );
}

/** @param follows whether mounts that skepd later makes on `source` must reach the task */
export function mountsWith({ mounts }: SocketPlan, source: string, follows: boolean): Mount[] {
  return mounts.map((planned) =>
    planned.kind === "other"
      ? planned.mount
      : {
          Type: "bind",
          Source: source,
          Target: planned.target,
          ReadOnly: planned.readOnly,
          ...(follows && { BindOptions: { Propagation: "rslave" } }),
        },
  );
}
