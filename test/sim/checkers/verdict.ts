/** The three promises of "all is well". Times are the world's, so no manager's clock can bend them. */

import {
  dependenciesOf,
  updateDependenciesOf,
} from "../../../shared/domain/labels/after-labels.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { DEFAULTS } from "../../../shared/domain/spec.ts";
import { reasonOf } from "../../../shared/domain/task-reasons/reason-of.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import type { ProblemList } from "../../../shared/domain/verdict/problem.ts";
import { headlineOf, type Verdict } from "../../../shared/domain/verdict/verdict.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { specOf } from "./orchestration.ts";
import { canComplete, describeTasks, type Shortfall, shortfallOf, type Tx } from "./shortfall.ts";
import { Violation } from "./violation.ts";

export const WELL_IS_TRUE = "what is well has its ready tasks";
export const SHORTFALL_IS_TOLD = "a lasting shortfall is a problem";
export const NO_FALSE_ALARM = "a healthy cluster has no problem";

const PULLING = "pulling image: ";
const STOPS = "stops";
const STALL_MS = 120_000;
/** For a pass, the wait for a task's output, a follower's copy, and a process that stands still. */
const SLACK_MS = 10_000;
/**
 * The managers may not know of a container's end for this long. The longest wait is for an engine
 * that hangs: 10 s until a ping has failed, and 15 s until that is a problem.
 */
const IGNORANCE_MS = 30_000;
/** An agent needs a moment to look at its containers once its engine answers again. */
const CATCH_UP_MS = 10_000;
/** They wait this much longer for an agent that has announced its restart. */
const RESTART_MS = 120_000;

/** What one manager says at one moment. */
export interface Told {
  readonly manager: string;
  readonly list: ProblemList;
  readonly verdicts: readonly Verdict[];
}

export function isAllWell({ list, verdicts }: Told): boolean {
  return list.problems.length === 0 && !list.settling && headlineOf(verdicts).kind === "ok";
}

/** Each service's own verdict counts too, or one broken service would hide all others. */
function calledWell(tx: Tx, told: Told): readonly Service[] {
  const ids = new Set(told.verdicts.filter(({ isOk }) => isOk).map(({ id }) => id));
  const isAll = isAllWell(told);
  return [...tx.all("service")].filter(({ id }) => isAll || ids.has(id));
}

/** @param isTrue see `shortfallOf` */
export function checkWell(
  tx: Tx,
  told: Told,
  isTrue?: (task: Task) => boolean,
): Violation | undefined {
  for (const service of calledWell(tx, told)) {
    const shortfall = shortfallOf(tx, service, isTrue);
    if (shortfall === undefined) continue;
    const { state, reason } = told.verdicts.find(({ id }) => id === service.id) ?? {};
    const source = isTrue === undefined ? "its store" : "the engines";
    const what = `${told.manager} says "${state}: ${reason}", but by ${source} ${shortfall.text}`;
    return new Violation(WELL_IS_TRUE, what);
  }
  return undefined;
}

export function checkCalm(tx: Tx, { manager, list }: Told): Violation | undefined {
  const [problem] = list.problems;
  if (problem === undefined) return undefined;
  const tasks = describeTasks(problem.services.flatMap(({ id }) => tx.by("task", "service", id)));
  const what = `${manager} says: ${problem.title}. ${problem.cause} ${tasks}`;
  return new Violation(NO_FALSE_ALARM, what);
}

interface Wait {
  /** A step that comes again is no progress. */
  readonly steps: Set<string>;
  /** The steps at the last look. */
  last: readonly string[];
  dueMs: number;
  wasAway?: boolean;
  /** How often each task's pull has begun again. */
  restarts?: Record<string, number>;
}

export class VerdictWitness {
  readonly #waits = new Map<ServiceId, Wait>();
  readonly #readyMs = new Map<TaskId, number>();
  /** When a node's engine was last a problem. */
  readonly #unseenMs = new Map<string, number>();
  /** The steps that were made since the last look. */
  readonly #passed = new Map<ServiceId, readonly string[]>();
  #reign = "";
  #electedMs = 0;

  /** Notes the containers that run, and are healthy if they have a check. */
  sawReady(ids: readonly TaskId[], now: number): void {
    for (const id of ids) this.#readyMs.set(id, now);
  }

  /** A task may get its node and be rejected there between two looks. */
  sawPlaced(task: Task): void {
    const steps = this.#passed.get(task.serviceId) ?? [];
    this.#passed.set(task.serviceId, [...steps, `${placeOf(task)} assigned`]);
  }

  /** @param reign names the leader and its term. An election starts all counts again. */
  sawLeader(reign: string, now: number): void {
    if (reign === this.#reign) return;
    this.#reign = reign;
    this.#electedMs = now;
  }

  /** Compares with the containers, unless the manager says that it can't see them. */
  checkEngines(tx: Tx, told: Told, now: number): Violation | undefined {
    const { settling, problems } = told.list;
    if (settling || problems.some(({ id }) => id.startsWith("quorum-lost"))) return undefined;
    const unseen = problems.flatMap(({ kind, nodes }) => (kind === "engine" ? nodes : []));
    for (const { id } of unseen) this.#unseenMs.set(id, now);
    return checkWell(tx, told, ({ id, nodeId }) => {
      if (now - (this.#unseenMs.get(nodeId) ?? -Infinity) <= CATCH_UP_MS) return true;
      // A container may start and end between two looks at its engine.
      if (!this.#readyMs.has(id)) this.#readyMs.set(id, now);
      const isRestarting = tx.get("node", nodeId)?.status.state === "disconnected";
      const sinceMs = Math.max(this.#readyMs.get(id) ?? 0, this.#electedMs);
      return now - sinceMs <= IGNORANCE_MS + (isRestarting ? RESTART_MS : 0);
    });
  }

  /** Follows the leader's store. Returns the shortfalls that must be problems by now. */
  overdue(tx: Tx, now: number): ReadonlyMap<ServiceId, Shortfall> {
    const overdue = new Map<ServiceId, Shortfall>();
    // The operator has asked for a drain, so the node's later tasks begin again.
    for (const { id, spec } of tx.all("node")) {
      if (spec.Availability !== "drain") continue;
      for (const { steps } of this.#waits.values()) {
        for (const step of steps)
          if (step.includes(` ${id} `) && !step.includes(STOPS)) steps.delete(step);
      }
    }
    for (const service of tx.all("service")) {
      const shortfall = shortfallOf(tx, service);
      if (shortfall === undefined) {
        this.#waits.delete(service.id);
        continue;
      }
      const wait = this.#waits.get(service.id) ?? { steps: new Set(), last: [], dueMs: 0 };
      this.#waits.set(service.id, wait);
      const steps = stepsOf(tx, service, shortfall);
      // The store may delete a task as it ends.
      const ended = wait.last.filter((step) => step.endsWith(STOPS) && !steps.has(step));
      forgetBrokenPulls(wait, [...steps.keys()]);
      wait.last = [...steps.keys()];
      for (const step of ended) steps.set(`${step} no more`, 0);
      for (const step of this.#passed.get(service.id) ?? []) steps.set(step, 0);
      for (const [step, declaredMs] of steps) {
        const key = `${this.#reign} ${service.specVersion} ${step}`;
        if (wait.steps.has(key)) continue;
        wait.steps.add(key);
        wait.dueMs = Math.max(wait.dueMs, now + declaredMs + STALL_MS + SLACK_MS);
      }
      // A global service owes no task to a node that is down, so the shortfall lacks those.
      const unready = tx
        .by("task", "service", service.id)
        .filter((task) => isWanted(task) && task.status.state !== "running");
      const isAway = [...shortfall.tasks, ...unready].some(
        ({ nodeId }) => tx.get("node", nodeId)?.status.state === "down",
      );
      // While the node is down, its problem must name the service. Its return begins the step again.
      const anewMs = Math.max(...steps.values()) + STALL_MS + SLACK_MS;
      if (wait.wasAway && !isAway) wait.dueMs = Math.max(wait.dueMs, now + anewMs);
      wait.wasAway = isAway;
      if (awaitsAnother(tx, service)) wait.dueMs = Math.max(wait.dueMs, now + STALL_MS + SLACK_MS);
      if (now > wait.dueMs) overdue.set(service.id, shortfall);
    }
    this.#passed.clear();
    return overdue;
  }
}

export function checkTold(
  overdue: ReadonlyMap<ServiceId, Shortfall>,
  { manager, list }: Told,
): Violation | undefined {
  const named = new Set(list.problems.flatMap(({ services }) => services.map(({ id }) => id)));
  const [, shortfall] = [...overdue].find(([id]) => !named.has(id)) ?? [];
  if (shortfall === undefined) return undefined;
  const titles = list.problems.map(({ title }) => title).join("; ");
  return new Violation(SHORTFALL_IS_TOLD, `${shortfall.text}, and ${manager} lists [${titles}]`);
}

function placeOf({ slot, nodeId, specVersion }: Task): string {
  return `${slot} ${nodeId} ${specVersion}`;
}

/** Names how far the service has come, each step with the time that its spec allows for it. */
function stepsOf(tx: Tx, service: Service, { tasks, ready }: Shortfall): Map<string, number> {
  // A task that stops may hold all that another one lacks, such as a port.
  const leaving = tx.by("task", "service", service.id).filter((task) => !isWanted(task));
  const ofTasks = [...tasks, ...leaving].map((task): [string, number] => {
    const { state, err = "" } = task.status;
    const place = placeOf(task);
    const container = specOf(tx, task)?.TaskTemplate?.ContainerSpec ?? {};
    const { Healthcheck, StopGracePeriod = DEFAULTS.container.StopGracePeriod } = container;
    if (isTerminal(state)) return [state === "shutdown" ? `${place} ${STOPS} no more` : "", 0];
    if (!isWanted(task)) return [`${place} ${STOPS}`, StopGracePeriod / 1e6];
    if (err.startsWith(PULLING)) return [`${task.id} ${err}`, 0];
    const reason = reasonOf(task.status);
    if (reason?.kind === "start-period") return [`${place} ${err}`, reason.ms];
    const { StartPeriod = 0, Interval = 0 } = (state === "starting" && Healthcheck) || {};
    return [`${place} ${state}`, (StartPeriod + Interval) / 1e6];
  });
  return new Map([[`${ready} are ready`, 0], ...ofTasks]);
}

/**
 * A pull begins again when its agent restarts. Its fall to an amount that it has had is no
 * progress, but it advances from there, unless that happens again and again.
 */
function forgetBrokenPulls(wait: Wait, steps: readonly string[]): void {
  const { steps: known, last } = wait;
  for (const step of steps.filter((one) => one.includes(PULLING) && !last.includes(one))) {
    const ofTask = step.slice(0, step.indexOf(PULLING) + PULLING.length);
    const earlier = [...known].filter((key) => key.includes(` ${ofTask}`));
    if (!earlier.some((key) => key.endsWith(step))) continue;
    wait.restarts = { ...wait.restarts, [ofTask]: (wait.restarts?.[ofTask] ?? 0) + 1 };
    if (wait.restarts[ofTask] > 3) continue;
    for (const key of earlier) if (!key.endsWith(step)) known.delete(key);
  }
}

/** True if it waits for a command at work, an update, or a service that is short and has its own count. */
function awaitsAnother(tx: Tx, { spec, waitsFor, hold }: Service): boolean {
  if (waitsFor === undefined && hold === undefined) return false;
  const awaited = [...dependenciesOf(spec)];
  // "A service also waits for what those services wait for." The loop visits what it adds.
  const seen = new Set<string>();
  for (const { service: name } of hold === undefined ? [] : awaited) {
    const [other] = seen.has(name) ? [] : tx.by("service", "name", name);
    seen.add(name);
    if (other !== undefined) awaited.push(...updateDependenciesOf(other.spec));
  }
  return awaited.some(({ service: name, condition }) => {
    const [other] = tx.by("service", "name", name);
    if (other === undefined) return false;
    const runs = tx
      .by("task", "service", other.id)
      .some(({ status }) => status.state === "running");
    const isAtWork = condition === "completed" && canComplete(other) && runs;
    const isUpdating = other.hold !== undefined || other.updateStatus?.state === "updating";
    return isAtWork || isUpdating || shortfallOf(tx, other) !== undefined;
  });
}
