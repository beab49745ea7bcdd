/** The cluster's live state in the live thread. */

import {
  applyChanges,
  emptyMaps,
  type LiveMaps,
  liveState,
} from "../../../shared/features/live/live-tables.ts";
import type {
  LiveChanges,
  LiveNode,
  LiveState,
  Patch,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { LiveBatch, ManagersSeen } from "./feed-messages.ts";

const NO_MANAGERS: ManagersSeen = { leader: undefined, term: 0, reachable: {}, isBehind: false };
const NONE: LiveChanges = {};

export class LiveCluster {
  index = 0;
  atMs: Instant = 0;
  #maps: LiveMaps = emptyMaps();
  #seen: ManagersSeen = NO_MANAGERS;

  get maps(): LiveMaps {
    return this.#maps;
  }

  get hasLeader(): boolean {
    return this.#seen.leader !== undefined;
  }

  state(): LiveState {
    return liveState(this.#maps);
  }

  restore(index: number, atMs: Instant, maps: LiveMaps): void {
    this.index = index;
    this.atMs = atMs;
    this.#maps = maps;
    applyChanges(this.#maps, this.#newReachability());
  }

  /** Returns further changes: which managers are reachable is no part of the entries. */
  apply({ index, atMs, changes }: LiveBatch): LiveChanges {
    this.index = index;
    this.atMs = atMs;
    applyChanges(this.#maps, changes);
    const nodes = (changes.set?.nodes ?? []).flatMap(({ id }) => this.#maps.nodes.get(id) ?? []);
    return this.#update(this.#newReachability(nodes));
  }

  see(seen: ManagersSeen, atMs: Instant): LiveChanges {
    this.#seen = seen;
    const changes = this.#newReachability();
    if (changes !== NONE) this.atMs = atMs;
    return this.#update(changes);
  }

  #update(changes: LiveChanges): LiveChanges {
    applyChanges(this.#maps, changes);
    return changes;
  }

  /** Of all managers. */
  reachability(): LiveChanges {
    const all = [...this.#maps.nodes.values()];
    return this.#patch(all.filter(({ role, reachability }) => role === "manager" || reachability));
  }

  #newReachability(among: Iterable<LiveNode> = this.#maps.nodes.values()): LiveChanges {
    return this.#patch(
      [...among].filter(({ id, reachability }) => reachability !== reachabilityOf(id, this.#seen)),
    );
  }

  #patch(meant: readonly LiveNode[]): LiveChanges {
    const nodes = meant.map(({ id }): Patch<LiveNode> => {
      return { id, reachability: reachabilityOf(id, this.#seen) ?? null };
    });
    return nodes.length === 0 ? NONE : { set: { nodes } };
  }
}

function reachabilityOf(id: string, seen: ManagersSeen): LiveNode["reachability"] {
  if (id === seen.leader) return "leader";
  const isReachable = seen.reachable[id];
  if (isReachable === undefined) return undefined;
  return isReachable ? "reachable" : "unreachable";
}
