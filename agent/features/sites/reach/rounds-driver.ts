/** Turns the counters of one HAProxy process into what has happened in each round. */
import type { ObservedServer, ProxyCounts, RequestCounts } from "../haproxy/answers.ts";
import type { Instance } from "../instance-driver.ts";
import { taskOf } from "../plan-servers.ts";
import type { PoolKey } from "../wanted.ts";
import type { PoolRound } from "./pool-reach.ts";

interface Reading {
  readonly backend: ProxyCounts;
  readonly servers: readonly ObservedServer[];
}

export class Rounds {
  readonly #instance: Instance;
  readonly #last = new Map<string, Reading>();
  #skipsPast: boolean;

  /** @param skipsPast leaves out what the process has counted before the first round */
  constructor(instance: Instance, skipsPast: boolean) {
    this.#instance = instance;
    this.#skipsPast = skipsPast;
  }

  /**
   * Returns the rounds of the watched pools' backends, and of those with requests or a server that
   * is down. It asks HAProxy only for the servers of backends that had requests.
   */
  async next(
    backends: readonly ProxyCounts[],
    watched: ReadonlyMap<PoolKey, unknown>,
  ): Promise<ReadonlyMap<string, PoolRound>> {
    const instance = this.#instance;
    const used = backends.filter(({ name }) => instance.owners.has(name));
    const busy = new Set(
      used.filter((backend) => {
        const { open = 0, started = 0 } = this.#last.get(backend.name)?.backend ?? {};
        return open > 0 || started !== backend.started;
      }),
    );
    await Promise.all([...busy].map(({ name }) => instance.readServers(name)));
    const rounds = new Map<string, PoolRound>();
    for (const backend of used) {
      const reading = { backend, servers: instance.serversIn(backend.name) };
      const key = instance.owners.get(backend.name);
      const isDue =
        busy.has(backend) || (key && watched.has(key)) || reading.servers.some(({ isUp }) => !isUp);
      const before = this.#skipsPast ? reading : this.#last.get(backend.name);
      if (isDue) rounds.set(backend.name, roundOf(reading, before));
      this.#last.set(backend.name, reading);
    }
    this.#skipsPast = false;
    return rounds;
  }
}

function roundOf({ backend, servers }: Reading, before: Reading | undefined): PoolRound {
  const earlier = new Map(before?.servers.map(({ name, requests }) => [name, requests]));
  return {
    backend: since(backend.requests, before?.backend.requests),
    servers: servers
      .filter(({ name, isEnabled, weight }) => isEnabled && weight > 0 && taskOf(name))
      .map(({ name, isUp, requests }) => ({ name, isUp, ...since(requests, earlier.get(name)) })),
  };
}

/** A server that was removed and added again counts from 0. */
function since(now: RequestCounts, before: RequestCounts | undefined): RequestCounts {
  if (before === undefined || now.sent < before.sent) return now;
  return {
    sent: now.sent - before.sent,
    answered: now.answered - before.answered,
    errors: now.errors - before.errors,
    unconnected: now.unconnected - before.unconnected,
    broken: now.broken - before.broken,
    abandoned: now.abandoned - before.abandoned,
  };
}
