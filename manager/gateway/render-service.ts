/** Renders a service, with all fields that Go's encoder always writes. */

import type { Port, Service, UpdateStatus } from "../../shared/domain/objects.ts";
import {
  DEFAULTS,
  type EndpointSpec,
  type ServiceSpec,
  type TaskSpec,
  type UpdateConfig,
} from "../../shared/domain/spec.ts";
import { stoppedText } from "../../shared/domain/specs/stopped.ts";
import { defaultOrderOf } from "../../shared/domain/specs/update-order.ts";
import { toSharedHomeLabel } from "../../shared/domain/volumes/shared-home.ts";
import { shownSpec } from "../../shared/features/autoscale/count.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";
import { renderMeta, timestamp } from "../api/json.ts";
import { describeSchedule } from "../features/cron/render-schedule.ts";
import { restartRulesOf } from "../orchestrator/policy.ts";

export interface ServiceStatus {
  readonly RunningTasks: number;
  readonly DesiredTasks: number;
  readonly CompletedTasks: number;
}

export function renderService(
  service: Service,
  options: { readonly insertDefaults: boolean; readonly status?: ServiceStatus },
): object {
  const spec = (stored: ServiceSpec): object => {
    const shown = shownSpec(service, stored);
    return renderServiceSpec(options.insertDefaults ? withDefaults(shown) : shown);
  };
  return {
    ID: service.id,
    ...renderMeta(service.meta),
    Spec: spec(service.spec),
    ...(service.previousSpec !== undefined && { PreviousSpec: spec(service.previousSpec) }),
    Endpoint: renderEndpoint(service),
    ...renderProgress(service),
    ...(options.status !== undefined && { ServiceStatus: options.status }),
    ...renderJob(service),
  };
}

export function renderServiceSpec(stored: ServiceSpec): object {
  const spec = toSharedHomeLabel(stored);
  return {
    ...spec,
    Name: spec.Name ?? "",
    Labels: spec.Labels ?? {},
    TaskTemplate: renderTaskSpec(spec.TaskTemplate ?? {}),
    Mode: renderMode(spec.Mode),
    ...(spec.UpdateConfig !== undefined && { UpdateConfig: renderUpdate(spec, spec.UpdateConfig) }),
    ...(spec.RollbackConfig !== undefined && {
      RollbackConfig: renderUpdate(spec, spec.RollbackConfig),
    }),
    ...(spec.EndpointSpec !== undefined && {
      EndpointSpec: renderEndpointSpec(spec.EndpointSpec),
    }),
  };
}

/** Clients expect ContainerSpec to exist. */
export function renderTaskSpec(task: TaskSpec): object {
  // Clients see the labels from which managers write this field.
  const { FromLabels: _, ...container } = task.ContainerSpec ?? {};
  return {
    ...task,
    ContainerSpec: { Image: "", Isolation: "default", ...container },
    ...(task.Placement !== undefined && { Placement: task.Placement }),
    ForceUpdate: task.ForceUpdate ?? 0,
    Runtime: task.Runtime ?? DEFAULTS.task.Runtime,
  };
}

function renderMode(mode: ServiceSpec["Mode"]): object {
  if (mode?.Global !== undefined) return { Global: {} };
  if (mode?.GlobalJob !== undefined) return { GlobalJob: {} };
  if (mode?.ReplicatedJob !== undefined) {
    const concurrent = mode.ReplicatedJob.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent;
    const total = mode.ReplicatedJob.TotalCompletions ?? concurrent;
    return { ReplicatedJob: { MaxConcurrent: concurrent, TotalCompletions: total } };
  }
  return { Replicated: { Replicas: mode?.Replicated?.Replicas ?? DEFAULTS.replicated.Replicas } };
}

/** A site's default order follows from its mounts. A client that sent it back would pin it. */
function renderUpdate(spec: ServiceSpec, config: UpdateConfig): UpdateConfig {
  return {
    ...config,
    Parallelism: config.Parallelism ?? DEFAULTS.update.Parallelism,
    FailureAction: config.FailureAction ?? DEFAULTS.update.FailureAction,
    MaxFailureRatio: config.MaxFailureRatio ?? DEFAULTS.update.MaxFailureRatio,
    ...(!hasRoutes(spec) && { Order: config.Order ?? DEFAULTS.update.Order }),
  };
}

/** Go's encoder writes these defaults. */
function renderEndpointSpec(spec: EndpointSpec): object {
  const ports = spec.Ports?.map((port) => ({ ...DEFAULTS.port, ...port }));
  return {
    ...spec,
    Mode: spec.Mode ?? DEFAULTS.endpoint.Mode,
    ...(ports !== undefined && { Ports: ports }),
  };
}

export function renderPort(port: Port): object {
  return {
    ...(port.name !== "" && { Name: port.name }),
    Protocol: port.protocol,
    TargetPort: port.targetPort,
    ...(port.publishedPort !== 0 && { PublishedPort: port.publishedPort }),
    PublishMode: port.publishMode,
  };
}

/** As in Swarm, others have an empty endpoint. */
function renderEndpoint({ endpoint, spec }: Service): object {
  if (endpoint === undefined) return { Spec: {} };
  const isGiven = endpoint.ports.length > 0 || endpoint.virtualIps.length > 0;
  // An endpoint has no copy of many ports.
  const { Ports } = spec.EndpointSpec ?? {};
  const given = { ...(Ports !== undefined && { Ports }), ...endpoint.spec };
  return {
    Spec: spec.EndpointSpec === undefined || !isGiven ? {} : renderEndpointSpec(given),
    ...(endpoint.ports.length > 0 && { Ports: endpoint.ports.map(renderPort) }),
    ...(endpoint.virtualIps.length > 0 && {
      VirtualIPs: endpoint.virtualIps.map((vip) => ({ NetworkID: vip.networkId, Addr: vip.addr })),
    }),
  };
}

/** The docker CLI needs it also before the first run. */
function renderJob({ schedule, jobIteration, jobLastExecutionMs }: Service): object {
  if (schedule === undefined && jobIteration === undefined) return {};
  const status = {
    JobIteration: { Index: jobIteration ?? 0 },
    LastExecution: timestamp(jobLastExecutionMs),
  };
  return { JobStatus: status };
}

/** Clients wait for a new service until it runs. For a scheduled job that could be a day. */
function renderProgress({
  spec,
  schedule,
  updateStatus,
  stoppedMs,
  hasUncheckedVolumes,
}: Service): object {
  if (stoppedMs !== undefined) {
    const UpdateStatus = { State: "completed", Message: stoppedText(spec.Name) };
    return {
      SkepStoppedAt: timestamp(stoppedMs),
      ...(hasUncheckedVolumes && { SkepUncheckedVolumes: true }),
      UpdateStatus,
    };
  }
  if (schedule !== undefined) {
    return { UpdateStatus: { State: "completed", Message: describeSchedule(schedule, spec) } };
  }
  return updateStatus === undefined ? {} : { UpdateStatus: renderUpdateStatus(updateStatus) };
}

function renderUpdateStatus(status: UpdateStatus): object {
  return {
    State: status.state,
    StartedAt: timestamp(status.startedMs),
    ...(status.completedMs !== undefined && { CompletedAt: timestamp(status.completedMs) }),
    Message: status.message,
    ...(status.reason && { SkepReason: status.reason }),
    ...(status.requests && { SkepRequests: status.requests }),
  };
}

/** For `?insertDefaults=true`. */
export function withDefaults(spec: ServiceSpec): ServiceSpec {
  const task = spec.TaskTemplate ?? {};
  const job = spec.Mode?.ReplicatedJob !== undefined || spec.Mode?.GlobalJob !== undefined;
  const update = {
    ...DEFAULTS.update,
    ...DEFAULTS.service.UpdateConfig,
    Order: defaultOrderOf(spec),
  };
  return {
    ...spec,
    TaskTemplate: {
      ...task,
      ContainerSpec: { ...DEFAULTS.container, DNSConfig: {}, ...task.ContainerSpec },
      Resources: { Limits: {}, Reservations: {}, ...task.Resources },
      RestartPolicy: {
        ...DEFAULTS.restart,
        MaxAttempts: restartRulesOf(spec).maxAttempts,
        ...task.RestartPolicy,
      },
      Placement: { ...task.Placement },
    },
    // They would make a job's next update invalid.
    ...(!job && {
      UpdateConfig: { ...update, ...spec.UpdateConfig },
      RollbackConfig: { ...update, ...spec.RollbackConfig },
    }),
    EndpointSpec: { ...DEFAULTS.endpoint, ...spec.EndpointSpec },
  };
}
