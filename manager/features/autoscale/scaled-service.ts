/** What the leader remembers of one service with `skep.scale`. It reads no clock and no socket. */

import type { Service, Task } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { compareTaskStates, isWanted } from "../../../shared/domain/task-state.ts";
import type { ScalePoint } from "../../../shared/features/autoscale/scale-report.ts";
import type { Answer, TaskUsage } from "../../../shared/features/autoscale/signals-topic.ts";
import type { LoadReport } from "../../../shared/features/sites/sites-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { Policy, Query } from "./policy.ts";
import { runningTasks } from "./reporter.ts";
import { RequestMeter } from "./request-meter.ts";
import { type Decision, decide, freshMemory, type Reading, type Situation } from "./rule.ts";
import { UsageMeter } from "./usage-meter.ts";

export const SCALED_SERVICES: DutyView<ReadonlyMap<ServiceId, ScaledService>> = {
  name: "scaled services",
};

/** After a longer gap between two decisions, or a jump of the clock, the window starts again. */
const MAX_GAP_MS = 10_000;
const POINT_MS = 5_000;
const MAX_POINTS = 720;

/** Each function returns only what is fresh, and what comes from the node that may say it. */
export interface Reports {
  usageOf(task: Task): TaskUsage | undefined;
  requestsOf(id: ServiceId): ReadonlyMap<NodeId, LoadReport>;
  /** Says why some requests may be unknown. */
  edgeProblem(): string | undefined;
  answerTo(service: Service, query: Query): Answer;
}

export class ScaledService {
  readonly points: ScalePoint[] = [];
  /** The last decision, and what it was made on. */
  last: { readonly situation: Situation; readonly decision: Decision } | undefined;
  readonly usage: UsageMeter = new UsageMeter();
  readonly #requests = new RequestMeter();

  decide(tx: ReadTx, service: Service, policy: Policy, reports: Reports, now: Instant): Decision {
    const replicas = wantedReplicas(service);
    const running = runningTasks(tx, service);
    const { range, windowMs, requests, queries } = policy;
    const readings = [...this.usage.read(policy, running, (task) => reports.usageOf(task), now)];
    if (requests !== undefined) {
      const loads = reports.requestsOf(service.id);
      readings.push(this.#requests.read(requests, loads, replicas, reports.edgeProblem()));
    }
    for (const query of queries) readings.push(readingOf(query, reports.answerTo(service, query)));
    const tasks = tx.by("task", "service", service.id);
    const situation = {
      now,
      range,
      windowMs,
      replicas,
      running: running.length,
      readings,
      isPinned: service.scale?.isPinned === true,
      isUpdating: isUpdating(service),
      isStarting: isStarting(tasks),
      maybeStarting: this.usage.maybeStarting,
      noRoom: tasks.find(waitsForNode)?.status.err,
    };
    const gapMs = now - (this.last?.situation.now ?? now);
    const memory = gapMs >= 0 && gapMs <= MAX_GAP_MS ? this.last?.decision.memory : undefined;
    const decision = decide(situation, memory ?? freshMemory(now, replicas));
    this.last = { situation, decision };
    this.#record(situation);
    return decision;
  }

  /** A point has the highest load of its time, because that is what the count follows. */
  #record({ now, readings, replicas }: Situation): void {
    const atMs = now - (now % POINT_MS);
    const loads = readings.flatMap(({ total, target }) =>
      total === undefined ? [] : total / target,
    );
    while ((this.points.at(-1)?.atMs ?? 0) > atMs) this.points.pop();
    if (this.points.at(-1)?.atMs === atMs) {
      const { load } = this.points.pop() ?? {};
      if (load !== undefined) loads.push(load);
    }
    const load = Math.round(Math.max(...loads) * 100) / 100;
    this.points.push({ atMs, ...(loads.length > 0 && { load }), replicas });
    if (this.points.length > MAX_POINTS) this.points.shift();
  }
}

function readingOf({ question: { signal }, target }: Query, answer: Answer): Reading {
  if ("problem" in answer) return { signal, target, problem: answer.problem };
  return { signal, target, total: answer.value, isActive: answer.isActive === true };
}

/** A paused update counts too: it may be a canary, or half of the tasks may be broken. */
function isUpdating({ updateStatus, canary }: Service): boolean {
  const state = updateStatus?.state ?? "completed";
  return canary !== undefined || (state !== "completed" && state !== "rollback_completed");
}

function isStarting(tasks: readonly Task[]): boolean {
  const kept = tasks.filter(({ desiredState }) => desiredState !== "remove");
  return (
    kept.length > 0 && kept.every(({ status }) => compareTaskStates(status.state, "running") < 0)
  );
}

function waitsForNode(task: Task): boolean {
  return isWanted(task) && task.status.state === "pending" && (task.status.err ?? "") !== "";
}
