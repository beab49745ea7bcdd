/** Chooses the logs that a search reads on this node, and words what they lack. */
import {
  type LogRemark,
  type LogSearch,
  type LogTask,
  SHORT_ID_LENGTH,
} from "../../../shared/features/logs/search.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { type KeptLog, ownerOf } from "./kept-log.ts";

export interface NodeLogs {
  /** The tasks that have a container, or may have one. */
  readonly containers: readonly LogTask[];
  readonly kept: readonly KeptLog[];
  /** The kept logs whose record is damaged, by task. Each may be of any service. */
  readonly damagedTasks: ReadonlyMap<string, { readonly endedMs: Instant }>;
  readonly maxBytes: number;
  readonly lifeMs: number;
}

/** INVARIANT: no task is in both lists, so each line is found once. */
export interface SearchPlan {
  readonly names: readonly string[];
  readonly containers: readonly LogTask[];
  readonly kept: readonly KeptLog[];
  readonly remarks: readonly LogRemark[];
}

/** `--since 7d` is a little more than a week ago when the request arrives. */
const SLACK_MS = 600_000;

export function planSearch(search: LogSearch, node: NodeLogs, now: Instant): SearchPlan {
  const names = new Set<string>();
  const only = search.serviceIds && new Set(search.serviceIds);
  const wantsAll = search.requests && search.services.length + search.stacks.length === 0;
  const isWanted = ({ id, service, serviceId, runOf, stack, slot }: LogTask): boolean => {
    if (only?.has(serviceId) === false) return false;
    if (wantsAll) return true;
    const own = [
      ...search.tasks.filter((one) => one.length >= SHORT_ID_LENGTH && id.startsWith(one)),
      ...search.services.filter((one) => one === service || one === runOf),
      ...search.stacks.filter((one) => one === stack),
    ];
    for (const name of own) names.add(name);
    return own.length > 0 && (search.slot < 0 || search.slot === slot);
  };
  const all = node.kept.filter(({ task }) => isWanted(task));
  const whole = new Set(all.filter(isWhole).map(({ task }) => task.id));
  const containers = node.containers.filter(
    (task) => isWanted(task) && !whole.has(task.id) && !search.isKeptOnly,
  );
  const read = new Set(containers.map(({ id }) => id));
  const kept = all.filter(({ task }) => !read.has(task.id));
  const limits =
    names.size > 0 || (wantsAll && all.length + containers.length > 0)
      ? limitsOf(search, node, now)
      : [];
  const damaged = [...node.damagedTasks]
    .filter(([id, { endedMs }]) => endedMs >= search.sinceMs && !read.has(id))
    .slice(0, only ? 1 : 3)
    .map(([id]) =>
      missing(only ? "a kept log is damaged" : `the kept log of task ${id} is damaged`),
    );
  return {
    names: [...names],
    containers,
    kept: kept.filter(({ parts }) => parts.some((part) => overlaps(search, part))),
    remarks: [...[...limits, ...lossesOf(search, kept)].map(dropped), ...damaged],
  };
}

export function overlaps(
  { sinceMs, untilMs }: LogSearch,
  { firstMs, lastMs }: { readonly firstMs: Instant; readonly lastMs: Instant },
): boolean {
  return lastMs >= sinceMs && (untilMs === 0 || firstMs <= untilMs);
}

function isWhole({ droppedMs, failure }: KeptLog): boolean {
  return droppedMs === 0 && failure === "";
}

function limitsOf(search: LogSearch, node: NodeLogs, now: Instant): readonly string[] {
  const { sinceMs, requests } = search;
  if (node.maxBytes === 0) {
    const logs = requests ? "requests of more than an hour ago" : "logs of removed tasks";
    return [`it keeps no ${logs} (skepd --kept-logs-size 0)`];
  }
  if (sinceMs === 0 || sinceMs >= now - node.lifeMs - SLACK_MS) return [];
  const log = requests ? "its access log" : "the log of an ended task";
  return [`it keeps ${log} for ${formatAge(node.lifeMs)}`];
}

/** Says each kind of loss once for a service, with its newest case. */
export function lossesOf(search: LogSearch, kept: readonly KeptLog[]): readonly string[] {
  const newestFirst = kept.toSorted((a, b) => b.endedMs - a.endedMs);
  return [...Map.groupBy(newestFirst, ({ task }) => ownerOf(task))].flatMap(([service, logs]) => {
    const losses: string[] = [];
    const droppedMs = logs.reduce((newest, log) => Math.max(newest, log.droppedMs), 0);
    if (droppedMs > 0 && droppedMs >= search.sinceMs) {
      losses.push(
        `lines of ${service} up to ${timeText(droppedMs)} were dropped, because the service had used its share of the space for kept logs`,
      );
    }
    const rotated = logs.filter(({ task, rotatedMs }) => lacksStart(search, task, rotatedMs));
    const failed = logs.filter(
      ({ task, failure, endedMs }) =>
        failure !== "" && overlaps(search, { firstMs: task.createdMs, lastMs: endedMs }),
    );
    const likewise = ({ length }: readonly KeptLog[]): string =>
      length > 1 ? ` (likewise for ${length - 1} more of its service's tasks)` : "";
    if (rotated[0])
      losses.push(rotationText(rotated[0].task, rotated[0].rotatedMs) + likewise(rotated));
    if (failed[0]) losses.push(failureText(failed[0]) + likewise(failed));
    return losses;
  });
}

/** True if the runtime's rotation has deleted lines that the search asks for. */
export function lacksStart(search: LogSearch, task: LogTask, rotatedMs: Instant): boolean {
  return rotatedMs > 0 && overlaps(search, { firstMs: task.createdMs, lastMs: rotatedMs });
}

export function rotationText(task: LogTask, rotatedMs: Instant): string {
  return `any lines of ${taskText(task)} before ${timeText(rotatedMs)} were dropped, because its log had reached its size limit`;
}

function failureText({ task, parts, failure }: KeptLog): string {
  const lastMs = parts.at(-1)?.lastMs;
  const lines = lastMs === undefined ? "" : ` after ${timeText(lastMs)}`;
  return `lines of ${taskText(task)}${lines} could not be kept: ${failure}`;
}

export function taskText({ service, slot, id }: LogTask): string {
  return `${service}${slot > 0 ? `.${slot}` : ""} (task ${id.slice(0, SHORT_ID_LENGTH)})`;
}

export function timeText(ms: Instant): string {
  return new Date(ms).toISOString();
}

export function dropped(text: string): LogRemark {
  return { kind: "dropped", text };
}

export function missing(text: string): LogRemark {
  return { kind: "missing", text };
}
