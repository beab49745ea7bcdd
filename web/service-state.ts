/** Says in one word how a service is doing, and how many of its replicas run. */

import { LABELS } from "../shared/domain/gen/labels.ts";
import type { UpdateState } from "../shared/domain/objects.ts";
import { isTerminal } from "../shared/domain/task-state.ts";
import type { LiveService, LiveTask } from "../shared/features/live/protocol.ts";
import type { Problem } from "../shared/features/problems/problem.ts";
import { markOf } from "./task-marks.ts";

/** From the worst to the most harmless. `busy` is on its way, and `idle` runs nothing on purpose. */
export const TONES = ["critical", "warning", "busy", "good", "idle"] as const;
export type Tone = (typeof TONES)[number];

export interface ServiceState {
  /** Like "Running", "Crashing" or "Updating". */
  readonly word: string;
  readonly tone: Tone;
  readonly running: number;
  readonly wanted: number;
  /** Like "0 of 1". Empty for a job that does not run now. */
  readonly count: string;
  /** The problems that name the service, in the order of the cluster's list. */
  readonly problems: readonly Problem[];
}

type Verdict = readonly [word: string, tone: Tone];

interface Counted {
  readonly service: LiveService;
  readonly tasks: readonly LiveTask[];
  readonly running: number;
  readonly wanted: number;
}

export const isJob = ({ mode }: LiveService): boolean => mode.endsWith("-job");

export const isScheduled = ({ labels, invalidLabels = [] }: LiveService): boolean =>
  labels[LABELS.cron.name] !== undefined && !invalidLabels.includes(LABELS.cron.name);

/**
 * The problems decide first: a service in a crash loop is crashing also while its newest task runs.
 *
 * @param tasks the service's own
 * @param all the cluster's problems
 */
export function serviceState(
  service: LiveService,
  tasks: readonly LiveTask[],
  all: readonly Problem[],
): ServiceState {
  const problems = all.filter((problem) => isAbout(problem, service));
  const active = tasks.filter(({ state }) => !isTerminal(state));
  const shaky = crashingSlots(tasks, problems);
  const running = active.filter(
    (task) => markOf(task) === "running" && !shaky.has(slotOf(task)),
  ).length;
  const placed = active.filter(({ desired }) => desired !== "shutdown" && desired !== "remove");
  const wanted = (service.mode === "replicated" ? service.replicas : undefined) ?? placed.length;
  const counted = { service, tasks, running, wanted };
  const own = isJob(service) ? jobVerdict(counted) : verdict(counted);
  // A lost node also names the services whose tasks run elsewhere by now.
  const isTouched = problems.some(({ kind }) => kind !== "lost-node" && kind !== "quorum");
  const [word, tone] =
    problems.map((problem) => problemVerdict(problem, counted)).find(Boolean) ??
    (isTouched && TONES.indexOf(own[1]) > 1 ? [own[0], "warning"] : own);
  const count = isJob(service) && wanted === 0 ? "" : `${running} of ${wanted}`;
  return { word, tone, running, wanted, count, problems };
}

export function worstTone(tones: readonly Tone[]): Tone {
  return TONES.find((tone) => tones.includes(tone)) ?? "idle";
}

const slotOf = ({ slot, node }: LiveTask): number | string => slot || node;

/** A slot in a crash loop does not count as running, or the count would change with each crash. */
function crashingSlots(
  tasks: readonly LiveTask[],
  problems: readonly Problem[],
): ReadonlySet<number | string> {
  const loop = problems.find(({ kind }) => kind === "crash-loop");
  if (loop === undefined) return new Set();
  const failed = tasks.filter(
    ({ state, sinceMs }) => state === "failed" && sinceMs >= loop.startedMs,
  );
  return new Set(failed.map(slotOf));
}

function isAbout({ services, consequences }: Problem, { id, name }: LiveService): boolean {
  return (
    services.some((one) => one.id === id) ||
    consequences.some(({ service }) => service === id || service === name)
  );
}

const FAILED_UPDATES: Readonly<Record<UpdateState, string>> = {
  updating: "Stuck",
  completed: "Stuck",
  paused: "Update failed",
  rollback_started: "Rolling back",
  rollback_paused: "Rollback failed",
  rollback_completed: "Rolled back",
};

/** Returns undefined for a problem that says nothing about the tasks, such as a failed backup. */
function problemVerdict(problem: Problem, counted: Counted): Verdict | undefined {
  const { kind, severity, services, evidence } = problem;
  const { service, tasks, running, wanted } = counted;
  const hasFailures = tasks.some((task) => markOf(task) === "failed");
  // A problem also names the services that only wait for the ones that fail.
  const isCulprit = hasFailures || services[0]?.id === service.id;
  switch (kind) {
    case "crash-loop":
      if (!isCulprit) return undefined;
      return [
        hasFailures || evidence.exitCode !== undefined ? "Crashing" : "Unhealthy",
        "critical",
      ];
    case "failed-job":
      return isCulprit ? ["Job failed", severity] : undefined;
    case "rejected-tasks":
      return isCulprit ? ["Can't start", severity] : undefined;
    case "update":
      return [FAILED_UPDATES[service.update?.state ?? "updating"], severity];
    case "edge":
      return severity === "critical" && running > 0 ? ["Unreachable", severity] : undefined;
    case "waiting-tasks":
    case "waiting-volume":
    case "missing-replicas":
    case "lost-node":
    case "quorum":
      if (running >= wanted) return undefined;
      if (running > 0) return ["Degraded", "warning"];
      return [kind.startsWith("waiting") ? "Waiting" : "Down", "critical"];
    default:
      return undefined;
  }
}

function verdict({ service, tasks, running, wanted }: Counted): Verdict {
  const marks = new Set(tasks.filter(({ state }) => !isTerminal(state)).map(markOf));
  const isShort = running < wanted;
  if (isShort && marks.has("failed")) return ["Unhealthy", running > 0 ? "warning" : "critical"];
  if (isShort && tasks.some(({ outOfTouch }) => outOfTouch)) return shortOf(running);
  const update = updateVerdict(service);
  if (update !== undefined) return update;
  if (wanted === 0) return [LABELS.scale.name in service.labels ? "Asleep" : "Stopped", "idle"];
  if (!isShort) return ["Running", "good"];
  if (service.waitsFor !== undefined) return ["Waiting", "busy"];
  if (marks.has("waiting")) return [running > 0 ? "Degraded" : "Waiting", "warning"];
  const newest = newestEnded(tasks);
  const hasFailed = newest !== undefined && markOf(newest) === "failed";
  if (marks.has("starting")) return hasFailed ? ["Restarting", "warning"] : ["Starting", "busy"];
  if (hasFailed) return shortOf(running);
  // Without a restart policy, a task that has done its work is not replaced.
  return newest?.state === "complete" ? ["Exited", "idle"] : ["Starting", "busy"];
}

function shortOf(running: number): Verdict {
  return running > 0 ? ["Degraded", "warning"] : ["Down", "critical"];
}

function updateVerdict({ update }: LiveService): Verdict | undefined {
  if (update?.canary === "waiting") return ["Canary", "busy"];
  switch (update?.state) {
    case "updating":
      return ["Updating", "busy"];
    case "rollback_started":
      return ["Rolling back", "busy"];
    case "paused":
    case "rollback_paused":
      return ["Paused", "warning"];
    default:
      return undefined;
  }
}

function jobVerdict({ service, tasks, running, wanted }: Counted): Verdict {
  if (running > 0) return ["Running", "busy"];
  if (wanted > 0)
    return [tasks.some((task) => markOf(task) === "starting") ? "Starting" : "Waiting", "busy"];
  const newest = newestEnded(tasks);
  if (newest !== undefined && markOf(newest) === "failed") return ["Job failed", "warning"];
  if (isScheduled(service))
    return service.nextRunMs === undefined ? ["Paused", "idle"] : ["Scheduled", "good"];
  return newest === undefined ? ["Stopped", "idle"] : ["Completed", "good"];
}

function newestEnded(tasks: readonly LiveTask[]): LiveTask | undefined {
  let newest: LiveTask | undefined;
  for (const task of tasks) {
    if (isTerminal(task.state) && task.sinceMs >= (newest?.sinceMs ?? 0)) newest = task;
  }
  return newest;
}
