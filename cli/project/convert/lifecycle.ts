/** Converts how many tasks a service has, where they run, and when they start and restart. */

import { LABELS } from "../../../shared/domain/gen/labels.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { StartCondition } from "../../../shared/domain/labels/start-condition.ts";
import {
  DEFAULT_START_TIMEOUT_MS,
  START_TIMEOUT_LABEL,
} from "../../../shared/domain/labels/start-timeout.ts";
import { ownerOfStep } from "../../../shared/domain/labels/step-label.ts";
import {
  DEFAULTS,
  type Labels,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../../shared/domain/spec.ts";
import {
  maxJointStarts,
  PARALLELISM_LABEL,
  suitsJointStart,
} from "../../../shared/domain/specs/joint-start.ts";
import { rangeOf } from "../../../shared/domain/specs/replica-range.ts";
import type { Changes, Dependency, Project, Service } from "../read/model.ts";
import { defined, nanoseconds, type Part, type ServiceScope, someOf } from "./scope.ts";

type RestartPolicy = NonNullable<TaskSpec["RestartPolicy"]>;
type Placement = NonNullable<TaskSpec["Placement"]>;

/** A command waits as long as a new task may take. */
export const DEFAULT_TIMEOUT_MS: number = DEFAULT_START_TIMEOUT_MS;

const CONDITIONS: Readonly<Record<string, StartCondition>> = {
  service_started: "started",
  service_healthy: "healthy",
  service_completed_successfully: "completed",
};

/** Compose takes these in `restart_policy` too. */
const RESTART_WORDS: Readonly<Record<string, string>> = {
  no: "none",
  always: "any",
  "unless-stopped": "any",
};

/** The names that kernels report for the architecture of an image's platform. */
const MACHINES: Readonly<Record<string, RegExp>> = {
  amd64: /^(?:x86_64|amd64)$/,
  x86_64: /^(?:x86_64|amd64)$/,
  arm64: /^(?:aarch64|arm64)$/,
  aarch64: /^(?:aarch64|arm64)$/,
  arm: /^arm(?:v\d+l)?$/,
  386: /^i?[36]86$/,
};

export function lifecycleOf(scope: ServiceScope): Part {
  const { deploy } = scope.service;
  const service = defined<ServiceSpec>({
    Mode: modeOf(scope),
    UpdateConfig: changesOf(deploy?.update_config),
    RollbackConfig: changesOf(deploy?.rollback_config),
  });
  const task = defined<TaskSpec>({
    RestartPolicy: restartOf(scope),
    Placement: placementOf(scope),
  });
  return { service, task, labels: { ...startTimeoutOf(scope), ...orderOf(scope) } };
}

/** True if the file lets the service have two tasks at once. */
export function hasSeveralTasks({ deploy, scale }: Service): boolean {
  return deploy?.mode?.startsWith("global") === true || (deploy?.replicas ?? scale ?? 1) > 1;
}

function modeOf({ service, say }: ServiceScope): ServiceSpec["Mode"] {
  const mode = service.deploy?.mode ?? "replicated";
  const count = service.deploy?.replicas ?? service.scale;
  if (mode === "replicated") return { Replicated: count === undefined ? {} : { Replicas: count } };
  if (mode === "replicated-job") {
    const counts = count === undefined ? {} : { MaxConcurrent: count, TotalCompletions: count };
    return { ReplicatedJob: counts };
  }
  if (mode !== "global" && mode !== "global-job") {
    const expected = "expected replicated, global, replicated-job or global-job";
    say("refused", ["deploy", "mode"], `${mode}: ${expected}`);
  } else if (count !== undefined) {
    say("refused", ["deploy", "replicas"], `${count}: a ${mode} service has a task on each node`);
  }
  return mode === "global-job" ? { GlobalJob: {} } : { Global: {} };
}

function changesOf(changes: Changes | undefined): UpdateConfig | undefined {
  if (changes === undefined || Object.keys(changes).length === 0) return undefined;
  return defined<UpdateConfig>({
    Parallelism: changes.parallelism ?? 1,
    Delay: nanoseconds(changes.delay),
    FailureAction: changes.failure_action as UpdateConfig["FailureAction"],
    Monitor: nanoseconds(changes.monitor),
    MaxFailureRatio: changes.max_failure_ratio,
    Order: changes.order as UpdateConfig["Order"],
  });
}

/** Only a service that can gain from it gets the label. */
export function withOpenParallelism({ service }: ServiceScope, spec: ServiceSpec): ServiceSpec {
  if (service.deploy?.update_config?.parallelism !== undefined || !suitsJointStart(spec))
    return spec;
  const mayHaveSeveral =
    maxJointStarts(rangeOf(spec)?.max ?? spec.Mode?.Replicated?.Replicas ?? 1) > 1;
  return mayHaveSeveral
    ? { ...spec, Labels: { [PARALLELISM_LABEL]: "auto", ...spec.Labels } }
    : spec;
}

function restartOf(scope: ServiceScope): RestartPolicy | undefined {
  const { service, say } = scope;
  const policy = service.deploy?.restart_policy;
  if (policy !== undefined) {
    return defined<RestartPolicy>({
      Condition: (RESTART_WORDS[policy.condition ?? ""] ??
        policy.condition) as RestartPolicy["Condition"],
      Delay: nanoseconds(policy.delay),
      MaxAttempts: policy.max_attempts,
      Window: nanoseconds(policy.window),
    });
  }
  if (service.restart === undefined) return defaultRestartOf(scope);
  const [, word, attempts] =
    /^(no|always|unless-stopped|on-failure)(?::(\d+))?$/.exec(service.restart) ?? [];
  if (word === "no") return { Condition: "none" };
  if (word === "on-failure") {
    return { Condition: word, ...(attempts !== undefined && { MaxAttempts: Number(attempts) }) };
  }
  if (word === undefined) {
    const expected = "expected no, always, unless-stopped or on-failure[:ATTEMPTS]";
    say("lost", ["restart"], `${service.restart}: ${expected}`);
  }
  return undefined;
}

/**
 * As under Compose, a command that exits with 0 has ended. A job needs no policy for that. An
 * existing service keeps its policy, because its program may rely on a restart after each exit.
 */
function defaultRestartOf({
  project,
  name,
  service,
  stored,
  say,
}: ServiceScope): RestartPolicy | undefined {
  const kept = stored?.TaskTemplate?.RestartPolicy;
  const { Condition = DEFAULTS.restart.Condition, MaxAttempts = 0 } = kept ?? {};
  // A task that always restarts would never complete.
  if (isAwaited(project, name) && Condition === "any") return { Condition: "on-failure" };
  if (stored === undefined) {
    return service.deploy?.mode?.endsWith("-job") ? undefined : { Condition: "on-failure" };
  }
  if (Condition === "none" || MaxAttempts > 0) {
    const policy = Condition === "none" ? "no" : `${Condition}:${MaxAttempts}`;
    say("notice", [], `the service keeps \`restart: ${policy}\` until its file names a policy`);
  }
  return kept;
}

export function isAwaited({ services = {} }: Pick<Project, "services">, name: string): boolean {
  return Object.values(services).some(
    ({ depends_on }) => conditionOf(depends_on?.[name] ?? {}) === "completed",
  );
}

export function conditionOf({ condition = "" }: Dependency): StartCondition {
  return CONDITIONS[condition] ?? "started";
}

function orderOf({ project, service, say }: ServiceScope): Labels {
  const awaited = Object.entries(service.depends_on ?? {}).filter(
    ([name]) => project.services?.[name] !== undefined,
  );
  for (const [name, { required }] of awaited) {
    if (required !== false) continue;
    say(
      "notice",
      ["depends_on", name, "required"],
      `the service waits for ${name} even if that fails`,
    );
  }
  if (awaited.length === 0) return {};
  const after = awaited.map(([name, dependency]) => `${name}:${conditionOf(dependency)}`);
  return { [LABELS.after.name]: after.join(","), [LABELS.afterUpdates.name]: "on" };
}

/**
 * A short `--timeout` ends only the command's wait. In the spec, it would later stop a task that is
 * slow after a rollback or a crash. But a service that goes back by itself does so only when its
 * task is stopped, so it has the short time until its next deploy.
 */
function startTimeoutOf({ project, name, service, startTimeoutMs, stored }: ServiceScope): Labels {
  const label = START_TIMEOUT_LABEL.name;
  const text = stored?.Labels?.[label];
  const kept = text === undefined ? {} : { [label]: text };
  // Another label would run a step again, and stop its service for that.
  if (stored !== undefined && ownerOfStep(stored)) return kept;
  const keptMs = stored && labelOf(stored, START_TIMEOUT_LABEL);
  // The same command must find an unchanged project unchanged, however the label spells its time.
  if (stored !== undefined && keptMs === startTimeoutMs) return kept;
  const goesBack = service.deploy?.update_config?.failure_action === "rollback";
  const takesShort = goesBack && (keptMs ?? 0) <= DEFAULT_START_TIMEOUT_MS;
  const isStored = takesShort || (startTimeoutMs ?? 0) >= DEFAULT_START_TIMEOUT_MS;
  const givenMs = isStored ? startTimeoutMs : undefined;
  if (stored !== undefined && givenMs === undefined) {
    // Another label would run a job again, too.
    const isJob = service.deploy?.mode?.endsWith("-job") || isAwaited(project, name);
    if (isJob || (keptMs ?? 0) >= DEFAULT_START_TIMEOUT_MS) return kept;
  }
  const seconds = Math.ceil((givenMs ?? DEFAULT_START_TIMEOUT_MS) / 1_000);
  return { [label]: seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s` };
}

/** Names the services to which the file gives no time to start. */
export function untimedServices(project: Project): readonly string[] {
  return Object.entries(project.services ?? {})
    .filter(([, one]) => !(START_TIMEOUT_LABEL.name in { ...one.labels, ...one.deploy?.labels }))
    .map(([name]) => `${project.name}_${name}`);
}

function placementOf(scope: ServiceScope): Placement | undefined {
  const {
    constraints = [],
    preferences,
    max_replicas_per_node,
  } = scope.service.deploy?.placement ?? {};
  return defined<Placement>({
    Constraints: someOf([...constraints, ...platformConstraints(scope)]),
    Preferences: someOf(
      preferences?.map(({ spread = "" }) => ({ Spread: { SpreadDescriptor: spread } })),
    ),
    MaxReplicas: max_replicas_per_node,
  });
}

function platformConstraints({
  service: { platform },
  cluster,
  say,
}: ServiceScope): readonly string[] {
  if (platform === undefined || cluster.nodes === undefined) return [];
  const architecture = platform.replace(/^linux\/?/, "").split("/")[0] ?? "";
  if (architecture === "") return [];
  const node = cluster.nodes.find(
    (one) => MACHINES[architecture]?.test(one.architecture) ?? one.architecture === architecture,
  );
  if (node !== undefined) return [`node.platform.arch == ${node.architecture}`];
  const why = "no node has this architecture, and nodes emulate none";
  say("lost", ["platform"], `${platform}: ${why}. Remove the line, or add such a node`);
  return [];
}
