/** Counts the tasks of each service by state, for the list of services. */
import type { Instant } from "../../../shared/clock.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { LiveService, LiveTask } from "../../../shared/live/protocol.ts";
import { type Mark, markOf } from "../../task-marks.ts";

export interface ServiceSummary {
  readonly service: LiveService;
  readonly running: number;
  readonly wanted: number;
  /** The numbers of starting, waiting and failed tasks, by mark. */
  readonly others: ReadonlyMap<Mark, number>;
  readonly isProblem: boolean;
}

/** A failed task is counted only this long, because another task replaces it. */
const RECENT_MS = 10 * 60_000;

export function summarize(
  services: readonly LiveService[],
  tasks: readonly LiveTask[],
  now: Instant,
): readonly ServiceSummary[] {
  const byService = new Map<string, LiveTask[]>();
  for (const task of tasks) {
    const own = byService.get(task.service);
    if (own === undefined) byService.set(task.service, [task]);
    else own.push(task);
  }
  return services.map((service) => summaryOf(service, byService.get(service.id) ?? [], now));
}

function summaryOf(service: LiveService, tasks: readonly LiveTask[], now: Instant): ServiceSummary {
  const active = tasks.filter(({ state }) => !isTerminal(state));
  const running = active.filter((task) => markOf(task) === "running").length;
  const wanted = active.filter(({ desired }) => desired !== "shutdown" && desired !== "remove");
  const others = new Map<Mark, number>();
  for (const task of tasks) {
    const mark = markOf(task);
    const isOld = isTerminal(task.state) && now - task.sinceMs > RECENT_MS;
    if (mark === "running" || mark === "ended" || isOld) continue;
    others.set(mark, (others.get(mark) ?? 0) + 1);
  }
  const isPaused = service.update?.state.endsWith("paused") ?? false;
  const replicas = service.mode === "replicated" ? service.replicas : undefined;
  const isProblem = others.has("failed") || others.has("waiting") || isPaused;
  return { service, running, wanted: replicas ?? wanted.length, others, isProblem };
}
