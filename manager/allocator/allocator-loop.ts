/**
 * Runs the allocator on the leader. Only one write is under way at a time, and the view includes it
 * before the next plan, so that no address is given twice.
 */
import type { Clock, Instant } from "../../shared/clock.ts";
import { messageOf } from "../../shared/errors.ts";
import type { Logger } from "../../shared/logger.ts";
import { followStore } from "../store/follow-store.ts";
import { CHANGES_A_WRITE, type Store, type WriteTx } from "../store/types.ts";
import { updateEach } from "../store/update-each.ts";
import { executeAction } from "./allocator-actions.ts";
import { AllocatorView } from "./allocator-view.ts";
import { type AllocatorAction, planAllocations } from "./plan.ts";

export interface AllocatorLoopOptions {
  readonly store: Store;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class AllocatorLoop {
  readonly #options: AllocatorLoopOptions;
  #view: AllocatorView = new AllocatorView();

  constructor(options: AllocatorLoopOptions) {
    this.#options = options;
  }

  start(signal: AbortSignal): void {
    followStore({
      ...this.#options,
      signal,
      load: (tx) => {
        this.#view = new AllocatorView();
        this.#view.load(tx);
      },
      apply: (change) => this.#view.apply(change),
      hasWork: () => this.#view.hasWork,
      pass: () => this.#pass(signal),
      failure: "could not commit addresses; allocating again",
    });
  }

  async #pass(signal: AbortSignal): Promise<Instant | null> {
    const { clock } = this.#options;
    for (;;) {
      const plan = planAllocations(this.#view, clock.now(), CHANGES_A_WRITE);
      if (plan.actions.length > 0) await this.#write(plan.actions, signal);
      if (!this.#view.hasWork || signal.aborted) return plan.wakeAt;
    }
  }

  async #write(actions: readonly AllocatorAction[], signal: AbortSignal): Promise<void> {
    const { store, logger } = this.#options;
    const undone = new Set<AllocatorAction>();
    const write = (tx: WriteTx, action: AllocatorAction): void => {
      if (!executeAction(tx, action)) undone.add(action);
    };
    const undo = (some: Iterable<AllocatorAction>, again: boolean): void =>
      store.view((tx) => {
        for (const action of some) this.#view.restore(tx, action, again);
      });
    try {
      const refused = await updateEach(store, actions, write, signal);
      undo(undone, true);
      for (const { item, error } of refused) {
        // Waits until the object changes, so that it does not hold up the others.
        undo([item], false);
        const why = { kind: item.table, id: item.before.id, error: messageOf(error) };
        logger.warn(why, "cannot commit some addresses; committing the others");
      }
    } catch (error) {
      if (!signal.aborted) undo(actions, true);
      throw error;
    }
  }
}
