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
  isWhole(nodeId: NodeId): boolean;
  ask(nodeIds: readonly NodeId[]): void;
}

const WAIT_MS = 2_000;
/** After an election, a node reports within this time, or is down. */
const RECONNECT_MS = 30_000;
const LOOK_AGAIN_MS = 20;

export class NodeLists implements VolumeLists {
  readonly #source: ListSource;
  readonly #sinceMs: Instant;
  /** A node with a hung engine delays one write, and not each. */
  readonly #late = new Set<NodeId>();

  constructor(source: ListSource) {
    this.#source = source;
    this.#sinceMs = source.clock.now();
  }

  isExpected(nodeId: NodeId): boolean {
    const { clock, holdings } = this.#source;
    return !holdings.has(nodeId) && Math.abs(clock.now() - this.#sinceMs) < RECONNECT_MS;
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
    const before = new Map(answers);
    const late = new Set([...this.#late].filter((nodeId) => this.#isLate(nodeId)));
    const since = this.#since((id) => late.has(id) || answers.get(id) === before.get(id));
    let asked = [...holdings.keys()].filter((nodeId) => !late.has(nodeId));
    for (const nodeId of asked) this.#late.delete(nodeId);
    this.#source.ask(asked);
    for (let ms = 0; asked.length > 0 && ms < WAIT_MS; ms += LOOK_AGAIN_MS) {
      await sleep(clock, LOOK_AGAIN_MS, signal);
      if (signal.aborted) return since;
      asked = asked.filter((nodeId) => awaited.has(nodeId));
    }
    for (const nodeId of asked) this.#late.add(nodeId);
    return since;
  }

  /** An old list may be older than a volume, so it cannot say that one is absent. */
  #since(isOld: (id: NodeId) => boolean): VolumeLists {
    const source = this.#source;
    return {
      has: (id, name) => (isOld(id) ? this.has(id, name) || undefined : this.has(id, name)),
      isExpected: (id) => this.isExpected(id) || (isOld(id) && source.isWhole(id)),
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
