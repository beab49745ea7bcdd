/** Makes this edge's HAProxy match the orders and the tasks, and tells the leader what it has. */

import type { EdgeReport, SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { NetworkChange, NetworkModel } from "../../network/model.ts";
import type { Dial } from "../../sockets/dial/dial-driver.ts";
import { AccessLog } from "./access-log-driver.ts";
import type { Program } from "./haproxy/program-driver.ts";
import type { Instance } from "./instance-driver.ts";
import { Launcher } from "./launcher-driver.ts";
import type { Orders } from "./orders.ts";
import { certificateReports } from "./plan-certificates.ts";
import { type PoolView, usedTasks } from "./plan-servers.ts";
import { Processes } from "./processes-driver.ts";
import type { Reports } from "./reports.ts";
import { errorsOf, type SiteFigures, Traffic } from "./traffic.ts";
import { Waker } from "./waker/waker-server.ts";
import { type Pool, poolOf, type Wanted, wantedOf } from "./wanted.ts";

export interface EdgeLoopOptions {
  readonly program: Program;
  readonly model: NetworkModel;
  readonly reports: Reports;
  readonly dial: Dial;
  readonly holdStop: (taskId: TaskId) => () => void;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

interface Hold {
  readonly serviceId: ServiceId;
  readonly taskId: TaskId;
  readonly until: Instant;
  readonly release: () => void;
}

const TICK_MS = 1_000;
/** The loop looks this often while a task's stop waits for HAProxy. */
const WATCH_MS = 50;
const RETRY_MS = 250;
/** Open requests get this long when their task leaves, or when the last route is gone. */
const DRAIN_MS = 30_000;

export class EdgeLoop {
  readonly #options: EdgeLoopOptions;
  readonly #passes: Reconciler;
  readonly #traffic = new Traffic();
  readonly #processes: Processes;
  readonly #launcher: Launcher;
  readonly #waker: Waker;
  readonly #holds = new Set<Hold>();
  #orders: Orders = { sites: undefined, certificates: undefined };
  #derived: { readonly orders: Orders; readonly wanted: Wanted } | undefined;
  #mayStart = false;
  #changed = new Set<ServiceId>();
  #pass: Promise<unknown> = Promise.resolve();
  #tickedAt: Instant = Number.NEGATIVE_INFINITY;
  #endingSince: Instant | undefined;
  #accessLog: { readonly instance: Instance; readonly log: AccessLog } | undefined;
  /** Why the last pass has failed, or what HAProxy has refused in it. */
  #failure = "";

  constructor(options: EdgeLoopOptions) {
    this.#options = options;
    const onLost = (): void => this.#passes.wake();
    this.#processes = new Processes({ ...options, traffic: this.#traffic, onLost });
    this.#launcher = new Launcher({ ...options, processes: this.#processes });
    // A service without tasks starts one as soon as the leader hears of a request.
    this.#waker = new Waker({ ...options, onHeld: (id) => this.#reportLoad(id) });
    const pass = (): Promise<Instant | null> => {
      const next = this.#run();
      this.#pass = next;
      return next;
    };
    const onFailure = (error: unknown): void => {
      this.#failure = messageOf(error);
      options.reports.edge(this.state);
    };
    this.#passes = new Reconciler({ ...options, pass, onFailure, retryMs: RETRY_MS });
  }

  /** @param mayStart is false while HAProxy, unless it runs, must wait for the managers' keys */
  order(orders: Orders, mayStart: boolean): void {
    this.#orders = orders;
    this.#mayStart = mayStart;
    this.#passes.wake();
  }

  /** Follows the orders only when it is read, so a burst of orders costs one pass over the sites. */
  get #wanted(): Wanted {
    if (this.#derived?.orders === this.#orders) return this.#derived.wanted;
    const before = this.#derived?.wanted.sites ?? new Map<ServiceId, SiteOrder>();
    const wanted = wantedOf(this.#orders);
    this.#derived = { orders: this.#orders, wanted };
    for (const [id, site] of wanted.sites) if (before.get(id) !== site) this.#changed.add(id);
    for (const id of before.keys()) if (!wanted.sites.has(id)) this.#changed.add(id);
    return wanted;
  }

  /** Holds the stop of each task that has just left, until HAProxy is done with it. */
  apply({ members }: NetworkChange): void {
    const { holdStop, clock, model } = this.#options;
    const processes = this.#processes.all;
    const ingress = model.ingress()?.id;
    for (const { before, after } of members) {
      const { serviceId = "", networkId } = after ?? before ?? {};
      if (serviceId === "" || networkId !== ingress) continue;
      const isServed = processes.some(({ instance }) => instance.backendsOf(serviceId).length > 0);
      if (!isServed && !this.#wanted.sites.has(serviceId)) continue;
      this.#changed.add(serviceId);
      this.#passes.wake();
      if (before?.ready !== true || after?.ready === true) continue;
      const { taskId } = before;
      const until = clock.now() + DRAIN_MS;
      this.#holds.add({ serviceId, taskId, until, release: holdStop(taskId) });
    }
  }

  /** Undefined while the node is no edge, or the cluster has no routes. */
  get state(): EdgeReport | undefined {
    if (this.#wanted.sites.size === 0) return undefined;
    const instance = this.#processes.current?.instance;
    const version = instance?.version ?? this.#launcher.machine?.version ?? "";
    const { state, problem } = this.#launcher.trouble ?? {
      state: this.#failure === "" ? "starting" : "failed",
      problem: this.#failure || (instance || this.#mayStart ? "" : WAITS_FOR_KEYS),
    };
    // A process that could not be replaced goes on serving.
    const serves = instance !== undefined && state !== "port-taken";
    return { kind: "edge", state: serves ? "running" : state, version, problem };
  }

  get figures(): readonly SiteFigures[] {
    return [...this.#wanted.sites.values()].map(({ id, name }) => ({
      name,
      traffic: this.#traffic.of(id),
      open: this.#openOf(id),
      readyTasks: this.#readyTasks(id).length,
    }));
  }

  /** Call this when the signal has aborted. HAProxy keeps running. */
  async close(): Promise<void> {
    // A start that is under way must end first. Its failure is of no interest any more.
    await this.#pass.catch(() => {});
    this.#processes.release();
    this.#accessLog?.log.close();
    this.#waker.close();
  }

  async #run(): Promise<Instant | null> {
    const { clock, reports } = this.#options;
    const wanted = this.#wanted;
    const holds = [...this.#holds];
    const isTick = Math.abs(clock.now() - this.#tickedAt) >= TICK_MS;
    if (isTick) this.#tickedAt = clock.now();
    if (await this.#processes.find()) this.#launcher.noteCrash();
    if (isTick) await this.#processes.readMeters(wanted.scaled);
    let isDone = true;
    if (wanted.sites.size === 0) await this.#end();
    else isDone = await this.#serve(wanted, isTick);
    await this.#releaseHolds(holds);
    this.#followAccessLog(wanted, isTick);
    this.#traffic.keepOnly(wanted.sites);
    reports.keepOnly(wanted.sites);
    reports.edge(this.state);
    this.#reportCertificates(wanted);
    if (isTick) for (const id of wanted.sites.keys()) this.#reportLoad(id);
    if (!isDone) return clock.now();
    if (this.#holds.size > 0) return clock.now() + WATCH_MS;
    if (wanted.sites.size === 0 && this.#processes.all.length === 0) return null;
    return Math.min(this.#tickedAt + TICK_MS, this.#launcher.retryAt ?? Number.POSITIVE_INFINITY);
  }

  /** Returns false if more work is due at once. */
  async #serve(wanted: Wanted, isTick: boolean): Promise<boolean> {
    const { reports, signal } = this.#options;
    this.#endingSince = undefined;
    const viewOf = (pool: Pool): PoolView => this.#viewOf(wanted, pool);
    const runs = this.#processes.current !== undefined;
    if (isTick || !runs || this.#launcher.machine === undefined) await this.#launcher.look();
    if (runs || this.#mayStart) await this.#launcher.startIfDue(wanted, viewOf);
    signal.throwIfAborted();
    const instance = this.#processes.current?.instance;
    // A change that belongs to newer orders must wait for the pass that has them.
    const changed = new Set(this.#changed);
    if (wanted === this.#wanted) this.#changed.clear();
    if (instance === undefined) {
      this.#failure = "";
      for (const id of wanted.sites.keys()) reports.tasks(id, []);
      return true;
    }
    const { touched, released, refused } = await instance.sync({ wanted, changed, viewOf });
    this.#failure = refused[0] ?? "";
    for (const pool of released) this.#waker.forget(pool);
    for (const { pool, servers } of touched) {
      if (!wanted.sites.has(pool.serviceId)) continue;
      const site = this.#wanted.sites.get(pool.serviceId);
      if (mayWait(site)) this.#waker.follow(pool, usedTasks(servers));
      else this.#waker.forget(pool);
      reports.tasks(pool.serviceId, this.#readyTasks(pool.serviceId));
    }
    if (wanted.tls === undefined) return true;
    const launcher = this.#launcher;
    return instance.syncCertificates(wanted.tls, launcher.refusals, launcher.refuse.bind(launcher));
  }

  #viewOf(wanted: Wanted, pool: Pool): PoolView {
    const { model } = this.#options;
    const ingress = model.ingress();
    // The model is always the newest, so the site's order must be too. An order from the start of
    // the pass may not say yet that requests wait for the successor of a task that has just left.
    const site = this.#wanted.sites.get(pool.serviceId) ?? wanted.sites.get(pool.serviceId);
    const isOrdered = wanted.pools.has(pool.key);
    const { machine } = this.#launcher;
    const jail = machine && { folder: machine.jail, gid: machine.user.gid };
    const socket = jail && isOrdered && mayWait(site) ? this.#waker.open(pool, jail) : undefined;
    return {
      pool,
      isOrdered,
      members: ingress === undefined ? [] : model.tasksOf(pool.serviceId, ingress.id),
      canary: site?.canary,
      detours: site?.detours,
      backup: socket && `/${socket}`,
    };
  }

  /** The keys leave the node's memory with the last process. */
  async #end(): Promise<void> {
    const { clock, program } = this.#options;
    this.#changed.clear();
    this.#endingSince ??= clock.now();
    const pools = [...(this.#processes.current?.instance.owners.values() ?? [])];
    await this.#processes.stopListening();
    for (const key of pools) this.#waker.forget(poolOf(key));
    const isOverdue = Math.abs(clock.now() - this.#endingSince) >= DRAIN_MS;
    if (this.#processes.all.length > 0 && !isOverdue) return;
    this.#processes.release();
    await program.removeAll();
  }

  /** @param holds were made before this pass has read the servers */
  async #releaseHolds(holds: readonly Hold[]): Promise<void> {
    const services = new Set(holds.map(({ serviceId }) => serviceId));
    await this.#processes.eachStopping(async ({ instance }) => {
      for (const id of services) await instance.readService(id);
    });
    const { current, all } = this.#processes;
    for (const hold of holds) {
      const { serviceId, taskId, until } = hold;
      const isNeeded = all.some((one) =>
        one.instance.needsTask(serviceId, taskId, one !== current),
      );
      if ((isNeeded || this.#waker.uses(taskId)) && this.#options.clock.now() < until) continue;
      this.#holds.delete(hold);
      hold.release();
    }
  }

  #followAccessLog(wanted: Wanted, isTick: boolean): void {
    const { program, logger } = this.#options;
    const instance = wanted.accessLog ? this.#processes.current?.instance : undefined;
    const log = this.#accessLog?.log;
    if (isTick) log?.tick();
    if (this.#accessLog?.instance === instance && log?.isOpen) return;
    log?.close();
    const serviceOf = (backend: string): string | undefined => {
      const key = instance?.owners.get(backend);
      return key && this.#wanted.sites.get(poolOf(key).serviceId)?.name;
    };
    this.#accessLog = instance && {
      instance,
      log: new AccessLog(program.adminSocket, serviceOf, logger),
    };
  }

  #reportCertificates({ sites, tls }: Wanted): void {
    const instance = this.#processes.current?.instance;
    const { reports } = this.#options;
    if (sites.size === 0 || tls === undefined) {
      reports.certificates([], () => new Map());
      return;
    }
    const { openPorts = [] } = instance?.summary ?? {};
    const { http = 0, https = 0 } = this.#launcher.machine?.ports ?? {};
    const listed = openPorts.includes(https) ? instance?.certificates : undefined;
    const thumbprint = openPorts.includes(http) ? instance?.thumbprint : undefined;
    const problem = this.state?.problem ?? "";
    const { refusals } = this.#launcher;
    reports.certificates([tls, listed, thumbprint, problem, refusals.size], () =>
      certificateReports(tls, { listed: listed ?? new Set(), thumbprint }, refusals, problem),
    );
  }

  #reportLoad(id: ServiceId): void {
    const held = this.#waker.heldOf(id);
    // HAProxy's count of open requests is up to a second old.
    const open = Math.max(held, this.#openOf(id));
    const traffic = this.#traffic.of(id);
    const errors = errorsOf(traffic);
    this.#options.reports.load(id, { open, total: traffic.started, errors, held });
  }

  #openOf(id: ServiceId): number {
    return this.#processes.all.reduce((sum, { meter }) => sum + meter.openOf(id), 0);
  }

  #readyTasks(id: ServiceId): readonly TaskId[] {
    const servers = this.#processes.current?.instance.serversOf(id) ?? [];
    return [...new Set(usedTasks(servers).map(({ taskId }) => taskId))];
  }
}

function mayWait(site: SiteOrder | undefined): boolean {
  return site !== undefined && (site.wakes || site.holds);
}

const WAITS_FOR_KEYS = "the sites' keys are not on this node's disk, so it waits for the managers";
