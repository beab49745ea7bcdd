/**
 * What the views show: the cluster now, or at a moment of the past. Components that read a value
 * here are drawn again when it changes, and no others.
 */
import { batch, type Signal, signal } from "@preact/signals";
import type { ProblemList } from "../shared/domain/verdict/problem.ts";
import type { LiveMaps } from "../shared/features/live/live-tables.ts";
import type {
  LiveNode,
  LiveService,
  LiveTask,
  TimelineEvent,
  Usage,
  UsageTotals,
} from "../shared/features/live/protocol.ts";
import { cached } from "../shared/util/cached.ts";
import type { Instant } from "../shared/util/clock.ts";
import type { ChangedIds } from "./live-state.ts";
import { LiveTable } from "./live-table.ts";
import { onItsNode } from "./task-marks.ts";

export const nodes: LiveTable<LiveNode> = new LiveTable(["name"]);
export const services: LiveTable<LiveService> = new LiveTable(["name"]);
export const tasks: LiveTable<LiveTask> = new LiveTable(["node", "service"]);

/** The current time by the manager's clock. It is updated every second. */
export const now: Signal<Instant> = signal(0);
/** The time of the shown state, from which ages count. It follows `now` while the page is live. */
export const shownAt: Signal<Instant> = signal(0);
/** The newest events from the live stream, oldest first. */
export const recentEvents: Signal<readonly TimelineEvent[]> = signal([]);
export const hasLeader: Signal<boolean> = signal(true);
/** The list that the manager sent last. Views read `problems` of problems.ts instead. */
export const problemList: Signal<ProblemList | undefined> = signal(undefined);

export type Connection =
  /** The live stream has not delivered anything yet. */
  | { readonly kind: "loading" }
  | { readonly kind: "open" }
  | { readonly kind: "lost"; readonly sinceMs: Instant; readonly reason: string };
export const connection: Signal<Connection> = signal({ kind: "loading" });

/** Tells whether the page has loaded the past moment that the address names. */
export type PastState =
  | { readonly kind: "fetching" }
  | { readonly kind: "shown" }
  | { readonly kind: "unrecorded" }
  | { readonly kind: "failed"; readonly reason: string };
export const past: Signal<PastState> = signal({ kind: "fetching" });
/** The list at the past moment that was loaded last. Undefined if none was recorded then. */
export const pastProblemList: Signal<ProblemList | undefined> = signal(undefined);

type Measured = keyof UsageTotals;
const usage: Readonly<Record<Measured, Map<string, Signal<Usage | undefined>>>> = {
  nodes: new Map(),
  services: new Map(),
};

/** Returns the usage of a node or service, or undefined if it was not measured. */
export function usageOf(kind: Measured, id: string): Usage | undefined {
  return usageSignal(kind, id).value;
}

export function serviceNamed(name: string): LiveService | undefined {
  return services.with("name", name)[0];
}

/** Returns the path of a node's view. It has the id if another node has the same name. */
export function nodePath({ id, name }: LiveNode): string {
  return `/nodes/${nodes.idsWith("name", name).length > 1 ? id : encodeURIComponent(name)}`;
}

/** Names a task as `skep why` does: `web.1`, or `web.HOSTNAME` for a global service. */
export function taskName({ service, slot, node, id }: LiveTask): string {
  const name = services.get(service)?.name ?? service;
  const place = nodes.get(node)?.name ?? node;
  return `${name}.${slot > 0 ? slot : place || id}`;
}

/** Shows these objects and removes all others. */
export function showAll(from: LiveMaps): void {
  const ids = <T>(map: ReadonlyMap<string, T>, shown: readonly string[]) =>
    new Set([...shown, ...map.keys()]);
  showObjects(from, {
    nodes: ids(from.nodes, nodes.ids.peek()),
    services: ids(from.services, services.ids.peek()),
    tasks: ids(from.tasks, tasks.ids.peek()),
  });
}

export function showObjects(from: LiveMaps, changed: ChangedIds): void {
  const isDown = (node: LiveNode | undefined): boolean => node?.state === "down";
  const turned = new Set(
    [...changed.nodes].filter((id) => isDown(nodes.peek(id)) !== isDown(from.nodes.get(id))),
  );
  const ids = new Set(changed.tasks);
  if (turned.size > 0) {
    for (const { id, node } of from.tasks.values()) if (turned.has(node)) ids.add(id);
  }
  const shown = [...chosen(from.tasks, ids)].map(
    ([id, task]) => [id, task && onItsNode(task, from.nodes.get(task.node))] as const,
  );
  batch(() => {
    nodes.change(chosen(from.nodes, changed.nodes));
    services.change(chosen(from.services, changed.services));
    tasks.change(new Map(shown));
  });
}

export function showUsage(measured: UsageTotals): void {
  batch(() => {
    for (const kind of ["nodes", "services"] as const) {
      const values = measured[kind];
      for (const [id, shown] of usage[kind]) if (values[id] === undefined) shown.value = undefined;
      for (const [id, value] of Object.entries(values)) usageSignal(kind, id).value = value;
    }
  });
}

function usageSignal(kind: Measured, id: string): Signal<Usage | undefined> {
  return cached(usage[kind], id, () => signal(undefined));
}

function chosen<T>(
  from: ReadonlyMap<string, T>,
  ids: ReadonlySet<string>,
): ReadonlyMap<string, T | undefined> {
  return new Map([...ids].map((id) => [id, from.get(id)]));
}
