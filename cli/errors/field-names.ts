/** Rewords a refusal of an API's field as one of the flag or argument that the user typed. */
import { afterField, type ErrorReason, labelIn } from "../../shared/util/error-reason.ts";
import { LIST_FLAGS, SINGLE_FLAGS } from "../flags/service-flags.ts";

/** The command that failed. */
export interface TypedCommand {
  /** Like "service update". */
  readonly name: string;
  /** All that it has, like `--role`. */
  readonly flags: readonly string[];
  readonly operands: readonly string[];
}

/** Like `Mounts[0].Source` or `Labels["skep.cron"]`. Other parameters of a query have no flag. */
const FIELD = /^(?:[A-Z]\w*|filters|tail)(?:\.\w+|\[[^\]]*\])*$/;
/** Like `"x": expected …` or `200: must …`. */
const VALUE = /^("(?:[^"\\]|\\.)*"|[^\s:"]+): (.*)$/s;

/** By the field and the part of a reason. */
const PARTS: ReadonlyMap<string, string> = new Map([
  ["ContainerSpec.Image", "--image"],
  ["TaskTemplate.ContainerSpec.Hostname", "--hostname"],
  ["TaskTemplate.ContainerSpec.Env", "--env"],
  ["Limits.MemoryBytes", "--limit-memory"],
  ["Limits.NanoCPUs", "--limit-cpu"],
  ["Reservations.MemoryBytes", "--reserve-memory"],
  ["Reservations.NanoCPUs", "--reserve-cpu"],
  ["ContainerSpec.Healthcheck.Interval", "--health-interval"],
  ["ContainerSpec.Healthcheck.Timeout", "--health-timeout"],
  ["ContainerSpec.Healthcheck.StartPeriod", "--health-start-period"],
  ["ContainerSpec.Healthcheck.StartInterval", "--health-start-interval"],
]);

/** Fields whose flag or argument has another name. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  filters: "--filter",
  Data: "file",
  WorkingDir: "--workdir",
  "Mode.Replicated.Replicas": "--replicas",
  "Mode.ReplicatedJob.TotalCompletions": "--replicas",
  "Mode.ReplicatedJob.MaxConcurrent": "--max-concurrent",
  "CAConfig.NodeCertExpiry": "--cert-expiry",
  "Dispatcher.HeartbeatPeriod": "--dispatcher-heartbeat",
  MaxTasks: "limit",
  JoinToken: "--token",
  SubnetSize: "--default-addr-pool-mask-length",
};

export function inTypedWords(
  message: string,
  reason: ErrorReason | undefined,
  command: TypedCommand,
): string {
  const { field = "", part = "" } = reason ?? {};
  if (!FIELD.test(field)) return message;
  const label = labelIn(reason);
  const known = label === "" ? PARTS.get(`${field}.${part}`) : `label ${label}`;
  const name = asTyped(known ?? nameOf(field, command), command);
  const rest = afterField(message, reason);
  const [, value, why] = VALUE.exec(rest) ?? [];
  if (value === undefined) return `${name}: ${rest}`;
  return `${name}: invalid value ${value.startsWith('"') ? value : `"${value}"`}: ${why}`;
}

function nameOf(field: string, command: TypedCommand): string {
  const path = field.replace(/\[[^\]]*\]/g, "");
  const words = (path.split(".").at(-1) ?? "").replace(/(?<=[a-z])(?=[A-Z])/g, "-").toLowerCase();
  const other = Object.hasOwn(OTHER_NAMES, path) ? OTHER_NAMES[path] : undefined;
  const ofService = command.name.startsWith("service ") ? serviceFlagOf(path) : undefined;
  return other ?? ofService ?? `--${words}`;
}

/** What is no flag of this command is one of its arguments, and gets plain words. */
function asTyped(name: string, command: TypedCommand): string {
  if (!name.startsWith("--")) return name;
  const flag = [name, `${name}-add`].find((one) => command.flags.includes(one));
  return flag ?? name.slice("--".length).replaceAll("-", " ");
}

/** The manager may leave out the first parts of a path, and may name a part of a flag's value. */
function serviceFlagOf(path: string): string | undefined {
  const flags = [...SINGLE_FLAGS, ...LIST_FLAGS];
  const flag =
    flags.find((one) => `${path}.`.startsWith(`${one.path}.`)) ??
    flags.find((one) => path.includes(".") && one.path.endsWith(`.${path}`));
  return flag && `--${flag.name}`;
}
