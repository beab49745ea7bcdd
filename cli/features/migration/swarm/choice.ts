/** Decides whether a service may run in both clusters at once, and what gap its users will see. */

import { DEFAULTS } from "../../../../shared/domain/spec.ts";
import { targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { NS_PER_MS } from "../../../../shared/util/time-units.ts";
import {
  isEngineSocket,
  isJob,
  liveTasksOf,
  mountsOf,
  networksOf,
  type SwarmService,
  type SwarmSnapshot,
} from "./snapshot.ts";

/**
 * - `overlap`: the service starts in Skep, and stops in the Swarm when it is healthy.
 * - `restart`: it stops in the Swarm, and then starts in Skep on the same nodes.
 * - `idle`: no task runs, as with 0 replicas or a job that has ended.
 */
export type Way = "overlap" | "restart" | "idle";

export interface Choice {
  readonly service: SwarmService;
  readonly way: Way;
  /** Phrases for people, such as "has the volume shop_data". */
  readonly reasons: readonly string[];
  /** An estimate. `atMostMs` holds if the task ignores its stop signal until it is killed. */
  readonly gap: { readonly expectedMs: number; readonly atMostMs: number };
}

const NO_GAP = { expectedMs: 0, atMostMs: 0 };
/** For both clusters to notice a change, and for the engine to make the container. */
const HANDOVER_MS = 5000;
/** The engine's defaults. */
const HEALTH_INTERVAL_MS = 30_000;

export function chooseWay(swarm: SwarmSnapshot, service: SwarmService): Choice {
  const data = dataOf(swarm, service);
  const { Mode, UpdateConfig } = service.Spec;
  const replicas = Mode?.Replicated?.Replicas;
  const idle = whyIdle(swarm, service);
  if (idle !== undefined) return { service, way: "idle", reasons: [idle], gap: NO_GAP };
  const isSeveral = (replicas ?? 0) > 1;
  const reasons = [...data, ...exclusiveNeedsOf(swarm, service)];
  if (isJob(service)) reasons.unshift("is a job that still runs");
  else if (!isSeveral && UpdateConfig?.Order !== "start-first") {
    reasons.push(`has one ${Mode?.Global ? "task on each node" : "replica"} and no start-first`);
  }
  if (reasons.length > 0) return { service, way: "restart", reasons, gap: gapOf(swarm, service) };
  const reason = `has no data, and ${isSeveral ? `${replicas} replicas` : "start-first"}`;
  return { service, way: "overlap", reasons: [reason], gap: NO_GAP };
}

/** Returns undefined if a task of the service runs, or should run. */
export function whyIdle(swarm: SwarmSnapshot, service: SwarmService): string | undefined {
  if (liveTasksOf(swarm, service).length > 0) return undefined;
  if (isJob(service)) return "is a job that has ended";
  const { Mode, TaskTemplate } = service.Spec;
  const replicas = Mode?.Replicated?.Replicas;
  if (replicas === 0) return "has 0 replicas";
  const tasks = swarm.tasks.filter(({ ServiceID }) => ServiceID === service.ID);
  const completed = tasks.filter(({ Status }) => Status.State === "complete");
  const places = new Set(completed.map(({ Slot, NodeID }) => Slot || NodeID));
  const restarts = (TaskTemplate?.RestartPolicy?.Condition ?? DEFAULTS.restart.Condition) === "any";
  if (!restarts && places.size >= (replicas ?? 1)) return "has run to its end";
  return Mode?.Global && service.ServiceStatus?.DesiredTasks === 0 ? "fits no node" : undefined;
}

/** The paths at which the engine makes an anonymous volume. Undefined if the image is unknown. */
export function anonymousPathsOf(
  swarm: SwarmSnapshot,
  service: SwarmService,
): readonly string[] | undefined {
  const ofImage = swarm.images[service.ID]?.volumes;
  if (ofImage === undefined) return undefined;
  const mounts = mountsOf(service);
  const covered = new Set(mounts.map(targetOf));
  const unnamed = mounts.filter(({ Type, Source }) => Type === "volume" && !Source);
  return [
    ...unnamed.map(targetOf),
    ...ofImage.map((Target) => targetOf({ Target })).filter((path) => !covered.has(path)),
  ];
}

function dataOf(swarm: SwarmSnapshot, service: SwarmService): readonly string[] {
  const mounted = mountsOf(service).flatMap(({ Type = "bind", Source = "", ReadOnly }) => {
    if (Type === "bind") return ReadOnly || isEngineSocket(Source) ? [] : `may write to ${Source}`;
    return (Type === "volume" || Type === "cluster") && Source ? `has the volume ${Source}` : [];
  });
  const anonymous = anonymousPathsOf(swarm, service)?.map(
    (path) => `has an anonymous volume at ${path}`,
  );
  const unknown = "may have anonymous volumes (its image was not seen on its nodes)";
  return [...mounted, ...(anonymous ?? [unknown])];
}

/** What two tasks on one node can't both have. */
function exclusiveNeedsOf(swarm: SwarmSnapshot, service: SwarmService): readonly string[] {
  const { EndpointSpec, TaskTemplate } = service.Spec;
  const ports = (EndpointSpec?.Ports ?? []).filter(({ PublishMode }) => PublishMode === "host");
  const ownNetworks = networksOf(swarm, service).filter(
    ({ Driver, Name }) => Driver !== "overlay" && Name !== "bridge",
  );
  const hasDevices = !!TaskTemplate?.Resources?.Reservations?.GenericResources?.length;
  return [
    ...ports.map((port) => `publishes port ${port.PublishedPort || port.TargetPort} in host mode`),
    ...ownNetworks.map(({ Name }) => `is on the nodes' network ${Name}`),
    ...(hasDevices ? ["reserves devices"] : []),
  ];
}

/** A task with a health check gets no request before its first check has passed. */
function gapOf(swarm: SwarmSnapshot, service: SwarmService): Choice["gap"] {
  const container = service.Spec.TaskTemplate?.ContainerSpec;
  const ofImage = swarm.images[service.ID]?.healthcheck;
  const [test] = container?.Healthcheck?.Test ?? ofImage?.Test ?? [];
  const interval = container?.Healthcheck?.Interval || ofImage?.Interval;
  const intervalMs = interval ? interval / NS_PER_MS : HEALTH_INTERVAL_MS;
  const expectedMs = HANDOVER_MS + (test === undefined || test === "NONE" ? 0 : intervalMs);
  const graceMs = (container?.StopGracePeriod ?? DEFAULTS.container.StopGracePeriod) / NS_PER_MS;
  return { expectedMs, atMostMs: expectedMs + graceMs };
}
