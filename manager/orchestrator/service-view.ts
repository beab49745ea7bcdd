/**
 * One service's tasks by slot, with marks for changed slots, so that reconciling costs only what
 * changed. A slot's key is its number, or its node for global services.
 */

import { type Serve, serveOf } from "../../shared/domain/labels/check-labels.ts";
import type { Node, Service, SpecRevision, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { wantedReplicas } from "../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { hasUnseenExit, INTERRUPTED } from "../../shared/domain/tasks/interrupted.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { tally } from "../../shared/util/tally.ts";
import { hasTimedOut } from "../features/cron/schedule.ts";
import { changeSince, isDirty } from "./dirty.ts";
import {
  isPaused,
  isPerNode,
  type Mode,
  modeOf,
  type RestartRules,
  restartRulesOf,
  shouldRestart,
} from "./policy.ts";
import { isHealthy } from "./turns.ts";
import type { UpdateRun } from "./update-run.ts";

type Nodes = ReadonlyMap<string, Node>;

export interface Slot {
  readonly key: string;
  /** Oldest first. */
  tasks: readonly Task[];
  /** The slot has a task that should run, or an ended task that will not restart. */
  occupied: boolean;
  /** One of its tasks does not match the current spec. */
  stale: boolean;
}

export interface Touched {
  /** Set after changes of the service or the limits, and for a new leader. */
  readonly whole: boolean;
  /** Also of slots that are gone. */
  readonly keys: readonly string[];
  readonly slots: readonly Slot[];
}

/** True if the task's slot gets a new task once its service is not stopped: see stopped.ts. */
export function awaitsStart({ runsAgain, desiredState }: Task): boolean {
  return runsAgain === true && desiredState !== "remove";
}

export class ServiceView {
  readonly id: ServiceId;
  service: Service | undefined;
  mode: Mode = "replicated";
  readonly slots: Map<string, Slot> = new Map();
  occupied = 0;
  readonly stale: Set<string> = new Set();
  /** All slots when `allTouched`. */
  readonly touched: Set<string> = new Set();
  allTouched = true;
  /** INVARIANT: all lower slots are occupied. */
  lowestFree = 1;
  /** Tasks per spec version. */
  readonly versions: Map<number, number> = new Map();
  readonly revisions: Map<number, SpecRevision> = new Map();
  update: UpdateRun | undefined;
  /** The last plan left slots alone until tasks of other slots are prepared: see outgoing.ts. */
  awaitsTasks = false;
  /** How many tasks serve, as of `takeTouched`. Undefined without a traffic check. */
  serve: Serve | undefined;
  readonly #isAwaited: (service: Service) => boolean;

  constructor(id: ServiceId, isAwaited: (service: Service) => boolean) {
    this.id = id;
    this.#isAwaited = isAwaited;
  }

  setService(service: Service | undefined): void {
    const before = this.service;
    this.service = service;
    if (service !== undefined) this.mode = modeOf(service.spec);
    // Other changes, as of an update's status, affect no slot.
    const isSame = (field: "specVersion" | "jobIteration" | "stoppedMs"): boolean =>
      before?.[field] === service?.[field];
    const isReleased =
      (before?.hold !== undefined && service?.hold === undefined) ||
      before?.hold?.attempts?.length !== service?.hold?.attempts?.length ||
      before?.migration?.stage !== service?.migration?.stage;
    // A pause ends the wait of the new tasks that can't start.
    const hasPaused = service !== undefined && isPaused(service) && !(before && isPaused(before));
    if (
      before === undefined ||
      isReleased ||
      hasPaused ||
      hasTimedOut(before?.schedule) !== hasTimedOut(service?.schedule) ||
      !isSame("stoppedMs") ||
      !isSame("specVersion") ||
      !isSame("jobIteration")
    ) {
      this.allTouched = true;
    }
  }

  specOf = (specVersion: number): ServiceSpec | undefined =>
    this.service?.specVersion === specVersion
      ? this.service.spec
      : this.revisions.get(specVersion)?.spec;

  slotKey(task: Task): string {
    // A removed service's mode may be unknown.
    const perNode = isPerNode(this.mode) || (task.slot === 0 && task.jobIteration === undefined);
    return perNode ? task.nodeId : String(task.slot);
  }

  putTask(before: Task | undefined, after: Task): void {
    const key = this.slotKey(after);
    if (before?.specVersion !== after.specVersion) {
      tally(this.versions, after.specVersion, 1);
      if (before !== undefined) tally(this.versions, before.specVersion, -1);
    }
    if (before !== undefined && this.slotKey(before) !== key) this.#drop(before);
    const slot = this.#slot(key);
    const at = slot.tasks.findIndex((task) => task.id === after.id);
    // A spread would leave room for 16 more in each slot.
    slot.tasks = at < 0 ? slot.tasks.concat(after) : slot.tasks.with(at, after);
    this.touched.add(key);
  }

  removeTask(task: Task): void {
    tally(this.versions, task.specVersion, -1);
    this.#drop(task);
  }

  orderTasks(): void {
    for (const slot of this.slots.values()) {
      if (slot.tasks.length < 2) continue;
      slot.tasks = slot.tasks.toSorted(
        (a, b) => a.meta.createdMs - b.meta.createdMs || (a.id < b.id ? -1 : 1),
      );
    }
  }

  /** About how many slots the next plans must check or fill. */
  get backlog(): number {
    const { service, mode, occupied } = this;
    const grows = service !== undefined && mode === "replicated" && !isStopped(service);
    const replicas = grows ? wantedReplicas(service) : occupied;
    const marked = this.allTouched ? this.slots.size : this.touched.size;
    return marked + Math.abs(replicas - this.occupied);
  }

  /** Updates the marked slots and clears the marks. */
  takeTouched(nodes: Nodes): Touched {
    const tookTurns = this.serve === "one";
    this.serve = serveOf(this.service?.spec) ?? this.#formerServe(nodes);
    // Where one task serves, each slot's stop depends on all others: see turns.ts.
    const whole = this.allTouched || tookTurns || this.serve === "one";
    const keys = [...new Set([...(whole ? this.slots.keys() : []), ...this.touched])];
    const slots = keys.flatMap((key) => this.slots.get(key) ?? []);
    if (whole) this.stale.clear();
    this.allTouched = false;
    this.touched.clear();
    for (const slot of slots) this.#refresh(slot, nodes);
    return { whole, keys, slots };
  }

  /** The slot's wanted tasks, or else its last one. */
  updatable(slot: Slot): readonly Task[] {
    const service = this.service;
    const isOfRun = (task: Task): boolean => task.jobIteration === service?.jobIteration;
    const isLive = (task: Task): boolean => isOfRun(task) && isWanted(task);
    // Most slots have one task, and `filter` makes room for 17.
    const wanted = slot.tasks.every(isLive) ? slot.tasks : slot.tasks.filter(isLive);
    if (wanted.length > 0 || service === undefined) return wanted;
    const ended = slot.tasks.filter((task) => isOfRun(task) && task.desiredState !== "remove");
    if (ended.some(awaitsStart)) return ended.filter(awaitsStart);
    const newest = ended.at(-1);
    if (newest === undefined) return [];
    // A rollback must also replace ended tasks, but for one that has completed the very same work.
    const isDone =
      newest.status.state === "complete" && changeSince(service, newest, this.specOf) !== "task";
    if (service.updateStatus?.state === "rollback_started" && !isDone) return [];
    // A scheduled run must not start twice. Only a global one goes on after a drain.
    const isLost = this.mode === "replicated-job" || newest.status.message === INTERRUPTED;
    if (service.schedule !== undefined && isLost) return [newest];
    return shouldRestart(newest, ended, this.restartRules(service, newest)) ? [] : [newest];
  }

  /** A task follows the service's present policy, unless an update has yet to replace it. */
  restartRules(service: Service, task: Task): RestartRules {
    const isOutdated = changeSince(service, task, this.specOf) === "task";
    const spec = (isOutdated ? this.specOf(task.specVersion) : undefined) ?? service.spec;
    // The question reads all services, and its answer matters only for such a task.
    return restartRulesOf(spec, hasUnseenExit(task.status) && this.#isAwaited(service));
  }

  isDirty(task: Task, nodes: Nodes): boolean {
    const { service } = this;
    return service !== undefined && isDirty(service, task, this.specOf, nodes.get(task.nodeId));
  }

  /** An update that removes the check takes turns as long as a healthy task has a result. */
  #formerServe(nodes: Nodes): Serve | undefined {
    const checked = [...this.revisions.values()].filter(({ spec }) => serveOf(spec));
    const [last] = checked.sort((a, b) => b.specVersion - a.specVersion);
    if (serveOf(last?.spec) !== "one") return undefined;
    const hasResult = ({ tasks }: Slot): boolean =>
      tasks.some((task) => task.status.check && isHealthy(task, (id) => nodes.get(id)));
    return [...this.slots.values()].some(hasResult) ? "one" : undefined;
  }

  #refresh(slot: Slot, nodes: Nodes): void {
    const tasks = this.updatable(slot);
    this.#setOccupied(slot, tasks.length > 0);
    slot.stale = tasks.some((task) => this.isDirty(task, nodes));
    if (slot.stale) this.stale.add(slot.key);
    else this.stale.delete(slot.key);
  }

  #setOccupied(slot: Slot, occupied: boolean): void {
    if (occupied === slot.occupied) return;
    slot.occupied = occupied;
    this.occupied += occupied ? 1 : -1;
    if (!occupied) this.lowestFree = Math.min(this.lowestFree, Math.max(1, Number(slot.key) || 1));
  }

  #slot(key: string): Slot {
    return cached(this.slots, key, () => ({ key, tasks: [], occupied: false, stale: false }));
  }

  #drop(task: Task): void {
    const key = this.slotKey(task);
    const slot = this.slots.get(key);
    if (slot === undefined) return;
    slot.tasks = slot.tasks.filter((other) => other.id !== task.id);
    this.touched.add(key);
    if (slot.tasks.length > 0) return;
    this.#setOccupied(slot, false);
    this.stale.delete(key);
    this.slots.delete(key);
  }
}
