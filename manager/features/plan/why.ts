/** Answers `skep why`: what does a service wait for, and why is a task where it is? */

import { type Advice, isSameChoice } from "../../../shared/domain/advice.ts";
import type { PastTask, WhyReport } from "../../../shared/domain/api/plan-report.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { causeOf } from "../../../shared/domain/task-reasons/cause.ts";
import { isKind } from "../../../shared/domain/task-reasons/reason.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { timestamp } from "../../api/json.ts";
import { lookUp } from "../../api/lookup.ts";
import { absenceExplainer, isOutOfTouch } from "../../orchestrator/failover.ts";
import { modeOf } from "../../orchestrator/policy.ts";
import { explainNodes } from "../../scheduler/explain-nodes.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { chooseByVolumes } from "../../scheduler/volume-choice.ts";
import type { ReadTx } from "../../store/types.ts";
import { heldServices, heldText } from "../../task-limit/demand.ts";
import { type ManagersMemory, taskLimitOf } from "../../task-limit/limit.ts";
import { needsOf } from "../../volumes/claim.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { reportVolumes } from "../volumes/report.ts";
import { hostnameOf, slotLabel } from "./display-names.ts";
import { type WaitAdvice, waitingRollouts, waitingTasks, waitingUpdate } from "./waiting.ts";

const MAX_PAST = 20;

/**
 * @param name a service, `web.3`, `web.HOSTNAME` or `web.NODE` of a global one, or a task's id
 * @param visible what the caller may see. The places depend on all stacks.
 */
export function explainName(
  tx: ReadTx,
  name: string,
  now: Instant,
  memory?: ManagersMemory,
  visible: ReadTx = tx,
): WhyReport {
  const { service, slot, tasks } = find(visible, name);
  const view = SchedulerView.of(tx, now);
  const isCurrent = (task: Task): boolean => task.jobIteration === service.jobIteration;
  const isAway = (task: Task): boolean => isOutOfTouch(task, tx.get("node", task.nodeId));
  const all = tasks.filter((task) => isWanted(task) && isCurrent(task));
  // A replacement speaks for its slot.
  const present = new Set(all.filter((task) => !isAway(task)).map(slotName));
  const wanted = all
    .filter((task) => !isAway(task) || !present.has(slotName(task)))
    .map(absenceExplainer(tx));
  const goal = (task: Task): boolean =>
    !isAway(task) &&
    task.status.state === (task.desiredState === "complete" ? "complete" : "running");
  const current = slot === undefined ? undefined : (wanted.find(goal) ?? wanted[0]);
  const status = service.updateStatus;
  const waiting = wanted.filter((task) => !goal(task));
  const limit = taskLimitOf(tx, memory);
  const held = heldServices(tx, limit.max).get(service.id);
  const names = wanted.flatMap((task) => needsOf(view.volumes, task)).map((need) => need.name);
  const Volumes = reportVolumes(visible === tx ? view.volumes : VolumeView.of(visible), names);
  const advise = (task: Task): WaitAdvice =>
    // The scheduler's commands may name the services of any stack.
    choiceFields(task, Volumes, visible === tx ? schedulersAdvice(view, task, now) : undefined);
  const report = {
    Name: slot ?? service.spec.Name ?? service.id,
    Kind: slot === undefined ? "service" : "task",
    ...(status !== undefined &&
      status.message !== service.hold?.reason && { Update: `${status.state}: ${status.message}` }),
    ...(held !== undefined && { Limit: heldText(held, limit) }),
    Running: wanted.length - waiting.length,
    Wanted: slot === undefined ? wantedOf(service, wanted.length) : 1,
    ...(isStopped(service) && { IsStopped: true }),
    Waiting: [
      ...(isStopped(service) ? [] : waitingUpdate(service)),
      ...waitingRollouts(tx, service, now),
      ...waitingTasks(tx, waiting, view, now, advise),
    ],
    ...(Volumes.length > 0 && { Volumes }),
    Tasks: pastOf(tx, slot === undefined ? tasks.filter(hasFailed) : tasks),
  } as const;
  if (current === undefined || current.nodeId === "") return report;
  view.removeTask(current.id);
  return { ...report, Nodes: explainNodes(view, current, now) };
}

function schedulersAdvice(view: SchedulerView, task: Task, now: Instant): Advice | undefined {
  const requirements = view.requirementsOf(task);
  if (requirements === undefined || !isKind(reasonOf(task.status), "home", "split-homes"))
    return undefined;
  const input = { view, task, requirements, needs: needsOf(view.volumes, task) };
  const choice = view.withoutPredecessor(task, () => chooseByVolumes(input, now));
  return choice.kind === "wait" ? choice.advice : undefined;
}

/** The report has each choice once: with a volume, or else with the task. */
function choiceFields(
  task: Task,
  volumes: readonly VolumeReport[],
  advice: Advice | undefined,
): WaitAdvice {
  const Cause = causeOf(reasonOf(task.status));
  const told = volumes.flatMap(({ Choice }) => Choice ?? []);
  const isNew = advice?.alternatives[0] && !told.some((one) => isSameChoice(one, advice));
  if (Cause === undefined) return {};
  if (isNew) return { Cause, Choice: advice };
  return told.length > 0 ? { Cause } : {};
}

function hasFailed({ status: { state, err = "" } }: Task): boolean {
  return isTerminal(state) && err !== "";
}

/** @param tasks as many as a global service or a job has */
function wantedOf(service: Service, tasks: number): number {
  if (isStopped(service)) return 0;
  return modeOf(service.spec) === "replicated" ? wantedReplicas(service) : tasks;
}

interface Found {
  readonly service: Service;
  readonly slot?: string;
  readonly tasks: readonly Task[];
}

function find(tx: ReadTx, name: string): Found {
  const inSlot = (service: Service, slot: string): Found | undefined => {
    const all = tx.by("task", "service", service.id);
    // `docker service ps` names a global service's task by its node's id.
    const tasks = all.filter((task) =>
      [slotLabel(tx, undefined, task), slotName(task)].includes(slot),
    );
    const [first] = tasks;
    return first && { service, slot: slotLabel(tx, undefined, first), tasks };
  };
  const [named] = tx.by("service", "name", name);
  if (named !== undefined) return { service: named, tasks: tx.by("task", "service", named.id) };
  // SERVICE.SLOT.TASK, as `docker ps` shows it, or a task's id.
  const task = tx.get("task", name.slice(name.lastIndexOf(".") + 1) as TaskId);
  const owner = task && tx.get("service", task.serviceId as ServiceId);
  const ofTask = owner && inSlot(owner, slotLabel(tx, undefined, task));
  if (ofTask !== undefined) return ofTask;
  // Hostnames may contain dots.
  for (let dot = name.indexOf("."); dot > 0; dot = name.indexOf(".", dot + 1)) {
    const [service] = tx.by("service", "name", name.slice(0, dot));
    const found = service && inSlot(service, `${service.spec.Name}${name.slice(dot)}`);
    if (found !== undefined) return found;
  }
  const service = lookUp(tx, "service", name);
  return { service, tasks: tx.by("task", "service", service.id) };
}

function pastOf(tx: ReadTx, tasks: readonly Task[]): readonly PastTask[] {
  return [...tasks]
    .sort((a, b) => b.meta.createdMs - a.meta.createdMs || (a.id < b.id ? -1 : 1))
    .slice(0, MAX_PAST)
    .map((task) => {
      const { state, message, err = "", timestampMs, container } = task.status;
      return {
        ID: task.id,
        Name: slotLabel(tx, undefined, task),
        State: state,
        DesiredState: task.desiredState,
        Node: hostnameOf(tx, undefined, task.nodeId) ?? "",
        CreatedAt: timestamp(task.meta.createdMs),
        Since: timestamp(timestampMs),
        Message: message,
        ...(err !== "" && { Err: err }),
        ...(container !== undefined &&
          ["failed", "complete"].includes(state) && { ExitCode: container.exitCode }),
      };
    });
}
