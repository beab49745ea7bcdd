/** Says what this edge has and does: to the leader, and for metrics and diagnoses. */

import type { EdgeReport, SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { Launcher } from "./launcher-driver.ts";
import type { NewestOrders } from "./newest-orders.ts";
import type { OwnRequests } from "./own-requests-driver.ts";
import { certificateReports } from "./plan-certificates.ts";
import { usedTasks } from "./plan-servers.ts";
import type { Processes } from "./processes-driver.ts";
import type { Entrance } from "./reach/entrance-loop.ts";
import type { Reports } from "./reports.ts";
import { taskCountsOf } from "./task-counts.ts";
import { errorsOf, type SiteFigures, type Traffic } from "./traffic.ts";
import type { Waker } from "./waker/waker-server.ts";
import type { Wanted } from "./wanted.ts";

export interface EdgeParts {
  readonly orders: NewestOrders;
  readonly processes: Processes;
  readonly launcher: Launcher;
  readonly entrance: Entrance;
  readonly waker: Waker;
  readonly traffic: Traffic;
  readonly ownRequests: OwnRequests;
  readonly reports: Reports;
}

const WAITS_FOR_KEYS = "the sites' keys are not on this node's disk, so it waits for the managers";

export class EdgeStatus {
  /** Why the last pass has failed, or what HAProxy has refused in it. */
  failure = "";
  readonly #parts: EdgeParts;

  constructor(parts: EdgeParts) {
    this.#parts = parts;
  }

  /** Undefined while the node is no edge, or the cluster has no routes. */
  get state(): EdgeReport | undefined {
    const { orders, processes, launcher, entrance } = this.#parts;
    if (orders.wanted.sites.size === 0) return undefined;
    const instance = processes.current?.instance;
    const version = instance?.version ?? launcher.machine?.version ?? "";
    if (entrance.trouble !== undefined) return { kind: "edge", version, ...entrance.trouble };
    const { state, problem } = launcher.trouble ?? {
      state: this.failure === "" ? "starting" : "failed",
      problem: this.failure || (instance || orders.mayStart ? "" : WAITS_FOR_KEYS),
    };
    // A process that could not be replaced goes on serving.
    const serves = instance !== undefined && state !== "port-taken";
    return { kind: "edge", state: serves ? "running" : state, version, problem };
  }

  get figures(): readonly SiteFigures[] {
    return [...this.#parts.orders.wanted.sites.values()].map(({ id, name }) => ({
      name,
      traffic: this.#parts.traffic.of(id),
      open: this.#openOf(id),
      readyTasks: this.#readyTasks(id).length,
    }));
  }

  /** Reports all but the tasks, after a pass that has worked on `wanted`. */
  reportPass(wanted: Wanted, isTick: boolean): void {
    const { traffic, reports } = this.#parts;
    traffic.keepOnly(wanted.sites);
    reports.keepOnly(wanted.sites);
    reports.edge(this.state);
    this.#reportCertificates(wanted);
    if (isTick) for (const id of wanted.sites.keys()) this.reportLoad(id);
  }

  /** @param errors each server's own, as read just after the site's servers */
  reportTasks({ id, trial }: SiteOrder, errors: ReadonlyMap<string, number>): void {
    const { processes, ownRequests, reports } = this.#parts;
    const tasks = this.#readyTasks(id).toSorted();
    reports.tasks(id, tasks, {
      ...taskCountsOf(processes.current?.instance.serversOf(id) ?? [], tasks, errors),
      ...(trial && { own: ownRequests.countsOf(id) }),
      ...(trial?.isComparing && { isComparing: true }),
    });
  }

  #reportCertificates({ sites, tls }: Wanted): void {
    const { processes, launcher, reports } = this.#parts;
    const instance = processes.current?.instance;
    if (sites.size === 0 || tls === undefined) {
      reports.certificates([], () => new Map());
      return;
    }
    const { openPorts = [] } = instance?.summary ?? {};
    const { http = 0, https = 0 } = launcher.machine?.ports ?? {};
    const listed = openPorts.includes(https) ? instance?.certificates : undefined;
    const thumbprint = openPorts.includes(http) ? instance?.thumbprint : undefined;
    const problem = this.state?.problem ?? "";
    const { refusals } = launcher;
    reports.certificates([tls, listed, thumbprint, problem, refusals.size], () =>
      certificateReports(tls, { listed: listed ?? new Set(), thumbprint }, refusals, problem),
    );
  }

  reportLoad(id: ServiceId): void {
    const held = this.#parts.waker.heldOf(id);
    // HAProxy's count of open requests is up to a second old.
    const open = Math.max(held, this.#openOf(id));
    const traffic = this.#parts.traffic.of(id);
    const errors = errorsOf(traffic);
    this.#parts.reports.load(id, { open, total: traffic.started, errors, held });
  }

  #openOf(id: ServiceId): number {
    return this.#parts.processes.all.reduce((sum, { meter }) => sum + meter.openOf(id), 0);
  }

  #readyTasks(id: ServiceId): readonly TaskId[] {
    const servers = this.#parts.processes.current?.instance.serversOf(id) ?? [];
    return [...new Set(usedTasks(servers).map(({ taskId }) => taskId))];
  }
}
