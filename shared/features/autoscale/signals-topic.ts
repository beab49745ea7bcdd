/**
 * The topic between manager/features/autoscale and agent/features/autoscale. A node measures its own tasks, and
 * asks the servers that run on it. Each report has the key of its order.
 */

import type { Topic } from "../../domain/topic.ts";
import {
  boolean,
  conform,
  integer,
  list,
  map,
  number,
  object,
  refuse,
  show,
  string,
} from "../../util/document.ts";
import type { ServiceId, TaskId } from "../../util/ids.ts";
import { plainLine } from "../../util/plain-text.ts";
import type { Queue } from "./queues.ts";
import type { ServerUrl } from "./server-url.ts";

interface ServerQuestion {
  readonly url: ServerUrl;
  readonly password?: string;
}

export interface RedisQuestion extends ServerQuestion {
  readonly signal: "redis";
  /** One key or several, as `keysIn` reads them. */
  readonly key?: string;
  readonly group?: string;
  readonly queues?: readonly Queue[];
}

export interface PromqlQuestion extends ServerQuestion {
  readonly signal: "promql";
  readonly query: string;
}

export type Question = RedisQuestion | PromqlQuestion;

export interface Load {
  readonly value: number;
  /** True if there may be work that `value` does not show. It asks for one replica. */
  readonly isActive?: true;
}

export type Answer = Load | { readonly problem: string };

export interface UsageOrder {
  readonly kind: "usage";
  readonly serviceId: ServiceId;
}

export interface QuestionOrder {
  readonly kind: "question";
  /** Changes with the question and with the task. */
  readonly id: string;
  readonly question: Question;
  /** This task of the node is the server. */
  readonly taskId: TaskId;
}

export type SignalOrder = UsageOrder | QuestionOrder;

/** The cores that a task used in the last second, its own memory, and the bytes that it received. */
export type TaskUsage = readonly [cores: number, bytes: number, receivedBytes: number];

/** `round` counts up, so that an unchanged value arrives again and shows that it still holds. */
export type SignalReport = { readonly round: number } & (
  | { readonly kind: "usage"; readonly tasks: Readonly<Record<string, TaskUsage>> }
  | { readonly kind: "answer"; readonly id: string; readonly answer: Answer }
);

export const usageKey = (id: ServiceId): string => `usage/${id}`;
export const questionKey = (id: ServiceId, signal: Question["signal"]): string => `${signal}/${id}`;

/** So many tasks of one service on one node fit into a report. */
export const MAX_MEASURED_TASKS = 500;
export const MAX_PROBLEM_CHARACTERS = 300;
/** Sums of such values stay finite. */
export const MAX_VALUE = 1e18;

const ROUND = integer(0, Number.MAX_SAFE_INTEGER);
const USAGE = object({ round: ROUND, tasks: map(list(number)) });
const ANSWER = object({
  round: ROUND,
  id: string,
  answer: object({ value: number, isActive: boolean, problem: string }),
});

function parseValue(field: string, value: number | undefined): number {
  if (value !== undefined && value >= 0 && value <= MAX_VALUE) return value;
  refuse(field, `${show(value)}: expected a number from 0 to ${MAX_VALUE}`);
}

function parseUsage([cores, bytes, received]: readonly number[]): TaskUsage {
  return [parseValue("cores", cores), parseValue("bytes", bytes), parseValue("received", received)];
}

function parseReport(document: unknown, key: string): SignalReport {
  if (key.startsWith("usage/")) {
    const { round = 0, tasks = {} } = conform(document, USAGE, "usage");
    const entries = Object.entries(tasks).map(([id, usage]) => [id, parseUsage(usage)] as const);
    if (entries.length > MAX_MEASURED_TASKS) {
      refuse("usage.tasks", `${entries.length} tasks: expected at most ${MAX_MEASURED_TASKS}`);
    }
    return { kind: "usage", round, tasks: Object.fromEntries(entries) };
  }
  const { round = 0, id = "", answer: given = {} } = conform(document, ANSWER, "");
  const { value, isActive, problem } = given;
  const answer =
    problem === undefined
      ? { value: parseValue("answer.value", value), ...(isActive && { isActive }) }
      : { problem: plainLine(problem, MAX_PROBLEM_CHARACTERS) };
  return { kind: "answer", round, id: id.slice(0, 64), answer };
}

export const SIGNALS_TOPIC: Topic<SignalOrder, SignalReport> = {
  name: "load-signals",
  parseReport,
  maxReports: 2_000,
};
