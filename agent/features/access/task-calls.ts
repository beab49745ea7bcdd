/** Decides which calls on a container a limited caller may make, and what goes each way. */
import type { AccessRole } from "../../../shared/domain/objects.ts";
import { hasRole, type TaskUse } from "../../../shared/features/access/api.ts";
import { boolean, conform, list, object, string, uint32 } from "../../../shared/util/document.ts";
import { type ContainerCall, containerCallOf } from "../../engine/container-calls.ts";

interface Rule {
  readonly use: TaskUse;
  /** The connection may become a byte stream. */
  readonly upgrades?: true;
  readonly dropsQuery?: true;
}

export type TaskCall = ContainerCall & Rule;

const RULES: ReadonlyMap<string, Rule> = new Map<string, Rule>([
  ["GET container json", { use: "read", dropsQuery: true }],
  ["GET container logs", { use: "read" }],
  ["GET container stats", { use: "read" }],
  // The engine gives `ps_args` to the host's ps.
  ["GET container top", { use: "watch", dropsQuery: true }],
  ["GET container listening", { use: "watch" }],
  ["POST container wait", { use: "watch" }],
  ["POST container exec", { use: "exec" }],
  ["POST container attach", { use: "attach", upgrades: true }],
  ["POST container forward", { use: "forward", upgrades: true }],
  ["POST container kill", { use: "kill" }],
  ["POST container resize", { use: "continue" }],
  ["HEAD container archive", { use: "continue" }],
  ["GET container archive", { use: "cp" }],
  ["PUT container archive", { use: "cp" }],
  ["POST exec start", { use: "continue", upgrades: true }],
  ["POST exec resize", { use: "continue" }],
  ["GET exec json", { use: "continue" }],
]);

/** Only what no name can hide behind is escaped: `:`, `@`, `+`, `,` and `=`. */
const SEGMENT = /^(?!\.{1,2}$)(?:[\w.~:@+,=-]|%(?:3A|40|2B|2C|3D))+$/i;

/** True for a path that skepd, the manager and an engine all read alike. */
export function isPlainPath(path: string): boolean {
  const [first, ...segments] = path.split("/");
  return first === "" && segments.every((segment) => SEGMENT.test(segment));
}

/** @param path has no API version and no query */
export function taskCallOf(method: string, path: string): TaskCall | undefined {
  const call = isPlainPath(path) && !path.endsWith("/ws") ? containerCallOf(path) : undefined;
  const rule = call && RULES.get(`${method} ${call.kind} ${call.action}`);
  return call && rule && { ...call, ...rule };
}

const EXEC = object({
  AttachStdin: boolean,
  AttachStdout: boolean,
  AttachStderr: boolean,
  Tty: boolean,
  Detach: boolean,
  DetachKeys: string,
  ConsoleSize: list(uint32),
  Cmd: list(string),
  Env: list(string),
  User: string,
  WorkingDir: string,
});
const PRIVILEGED = object({ Privileged: boolean });

/**
 * Returns the known fields of a new exec, or undefined if it asks for privileges. The engine must
 * get this copy, because it reads names in any case and takes the last of two.
 */
export function unprivilegedExec(
  document: unknown,
): { readonly Cmd?: readonly string[] } | undefined {
  if (conform(document, PRIVILEGED, "").Privileged === true) return undefined;
  return pick(conform(document, EXEC, ""), Object.keys(EXEC.fields));
}

/** What the role `read` may ask of logs and stats. With the log option `env`, `details` has variables. */
const READER_PARAMETERS = [
  ...["stdout", "stderr", "follow", "since", "until", "tail", "timestamps"],
  ...["stream", "one-shot"],
];

export function queryFor(role: AccessRole, query: string): string {
  if (hasRole(role, "deploy")) return query;
  const pairs = query.slice(1).split("&");
  const kept = pairs.filter((pair) => READER_PARAMETERS.includes(pair.split("=")[0] ?? ""));
  return kept.length === 0 ? "" : `?${kept.join("&")}`;
}

const STATE = [
  ...["Status", "Running", "Paused", "Restarting", "OOMKilled", "Dead", "ExitCode"],
  ...["StartedAt", "FinishedAt"],
];
const CONFIG = [
  ...["Hostname", "User", "Image", "WorkingDir", "StopSignal", "Tty", "OpenStdin", "StdinOnce"],
  ...["AttachStdin", "AttachStdout", "AttachStderr"],
];

/**
 * Returns what a limited caller sees of a container. That leaves out the host's paths, the ids of
 * other people's execs, and the variables, which may hold what the node has filled in.
 */
export function visibleContainer(inspected: unknown, role: AccessRole): object {
  const { State, Config, Mounts } = Object(inspected);
  // A health check's output often repeats its command.
  const health = ["Status", "FailingStreak", ...(hasRole(role, "deploy") ? ["Log"] : [])];
  return {
    ...pick(inspected, ["Id", "Name", "Created", "Image", "RestartCount", "Platform"]),
    State: { ...pick(State, STATE), ...(State?.Health && { Health: pick(State.Health, health) }) },
    Config: pick(Config, CONFIG),
    Mounts: [Mounts ?? []].flat().map((one) => pick(one, ["Type", "Name", "Destination", "RW"])),
    HostConfig: {},
    NetworkSettings: { Ports: {}, Networks: {} },
  };
}

function pick(from: unknown, names: readonly string[]): object {
  return Object.fromEntries(Object.entries(Object(from)).filter(([name]) => names.includes(name)));
}
