/** Gathers the evidence that this edge reaches each site's tasks, and reports it to the leader. */

import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { CLOSED_FIREWALL } from "../../../../shared/features/sites/reach.ts";
import type { SiteOrder } from "../../../../shared/features/sites/sites-topic.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { ServiceId } from "../../../../shared/util/ids.ts";
import type { Probe } from "../../../capability/probe.ts";
import type { ProxyCounts } from "../haproxy/answers.ts";
import type { Instance } from "../instance-driver.ts";
import { taskAt } from "../plan-servers.ts";
import type { Followed } from "../processes-driver.ts";
import { type PoolKey, poolOf, type Wanted } from "../wanted.ts";
import { type KnockPorts, knock } from "./knock-driver.ts";
import type { Outage, Reply } from "./outage.ts";
import { PoolReach, siteResult } from "./pool-reach.ts";
import { askedRouteOf, askTask } from "./request-driver.ts";
import { Rounds } from "./rounds-driver.ts";

export interface SiteProbeOptions extends KnockPorts {
  readonly probe: Probe;
}

/** A task on a busy machine reacts within this time. It ends just before the second next round. */
const KNOCK_MS = 9_500;
const MAX_KNOCKS = 200;
const NO_SITES = "the node serves no site";

export class SiteProbe {
  readonly #options: SiteProbeOptions;
  readonly #rounds = new WeakMap<Instance, Rounds>();
  /** These outlast a reload, which resets HAProxy's counters and renumbers its backends. */
  readonly #pools = new Map<PoolKey, PoolReach>();
  readonly #knocking = new Set<string>();
  readonly #asking = new Set<Outage>();
  #judged: readonly ProxyCounts[] | undefined;

  constructor(options: SiteProbeOptions) {
    this.#options = options;
    options.probe.skip(NO_SITES);
  }

  /**
   * The owner calls this after each pass. Each full reading of the meter makes a round.
   * @returns the sites whose tasks have answered in that round
   */
  async follow(
    process: Followed | undefined,
    wanted: Wanted,
    mayBeClosed: boolean,
  ): Promise<readonly ServiceId[]> {
    const { probe } = this.#options;
    if (process === undefined) {
      probe.skip(wanted.sites.size === 0 ? NO_SITES : "HAProxy does not run");
      this.#pools.clear();
      return [];
    }
    const { instance, meter } = process;
    if (meter.backends === undefined || meter.backends === this.#judged) return [];
    this.#judged = meter.backends;
    const reader = cached(this.#rounds, instance, () => new Rounds(instance, meter.isInherited));
    const rounds = await reader.next(meter.backends, this.#pools);
    for (const key of this.#pools.keys()) if (!wanted.pools.has(key)) this.#pools.delete(key);
    const results = new Map<string, ProbeResult>();
    for (const site of wanted.sites.values()) {
      const pools = instance.backendsOf(site.id).flatMap((backend) => {
        const [key, round] = [instance.owners.get(backend), rounds.get(backend)];
        if (key === undefined || round === undefined || !wanted.pools.has(key)) return [];
        const pool = cached(this.#pools, key, () => new PoolReach());
        pool.note(round, site);
        for (const server of pool.doubted) void this.#knock(pool, key, server);
        if (pool.outage.toAsk.length > 0) void this.#ask(pool.outage, key, site);
        if (pool.isAtRest) this.#pools.delete(key);
        return pool;
      });
      const result = siteResult(pools);
      results.set(
        site.id,
        mayBeClosed && !result.cause ? { ...result, ...CLOSED_FIREWALL } : result,
      );
    }
    probe.report(results);
    const hasAnswered = (backend: string): boolean =>
      rounds.get(backend)?.servers.some(({ answered }) => answered > 0) === true;
    return [...wanted.sites.keys()].filter((id) => instance.backendsOf(id).some(hasAnswered));
  }

  async #knock(pool: PoolReach, key: PoolKey, server: string): Promise<void> {
    const [task, id] = [taskAt(server), `${key} ${server}`];
    if (task === undefined || this.#knocking.has(id) || this.#knocking.size >= MAX_KNOCKS) return;
    this.#knocking.add(id);
    const outcome = await knock(this.#options, task, KNOCK_MS);
    this.#knocking.delete(id);
    // HAProxy's own checks find a task that accepts no connections.
    if (outcome !== "unconnected") pool.noteKnock(server, outcome === "reacted");
  }

  async #ask(outage: Outage, key: PoolKey, site: SiteOrder): Promise<void> {
    const { port, protocol } = poolOf(key);
    const route = site.routes.find((one) => one.port === port && one.protocol === protocol);
    if (route === undefined || this.#asking.has(outage) || this.#asking.size >= MAX_KNOCKS) return;
    this.#asking.add(outage);
    const asked = askedRouteOf(route, site);
    const replies = outage.toAsk.map(async (server): Promise<readonly [string, Reply]> => {
      const task = taskAt(server);
      return [server, task ? await askTask(this.#options, task, asked) : "silent"];
    });
    outage.noteReplies(new Map(await Promise.all(replies)));
    this.#asking.delete(outage);
  }
}
