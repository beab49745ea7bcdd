/** Makes this edge's HAProxy match the orders and the tasks, one pass at a time. */

import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import { noteFailure } from "../../../shared/node/loop-health.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import type { LoopPorts } from "../../../shared/util/loop-ports.ts";
import type { Probe } from "../../capability/probe.ts";
import type { NetworkChange, NetworkModel } from "../../network/model.ts";
import { isUp } from "../../network/own-service.ts";
import type { Dial } from "../../sockets/dial/dial-driver.ts";
import type { RequestSink } from "../logs/request-log-driver.ts";
import { AccessLog } from "./access-log-driver.ts";
import { EdgeStatus } from "./edge-status.ts";
import type { EdgeFirewall } from "./firewall-driver.ts";
import type { Program } from "./haproxy/program-driver.ts";
import type { Instance } from "./instance-driver.ts";
import { Launcher } from "./launcher-driver.ts";
import { Leaving, NOTICE_MS } from "./leaving.ts";
import { LostTasks } from "./lost-tasks-driver.ts";
import { NewestOrders } from "./newest-orders.ts";
import type { Orders } from "./orders.ts";
import { OversizedLog } from "./oversized-driver.ts";
import { OwnRequests } from "./own-requests-driver.ts";
import { type PoolView, usedTasks } from "./plan-servers.ts";
import { Processes } from "./processes-driver.ts";
import { Entrance, type FirewallMemory } from "./reach/entrance-loop.ts";
import { SiteProbe } from "./reach/site-probe-driver.ts";
import type { Reports } from "./reports.ts";
import { DRAIN_MS, StopHolds } from "./stop-holds-driver.ts";
import { Traffic } from "./traffic.ts";
import { Waker } from "./waker/waker-server.ts";
import { type Pool, poolOf, type Wanted } from "./wanted.ts";

export interface EdgeLoopOptions extends LoopPorts {
  readonly program: Program;
  readonly model: NetworkModel;
  readonly reports: Reports;
  readonly requests?: RequestSink | undefined;
  readonly probe: Probe;
  readonly dial: Dial;
  readonly firewall: EdgeFirewall;
  readonly firewallMemory: FirewallMemory;
  readonly holdStop: (taskId: TaskId) => () => void;
}

const TICK_MS = 1_000;
/** The loop looks this often while a task's stop waits for HAProxy. */
const WATCH_MS = 50;
const RETRY_MS = 250;
/** Crashes of HAProxy that are further apart do not count as a series. */
const CRASH_GAP_MS = 30_000;

export class EdgeLoop {
  readonly status: EdgeStatus;
  readonly #options: EdgeLoopOptions;
  readonly #passes: Reconciler;
  readonly #orders = new NewestOrders();
  readonly #leaving = new Leaving();
  readonly #processes: Processes;
  readonly #launcher: Launcher;
  readonly #waker: Waker;
  readonly #holds: StopHolds;
  readonly #lost: LostTasks;
  readonly #accessLog: AccessLog;
  readonly #oversized: OversizedLog;
  readonly #siteProbe: SiteProbe;
  readonly #entrance: Entrance;
  readonly #ownRequests: OwnRequests;
  #pass: Promise<unknown> = Promise.resolve();
  #tickedAt: Instant = Number.NEGATIVE_INFINITY;
  #endingSince: Instant | undefined;

  constructor(options: EdgeLoopOptions) {
    this.#options = options;
    const { program, reports, logger } = options;
    const [orders, traffic] = [this.#orders, new Traffic()];
    const processes = new Processes({ ...options, traffic, onLost: () => this.#passes.wake() });
    const launcher = new Launcher({ ...options, processes });
    // A service without tasks starts one as soon as the leader hears of a request.
    const waker = new Waker({ ...options, onHeld: (id) => this.status.reportLoad(id) });
    this.#processes = processes;
    this.#launcher = launcher;
    this.#waker = waker;
    this.#holds = new StopHolds({ ...options, processes, waker });
    this.#lost = new LostTasks({ ...options, processes, waker });
    this.#oversized = new OversizedLog(logger);
    this.#siteProbe = new SiteProbe(options);
    const onRound = (): void => reports.edge(this.status.state);
    const entrance = new Entrance({ ...options, port: program.ports.https, traffic, onRound });
    this.#entrance = entrance;
    const ownRequests = new OwnRequests({
      ...options,
      orderOf: (id) => orders.wanted.sites.get(id),
      visitsOf: (id) => traffic.of(id).started,
    });
    this.#ownRequests = ownRequests;
    this.status = new EdgeStatus({
      orders,
      processes,
      launcher,
      entrance,
      waker,
      traffic,
      ownRequests,
      reports,
    });
    const { adminSocket } = program;
    this.#accessLog = new AccessLog({ ...options, adminSocket, wanted: () => orders.wanted });
    const pass = (): Promise<Instant | null> => {
      const next = this.#run();
      this.#pass = next;
      return next;
    };
    const onFailure = (error: unknown): void => {
      this.status.failure = messageOf(error);
      reports.edge(this.status.state);
    };
    this.#passes = new Reconciler({ loop: null, ...options, pass, onFailure, retryMs: RETRY_MS });
  }

  /** @param mayStart is false while HAProxy, unless it runs, must wait for the managers' keys */
  order(orders: Orders, mayStart: boolean): void {
    this.#leaving.put(orders);
    this.#orders.put(this.#leaving.ordersAt(this.#options.clock.now()), mayStart);
    this.#passes.wake();
  }

  /** True from the moment at which the health path begins to fail. */
  get isLeaving(): boolean {
    return this.#orders.wanted.isLeaving;
  }

  /** Fails the health path, and serves until a load balancer that watches it has noticed. */
  async giveNotice(): Promise<void> {
    const { clock, logger, signal } = this.#options;
    this.#leaving.stop();
    this.#passes.wake();
    if (!this.#leaving.isWatched || this.#processes.current === undefined) return;
    logger.info({ seconds: NOTICE_MS / 1_000 }, "the edge fails its health path before it stops");
    await sleep(clock, NOTICE_MS, signal);
  }

  /** Holds the stop of each task that has just left, until HAProxy is done with it. */
  apply({ members }: NetworkChange): void {
    const { model } = this.#options;
    const processes = this.#processes.all;
    const ingress = model.ingress()?.id;
    for (const { before, after } of members) {
      const { serviceId = "", networkId } = after ?? before ?? {};
      if (serviceId === "" || networkId !== ingress) continue;
      const isServed = processes.some(({ instance }) => instance.backendsOf(serviceId).length > 0);
      if (!isServed && !this.#orders.wanted.sites.has(serviceId)) continue;
      this.#orders.changed.add(serviceId);
      this.#passes.wake();
      if (before !== undefined && isUp(before) && !isUp(after))
        this.#holds.add(serviceId, before.taskId);
    }
  }

  /** Call this when the signal has aborted. HAProxy keeps running. */
  async close(): Promise<void> {
    // A start that is under way must end first. Its failure is of no interest any more.
    await this.#pass.catch(() => {});
    this.#processes.release();
    this.#accessLog.close();
    this.#waker.close();
  }

  async #run(): Promise<Instant | null> {
    const { clock } = this.#options;
    this.#orders.put(this.#leaving.ordersAt(clock.now()), this.#orders.mayStart);
    const wanted = this.#orders.wanted;
    const holds = this.#holds.all;
    const isTick = Math.abs(clock.now() - this.#tickedAt) >= TICK_MS;
    if (isTick) this.#tickedAt = clock.now();
    if (await this.#processes.find()) this.#noteCrash(wanted);
    if (isTick) await this.#processes.readMeters(wanted.scaled);
    if (isTick)
      this.#leaving.isWatched = (await this.#processes.current?.instance.isWatched()) === true;
    let isDone = true;
    if (wanted.sites.size === 0) await this.#end();
    else isDone = await this.#serve(wanted, isTick);
    if (isTick) await this.#lost.tick(wanted);
    if (isTick) await this.#oversized.tick(this.#processes.current?.instance, wanted);
    await this.#holds.releaseUnneeded(holds);
    const logged = wanted.accessLog ? this.#processes.current?.instance : undefined;
    this.#accessLog.follow(logged, isTick);
    this.#entrance.follow(this.#processes.current?.instance);
    this.status.reportPass(wanted, isTick);
    const { current } = this.#processes;
    const visited = await this.#siteProbe.follow(current, wanted, this.#entrance.mayBeClosed);
    if (current !== undefined) await this.#reportTasks(current.instance, wanted, visited);
    this.#ownRequests.follow(wanted.sites);
    if (!isDone) return clock.now();
    if (this.#holds.all.length > 0) return clock.now() + WATCH_MS;
    if (wanted.sites.size === 0 && this.#processes.all.length === 0) return null;
    return Math.min(this.#tickedAt + TICK_MS, this.#launcher.retryAt ?? Number.POSITIVE_INFINITY);
  }

  /** The edge's state would not show these, because a new process runs in between. */
  #noteCrash({ sites }: Wanted): void {
    this.#launcher.noteCrash();
    const loop = { name: "keeping HAProxy running", neededBy: [...sites.keys()] };
    noteFailure(loop, "its process keeps ending", CRASH_GAP_MS);
  }

  /** Returns false if more work is due at once. */
  async #serve(wanted: Wanted, isTick: boolean): Promise<boolean> {
    const { reports, signal } = this.#options;
    this.#endingSince = undefined;
    const viewOf = (pool: Pool): PoolView => this.#viewOf(wanted, pool);
    const runs = this.#processes.current !== undefined;
    if (isTick || !runs || this.#launcher.machine === undefined) await this.#launcher.look();
    if (runs || this.#orders.mayStart) await this.#launcher.startIfDue(wanted, viewOf);
    signal.throwIfAborted();
    const instance = this.#processes.current?.instance;
    const changed = this.#orders.takeChanged(wanted);
    if (instance === undefined) {
      this.status.failure = "";
      for (const id of wanted.sites.keys()) reports.tasks(id, []);
      return true;
    }
    const { touched, released, refused } = await instance.sync({ wanted, changed, viewOf });
    this.status.failure = refused[0] ?? "";
    for (const pool of released) this.#waker.forget(pool);
    for (const { pool, servers } of touched) {
      if (!wanted.sites.has(pool.serviceId)) continue;
      const site = this.#orders.wanted.sites.get(pool.serviceId);
      if (mayWait(site)) this.#waker.follow(pool, usedTasks(servers));
      else this.#waker.forget(pool);
    }
    const read = new Set(touched.map(({ pool }) => pool.serviceId));
    for (const { id, trial } of isTick ? wanted.sites.values() : []) {
      if (trial === undefined || read.has(id)) continue;
      await instance.readService(id);
      read.add(id);
    }
    await this.#reportTasks(instance, wanted, [...read]);
    if (wanted.tls === undefined) return true;
    const launcher = this.#launcher;
    return instance.syncCertificates(wanted.tls, launcher.refusals, launcher.refuse.bind(launcher));
  }

  /** @param ids the sites whose servers have just been read */
  async #reportTasks(instance: Instance, wanted: Wanted, ids: readonly ServiceId[]): Promise<void> {
    const errors = await instance.readErrors(ids);
    for (const site of ids.flatMap((id) => wanted.sites.get(id) ?? []))
      this.status.reportTasks(site, errors);
  }

  #viewOf(wanted: Wanted, pool: Pool): PoolView {
    const { model } = this.#options;
    const ingress = model.ingress();
    // The model is always the newest, so the site's order must be too. An order from the start of
    // the pass may not say yet that requests wait for the successor of a task that has just left.
    const site = this.#orders.wanted.sites.get(pool.serviceId) ?? wanted.sites.get(pool.serviceId);
    const isOrdered = wanted.pools.has(pool.key);
    const { machine } = this.#launcher;
    const jail = machine && { folder: machine.jail, gid: machine.user.gid };
    const socket =
      jail && isOrdered && mayWait(site) ? this.#waker.open(pool, jail, site?.waitMs) : undefined;
    return {
      pool,
      isOrdered,
      members: ingress === undefined ? [] : model.tasksOf(pool.serviceId, ingress.id),
      canary: site?.canary,
      detours: site?.detours,
      sticky: site?.sticky,
      newVersion: site?.newVersion,
      backup: socket && `/${socket}`,
    };
  }

  /** The keys leave the node's memory with the last process. */
  async #end(): Promise<void> {
    const { clock, program } = this.#options;
    this.#orders.changed.clear();
    this.#endingSince ??= clock.now();
    const pools = [...(this.#processes.current?.instance.owners.values() ?? [])];
    await this.#processes.stopListening();
    for (const key of pools) this.#waker.forget(poolOf(key));
    const isOverdue = Math.abs(clock.now() - this.#endingSince) >= DRAIN_MS;
    if (this.#processes.all.length > 0 && !isOverdue) return;
    this.#processes.release();
    await program.removeAll();
  }
}

function mayWait(site: SiteOrder | undefined): boolean {
  return site !== undefined && (site.wakes || site.holds);
}
