/** Turns a client's query into the search that nodes get, and chooses the nodes. */

import type { ParameterOf } from "../../../shared/contract/lookup.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import {
  KEPT_LOGS_LIFE_MS,
  type LogSearch,
  MAX_PATTERN_LENGTH,
} from "../../../shared/features/logs/search.ts";
import {
  logRangeOf,
  type QueryReader,
  refuse,
  strictBooleanOf,
} from "../../../shared/node/docker-query.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { show } from "../../../shared/util/document.ts";
import { groupBy } from "../../../shared/util/group-by.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { lookUpNode } from "../../api/lookup.ts";
import type { ReadTx } from "../../store/types.ts";

export interface SearchTarget {
  readonly node: Node;
  /** The wanted tasks that the cluster lists on the node. */
  readonly tasks: readonly Task[];
}

export interface ClusterSearch {
  readonly search: LogSearch;
  readonly targets: readonly SearchTarget[];
  /** The cluster has nothing of these names. Some node must have logs of each. */
  readonly goneNames: readonly string[];
}

type SearchQuery = QueryReader<ParameterOf<"GET /skep/v1/logs">>;

const MAX_NAMES = 500;

/** @param serviceIds as in `LogSearch` */
export function planSearch(
  tx: ReadTx,
  query: SearchQuery,
  now: Instant,
  serviceIds?: readonly string[],
): ClusterSearch {
  const { follow, ...range } = logRangeOf(query);
  if (follow) refuse("follow", "a search can't follow: expected GET /services/ID/logs");
  const grep = query.get("grep") ?? "";
  if (grep.length > MAX_PATTERN_LENGTH) {
    refuse("grep", `${show(grep)}: expected at most ${MAX_PATTERN_LENGTH} characters`);
  }
  const { goneNames, live, ...names } = resolveNames(tx, query);
  const search: LogSearch = {
    ...names,
    ...range,
    ...(serviceIds && { serviceIds }),
    slot: countOf(query, "slot"),
    last: countOf(query, "last"),
    isKeptOnly: strictBooleanOf(query, "kept"),
    grep,
    isFixed: strictBooleanOf(query, "fixed"),
    ignoresCase: strictBooleanOf(query, "ignore-case"),
  };
  const listed = new Set([
    ...live.flatMap(({ id }) => tx.by("task", "service", id)),
    ...names.tasks.flatMap((id) => tx.get("task", id as TaskId) ?? []),
  ]);
  const byNode = groupBy(
    [...listed].filter(({ slot }) => search.slot < 0 || slot === search.slot),
    ({ nodeId }) => nodeId,
  );
  const only = query.get("node");
  const nodes = only === null ? [...tx.all("node")] : [lookUpNode(tx, only)];
  const fromMs = search.sinceMs || now - KEPT_LOGS_LIFE_MS;
  const targets = nodes
    .map((node) => ({ node, tasks: byNode.get(node.id) ?? [] }))
    .filter((target) => mayHaveLines(target, fromMs));
  return { search, targets, goneNames };
}

/** A node that has been down since before the wanted time must not fail every search. */
function mayHaveLines({ node, tasks }: SearchTarget, fromMs: Instant): boolean {
  return node.status.state !== "down" || node.meta.updatedMs >= fromMs || tasks.length > 0;
}

interface Names extends Pick<LogSearch, "services" | "stacks" | "tasks"> {
  readonly live: readonly Service[];
  readonly goneNames: readonly string[];
}

/** `name` is a service, else a stack, else a service's id. Without any of them, it is what had the name. */
function resolveNames(tx: ReadTx, query: SearchQuery): Names {
  const given = (["name", "stack", "task"] as const).flatMap((key) => query.getAll(key));
  if (given.length === 0 || given.length > MAX_NAMES || given.includes("")) {
    refuse("name", `expected 1 to ${MAX_NAMES} names of services or stacks`);
  }
  const byStack = groupBy([...tx.all("service")], ({ spec }) => spec.Labels?.[STACK_LABEL]);
  const live = new Set<Service>();
  const services: string[] = [];
  const stacks = query.getAll("stack");
  const tasks = query.getAll("task");
  const goneNames = [
    ...stacks.filter((name) => !byStack.has(name)),
    ...tasks.filter((id) => tx.get("task", id as TaskId) === undefined),
  ];
  for (const name of query.getAll("name")) {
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
function countOf(query: SearchQuery, name: "slot" | "last"): number {
  const text = query.get(name);
  if (text === null) return -1;
  return /^\d{1,9}$/.test(text) ? Number(text) : refuse(name, `${show(text)}: expected a number`);
}
