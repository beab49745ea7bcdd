/** Finds what `/logs/NAME` shows: a service, one task, or all tasks of a slot, even ended ones. */
import type { LiveService, LiveTask } from "../../../shared/live/protocol.ts";
import { serviceNamed, services, taskName, tasks } from "../../cluster.ts";
import { tasksOf } from "../service-tasks.ts";

export interface LogSource {
  readonly service: LiveService;
  readonly tasks: readonly LiveTask[];
  /** The API paths whose logs are read: `/services/ID`, or `/tasks/ID` for each task. */
  readonly paths: readonly string[];
}

/** @param name `web`, `web.1`, `web.NODE` or a task's id */
export function logSource(name: string): LogSource | undefined {
  const service = serviceNamed(name);
  if (service !== undefined) {
    return { service, tasks: tasksOf(service), paths: [`/services/${service.id}`] };
  }
  const found = tasksNamed(name);
  const owner = services.get(found[0]?.service ?? "");
  const paths = found.map(({ id }) => `/tasks/${id}`).sort();
  return owner && { service: owner, tasks: found, paths };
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
