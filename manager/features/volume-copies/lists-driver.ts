/** Tells the check of mounts which nodes have a volume, from the lists that the leader holds. */

import { isEngineName } from "../../../shared/domain/volumes/image-volumes.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { CopiedLists, VolumeLists } from "../../volumes/mounts/lists.ts";
import type { Holdings } from "./reconcile.ts";

export interface ListSource {
  readonly clock: Clock;
  readonly holdings: ReadonlyMap<NodeId, Holdings>;
  /** The nodes that have yet to answer a request for their list. */
  readonly awaited: ReadonlySet<NodeId>;
  /** For each node, the last answer that has brought its list. */
  readonly answers: ReadonlyMap<NodeId, object>;
  /** The nodes that are not down. */
  liveNodes(): readonly NodeId[];
  isWhole(nodeId: NodeId): boolean;
  ask(nodeIds: readonly NodeId[]): void;
}

const WAIT_MS = 2_000;
const LOOK_AGAIN_MS = 20;
/** The nodes find a new leader, and send it their first list, within this time. */
const FIRST_LISTS_MS = 5_000;

export class NodeLists implements VolumeLists {
  readonly #source: ListSource;
  /** A node with a hung engine delays one write, and not each. */
  readonly #late = new Set<NodeId>();
  readonly #firstListsDue: Instant;

  constructor(source: ListSource) {
    this.#source = source;
    this.#firstListsDue = source.clock.now() + FIRST_LISTS_MS;
  }

  isExpected(nodeId: NodeId): boolean {
    return !this.#source.holdings.has(nodeId);
  }

  has(nodeId: NodeId, name: string): boolean | undefined {
    const copies = this.#source.holdings.get(nodeId)?.get(name)?.copies;
    if (copies?.some(({ role }) => role === "other")) return true;
    return this.#source.isWhole(nodeId) && !this.#isLate(nodeId) ? false : undefined;
  }

  copy(): CopiedLists {
    const lists = [...this.#source.holdings].map(([nodeId, held]) => {
      // No file names an anonymous volume, and a node may have thousands.
      const all = [...held.keys()].filter((name) => this.has(nodeId, name));
      const names = all.filter((name) => !isEngineName(name));
      const isWhole = this.has(nodeId, "") === false && names.length === all.length;
      return [nodeId, { names, isWhole }] as const;
    });
    return Object.fromEntries(lists);
  }

  async renew(signal: AbortSignal): Promise<VolumeLists> {
    const { clock, holdings, awaited, answers } = this.#source;
    while (this.#awaitsFirstLists() && !signal.aborted) await sleep(clock, LOOK_AGAIN_MS, signal);
    const asked = [...holdings.keys()].filter((nodeId) => !this.#isLate(nodeId));
    const before = new Map(asked.map((id) => [id, answers.get(id)]));
    const since = this.#since((id) => !before.has(id) || answers.get(id) === before.get(id));
    for (const nodeId of asked) this.#late.delete(nodeId);
    this.#source.ask(asked);
    let open = asked;
    for (let ms = 0; open.length > 0 && ms < WAIT_MS; ms += LOOK_AGAIN_MS) {
      await sleep(clock, LOOK_AGAIN_MS, signal);
      if (signal.aborted) return since;
      open = open.filter((nodeId) => awaited.has(nodeId));
    }
    for (const nodeId of open) this.#late.add(nodeId);
    return since;
  }

  #awaitsFirstLists(): boolean {
    const { clock, liveNodes } = this.#source;
    return clock.now() < this.#firstListsDue && liveNodes().some((id) => this.isExpected(id));
  }

  /** An old list may be older than a volume, so it cannot say that one is absent. */
  #since(isOld: (id: NodeId) => boolean): VolumeLists {
    return {
      has: (id, name) => (isOld(id) ? this.has(id, name) || undefined : this.has(id, name)),
      isExpected: (id) => this.isExpected(id) || isOld(id),
      copy: () =>
        Object.fromEntries(
          Object.entries(this.copy()).map(([id, list]) => [
            id,
            { ...list, isWhole: list.isWhole && !isOld(id as NodeId) },
          ]),
        ),
    };
  }

  #isLate(nodeId: NodeId): boolean {
    return this.#late.has(nodeId) && this.#source.awaited.has(nodeId);
  }
}
