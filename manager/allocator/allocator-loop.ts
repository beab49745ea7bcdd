import { messageOf } from "../../shared/util/errors.ts";
import { type DutyOptions, runDuty } from "../store/duty.ts";
import { CHANGES_A_WRITE, SMALL_WRITE, type WriteTx } from "../store/types.ts";
import { updateEach } from "../store/update-each.ts";
import { executeAction } from "./allocator-actions.ts";
import { AllocatorView } from "./allocator-view.ts";
import type { FormerAddresses } from "./former-addresses.ts";
import { type AllocatorAction, planAllocations, planSmallest } from "./plan.ts";

export interface AllocatorOptions extends DutyOptions {
  /** Without it, the loop knows only the services that are removed while it runs. */
  readonly formerAddresses?: FormerAddresses;
}

export class AllocatorLoop {
  readonly #options: AllocatorOptions;
  #view: AllocatorView = new AllocatorView();
  /** The objects of the large plan that is being written, while a small one may overtake it. */
  #decided: ReadonlySet<string> | undefined;

  constructor(options: AllocatorOptions) {
    this.#options = options;
  }

  start(signal: AbortSignal): void {
    const { clock } = this.#options;
    runDuty(this.#options, signal, {
      load: (tx) => {
        this.#view = new AllocatorView(this.#options.formerAddresses);
        this.#view.load(tx);
        this.#decided = undefined;
      },
      apply: (change) => {
        // The stored object replaces the decision in the view, whose addresses then seem free.
        if (this.#decided?.has((change.after ?? change.before).id)) this.#decided = undefined;
        this.#view.apply(change);
        return this.#view.hasWork;
      },
      plan: () => {
        const plan = planAllocations(this.#view, clock.now(), CHANGES_A_WRITE);
        this.#decided = plan.decided;
        return plan;
      },
      overtake: () => {
        const actions = this.#decided ? planSmallest(this.#view, clock.now(), this.#decided) : [];
        return actions.length === 0 ? undefined : { actions, wakeAt: null };
      },
      execute: async ({ actions, wakeAt }) => {
        if (actions.length > 0) await this.#write(actions, signal);
        return this.#view.hasWork ? clock.now() : wakeAt;
      },
      failure: "could not commit addresses; allocating again",
      neededBy: "cluster",
    });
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
      const overtakes = actions.length <= SMALL_WRITE;
      const refused = await updateEach(store, actions, write, signal, overtakes);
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
