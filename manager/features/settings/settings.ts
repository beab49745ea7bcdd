/** Words a service's whole spec as rows of a group, a name and a value. */

import { byGroup } from "../../../shared/domain/api/compare-settings.ts";
import type { Setting } from "../../../shared/domain/api/settings-report.ts";
import {
  DEFAULTS,
  type EndpointSpec,
  type NetworkAttachmentConfig,
  type ResourceRequirements,
  type ServiceMode,
  type ServiceSpec,
  type TaskSpec,
} from "../../../shared/domain/spec.ts";
import { MAX_JOINT_STARTS, mayStartJointly } from "../../../shared/domain/specs/joint-start.ts";
import { orderOf } from "../../../shared/domain/specs/update-order.ts";
import { containerSettings } from "./container-settings.ts";
import type { Names } from "./names.ts";
import {
  durationText,
  group,
  LITERAL,
  labelRows,
  PRIVATE,
  pairsOf,
  type Row,
  row,
  sizeText,
} from "./rows.ts";

export function settingsOf(spec: ServiceSpec, names: Names): readonly Setting[] {
  const { TaskTemplate: task = {}, Labels = {}, Mode = {}, EndpointSpec = {} } = spec;
  const {
    ContainerSpec = {},
    Resources = {},
    Placement = {},
    RestartPolicy = {},
    LogDriver,
  } = task;
  const networks = [...(task.Networks ?? []), ...(spec.Networks ?? [])];
  const [update, rollback] = [updateRows(spec, "UpdateConfig"), updateRows(spec, "RollbackConfig")];
  return [
    ...containerSettings(ContainerSpec, names),
    ...group(
      "Container",
      row("Log driver", LogDriver?.Name, LITERAL),
      row("Log options", pairsOf(LogDriver?.Options), PRIVATE),
    ),
    ...group("Networks", networkRows(networks, EndpointSpec, names)),
    ...group("Placement", modeRows(Mode), placementRows(Placement)),
    ...group("Resources", resourceRows(Resources)),
    ...group("Restarts", restartRows(RestartPolicy)),
    ...group("Updates", update),
    ...group("Rollbacks", rollback),
    ...group("Labels", labelRows(Labels)),
  ].sort(byGroup);
}

function networkRows(
  networks: readonly NetworkAttachmentConfig[],
  { Mode, Ports = [] }: EndpointSpec,
  names: Names,
): readonly Row[] {
  const attached = networks.map(({ Target = "", Aliases = [], Addresses = [], DriverOpts }) => {
    const aliases = Aliases.length > 0 ? ` as ${Aliases.toSorted().join(", ")}` : "";
    return [names.network(Target) + aliases, ...Addresses, ...pairsOf(DriverOpts)].join(", ");
  });
  const ports = Ports.map((port) => {
    const { PublishedPort, TargetPort, Protocol, PublishMode } = { ...DEFAULTS.port, ...port };
    const where = PublishMode === "host" ? " on the task's node" : "";
    return `${PublishedPort || "a free port"} → ${TargetPort}/${Protocol}${where}`;
  });
  const hasOptions = networks.some(({ DriverOpts }) => pairsOf(DriverOpts).length > 0);
  return [
    row("Attached to", attached.sort(), hasOptions ? PRIVATE : LITERAL),
    row("Published ports", ports.sort(), LITERAL),
    row("Its name resolves to", Mode === "dnsrr" && "The addresses of its tasks"),
  ].flat();
}

function modeRows({ Global, GlobalJob, ReplicatedJob, Replicated }: ServiceMode): readonly Row[] {
  if (Global !== undefined) return row("Mode", "One task on every node");
  if (GlobalJob !== undefined) return row("Mode", "A job on every node");
  if (ReplicatedJob === undefined)
    return row("Replicas", String(Replicated?.Replicas ?? DEFAULTS.replicated.Replicas));
  const { MaxConcurrent = DEFAULTS.job.MaxConcurrent, TotalCompletions = MaxConcurrent } =
    ReplicatedJob;
  const tasks =
    TotalCompletions === 1 ? "1 task" : `${TotalCompletions} tasks, ${MaxConcurrent} at a time`;
  return row("Mode", `A job of ${tasks}`);
}

function placementRows(placement: NonNullable<TaskSpec["Placement"]>): readonly Row[] {
  const { Constraints = [], Preferences = [], MaxReplicas, Platforms = [] } = placement;
  const platforms = Platforms.map(({ OS = "", Architecture = "" }) => `${OS}/${Architecture}`);
  // The docker CLI lists an image's attestations as platforms.
  const real = new Set(platforms.filter((platform) => !platform.includes("unknown")));
  return [
    row("Constraints", Constraints.toSorted(), LITERAL),
    row(
      "Spread over",
      Preferences.map(({ Spread }) => Spread?.SpreadDescriptor),
      LITERAL,
    ),
    row("Most on one node", MaxReplicas),
    row("Platforms", [...real].sort().join(", ")),
  ].flat();
}

function resourceRows(resources: ResourceRequirements): readonly Row[] {
  const { Limits = {}, Reservations = {}, SwapBytes, MemorySwappiness } = resources;
  const cores = (nanos = 0): string =>
    nanos === 0 ? "" : `${nanos / 1e9} ${nanos === 1e9 ? "core" : "cores"}`;
  const generic = (Reservations.GenericResources ?? []).map((one) => {
    const { Kind, Value } = one.NamedResourceSpec ?? one.DiscreteResourceSpec ?? {};
    return `${Kind}=${Value}`;
  });
  return [
    row("CPU reserved", cores(Reservations.NanoCPUs)),
    row("CPU limit", cores(Limits.NanoCPUs) || "None"),
    row("Memory reserved", sizeText(Reservations.MemoryBytes)),
    row("Memory limit", sizeText(Limits.MemoryBytes) || "None"),
    row(
      "Swap limit",
      SwapBytes === -1 ? "None" : SwapBytes === 0 ? "No swap" : sizeText(SwapBytes),
    ),
    row("Swappiness", MemorySwappiness?.toString()),
    row("Process limit", Limits.Pids),
    row("Also reserved", generic.sort(), LITERAL),
  ].flat();
}

const CONDITIONS = {
  any: "Whenever a task ends",
  "on-failure": "When a task fails",
  none: "Never",
};

function restartRows(policy: NonNullable<TaskSpec["RestartPolicy"]>): readonly Row[] {
  const { Condition, Delay, MaxAttempts, Window } = { ...DEFAULTS.restart, ...policy };
  if (Condition === "none") return row("Restart", CONDITIONS.none);
  const within = Window ? ` within ${durationText(Window)}` : "";
  return [
    row("Restart", CONDITIONS[Condition]),
    row("Delay", durationText(Delay) || "None"),
    row("Attempts", MaxAttempts ? `${MaxAttempts}${within}` : "No limit"),
  ].flat();
}

const ON_FAILURE = { pause: "Pause", continue: "Go on", rollback: "Roll back" };
const ORDERS = { "stop-first": "Old task stops first", "start-first": "New task starts first" };

function updateRows(spec: ServiceSpec, field: "UpdateConfig" | "RollbackConfig"): readonly Row[] {
  // A job's tasks are not updated, so the defaults would mislead.
  if ((spec.Mode?.ReplicatedJob ?? spec.Mode?.GlobalJob) !== undefined) return [];
  const rules = { ...DEFAULTS.update, ...(spec[field] ?? DEFAULTS.service[field]) };
  const { Parallelism, Delay, FailureAction, Monitor, MaxFailureRatio } = rules;
  const isJoint = field === "UpdateConfig" && mayStartJointly(spec);
  return [
    row("Tasks at a time", isJoint ? `Up to ${MAX_JOINT_STARTS}` : Parallelism || "All"),
    row("Order", ORDERS[orderOf(spec, field)]),
    row("Delay", durationText(Delay)),
    row("Watched for", durationText(Monitor || DEFAULTS.update.Monitor)),
    row("On failure", ON_FAILURE[FailureAction]),
    row(
      "Failures allowed",
      MaxFailureRatio && `${Number((100 * MaxFailureRatio).toPrecision(4))}%`,
    ),
  ].flat();
}
