/** Adds the edges' counts of requests up to totals that only grow while this manager leads. */

import type { Rows } from "../../../shared/domain/topic.ts";
import type { RequestTotals } from "../../../shared/features/live/activity.ts";
import {
  type LoadReport,
  loadKey,
  type SitesReport,
} from "../../../shared/features/sites/sites-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId, ServiceId } from "../../../shared/util/ids.ts";

type Counts = Pick<LoadReport, "total" | "errors">;

const NONE: Counts = { total: 0, errors: 0 };

export class RequestCounter {
  #sinceMs: Instant | undefined;
  /** Holds each edge's counts at the last call. */
  #edges = new Map<NodeId, ReadonlyMap<ServiceId, Counts>>();
  #totals = new Map<ServiceId, readonly [requests: number, errors: number]>();

  /** @param edges has undefined for an edge without a session, whose requests are added later */
  count(
    sites: readonly ServiceId[],
    edges: ReadonlyMap<NodeId, Rows<SitesReport> | undefined>,
    now: Instant,
  ): RequestTotals {
    this.#sinceMs ??= now;
    const known = this.#edges;
    this.#edges = new Map();
    this.#totals = new Map(sites.map((id) => [id, this.#totals.get(id) ?? [0, 0]]));
    for (const [nodeId, rows] of edges) {
      const before = known.get(nodeId);
      const counts = rows === undefined ? before : countsOf(sites, rows, before);
      if (counts !== undefined) this.#edges.set(nodeId, counts);
      // What an edge had counted before its first report belongs to an earlier time.
      if (before === undefined) continue;
      for (const [id, after] of counts ?? []) this.#add(id, before.get(id) ?? NONE, after);
    }
    return { sinceMs: this.#sinceMs, services: Object.fromEntries(this.#totals) };
  }

  #add(id: ServiceId, before: Counts, after: Counts): void {
    const [requests, errors] = this.#totals.get(id) ?? [];
    if (requests === undefined || errors === undefined) return;
    // A skepd that has restarted counts from 0.
    const from = after.total < before.total || after.errors < before.errors ? NONE : before;
    this.#totals.set(id, [
      requests + after.total - from.total,
      errors + after.errors - from.errors,
    ]);
  }
}

function countsOf(
  sites: readonly ServiceId[],
  rows: Rows<SitesReport>,
  before: ReadonlyMap<ServiceId, Counts> | undefined,
): ReadonlyMap<ServiceId, Counts> {
  return new Map(
    sites.map((id) => {
      const row = rows.get(loadKey(id));
      return [id, row?.kind === "load" ? row : (before?.get(id) ?? NONE)];
    }),
  );
}
