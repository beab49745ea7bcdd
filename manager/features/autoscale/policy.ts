/** Gathers what a service's labels say about its scaling. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { Label } from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { type Range, rangeOf, wakes } from "../../../shared/domain/specs/replica-range.ts";
import type { Question } from "../../../shared/features/autoscale/signals-topic.ts";
import { HTTP_LABEL } from "../../../shared/features/sites/labels.ts";
import { cached } from "../../../shared/util/cached.ts";
import * as labels from "./labels.ts";
import { type QueueServer, serverInVariables } from "./queue-server.ts";
import { amountOf, type Resource } from "./usage-target.ts";

const DEFAULT_WINDOW_MS = 300_000;

export interface Policy {
  readonly range: Range;
  readonly windowMs: number;
  /** Undefined if a task's own usage shows when it has started. */
  readonly warmupMs: number | undefined;
  /** True if a task becomes `running` only when it is ready for its share of the load. */
  readonly checksReadiness: boolean;
  readonly usage: readonly UsageSignal[];
  /** Open requests for each task. Infinite if requests only wake the service and keep it awake. */
  readonly requests: number | undefined;
  readonly queries: readonly Query[];
}

export interface UsageSignal {
  readonly signal: Resource;
  /** In cores or bytes. */
  readonly target: number;
}

export interface Query {
  /** It has the password of a variable, but not that of a secret. */
  readonly question: Question;
  readonly target: number;
  readonly secret: string | undefined;
}

const policies = new WeakMap<ServiceSpec, Policy>();

export function policyOf(spec: ServiceSpec): Policy | undefined {
  const range = rangeOf(spec);
  return range && cached(policies, spec, () => readPolicy(spec, range));
}

function readPolicy(spec: ServiceSpec, range: Range): Policy {
  const of = <Value>(label: Label<Value>): Value | undefined => labelOf(spec, label);
  const usage = (["cpu", "memory"] as const).flatMap((signal) => {
    const target = of(signal === "cpu" ? labels.CPU_LABEL : labels.MEMORY_LABEL);
    return target === undefined ? [] : [{ signal, target: amountOf(spec, signal, target) }];
  });
  const [check = "NONE"] = spec.TaskTemplate?.ContainerSpec?.Healthcheck?.Test ?? [];
  return {
    range,
    windowMs: of(labels.WINDOW_LABEL) ?? DEFAULT_WINDOW_MS,
    warmupMs: of(labels.WARMUP_LABEL),
    checksReadiness: check !== "NONE" || of(HTTP_LABEL) !== undefined,
    usage,
    requests: of(labels.REQUESTS_LABEL) ?? (wakes(spec) ? Number.POSITIVE_INFINITY : undefined),
    queries: [redisQuery(spec), promqlQuery(spec)].filter((query) => query !== undefined),
  };
}

/** Returns the server that a service with queues has in its variables, unless a label names one. */
export function impliedServerOf(spec: ServiceSpec): QueueServer | undefined {
  const isNamed = spec.Labels?.[labels.REDIS_URL_LABEL.name] !== undefined;
  if (isNamed || labelOf(spec, labels.QUEUE_LABEL) === undefined) return undefined;
  const server = serverInVariables(spec);
  return "problem" in server ? undefined : server;
}

function redisQuery(spec: ServiceSpec): Query | undefined {
  const key = labelOf(spec, labels.REDIS_LABEL);
  const prefix = labelOf(spec, labels.QUEUE_PREFIX_LABEL);
  const queues = labelOf(spec, labels.QUEUE_LABEL)?.map((queue) => ({
    ...queue,
    ...(prefix !== undefined && { prefix }),
  }));
  const { url = labelOf(spec, labels.REDIS_URL_LABEL), password } = impliedServerOf(spec) ?? {};
  const target =
    labelOf(spec, labels.REDIS_TARGET_LABEL) ?? (queues && labels.DEFAULT_JOBS_PER_TASK);
  const group = labelOf(spec, labels.REDIS_GROUP_LABEL);
  if ((key ?? queues) === undefined || url === undefined || target === undefined) return undefined;
  const question = {
    signal: "redis",
    url,
    ...(password && { password }),
    ...(key !== undefined && { key }),
    ...(group !== undefined && { group }),
    ...(queues && { queues }),
  } as const;
  return { question, target, secret: labelOf(spec, labels.REDIS_SECRET_LABEL) };
}

function promqlQuery(spec: ServiceSpec): Query | undefined {
  const query = labelOf(spec, labels.PROMQL_LABEL);
  const url = labelOf(spec, labels.PROMQL_URL_LABEL);
  const target = labelOf(spec, labels.PROMQL_TARGET_LABEL);
  if (query === undefined || url === undefined || target === undefined) return undefined;
  const question = { signal: "promql", url, query } as const;
  return { question, target, secret: labelOf(spec, labels.PROMQL_SECRET_LABEL) };
}
