/** Adds up each service's requests over all HAProxy processes that this skepd has followed. */
import { cached } from "../../../shared/util/cached.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { counter, gauge, histogram, type MetricFamily } from "../../../shared/util/metrics.ts";
import { type ProxyCounts, STATUS_CLASSES } from "./haproxy/answers.ts";
import { RESPONSE_BOUNDS_MS, readResponseKey } from "./haproxy/configuration.ts";

export interface ServiceTraffic {
  started: number;
  /** In the order of STATUS_CLASSES. */
  readonly finished: number[];
  /** The responses in each bucket of RESPONSE_BOUNDS_MS. */
  readonly responses: number[];
}

export function errorsOf({ finished }: ServiceTraffic): number {
  return finished[STATUS_CLASSES.indexOf("5xx")] ?? 0;
}

export class Traffic {
  readonly #services = new Map<ServiceId, ServiceTraffic>();

  of(id: ServiceId): ServiceTraffic {
    return cached(this.#services, id, () => ({
      started: 0,
      finished: STATUS_CLASSES.map(() => 0),
      responses: [...RESPONSE_BOUNDS_MS, 0].map(() => 0),
    }));
  }

  /** The requests of all services. */
  get started(): number {
    return [...this.#services.values()].reduce((sum, { started }) => sum + started, 0);
  }

  keepOnly(sites: ReadonlyMap<ServiceId, unknown>): void {
    for (const id of this.#services.keys()) if (!sites.has(id)) this.#services.delete(id);
  }
}

type OwnerOf = (backend: string) => ServiceTraffic | undefined;

/** Adds what one process has counted since its last reading. A backend may change its owner. */
export class Meter {
  readonly #counts = new Map<string, ProxyCounts>();
  #responses: ReadonlyMap<number, number> = new Map();

  readCounts(rows: readonly ProxyCounts[], ownerOf: OwnerOf): void {
    for (const row of rows) {
      const before = this.#counts.get(row.name);
      this.#counts.set(row.name, row);
      const owner = ownerOf(row.name);
      if (owner === undefined) continue;
      owner.started += row.started - (before?.started ?? 0);
      for (const [at, count] of row.finished.entries()) {
        add(owner.finished, at, count - (before?.finished[at] ?? 0));
      }
    }
  }

  readResponses(table: ReadonlyMap<number, number>, ownerOf: OwnerOf): void {
    for (const [key, count] of table) {
      const { backend, bucket } = readResponseKey(key);
      const before = this.#responses.get(key) ?? 0;
      const owner = ownerOf(backend);
      // A stopping process empties its table, and a count of 32 bits wraps.
      if (owner !== undefined)
        add(owner.responses, bucket, count < before ? count : count - before);
    }
    this.#responses = table;
  }

  get counts(): readonly ProxyCounts[] {
    return [...this.#counts.values()];
  }

  openOf(backend: string): number {
    return this.#counts.get(backend)?.open ?? 0;
  }
}

function add(counts: number[], at: number, more: number): void {
  counts[at] = (counts[at] ?? 0) + more;
}

export interface SiteFigures {
  readonly name: string;
  readonly traffic: ServiceTraffic;
  readonly open: number;
  readonly readyTasks: number;
}

const BOUNDS_SECONDS = RESPONSE_BOUNDS_MS.map((ms) => ms / 1_000);

/** HAProxy has no sum of the times, so each response counts as the middle of its bucket. */
function estimatedSum(counts: readonly number[]): number {
  return counts.reduce((sum, count, at) => {
    const low = BOUNDS_SECONDS[at - 1] ?? 0;
    return sum + (count * (low + (BOUNDS_SECONDS[at] ?? low))) / 2;
  }, 0);
}

export function edgeFamilies(
  isUp: boolean,
  sites: readonly SiteFigures[],
): readonly MetricFamily[] {
  const each = (value: (site: SiteFigures) => number) =>
    sites.map((site) => ({ labels: { service: site.name }, value: value(site) }));
  const requests = sites.flatMap(({ name, traffic }) =>
    STATUS_CLASSES.map((code, at) => ({
      labels: { service: name, code },
      value: traffic.finished[at] ?? 0,
    })),
  );
  // A thousand idle sites would cost 14,000 lines.
  const responses = sites
    .filter(({ traffic }) => traffic.started > 0)
    .map(({ name, traffic: { responses: counts } }) => ({
      labels: { service: name },
      value: { counts, sum: estimatedSum(counts) },
    }));
  return [
    gauge("skep_edge_up", "1 while this edge's HAProxy has both its ports.", isUp ? 1 : 0),
    counter("skep_http_requests_total", "Finished requests, by their status class.", requests),
    gauge(
      "skep_http_open_requests",
      "Requests in progress, WebSockets too.",
      each(({ open }) => open),
    ),
    gauge(
      "skep_http_ready_tasks",
      "Tasks to which this edge sends requests.",
      each(({ readyTasks }) => readyTasks),
    ),
    histogram(
      "skep_http_response_seconds",
      "Time from a request's headers to those of the task's response.",
      BOUNDS_SECONDS,
      responses,
    ),
  ];
}
