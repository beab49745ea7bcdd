/**
 * Validates a ServiceSpec without the cluster's state. Keeps Swarm's messages, because clients
 * match on them.
 */

import { stackOrRunsStack } from "../../shared/domain/labels/run-label.ts";
import type { Label } from "../../shared/domain/labels/service-labels.ts";
import { withFollowingEntries } from "../../shared/domain/network/limited-ports.ts";
import {
  DEFAULTS,
  type EndpointSpec,
  type NetworkAttachmentConfig,
  type ResourceRequirements,
  SERVICE_SPEC,
  type ServiceMode,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../shared/domain/spec.ts";
import { parseConstraints } from "../../shared/domain/specs/constraint.ts";
import { countActions, expandSpec } from "../../shared/domain/specs/expand-spec.ts";
import { TemplateError } from "../../shared/domain/specs/template.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { fromSharedHomeLabel } from "../../shared/domain/volumes/shared-home.ts";
import { checkLabels, conform, refuse, refusePart, show } from "../../shared/util/document.ts";
import { checkContainer } from "./container-rules.ts";
import { checkServiceLabels } from "./label-rules.ts";
import { checkDnsName } from "./name-rules.ts";
import { respellLabels } from "./respell-labels.ts";

const MIN_NANO_CPUS = 1_000_000;
const MIN_MEMORY = 4 * 1024 * 1024;
/** Catches typing errors. */
export const MAX_TASKS = 1_000_000;

/** Limits the leader's and the agents' work. */
export const MAX_ACTIONS = 1_000;
/** The check of mounts compares each with the service's others. */
export const MAX_MOUNTS = 500;

export const MAX_ALIAS = 253;
const ALIAS = /^[a-zA-Z0-9_](?:[a-zA-Z0-9_.-]*[a-zA-Z0-9_])?$/;

/**
 * @param stored the spec that an update replaces. A rule that is newer than a release accepts what
 * it has already, or a service of that release could not be changed any more.
 */
export function parseServiceSpec(
  document: unknown,
  labels: readonly Label[],
  stored: ServiceSpec = {},
): ServiceSpec {
  const typed = fromSharedHomeLabel(conform(document, SERVICE_SPEC, ""));
  checkDnsName(typed.Name, stackOrRunsStack(typed) ?? stackOrRunsStack(stored));
  checkLabels(typed.Labels, "Labels");
  const spec = withFollowingEntries(respellLabels(typed, labels, stored), stored);
  checkServiceLabels(spec, labels, stored);
  checkMountCount(spec, stored);
  checkTask(spec.TaskTemplate);
  checkSwap(spec.TaskTemplate?.Resources ?? {}, stored.TaskTemplate?.Resources ?? {});
  checkMode(spec);
  checkUpdate(spec.UpdateConfig, "update", "UpdateConfig");
  checkUpdate(spec.RollbackConfig, "rollback", "RollbackConfig");
  checkEndpoint(spec.EndpointSpec);
  checkNetworks(spec.Networks ?? [], "Networks");
  checkActions(spec, stored);
  checkTemplates(spec);
  return spec;
}

function checkMountCount(spec: ServiceSpec, stored: ServiceSpec): void {
  const { length } = mountsOf(spec);
  const most = Math.max(MAX_MOUNTS, mountsOf(stored).length);
  if (length > most)
    refuse("TaskTemplate.ContainerSpec.Mounts", `${length} mounts: expected at most ${most}`);
}

function checkActions(spec: ServiceSpec, stored: ServiceSpec): void {
  const actions = countActions(spec);
  if (actions <= MAX_ACTIONS) return;
  const most = Math.max(MAX_ACTIONS, countActions(stored));
  if (actions <= most) return;
  refuse("TaskTemplate.ContainerSpec", `${actions} template actions: expected at most ${most}`);
}

/** Expands templates for a sample task, so that errors show here and not on a node. */
function checkTemplates(spec: ServiceSpec): void {
  try {
    expandSpec(spec, {
      service: { id: "serviceid", name: spec.Name ?? "", labels: spec.Labels ?? {} },
      node: { id: "nodeid", hostname: "hostname", os: "linux", architecture: "x86_64" },
      task: { id: "taskid", slot: 1 },
    });
  } catch (error) {
    if (!(error instanceof TemplateError)) throw error;
    refusePart("TaskTemplate", error.field, error.message);
  }
}

function checkTask(task: TaskSpec | undefined): void {
  if (task === undefined) refuse("TaskTemplate", "TaskSpec: missing runtime");
  if (task.PluginSpec !== undefined || task.Runtime === "plugin") {
    refuse("TaskTemplate.PluginSpec", "plugin services are not supported", "UNIMPLEMENTED");
  }
  if (task.NetworkAttachmentSpec !== undefined || task.Runtime === "attachment") {
    refuse("TaskTemplate.NetworkAttachmentSpec", "expected a ContainerSpec", "UNIMPLEMENTED");
  }
  if (task.ContainerSpec === undefined) refuse("TaskTemplate", "TaskSpec: missing runtime");
  checkContainer(task.ContainerSpec);
  checkResources(task.Resources);
  const restart = task.RestartPolicy;
  notNegative("restart-delay", restart?.Delay);
  notNegative("restart-window", restart?.Window);
  const constraints = parseConstraints(task.Placement?.Constraints ?? []);
  if (constraints.kind === "invalid") {
    refuse(
      "TaskTemplate.Placement.Constraints",
      `${show(constraints.expression)}: ${constraints.reason}`,
    );
  }
  for (const [i, preference] of (task.Placement?.Preferences ?? []).entries()) {
    if ((preference.Spread?.SpreadDescriptor ?? "") === "") {
      refuse(`TaskTemplate.Placement.Preferences[${i}]`, "expected Spread.SpreadDescriptor");
    }
  }
  checkNetworks(task.Networks ?? [], "TaskTemplate.Networks");
}

/** In nanoseconds. */
function notNegative(name: string, duration = 0): void {
  if (duration < 0) refuse("TaskSpec", `${name} cannot be negative: ${duration}ns`);
}

function checkResources(resources: ResourceRequirements | undefined): void {
  for (const side of ["Limits", "Reservations"] as const) {
    const { NanoCPUs: cpus = 0, MemoryBytes: memory = 0 } = resources?.[side] ?? {};
    if (cpus !== 0 && cpus < MIN_NANO_CPUS) {
      const message = `invalid cpu value ${cpus / 1e9}: Must be at least ${MIN_NANO_CPUS / 1e9}`;
      refusePart(side, "NanoCPUs", message);
    }
    if (memory !== 0 && memory < MIN_MEMORY) {
      refusePart(side, "MemoryBytes", `invalid memory value ${memory}: Must be at least 4MiB`);
    }
  }
  if ((resources?.Limits?.Pids ?? 0) < 0) {
    refuse("Limits", `invalid pids value ${resources?.Limits?.Pids}: Must be at least 0`);
  }
  checkGeneric(resources);
}

function checkSwap(wanted: ResourceRequirements, stored: ResourceRequirements): void {
  const { SwapBytes: swap, MemorySwappiness: swappiness = -1 } = wanted;
  const hasLimit = ({ Limits }: ResourceRequirements): boolean => (Limits?.MemoryBytes ?? 0) > 0;
  if (swap !== undefined && swap !== stored.SwapBytes) {
    if (swap < -1) refuse("Resources.SwapBytes", `${swap}: expected bytes, or -1 for no limit`);
    if (!hasLimit(wanted)) {
      refuse("Resources.SwapBytes", `${swap}: memory swap provided, but no memory-limit was set`);
    }
  }
  if (swappiness !== stored.MemorySwappiness && (swappiness < -1 || swappiness > 100)) {
    refuse("Resources.MemorySwappiness", `${swappiness}: expected 0 to 100, or -1 for the default`);
  }
}

/** A resource is requested by count, as single named ones, or both. */
function checkGeneric(resources: ResourceRequirements | undefined): void {
  const asked = new Set<string>();
  for (const [i, item] of (resources?.Reservations?.GenericResources ?? []).entries()) {
    const at = `Reservations.GenericResources[${i}]`;
    const { NamedResourceSpec: named, DiscreteResourceSpec: discrete } = item;
    const kind = named?.Kind ?? discrete?.Kind ?? "";
    if (kind === "") refuse(at, "expected a Kind in NamedResourceSpec or DiscreteResourceSpec");
    if (named === undefined && (discrete?.Value ?? 0) < 1) {
      refuse(at, `${kind}: expected a Value of at least 1`);
    }
    const what = named === undefined ? kind : `${kind}=${named.Value ?? ""}`;
    if (asked.has(what)) refuse(at, `duplicate kind ${show(what)}`);
    asked.add(what);
  }
}

function checkMode(spec: ServiceSpec): void {
  const modes = modesOf(spec.Mode ?? {});
  if (modes.length > 1) refuse("Mode", `must specify only one service mode: ${modes.join(", ")}`);
  const job = modes[0] === "ReplicatedJob" || modes[0] === "GlobalJob";
  if (job && spec.UpdateConfig !== undefined) {
    refuse("UpdateConfig", "update config is not allowed for jobs");
  }
  if (job && spec.RollbackConfig !== undefined) {
    refuse("RollbackConfig", "rollback config is not allowed for jobs");
  }
  checkCount("Mode.Replicated.Replicas", spec.Mode?.Replicated?.Replicas);
  checkCount("Mode.ReplicatedJob.MaxConcurrent", spec.Mode?.ReplicatedJob?.MaxConcurrent);
  checkCount("Mode.ReplicatedJob.TotalCompletions", spec.Mode?.ReplicatedJob?.TotalCompletions);
  const perNode = spec.TaskTemplate?.Placement?.MaxReplicas ?? 0;
  if (perNode > 0 && (modes[0] === "Global" || modes[0] === "GlobalJob")) {
    refuse(
      "TaskTemplate.Placement.MaxReplicas",
      "replicas-max-per-node can only be used with replicated or replicated-job mode",
    );
  }
}

function checkCount(field: string, count: number | undefined): void {
  if ((count ?? 0) > MAX_TASKS) refuse(field, `${count}: expected at most ${MAX_TASKS}`);
}

function modesOf(mode: ServiceMode): readonly (keyof ServiceMode)[] {
  const all = ["Replicated", "Global", "ReplicatedJob", "GlobalJob"] as const;
  return all.filter((name) => mode[name] !== undefined);
}

function checkUpdate(
  config: UpdateConfig | undefined,
  word: "update" | "rollback",
  field: string,
): void {
  if (config === undefined) return;
  notNegative(`${word}-delay`, config.Delay);
  notNegative(`${word}-monitor`, config.Monitor);
  const ratio = config.MaxFailureRatio ?? DEFAULTS.update.MaxFailureRatio;
  if (ratio < 0) refuse("TaskSpec", `${word}-maxfailureratio cannot be less than 0: ${ratio}`);
  if (ratio > 1) refuse("TaskSpec", `${word}-maxfailureratio cannot be bigger than 1: ${ratio}`);
  if (word === "rollback" && config.FailureAction === "rollback") {
    refuse(`${field}.FailureAction`, "rollback: expected pause or continue");
  }
}

function checkEndpoint(endpoint: EndpointSpec | undefined): void {
  const published = new Set<string>();
  for (const [i, port] of (endpoint?.Ports ?? []).entries()) {
    const at = `EndpointSpec.Ports[${i}]`;
    const target = port.TargetPort ?? 0;
    if (target < 1 || target > 65535) {
      refuse(`${at}.TargetPort`, `${target}: invalid target port, expected 1 to 65535`);
    }
    const number = port.PublishedPort ?? 0;
    if (number > 65535) refuse(`${at}.PublishedPort`, `${number}: expected at most 65535`);
    const mode = port.PublishMode ?? DEFAULTS.port.PublishMode;
    if (endpoint?.Mode === "dnsrr" && mode === "ingress") {
      refuse("EndpointSpec", "port published with ingress mode can't be used with dnsrr mode");
    }
    if (number === 0) continue;
    const key = `${number}/${port.Protocol ?? DEFAULTS.port.Protocol}`;
    if (published.has(key)) {
      refuse("EndpointSpec", `duplicate published ports provided: ${key}`);
    }
    published.add(key);
  }
}

function checkNetworks(networks: readonly NetworkAttachmentConfig[], field: string): void {
  for (const [i, network] of networks.entries()) {
    if ((network.Target ?? "") === "") {
      refuse(`${field}[${i}].Target`, "expected a network's name or id");
    }
    for (const [j, alias] of (network.Aliases ?? []).entries()) {
      // Labels with dots between them.
      if (alias.length > MAX_ALIAS || !ALIAS.test(alias)) {
        refuse(`${field}[${i}].Aliases[${j}]`, `${show(alias)}: expected a host name`);
      }
    }
  }
}
