/**
 * Runs the scheduler on the leader, in time slices. It commits decisions in batches while it makes
 * the next ones.
 */

import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import type { Task } from "../../shared/domain/objects.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { CHANGES_A_WRITE, type ReadTx, SMALL_WRITE, type WriteTx } from "../store/types.ts";
import { updateInParts } from "../store/update-in-parts.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import { commitClaims } from "../volumes/claim.ts";
import { isHeldByMove } from "../volumes/moving.ts";
import { decideNew, type NewTaskPlacer, type WithNode, withNodeOf } from "./new-tasks.ts";
import { type Decision, explanation, Placer } from "./placer.ts";
import type { PendingGroup } from "./records.ts";
import { Refuges } from "./refuges.ts";
import { SchedulerView } from "./scheduler-view.ts";

const COMMITS: Loop = { name: "storing the placements of tasks", neededBy: "cluster" };

/** More would only lengthen the log's queue. */
const MAX_IN_FLIGHT = 2;
const SLICE_MS = 12;
/** Limits updates of waiting tasks' reasons, to save log entries. */
const RETELL_MS = 5_000;
const RETRY_MS = 200;

interface SchedulerOptions extends DutyOptions {
  readonly views?: ViewReader;
}

export interface SchedulerCounters {
  readonly placed: number;
  readonly conflicts: number;
  readonly passes: number;
  readonly pendingGroups: number;
}

/** Each is one write. */
type Batches = readonly (readonly Decision[])[];

function stillWaits(task: Task | undefined, decided: Task): task is Task {
  return (
    task !== undefined &&
    task.nodeId === decided.nodeId &&
    task.status.state === "pending" &&
    isWanted(task)
  );
}

/** Returns false if the objects have changed since. */
function commitOne(tx: WriteTx, decision: Decision): boolean {
  const current = tx.get("task", decision.before.id);
  if (!stillWaits(current, decision.before)) return false;
  if (decision.kind === "placement" && tx.get("node", decision.node.id) !== decision.node) {
    return false;
  }
  if (decision.kind === "placement" && isHeldByMove(tx, decision.after)) return false;
  const { nodeId, status, assignedGeneric, replaces } = decision.after;
  // A task that takes another's place changes in more fields than these.
  if (current !== decision.before && replaces !== decision.before.replaces) return false;
  const after =
    current === decision.before ? decision.after : { ...current, nodeId, status, assignedGeneric };
  const claims = decision.kind === "placement" ? decision.claims : undefined;
  const task = claims === undefined ? after : commitClaims(tx, after, claims);
  if (task !== undefined) tx.update("task", task);
  return task !== undefined;
}

export class SchedulerLoop implements NewTaskPlacer {
  readonly #options: SchedulerOptions;
  #view = new SchedulerView();
  #placer = new Placer(this.#view);
  #signal: AbortSignal | undefined;
  #wake: () => void = () => {};
  #inFlight = 0;
  /** The journal's end when all groups were last queued. */
  #triedAt = -1;
  /** When to try waiting tasks again, and to update their reasons. */
  #retellAt: Instant | null = null;
  /** After a failed commit. */
  #pausedUntil: Instant = 0;
  #placed = 0;
  #conflicts = 0;
  #passes = 0;

  constructor(options: SchedulerOptions) {
    this.#options = options;
  }

  start(signal: AbortSignal): void {
    const { clock } = this.#options;
    this.#signal = signal;
    this.#wake = runDuty(this.#options, signal, {
      load: (tx) => this.#load(tx),
      apply: (change) => {
        this.#view.apply(change, clock.now());
        // Each plan also trims the journal.
        return true;
      },
      plan: (_tx, clockWentBack) => this.#plan(clockWentBack),
      execute: async (batches) => this.#execute(batches),
      failure: "scheduler pass failed",
      neededBy: "cluster",
    });
  }

  counters(): SchedulerCounters {
    return {
      placed: this.#placed,
      conflicts: this.#conflicts,
      passes: this.#passes,
      pendingGroups: this.#view.pending.size,
    };
  }

  /** See sent-stacks.ts. */
  noteSent(stack: string): void {
    this.#view.volumes.arrivals.noteSent(stack, this.#options.clock.now());
    this.#triedAt = -1;
    this.#wake();
  }

  /** The answers hold for one write. */
  refuges(): Refuges {
    return new Refuges(this.#view);
  }

  async placeNew<R>(tasks: readonly Task[], write: (withNode: WithNode) => Promise<R>): Promise<R> {
    const { store, clock } = this.#options;
    const placements = decideNew(this.#view, this.#placer, tasks, clock.now());
    try {
      return await write(withNodeOf(placements));
    } finally {
      store.view((tx) => {
        for (const { before } of placements) this.#settleNew(before, tx.get("task", before.id));
      });
    }
  }

  #settleNew({ id }: Task, stored: Task | undefined): void {
    if (stored?.nodeId) this.#placed++;
    else this.#conflicts++;
    // The view has heard of a stored task.
    if (stored !== undefined) return;
    this.#view.removeTask(id);
    this.#wake();
  }

  #load(tx: ReadTx): void {
    this.#view = SchedulerView.of(tx, this.#options.clock.now(), this.#options.views);
    this.#placer = new Placer(this.#view);
    this.#triedAt = -1;
  }

  #plan(clockWentBack: boolean): Batches {
    const view = this.#view;
    const now = this.#options.clock.now();
    if (now < this.#pausedUntil && !clockWentBack) return [];
    // Otherwise, a clock that is set back would bring the pause back.
    this.#pausedUntil = 0;
    this.#passes++;
    this.#placer.beginPass();
    const isRetelling = this.#retellAt !== null && (now >= this.#retellAt || clockWentBack);
    if (isRetelling) this.#retellAt = null;
    if (isRetelling || this.#triedAt !== view.journal.end) {
      this.#triedAt = view.journal.end;
      view.retryAll();
    }
    // Queueing many groups takes long, and each pass must decide something.
    return this.#decideUntil(this.#options.clock.now() + SLICE_MS);
  }

  /** Does not wait for the commits. The next plan is due at once if there is more to decide. */
  #execute(batches: Batches): Instant | null {
    if (this.#pausedUntil !== 0) return this.#pausedUntil;
    for (const decisions of batches) this.#commit(decisions);
    const more = this.#view.fresh.hasMore || this.#view.freshPreassigned.size > 0;
    return more && this.#inFlight < MAX_IN_FLIGHT ? this.#options.clock.now() : this.#retellAt;
  }

  #decideUntil(deadline: number): Batches {
    const view = this.#view;
    const { clock } = this.#options;
    const small = this.#decideSmall();
    if (small.length > 0) return [small];
    const batches: Decision[][] = [];
    let decisions: Decision[] = [];
    const mayGoOn = (): boolean => {
      if (decisions.length >= CHANGES_A_WRITE) {
        batches.push(decisions);
        decisions = [];
      }
      return this.#inFlight + batches.length < MAX_IN_FLIGHT && clock.now() <= deadline;
    };
    // First, because other tasks must not take their nodes' room. An iterator, because a set's
    // first item is slow to find after many deletions.
    for (const taskId of view.freshPreassigned) {
      if (!mayGoOn()) break;
      view.freshPreassigned.delete(taskId);
      const task = view.preassigned.get(taskId);
      const decision = task && this.#placer.confirm(task, clock.now());
      if (decision !== undefined) decisions.push(decision);
    }
    while (view.fresh.hasMore && mayGoOn()) {
      const group = view.fresh.take();
      if (group === undefined) break;
      for (const decision of this.#tryGroup(group, CHANGES_A_WRITE - decisions.length)) {
        decisions.push(decision);
      }
    }
    return decisions.length > 0 ? [...batches, decisions] : batches;
  }

  /** While batches are under way, the small groups get one more, which overtakes them. */
  #decideSmall(): readonly Decision[] {
    const { fresh, freshPreassigned } = this.#view;
    const isOpen = this.#inFlight > 0 && this.#inFlight <= MAX_IN_FLIGHT;
    if (!isOpen || freshPreassigned.size > 0) return [];
    return fresh.takeSmall().flatMap((group) => this.#tryGroup(group, SMALL_WRITE));
  }

  #tryGroup(group: PendingGroup, limit: number): readonly Decision[] {
    const view = this.#view;
    const now = this.#options.clock.now();
    const { placements, exhausted, retryAt } = this.#placer.place(group, limit, now);
    if (retryAt !== undefined) this.#retellAt = Math.min(retryAt, this.#retellAt ?? retryAt);
    if (exhausted) return [...placements, ...this.#explain(group, limit - placements.length)];
    // To the end of the queue, so that a huge service does not delay small ones.
    if (placements.length === limit && group.tasks.size > 0) view.fresh.add(group);
    return placements;
  }

  /** Queues the group again if more than `limit` of its tasks need a new reason. */
  #explain(group: PendingGroup, limit: number): readonly Decision[] {
    const error = this.#placer.whyNot(group);
    if (error === undefined || (error.err === group.explained && !group.unexplained)) return [];
    const now = this.#options.clock.now();
    const decisions: Decision[] = [];
    let later = 0;
    for (const { task, reason = error } of group.tasks.values()) {
      if (task.status.err === reason.err) continue;
      if (decisions.length >= limit) {
        group.unexplained = true;
        this.#view.fresh.add(group);
        return decisions;
      }
      const due = (task.status.err ?? "") === "" || now - task.status.timestampMs >= RETELL_MS;
      if (!due) {
        later++;
        continue;
      }
      const decision = explanation(task, reason, now);
      if (decision === undefined) continue;
      decisions.push(decision);
      this.#view.putTask(decision.after, now);
    }
    if (later > 0) this.#retellAt = Math.min(now + RETELL_MS, this.#retellAt ?? Infinity);
    group.explained = error.err;
    group.unexplained = later > 0;
    return decisions;
  }

  #commit(decisions: readonly Decision[]): void {
    this.#inFlight++;
    updateInParts(this.#options.store, decisions, undefined, commitOne)
      .then((written) => decisions.filter((_, at) => !written[at]))
      .then((refused) => this.#settle(decisions, refused))
      .catch((error: unknown) => this.#failed(decisions, error))
      .finally(() => {
        this.#inFlight--;
        this.#wake();
      });
  }

  #settle(decisions: readonly Decision[], refused: readonly Decision[]): void {
    const placements = (some: readonly Decision[]): number =>
      some.reduce((sum, { kind }) => sum + (kind === "placement" ? 1 : 0), 0);
    this.#placed += placements(decisions) - placements(refused);
    this.#conflicts += refused.length;
    clearFailures(COMMITS);
    this.#undo(refused);
  }

  #failed(decisions: readonly Decision[], error: unknown): void {
    if (this.#signal?.aborted) return;
    const { clock, logger } = this.#options;
    logger.warn(
      { error: messageOf(error), decisions: decisions.length },
      "Placements were not committed; deciding again",
    );
    noteFailure(COMMITS, error, 20_000);
    this.#undo(decisions);
    // The store may refuse at once.
    this.#pausedUntil = clock.now() + RETRY_MS;
  }

  /** Restores the stored tasks in the view. */
  #undo(decisions: readonly Decision[]): void {
    if (decisions.length === 0) return;
    const now = this.#options.clock.now();
    this.#options.store.view((tx) => {
      for (const { before } of decisions) {
        const task = tx.get("task", before.id);
        if (task === undefined) this.#view.removeTask(before.id);
        else this.#view.putTask(task, now);
      }
    });
  }
}
