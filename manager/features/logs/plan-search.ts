/** Turns a client's query into the search that nodes get, and chooses the nodes. */

import type { ParameterOf } from "../../../shared/contract/lookup.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { isEdge } from "../../../shared/domain/nodes/edge-nodes.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { STATUS } from "../../../shared/features/logs/requests.ts";
import {
  KEPT_LOGS_LIFE_MS,
  type LogSearch,
  MAX_PATTERN_LENGTH,
  type RequestFilter,
  WHOLE_LOGS,
} from "../../../shared/features/logs/search.ts";
import {
  instantOf,
  logRangeOf,
  type QueryReader,
  refuse,
  strictBooleanOf,
} from "../../../shared/node/docker-query.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { show } from "../../../shared/util/document.ts";
import { parseDuration } from "../../../shared/util/duration.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";

export interface ClusterSearch {
  readonly search: LogSearch;
  readonly targets: readonly Node[];
  /** The cluster has nothing of these names. Some node must have logs of each. */
  readonly goneNames: readonly string[];
}

type SearchQuery = QueryReader<ParameterOf<"GET /skep/v1/logs">>;
type RequestQuery = QueryReader<ParameterOf<"GET /skep/v1/http/logs">>;

const MAX_NAMES = 500;

/** @param serviceIds as in `LogSearch` */
export function planSearch(
  tx: ReadTx,
  query: SearchQuery,
  now: Instant,
  serviceIds?: readonly string[],
): ClusterSearch {
  const { follow, tail } = logRangeOf(query);
  if (follow) refuse("follow", "a search can't follow: expected GET /services/ID/logs");
  const shared = sharedFields(query, serviceIds);
  const given = {
    names: query.getAll("name"),
    stacks: query.getAll("stack"),
    tasks: query.getAll("task"),
  };
  const { goneNames, live, ...names } = resolveNames(tx, given);
  const search: LogSearch = {
    ...shared,
    ...names,
    tail,
    slot: countOf(query, "slot"),
    isKeptOnly: strictBooleanOf(query, "kept"),
  };
  const listed = new Set([
    ...live.flatMap(({ id }) => tx.by("task", "service", id)),
    ...names.tasks.flatMap((id) => tx.get("task", id as TaskId) ?? []),
  ]);
  const wanted = [...listed].filter(({ slot }) => search.slot < 0 || slot === search.slot);
  const withTasks = new Set(wanted.map(({ nodeId }) => nodeId));
  const only = query.get("node");
  const nodes = only === null ? [...tx.all("node")] : [lookUpNode(tx, only)];
  const fromMs = search.sinceMs || now - KEPT_LOGS_LIFE_MS;
  const targets = nodes.filter((node) => withTasks.has(node.id) || mayHaveLines(node, fromMs));
  return { search, targets, goneNames };
}

/** Plans a search of the access logs. Without a name, it covers all sites that the caller sees. */
export function planRequestSearch(
  tx: ReadTx,
  query: RequestQuery,
  now: Instant,
  serviceIds?: readonly string[],
): ClusterSearch {
  const names = query.getAll("name");
  const {
    services = [],
    stacks = [],
    goneNames = [],
  } = names.length > 0 ? resolveNames(tx, { names, stacks: [], tasks: [] }) : {};
  const requests = requestFilterOf(query);
  const search = { ...sharedFields(query, serviceIds), services, stacks, requests };
  // A former edge still has its log, but no other node should make the search fail.
  const targets = [...tx.all("node")]
    .filter((node) => isEdge(node) || node.status.state === "ready")
    .filter((node) => mayHaveLines(node, search.sinceMs || now - KEPT_LOGS_LIFE_MS));
  return { search, targets, goneNames };
}

function requestFilterOf(query: RequestQuery): RequestFilter {
  const statuses = query.getAll("status").flatMap((text) => text.toLowerCase().split(","));
  const wrong = statuses.find((status) => !STATUS.test(status));
  if (wrong !== undefined) refuse("status", `${show(wrong)}: expected a status like 404 or 5xx`);
  const slower = query.get("slower");
  const slowerMs = slower === null ? 0 : parseDuration(slower);
  if (slowerMs === undefined) refuse("slower", `${show(slower)}: expected a time like 500ms or 2s`);
  return { statuses: [...new Set(statuses)], slowerMs: Math.floor(slowerMs) };
}

function sharedFields(
  query: QueryReader<"since" | "until" | "last" | "grep" | "fixed" | "ignore-case">,
  serviceIds: readonly string[] | undefined,
): LogSearch {
  const grep = query.get("grep") ?? "";
  if (grep.length > MAX_PATTERN_LENGTH) {
    refuse("grep", `${show(grep)}: expected at most ${MAX_PATTERN_LENGTH} characters`);
  }
  return {
    ...WHOLE_LOGS,
    sinceMs: instantOf(query, "since") ?? 0,
    untilMs: instantOf(query, "until") ?? 0,
    ...(serviceIds && { serviceIds }),
    last: countOf(query, "last"),
    grep,
    isFixed: strictBooleanOf(query, "fixed"),
    ignoresCase: strictBooleanOf(query, "ignore-case"),
  };
}

/** A node that has been down since before the wanted time must not fail every search. */
function mayHaveLines(node: Node, fromMs: Instant): boolean {
  return node.status.state !== "down" || node.meta.updatedMs >= fromMs;
}

interface Names extends Pick<LogSearch, "services" | "stacks" | "tasks"> {
  readonly live: readonly Service[];
  readonly goneNames: readonly string[];
}

/** `name` is a service, else a stack, else a service's id. Without any of them, it is what had the name. */
function resolveNames(
  tx: ReadTx,
  given: Readonly<Record<"names" | "stacks" | "tasks", readonly string[]>>,
): Names {
  const all = Object.values(given).flat();
  if (all.length === 0 || all.length > MAX_NAMES || all.includes("")) {
    refuse("name", `expected 1 to ${MAX_NAMES} names of services or stacks`);
  }
  const byStack = Map.groupBy([...tx.all("service")], ({ spec }) => spec.Labels?.[STACK_LABEL]);
  const live = new Set<Service>();
  const services: string[] = [];
  const stacks = [...given.stacks];
  const tasks = [...given.tasks];
  const goneNames = [
    ...stacks.filter((name) => !byStack.has(name)),
    ...tasks.filter((id) => tx.get("task", id as TaskId) === undefined),
  ];
  for (const name of given.names) {
    const named = tx.by("service", "name", name).find(({ spec }) => spec.Name === name);
    const service = named ?? (byStack.has(name) ? undefined : tx.get("service", name as ServiceId));
    if (service !== undefined) live.add(service);
    else stacks.push(name);
    if (service !== undefined || byStack.has(name)) continue;
    services.push(name);
    tasks.push(name);
    goneNames.push(name);
  }
  // A service that has joined a stack may still have tasks without the stack's label.
  for (const stack of stacks) for (const member of byStack.get(stack) ?? []) live.add(member);
  services.push(...[...live].map(({ spec }) => spec.Name ?? ""));
  return { services, stacks, tasks, live: [...live], goneNames };
}

/** -1 if the query has none. */
function countOf<Name extends string>(query: QueryReader<Name>, name: Name): number {
  const text = query.get(name);
  if (text === null) return -1;
  return /^\d{1,9}$/.test(text) ? Number(text) : refuse(name, `${show(text)}: expected a number`);
}
