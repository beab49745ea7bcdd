/**
 * Runs the orchestrators on the leader: reconciles changed services and writes the plans in
 * batches.
 */

import type { Task } from "../../shared/domain/objects.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { NewTaskPlacer, WithNode } from "../scheduler/new-tasks.ts";
import type { Refuges } from "../scheduler/refuges.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { smallest } from "../store/smallest.ts";
import { CHANGES_A_WRITE, type ReadTx, SMALL_WRITE } from "../store/types.ts";
import { updateInParts } from "../store/update-in-parts.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import type { UsageReader } from "../topics/usage-reader.ts";
import { planEnforcement, specToKeep, withoutPlacement } from "./enforcer.ts";
import { type ActionGroup, executeGroup, onlyNewTasks } from "./orchestrator-actions.ts";
import { OrchestratorView } from "./orchestrator-view.ts";
import { reconcileService } from "./reconcile.ts";
import { NEW_TASKS_A_WRITE, RECENT_LOADS } from "./replicated.ts";
import { REQUEST_VERDICTS } from "./request-verdict.ts";
import { LACKS_VOLUMES } from "./slot-rescue.ts";
import { Wakeups } from "./wakeups.ts";

/** A round ends after this many, and other work gets a turn. A new leader checks every task. */
const SERVICES_A_ROUND = 512;
/** To find the smallest among more would take longer than a round. */
const MAX_COMPARED = 16 * SERVICES_A_ROUND;
const TASKS_A_ROUND = 5_000;
/** A round of large services leaves room for small ones. */
const GROUPS_A_WRITE = 2 * CHANGES_A_WRITE;
/** If a timer is later than this, the clock was set forward or the process was suspended. */
const MAX_LATE_MS = 20_000;
/** While anything waits, a round comes this often. So a jump shows even if it passes no deadline. */
const LOOK_MS = 4_000;
const AS_PLANNED: WithNode = (_tx, task) => task;

export interface OrchestratorLoopOptions extends DutyOptions {
  readonly rng: Rng;
  /** Without it, every task is created without a node, and none leaves a sick node. */
  readonly scheduler?: NewTaskPlacer & { refuges(): Refuges };
  /** Without it, no running task leaves a failing disk, and a scale-down ignores the load. */
  readonly views?: ViewReader;
  /** Without it, no successors start together. */
  readonly usage?: UsageReader;
}

interface Round {
  readonly planned: readonly ServiceId[];
  readonly groups: readonly ActionGroup[];
}

export class OrchestratorLoop {
  readonly #options: OrchestratorLoopOptions;
  readonly #wakeups: Wakeups = new Wakeups();
  #view: OrchestratorView = new OrchestratorView();
  #leadingSince: Instant = 0;
  #jumpedAt: Instant = 0;
  #plannedAt: Instant = 0;
  #shares: ReadonlyMap<ServiceId, number> = new Map();
  /** Made when a round first needs it. */
  #refuges: Refuges | undefined;
  #wake: () => void = () => {};

  constructor(options: OrchestratorLoopOptions) {
    this.#options = options;
  }

  start(signal: AbortSignal): void {
    this.#leadingSince = this.#options.clock.now();
    this.#wake = runDuty(this.#options, signal, {
      load: (tx) => {
        this.#view = new OrchestratorView();
        this.#view.load(tx);
      },
      apply: (change) => {
        this.#view.apply(change);
        return this.#view.hasWork;
      },
      plan: (tx, clockWentBack) => this.#plan(tx, clockWentBack),
      execute: (round) => this.#execute(round, signal),
      overtake: (round) => this.#overtake(round),
      failure: "orchestrator write failed",
      neededBy: "cluster",
    });
  }

  /** The services in `shares` fill no more slots than their share of the limit on tasks. */
  hold(shares: ReadonlyMap<ServiceId, number>): void {
    for (const [id, share] of this.#shares) if (shares.get(id) !== share) this.#view.touchAll(id);
    this.#shares = shares;
    if (this.#view.hasWork) this.#wake();
  }

  #plan(tx: ReadTx, clockWentBack: boolean): Round {
    const now = this.#options.clock.now();
    this.#refuges = undefined;
    // Time that the leader has skipped is no time that a task has waited.
    const hasJumped = clockWentBack || now > (this.#nextRound ?? now) + MAX_LATE_MS;
    this.#plannedAt = now;
    this.#jumpedAt = hasJumped ? now : Math.min(this.#jumpedAt, now);
    this.#leadingSince = hasJumped ? now : Math.min(this.#leadingSince, now);
    // If the clock was set back, timers would fire late, so all fire now.
    const due = clockWentBack ? this.#wakeups.all() : this.#wakeups.due(now);
    for (const wake of due) this.#view.touch(wake.id, wake.key);
    const planned: ServiceId[] = [];
    const groups = [...this.#planNodes(tx)];
    let slots = 0;
    const { dirty } = this.#view;
    const first = dirty.size > SMALL_WRITE ? this.#smallest() : [];
    for (const id of new Set([...first, ...[...dirty].slice(0, SERVICES_A_ROUND)])) {
      const backlog = this.#view.services.get(id)?.backlog ?? 0;
      // The other services stay marked. Planning them now would only pause the leader.
      const hasRoom = groups.length < NEW_TASKS_A_WRITE && slots < TASKS_A_ROUND;
      const overtakes = backlog <= SMALL_WRITE && groups.length < GROUPS_A_WRITE;
      if (!hasRoom && !overtakes && planned.length > 0) continue;
      planned.push(id);
      slots += backlog;
      for (const group of this.#planService(id)) groups.push(group);
    }
    return { planned, groups };
  }

  /** Plans the smallest services while a large write is under way. */
  #overtake(underWay: Round): Round | undefined {
    if (underWay.groups.length <= SMALL_WRITE) return undefined;
    const planned = this.#smallest(new Set(underWay.planned));
    if (planned.length === 0) return undefined;
    return { planned, groups: planned.flatMap((id) => this.#planService(id)) };
  }

  #smallest(busy: ReadonlySet<ServiceId> = new Set()): readonly ServiceId[] {
    const { dirty, services } = this.#view;
    if (dirty.size > MAX_COMPARED) return [];
    const views = [...dirty].flatMap((id) => (!busy.has(id) && services.get(id)) || []);
    return smallest(views, (one) => Math.max(one.slots.size, one.backlog)).map(({ id }) => id);
  }

  async #execute({ planned, groups }: Round, signal: AbortSignal): Promise<Instant | null> {
    try {
      await this.#write(groups, signal);
    } catch (error) {
      // The write's outcome is unknown.
      for (const id of planned) this.#view.touchAll(id);
      for (const id of this.#view.nodes.keys()) this.#view.dirtyNodes.add(id);
      throw error;
    }
    return this.#view.hasWork ? this.#options.clock.now() : this.#nextRound;
  }

  get #nextRound(): Instant | null {
    const { next } = this.#wakeups;
    const look = this.#plannedAt - (this.#plannedAt % LOOK_MS) + LOOK_MS;
    return next === null ? null : Math.min(next, look);
  }

  *#planNodes(tx: ReadTx): Iterable<ActionGroup> {
    let checked = 0;
    for (const id of this.#view.dirtyNodes) {
      if (checked >= TASKS_A_ROUND) return;
      this.#view.dirtyNodes.delete(id);
      const tasks = tx.by("task", "node", id);
      checked += tasks.length;
      for (const task of tasks) this.#view.touchTask(task);
      const node = this.#view.nodes.get(id);
      if (node === undefined) continue;
      const specOf = (task: Task) => {
        const view = this.#view.services.get(task.serviceId);
        const spec = view && specToKeep(view, task, node);
        const awaitsMove = view?.service && this.#view.followers.takeAlong(view.service);
        return spec && awaitsMove ? withoutPlacement(spec) : spec;
      };
      const changes = planEnforcement(node, tasks, specOf, this.#options.clock.now());
      for (const change of changes) yield { service: undefined, changes: [change] };
    }
  }

  #planService(id: ServiceId): readonly ActionGroup[] {
    this.#view.dirty.delete(id);
    const view = this.#view.services.get(id);
    if (view === undefined) return [];
    const { nodes, homes, historyLimit, waitsForVolumes } = this.#view;
    const { store, clock, rng } = this.#options;
    let isRoomComing: boolean | undefined;
    const plan = reconcileService(view, {
      nodes,
      homes,
      historyLimit,
      waitsForVolumes,
      isAwaited: (service) => this.#view.isAwaited(service),
      viewOf: (name) => {
        const [service] = store.view((tx) => tx.by("service", "name", name));
        return service && this.#view.services.get(service.id);
      },
      dependentsOf: (service) => this.#view.dependentsOf(service),
      leavesByMove: (service) => this.#view.followers.takeAlong(service),
      stuckHomeOf: (service) => this.#view.stuckHomeOf(service),
      isRoomComing: () => {
        isRoomComing ??= this.#view.isRoomComing();
        return isRoomComing;
      },
      hasRefuge: (task) => {
        this.#refuges ??= this.#options.scheduler?.refuges();
        return this.#refuges?.admit(task) === true;
      },
      lacksVolumes: this.#options.views?.read(LACKS_VOLUMES),
      recentLoadOf: this.#options.views?.read(RECENT_LOADS),
      requestVerdicts: this.#options.views?.read(REQUEST_VERDICTS),
      usage: this.#options.usage,
      countUpdates: () => this.#view.countUpdates(),
      maxSlots: this.#shares.get(id),
      now: clock.now(),
      leadingSince: this.#leadingSince,
      jumpedAt: this.#jumpedAt,
      rng,
    });
    for (const wake of plan.wakes) this.#wakeups.add(id, wake);
    this.#view.maybeForget(view);
    return plan.groups;
  }

  async #write(groups: readonly ActionGroup[], signal: AbortSignal): Promise<void> {
    const { store, scheduler } = this.#options;
    const write = (withNode: WithNode): Promise<readonly boolean[]> =>
      updateInParts(
        store,
        groups,
        signal,
        (tx, group) => executeGroup(tx, group, withNode),
        GROUPS_A_WRITE,
      );
    const written = await (scheduler?.placeNew(onlyNewTasks(groups), write) ?? write(AS_PLANNED));
    for (const [at, group] of groups.entries()) if (!written[at]) this.#touchAgain(group);
  }

  /** The view already contains the conflicting change. */
  #touchAgain({ service, changes }: ActionGroup): void {
    if (service !== undefined) this.#view.touch(service.id, undefined);
    for (const change of changes) {
      if (change.table !== "task") continue;
      this.#view.touchTask(change.kind === "create" ? change.after : change.before);
    }
  }
}
