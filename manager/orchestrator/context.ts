/** The input and output of plans. */

import { serveOf } from "../../shared/domain/labels/check-labels.ts";
import { absenceOf, isAnswering, isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import { pinnedNodeOf } from "../../shared/domain/specs/migration-stage.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import type { UpdateRequests } from "../../shared/domain/specs/update-requests.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Change } from "../store/types.ts";
import type { UsageReader } from "../topics/usage-reader.ts";
import { hasRun, wasReady } from "../volumes/home.ts";
import { mayWriteTwice } from "../volumes/sole-writers.ts";
import {
  AT_ONCE,
  type FailoverContext,
  failsOverAt,
  isOutOfTouch,
  NEVER,
  neverFailsOver,
} from "./failover.ts";
import { ANY_NODE, newTask } from "./new-task.ts";
import type { ActionGroup } from "./orchestrator-actions.ts";
import { isPerNode } from "./policy.ts";
import type { ServiceView } from "./service-view.ts";
import type { Dependent } from "./stop-order.ts";

/** The state that a service's tasks are to reach. */
export type Goal = "running" | "complete";

export interface RequestVerdicts {
  /** Undefined unless requests judge the service's present update. */
  verdictOf(service: Service, now: Instant): UpdateRequests | undefined;
  /** True if a version that had more errors than the one before has none too many now. */
  hasCalmed(service: Service, now: Instant): boolean;
}

export interface PlanContext extends FailoverContext {
  readonly rng: Rng;
  /** When this leader's clock last jumped. */
  readonly jumpedAt?: Instant;
  readonly historyLimit: number | undefined;
  /** The service's share of the limit on tasks, if it asks for more. */
  readonly maxSlots?: number | undefined;
  /** `Cluster.waitsForVolumes`. */
  readonly waitsForVolumes: boolean;
  /** True if another service waits for this service to complete. */
  readonly isAwaited?: (service: Service) => boolean;
  /** Finds another service by its name. */
  readonly viewOf?: (name: string) => ServiceView | undefined;
  /** Returns the services that stop before this one. */
  readonly dependentsOf?: (service: Service) => readonly Dependent[];
  /** True if a move of its volumes stops the service's task when that must leave its node. */
  readonly leavesByMove?: (service: Service) => boolean;
  /** Returns the home of a volume that can't make that move. */
  readonly stuckHomeOf?: (service: Service) => VolumeHome | undefined;
  /** The homes of volumes and folders, by name. */
  readonly homes?: ReadonlyMap<string, VolumeHome>;
  /** True if some task of the cluster is about to give up what it holds. */
  readonly isRoomComing?: () => boolean;
  /** True if a well node would take a task that waits on a sick one. A yes reserves the room. */
  readonly hasRefuge?: (task: Task) => boolean;
  /** See `LACKS_VOLUMES`. */
  readonly lacksVolumes?: ((task: Task) => boolean | undefined) | undefined;
  readonly usage?: UsageReader | undefined;
  /** Counts the services whose tasks an update has yet to replace. */
  readonly countUpdates?: () => number;
  readonly requestVerdicts?: RequestVerdicts | undefined;
  /** See `RECENT_LOADS`. */
  readonly recentLoadOf?: ((task: Task) => number | undefined) | undefined;
}

/** Checks one slot again, or the whole service without a key. */
export interface Wake {
  readonly at: Instant;
  readonly key: string | undefined;
}

/** The clock may go back by this much unnoticed. */
const CLOCK_SLACK_MS = 1_000;
/** From down. By then the other nodes have said so if they reach the machine. */
const FIRST_PROBE_MS = 2_000;

/** What to write for one service, and when to look at it again. */
export class Plan {
  readonly view: ServiceView;
  readonly context: PlanContext;
  readonly groups: ActionGroup[] = [];
  readonly wakes: Wake[] = [];
  /** Slots whose tasks change. The update looks at them again in the next plan. */
  readonly changed: Set<string> = new Set();
  /** The tasks that bring the present spec to slots which a stop has left with an earlier one. */
  readonly resumed: Map<string, TaskId> = new Map();
  /** See turns.ts. */
  isTurnTaken = false;
  #filled = 0;
  #isUntried: boolean | undefined;
  #isUnproven: boolean | undefined;

  constructor(view: ServiceView, context: PlanContext) {
    this.view = view;
    this.context = context;
  }

  /** Writes the changes together or not at all. */
  act(...changes: readonly Change[]): void {
    if (changes.length > 0) this.groups.push({ service: this.view.service, changes });
    for (const { table, before, after } of changes) {
      if (table === "task") this.changed.add(this.view.slotKey(after ?? before));
    }
  }

  wake(at: Instant, key?: string): void {
    if (at !== NEVER) this.wakes.push({ at, key });
  }

  /**
   * Returns when a wait began that counts from the last of these times. It begins again after a
   * jump of the clock. A time in the future is from before that jump, or from an earlier leader.
   */
  waitingSince(...times: readonly Instant[]): Instant {
    const { now, leadingSince, jumpedAt = 0 } = this.context;
    const past = times.map((time) => (time > now + CLOCK_SLACK_MS ? leadingSince : time));
    return Math.min(now, Math.max(jumpedAt, ...past));
  }

  isOutOfTouch(task: Task): boolean {
    return isOutOfTouch(task, this.context.nodes.get(task.nodeId));
  }

  /** True if no task of the service's present spec has ever started. */
  get isUntried(): boolean {
    this.#isUntried ??= !this.#hasNewTask(hasRun);
    return this.#isUntried;
  }

  /** True if the task has been ready, and has passed its traffic check where all tasks should. */
  hasWorked(task: Task): boolean {
    if (!wasReady(task)) return false;
    return task.hasPassed === true || serveOf(this.view.specOf(task.specVersion)) !== "all";
  }

  /** True if no task of the service's present spec has ever worked. */
  get isUnproven(): boolean {
    this.#isUnproven ??= !this.#hasNewTask((task) => this.hasWorked(task));
    return this.#isUnproven;
  }

  #hasNewTask(is: (task: Task) => boolean): boolean {
    const { view, context } = this;
    return [...view.slots.values()].some(({ tasks }) =>
      tasks.some((task) => is(task) && !view.isDirty(task, context.nodes)),
    );
  }

  /** Whether the task's node is down, and the service has waited long enough for it. */
  isGivenUp(task: Task): boolean {
    return this.isOutOfTouch(task) && this.context.now >= this.givesUpAt(task);
  }

  /** When the service stops waiting for a task whose node is down. */
  givesUpAt(task: Task): Instant {
    const failsAt = failsOverAt(this.view.service?.spec ?? {}, task, this.context);
    return Math.max(failsAt, this.#mayWriteUntil(task));
  }

  get #mayWriteTwice(): boolean {
    const { service } = this.view;
    return service !== undefined && mayWriteTwice(service, this.context);
  }

  /** Until then a task on a silent node may still write what its replacement would write. */
  #mayWriteUntil(task: Task): Instant {
    const node = this.context.nodes.get(task.nodeId);
    if (absenceOf(node) !== "silent" || !this.#mayWriteTwice) return AT_ONCE;
    // A machine that answers again after the failover must not keep the service from restarting.
    const isReplaced = (other: Task): boolean =>
      hasRun(other) && other.nodeId !== task.nodeId && other.meta.createdMs > task.meta.createdMs;
    if (this.view.slots.get(this.view.slotKey(task))?.tasks.some(isReplaced)) return AT_ONCE;
    return isAnswering(node) ? NEVER : this.waitingSince(node?.downSinceMs ?? 0) + FIRST_PROBE_MS;
  }

  /**
   * Until when no task of the slot may start, because an earlier one may still run where the
   * managers can't stop it.
   */
  blockedUntil(slotKey: string): Instant {
    const spec = this.view.service?.spec ?? {};
    let until = AT_ONCE;
    for (const task of this.view.slots.get(slotKey)?.tasks ?? []) {
      if (!isOnNode(task) || task.desiredState === "ready") continue;
      if (isUnreachable(this.context.nodes.get(task.nodeId))) {
        until = Math.max(until, this.givesUpAt(task));
      } else if (!isWanted(task) && (neverFailsOver(spec) || this.#mayWriteTwice)) return NEVER;
    }
    return until;
  }

  /** @param startAfterMs until then, the task is prepared but not started */
  newTask(service: Service, slotKey: string, goal: Goal, startAfterMs?: Instant): Task {
    const place = isPerNode(this.view.mode)
      ? { slot: 0, nodeId: slotKey as NodeId }
      : { slot: Number(slotKey), nodeId: pinnedNodeOf(service, Number(slotKey)) ?? ANY_NODE };
    const { now } = this.context;
    // Also after the wait: the task may land on the very node, once that is back. See startOf.
    const isBlocked = this.blockedUntil(slotKey) !== AT_ONCE;
    if (startAfterMs === undefined && !isBlocked)
      return newTask(service, place, goal, this.context);
    return { ...newTask(service, place, "ready", this.context), startAfterMs: startAfterMs ?? now };
  }

  /** Does nothing during an idle hold, or once the service has its share of the limit on tasks. */
  fill(service: Service, slotKey: string, goal: Goal): void {
    if (isHeld(service) && service.hold?.isIdle) return;
    const { maxSlots = Number.POSITIVE_INFINITY } = this.context;
    if (this.view.occupied + this.#filled >= maxSlots) return;
    this.#filled += 1;
    this.act({ table: "task", kind: "create", after: this.newTask(service, slotKey, goal) });
  }
}
