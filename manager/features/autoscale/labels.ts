/** The labels that name a service's signals. shared/domain/specs/replica-range.ts has `skep.scale` itself. */

import {
  DURATION,
  type Label,
  type LabelValues,
  lacks,
} from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { RANGE_LABEL } from "../../../shared/domain/specs/replica-range.ts";
import { keysIn, LIBRARIES, type Queue } from "../../../shared/features/autoscale/queues.ts";
import { PROMQL_SECRET, REDIS_SECRET } from "../../../shared/features/autoscale/secret-labels.ts";
import { type ServerUrl, serverUrls } from "../../../shared/features/autoscale/server-url.ts";
import { HTTP_LABEL } from "../../../shared/features/sites/labels.ts";
import type { Unclear } from "../../../shared/util/typed-text.ts";
import { REDIS_SCHEME, REDIS_URLS, serverInVariables } from "./queue-server.ts";
import { CPU_TARGETS, MEMORY_TARGETS, type UsageTarget, whyNoTarget } from "./usage-target.ts";

const MAX_TEXT_CHARACTERS = 4_000;
const MAX_QUEUES = 50;
export const DEFAULT_JOBS_PER_TASK = 5;

/** Returns a `misplaced` that asks for the range, and for these labels with an example of each. */
function needs(others: Readonly<Record<string, string>> = {}) {
  const examples = Object.entries({ [RANGE_LABEL.name]: "2..20", ...others });
  return (spec: ServiceSpec): string | undefined => {
    const [name, example] = examples.find(([one]) => lacks(spec, one) !== undefined) ?? [];
    return name && `${lacks(spec, name)}, like ${name}=${example}`;
  };
}

const PER_TASK: LabelValues<number> = {
  expected: "a number above 0 for each task, like 20",
  examples: ["20", "0.5"],
  parse: (text) =>
    /^\d{1,15}(\.\d{1,9})?$/.test(text) && Number(text) > 0 ? Number(text) : undefined,
};

function texts(what: string, example: string): LabelValues<string> {
  return {
    expected: `${what}, like ${example}`,
    examples: [example],
    parse: (text) => (text.trim() !== "" && text.length <= MAX_TEXT_CHARACTERS ? text : undefined),
  };
}

export const CPU_LABEL: Label<UsageTarget> = {
  name: "skep.scale.cpu",
  ...CPU_TARGETS,
  misplaced: (spec) => needs()(spec) ?? whyNoTarget(spec, "cpu", CPU_LABEL),
  about: "Each task should use [this much CPU](../guides/autoscaling.md#cpu-and-memory).",
};

export const MEMORY_LABEL: Label<UsageTarget> = {
  name: "skep.scale.memory",
  ...MEMORY_TARGETS,
  misplaced: (spec) => needs()(spec) ?? whyNoTarget(spec, "memory", MEMORY_LABEL),
  about: "Each task should use [this much memory](../guides/autoscaling.md#cpu-and-memory).",
};

export const REQUESTS_LABEL: Label<number> = {
  name: "skep.scale.requests",
  ...PER_TASK,
  misplaced: needs({ [HTTP_LABEL.name]: "shop.example.com:8080" }),
  about: "Each task should have this many [open requests](../guides/autoscaling.md#requests).",
};

const needsKey = needs({ "skep.scale.redis": "jobs" });
const URL_EXAMPLE = { "skep.scale.redis.url": "redis://queue:6379" };

function needsQueueServer(spec: ServiceSpec): string | undefined {
  const lack = needs(URL_EXAMPLE)(spec);
  if (lack === undefined || needs()(spec) !== undefined) return lack;
  const server = serverInVariables(spec);
  return "problem" in server ? `${server.problem}: ${lack}` : undefined;
}

function needsRedis(spec: ServiceSpec): string | undefined {
  return lacks(spec, QUEUE_LABEL.name) === undefined ? needs()(spec) : needsKey(spec);
}

function withoutAddress(text: string): string | Unclear {
  return REDIS_SCHEME.test(text) ? { problem: "the address goes in skep.scale.redis.url" } : text;
}

export const QUEUE_LABEL: Label<readonly Queue[]> = {
  name: "skep.scale.queue",
  level: 8,
  otherWords: ["scalequeues", ...LIBRARIES.map((library) => `scale${library}`)],
  expected:
    `up to ${MAX_QUEUES} queues with commas between them, like bullmq:mail, sidekiq:default, ` +
    "celery:celery or rq:default",
  examples: ["bullmq:mail", "sidekiq:default,sidekiq:mailers"],
  parse: parseQueues,
  respell: (text) =>
    withoutAddress(
      text.replace(/(?<=^|,)\s*\w+\s*:\s*/g, (start) => start.replace(/\s/g, "").toLowerCase()),
    ),
  misplaced: needsQueueServer,
  about:
    "The replicas follow the jobs of these [queues](../guides/autoscaling.md#job-queues) of BullMQ, Sidekiq, Celery or RQ.",
};

function parseQueues(text: string): readonly Queue[] | undefined {
  const items = [...new Set(text.split(",").map((item) => item.trim()))];
  if (items.length > MAX_QUEUES || text.length > MAX_TEXT_CHARACTERS) return undefined;
  const queues = items.flatMap((item) => {
    const library = LIBRARIES.find((one) => item.startsWith(`${one}:`));
    const name = item.slice(`${library}:`.length);
    // BullMQ refuses a name with a colon, so such a text is a key or has a prefix.
    const isName = name !== "" && !(library === "bullmq" && name.includes(":"));
    return library !== undefined && isName ? [{ library, name }] : [];
  });
  return queues.length === items.length ? queues : undefined;
}

export const QUEUE_PREFIX_LABEL: Label<string> = {
  name: "skep.scale.queue.prefix",
  level: 8,
  ...texts("the prefix that the application gives its library", "shop"),
  misplaced: needs({ [QUEUE_LABEL.name]: "bullmq:mail" }),
  about: "The queues' keys have this prefix, in place of the library's default.",
};

export const REDIS_LABEL: Label<string> = {
  name: "skep.scale.redis",
  ...texts("the keys of lists, sorted sets or streams", "jobs"),
  respell: (text) =>
    text !== "" && keysIn(text).length === 0
      ? { problem: "expected a key, like jobs" }
      : withoutAddress(text),
  misplaced: needs({ ...URL_EXAMPLE, "skep.scale.redis.target": "50" }),
  about:
    "The replicas follow the backlog of these [lists, sorted sets or streams](../guides/autoscaling.md#redis).",
};

export const REDIS_URL_LABEL: Label<ServerUrl> = {
  name: "skep.scale.redis.url",
  otherWords: ["scalequeueurl"],
  ...REDIS_URLS,
  misplaced: needsRedis,
  about:
    "This Redis server has the queues or the keys. Its host may be a service. For queues, the default is the address in the service's variables.",
};

export const REDIS_TARGET_LABEL: Label<number> = {
  name: "skep.scale.redis.target",
  otherWords: ["scalequeuetarget"],
  ...PER_TASK,
  misplaced: needsRedis,
  about: `Each task should have this many entries of the backlog. For queues, the default is ${DEFAULT_JOBS_PER_TASK}.`,
};

export const REDIS_GROUP_LABEL: Label<string> = {
  name: "skep.scale.redis.group",
  ...texts("the name of a stream's consumer group", "workers"),
  misplaced: needsKey,
  about: "Only this consumer group counts. The default is the group with the largest backlog.",
};

export const REDIS_SECRET_LABEL: Label<string> = {
  ...REDIS_SECRET,
  otherWords: ["scalequeuesecret"],
  misplaced: needsRedis,
  about: "This secret holds the password for Redis.",
};

const needsPromql = needs({ "skep.scale.promql": "sum(jobs_waiting)" });

export const PROMQL_LABEL: Label<string> = {
  name: "skep.scale.promql",
  otherWords: ["scaleprometheus", "scalequery"],
  ...texts("a query that gives one number", "sum(jobs_waiting)"),
  misplaced: needs({
    "skep.scale.promql.url": "http://prometheus:9090",
    "skep.scale.promql.target": "50",
  }),
  about: "The replicas follow the result of this [query](../guides/autoscaling.md#prometheus).",
};

export const PROMQL_URL_LABEL: Label<ServerUrl> = {
  name: "skep.scale.promql.url",
  ...serverUrls({
    plain: "http",
    ports: [80, 443],
    path: /^(\/[\w.~%:@-]{1,100}){0,10}$/,
    example: "http://prometheus:9090",
    secretLabel: PROMQL_SECRET.name,
  }),
  misplaced: needsPromql,
  about: "This Prometheus server answers the query. Its host may be a service.",
};

export const PROMQL_TARGET_LABEL: Label<number> = {
  name: "skep.scale.promql.target",
  ...PER_TASK,
  misplaced: needsPromql,
  about: "Each task should have this share of the query's result.",
};

export const PROMQL_SECRET_LABEL: Label<string> = {
  ...PROMQL_SECRET,
  misplaced: needsPromql,
  about: "This secret holds a bearer token, or the password of the address's user.",
};

export const WINDOW_LABEL: Label<number> = {
  name: "skep.scale.window",
  otherWords: ["scalecooldown", "scaledown", "scaleidle"],
  ...DURATION,
  misplaced: needs(),
  about: "The load must stay low for that long before replicas go. The default is `5m`.",
};

export const WARMUP_LABEL: Label<number> = {
  name: "skep.scale.warmup",
  ...DURATION,
  misplaced: needs(),
  about:
    "A new task's CPU and memory [do not count](../guides/autoscaling.md#cpu-and-memory) that long.",
};

export const SCALE_LABELS: readonly Label[] = [
  RANGE_LABEL,
  CPU_LABEL,
  MEMORY_LABEL,
  REQUESTS_LABEL,
  QUEUE_LABEL,
  QUEUE_PREFIX_LABEL,
  REDIS_LABEL,
  REDIS_URL_LABEL,
  REDIS_TARGET_LABEL,
  REDIS_GROUP_LABEL,
  REDIS_SECRET_LABEL,
  PROMQL_LABEL,
  PROMQL_URL_LABEL,
  PROMQL_TARGET_LABEL,
  PROMQL_SECRET_LABEL,
  WINDOW_LABEL,
  WARMUP_LABEL,
];
