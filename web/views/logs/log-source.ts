/** Finds what `/logs/NAME` shows: a stack, a service, one task, or all tasks of a slot. */

import type { LiveService, LiveTask } from "../../../shared/features/live/protocol.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { serviceNamed, services, taskName, tasks } from "../../cluster.ts";
import { tasksOf } from "../service-tasks.ts";

/** The path of a service or a task in the API. */
export type LogPath = `/${"services" | "tasks"}/${string}`;

export interface LogSource {
  readonly kind: "stack" | "service" | "tasks";
  /** The name of the stack or the service. A narrow screen leaves it out of the tasks' names. */
  readonly owner: string;
  /** The number of a stack's services whose logs are not read. */
  readonly leftOut?: number;
  readonly tasks: readonly LiveTask[];
  /** The API paths whose logs are read: `/services/ID`, or `/tasks/ID` for each task. */
  readonly paths: readonly LogPath[];
  /** The parameters that make a search read these logs, and those of removed tasks. */
  readonly scope: Readonly<Record<string, string>>;
}

const STACK = "stack:";
/** Each service takes a connection, and the page server allows a visitor 200 calls at once. */
const MOST_SERVICES = 50;

/** @param name `stack:shop`, `web`, `web.1`, `web.NODE` or a task's id */
export function logSource(name: string): LogSource | undefined {
  if (name.startsWith(STACK)) return stackSource(name.slice(STACK.length));
  const service = serviceNamed(name);
  if (service !== undefined) {
    return {
      kind: "service",
      owner: name,
      tasks: tasksOf(service),
      paths: [pathOf(service)],
      scope: { name },
    };
  }
  const found = tasksNamed(name);
  const owner = services.get(found[0]?.service ?? "");
  const paths = found.map(({ id }) => `/tasks/${id}` as const).sort();
  const [first] = found;
  if (owner === undefined || first === undefined) return undefined;
  const place = first.slot > 0 ? { slot: `${first.slot}` } : { node: first.node };
  const scope =
    first.id === name || (first.node === "" && first.slot === 0)
      ? { task: first.id }
      : { name: owner.name, ...place };
  return { kind: "tasks", owner: owner.name, tasks: found, paths, scope };
}

/** For a name that the cluster does not have at the shown moment. Nodes may have its logs. */
export function goneSource(name: string): LogSource {
  const gone = { tasks: [], paths: [] };
  if (name.startsWith(STACK)) {
    const stack = name.slice(STACK.length);
    return { ...gone, kind: "stack", owner: stack, scope: { stack } };
  }
  const [, owner = name, slot] = /^(.+)\.(\d{1,9})$/.exec(name) ?? [];
  if (slot === undefined) return { ...gone, kind: "service", owner, scope: { name } };
  return { ...gone, kind: "tasks", owner, scope: { name: owner, slot } };
}

function stackSource(stack: string): LogSource | undefined {
  const all = services.all.value.filter((service) => service.stack === stack);
  const read = all.sort((a, b) => compareNames(a.name, b.name)).slice(0, MOST_SERVICES);
  if (read.length === 0) return undefined;
  const leftOut = all.length - read.length;
  return {
    kind: "stack",
    owner: stack,
    leftOut,
    tasks: read.flatMap(tasksOf),
    paths: read.map(pathOf),
    scope: { stack },
  };
}

function pathOf({ id }: LiveService): LogPath {
  return `/services/${id}`;
}

function tasksNamed(name: string): readonly LiveTask[] {
  const byId = tasks.get(name);
  if (byId !== undefined) return [byId];
  // Names of services and nodes may contain dots.
  for (let dot = name.indexOf("."); dot > 0; dot = name.indexOf(".", dot + 1)) {
    const service = serviceNamed(name.slice(0, dot));
    const own = service ? tasksOf(service) : [];
    const found = own.filter((task) => taskName(task) === name);
    if (found.length > 0) return found;
  }
  return [];
}
