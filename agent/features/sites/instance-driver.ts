/**
 * Follows one HAProxy process over its socket. Each step reads what the process has before it plans
 * a change, so a new skepd continues wherever the last one stopped.
 */

import { readFile } from "node:fs/promises";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import {
  type ObservedServer,
  type ProcessFacts,
  type ProxyCounts,
  readCertificateNames,
  readInfo,
  readMap,
  readServers,
} from "./haproxy/answers.ts";
import {
  addCertificate,
  CERTIFICATE_LIST,
  type Command,
  discardCertificate,
  MAPS,
  type MapName,
  removeEntry,
} from "./haproxy/commands.ts";
import { type FrameSummary, readSummary } from "./haproxy/configuration.ts";
import { readFailures } from "./haproxy/failures.ts";
import { type AdminSocket, CommandRefused } from "./haproxy/socket-driver.ts";
import { SETTING } from "./haproxy/terms.ts";
import { fitsCommand, missingFiles, planRemovals } from "./plan-certificates.ts";
import type { RunningFacts } from "./plan-launch.ts";
import {
  type Maps,
  type MapsPlan,
  mapsOf,
  type Owners,
  planMaps,
  withNewPools,
} from "./plan-maps.ts";
import { pinsByBackend } from "./plan-pins.ts";
import { type PoolView, planServers, type ServersPlan, taskOf, usedTasks } from "./plan-servers.ts";
import { type Pool, type PoolKey, poolOf, type Wanted, type WantedTls } from "./wanted.ts";

export interface SyncRequest {
  readonly wanted: Wanted;
  /** The services whose tasks or orders have changed. */
  readonly changed: ReadonlySet<ServiceId>;
  readonly viewOf: (pool: Pool) => PoolView;
}

export interface SyncOutcome {
  /** The pools whose servers were read. */
  readonly touched: readonly { readonly pool: Pool; readonly servers: readonly ObservedServer[] }[];
  readonly released: readonly Pool[];
  /** HAProxy has refused these changes. The next sync tries them again. */
  readonly refused: readonly string[];
}

/** More certificates wait for the next pass, so that tasks and routes don't wait for them. */
const CERTIFICATES_A_PASS = 25;

export class Instance implements RunningFacts {
  readonly socket: AdminSocket;
  readonly pid: number;
  readonly version: string;
  readonly summary: FrameSummary;
  owners: Owners = new Map();
  certificates: ReadonlySet<string> = new Set();
  thumbprint: string | undefined;
  hasOldLibrary = false;
  #backendsByService: ReadonlyMap<ServiceId, readonly string[]> = new Map();
  readonly #servers = new Map<string, readonly ObservedServer[]>();
  /** The next sync reads these backends, even if their services have not changed. */
  readonly #unsettled = new Set<string>();
  /** False for a process that an older Skep has started, until it is reloaded. */
  #canStick = true;
  /** What the maps and the certificates were last made to match. */
  #mapped: Wanted | undefined;
  #certified: WantedTls | undefined;

  static async follow(socket: AdminSocket): Promise<Instance> {
    const instance = new Instance(socket, readInfo(await socket.ask("show info")));
    instance.#own((await instance.#readMap("backends")) as Owners);
    instance.#canStick = !(await socket.ask("get map pins.map -")).startsWith("Unknown map");
    instance.certificates = await instance.#readListed();
    instance.#lookAgain(instance.owners.keys());
    return instance;
  }

  private constructor(socket: AdminSocket, { pid, version, description }: ProcessFacts) {
    this.socket = socket;
    this.pid = pid;
    this.version = version;
    this.summary = readSummary(description);
  }

  /** Distributions upgrade OpenSSL without touching HAProxy's own file. */
  async lookAtLibraries(): Promise<void> {
    // The process may just have ended, which its socket shows.
    const mapped = await readFile(`/proc/${this.pid}/maps`, "latin1").catch(() => "");
    this.hasOldLibrary = /\.so[.\d]*(?:\.dpkg-\w+|;\w+)? \(deleted\)$/m.test(mapped);
  }

  backendsOf(id: ServiceId): readonly string[] {
    return this.#backendsByService.get(id) ?? [];
  }

  /** Returns the service's servers as they were last read. */
  serversOf(id: ServiceId): readonly ObservedServer[] {
    return this.backendsOf(id).flatMap((backend) => this.serversIn(backend));
  }

  /** Returns the backend's servers as they were last read. */
  serversIn(backend: string): readonly ObservedServer[] {
    return this.#servers.get(backend) ?? [];
  }

  /** Returns `BACKEND/NAME` for each of the task's servers. */
  pathsOf(serviceId: ServiceId, taskId: TaskId): readonly string[] {
    return this.backendsOf(serviceId).flatMap((backend) =>
      (this.#servers.get(backend) ?? []).flatMap(({ name }) =>
        taskOf(name) === taskId ? [`${backend}/${name}`] : [],
      ),
    );
  }

  /** @param isStopping is true for a process that sends no new request to any task */
  needsTask(serviceId: ServiceId, taskId: TaskId, isStopping: boolean): boolean {
    return this.serversOf(serviceId).some(
      ({ name, open, isEnabled, weight }) =>
        taskOf(name) === taskId && (open > 0 || (isEnabled && weight > 0 && !isStopping)),
    );
  }

  /** HAProxy's checks take tasks out and back in by themselves. The next sync reads those. */
  noteCounts(rows: readonly ProxyCounts[]): void {
    for (const { name, usableServers } of rows) {
      const servers = this.#servers.get(name) ?? [];
      const hasDown = servers.some(({ isUp }) => !isUp);
      if (hasDown || usedTasks(servers).length !== usableServers) this.#unsettled.add(name);
    }
  }

  #lookAgain(backends: Iterable<string>): void {
    for (const backend of backends) this.#unsettled.add(backend);
  }

  /** True if something has recently asked this process's health path. */
  async isWatched(): Promise<boolean> {
    return / key=1 /.test(await this.socket.ask("show table health"));
  }

  async readService(id: ServiceId): Promise<void> {
    for (const backend of this.backendsOf(id)) await this.readServers(backend);
  }

  /** Returns each server's own errors. It asks HAProxy only if these sites have had any. */
  async readErrors(ids: readonly ServiceId[]): Promise<ReadonlyMap<string, number>> {
    const hasErrors = ids.some((id) => this.serversOf(id).some((one) => one.requests.errors > 0));
    return hasErrors ? readFailures(await this.socket.ask("show table failures")) : new Map();
  }

  /** New servers come first and old ones go last, so that no route is ever without its tasks. */
  async sync({ wanted, changed, viewOf }: SyncRequest): Promise<SyncOutcome> {
    const refused: string[] = [];
    const run = async (commands: readonly Command[]): Promise<void> => {
      try {
        await this.socket.run(commands);
      } catch (error) {
        if (!(error instanceof CommandRefused)) throw error;
        refused.push(error.message);
      }
    };
    for (const id of changed) this.#lookAgain(this.backendsOf(id));
    const maps = this.#mapped === wanted ? undefined : await this.#planMaps(wanted);
    this.#mapped = undefined;
    await each(maps?.claim ?? [], (one) => run([one]));
    const due = [...this.owners].filter(([backend]) => this.#unsettled.delete(backend));
    const plans = new Map<string, ServersPlan>();
    const pins = pinsByBackend(due.length === 0 ? new Map() : await this.#readMap("pins"));
    await each(due, async ([backend, key]) => {
      const observed = await this.readServers(backend);
      const view = { ...viewOf(poolOf(key)), ...(!this.#canStick && { sticky: false }) };
      const plan = planServers(backend, view, observed, pins.get(backend));
      plans.set(backend, plan);
      await run(plan.join);
    });
    await each(maps?.route ?? [], (one) => run([one]));
    await each([...plans], async ([backend, { join, leave, isDraining, isSettling }]) => {
      await each(leave, (one) => run([one]));
      if (join.length + leave.length > 0) await this.readServers(backend);
      if (isDraining || isSettling || refused.length > 0) this.#unsettled.add(backend);
    });
    const touched = due.map(([backend, key]) => ({
      pool: poolOf(key),
      servers: this.#servers.get(backend) ?? [],
    }));
    if (refused.length > 0) return { touched, released: [], refused };
    this.#mapped = wanted;
    return { touched, released: await this.#releaseBackends(wanted, due), refused };
  }

  async #planMaps(wanted: Wanted): Promise<MapsPlan> {
    const observed = await this.#readMaps();
    const { backendCount } = this.summary;
    const owners = withNewPools(observed.backends as Owners, wanted.pools, backendCount);
    this.#lookAgain([...owners.keys()].filter((backend) => !this.owners.has(backend)));
    this.#own(owners);
    const maps = mapsOf(wanted, owners, observed.settings, this.#canStick);
    this.thumbprint = maps.settings.get(SETTING.thumbprint);
    return planMaps(maps, observed);
  }

  /** A backend becomes spare when its pool is gone and it has no server. */
  async #releaseBackends(wanted: Wanted, read: readonly [string, PoolKey][]): Promise<Pool[]> {
    const released = read.filter(
      ([backend, key]) => !wanted.pools.has(key) && this.#servers.get(backend)?.length === 0,
    );
    if (released.length === 0) return [];
    await each(released, ([backend]) => this.socket.run([removeEntry("backends", backend)]));
    const owners = new Map(this.owners);
    for (const [backend] of released) owners.delete(backend);
    this.#own(owners);
    // A pool may have found no backend.
    this.#mapped = undefined;
    return released.map(([, key]) => poolOf(key));
  }

  /**
   * Returns false while more certificates are due.
   * @param refuse is told of each certificate that HAProxy does not take
   */
  async syncCertificates(
    tls: WantedTls,
    refusals: ReadonlyMap<string, string>,
    refuse: (name: string, reason: string) => void,
  ): Promise<boolean> {
    if (this.#certified === tls) return true;
    const listed = await this.#readListed();
    for (const name of readCertificateNames(await this.socket.ask("show ssl cert"))) {
      if (!listed.has(name)) await this.socket.run(discardCertificate(name));
    }
    const missing = missingFiles(tls, listed, refusals).filter(fitsCommand);
    for (const file of missing.slice(0, CERTIFICATES_A_PASS)) {
      try {
        await this.socket.run(addCertificate(file));
        listed.add(file.name);
      } catch (error) {
        if (!(error instanceof CommandRefused)) throw error;
        refuse(file.name, error.answer);
        await this.socket.run(discardCertificate(file.name));
      }
    }
    const isDone = missing.length <= CERTIFICATES_A_PASS;
    if (isDone) await this.socket.run(planRemovals(tls, listed));
    this.certificates = await this.#readListed();
    if (isDone) this.#certified = tls;
    return isDone;
  }

  #own(owners: Owners): void {
    this.owners = owners;
    const byService = Map.groupBy(owners, ([, key]) => poolOf(key).serviceId);
    this.#backendsByService = new Map(
      [...byService].map(([id, own]) => [id, own.map(([backend]) => backend)]),
    );
  }

  async readServers(backend: string): Promise<readonly ObservedServer[]> {
    const servers = readServers(await this.socket.ask(`show stat ${backend} 4 -1`));
    this.#servers.set(backend, servers);
    return servers;
  }

  async #readMap(map: MapName | "pins"): Promise<ReadonlyMap<string, string>> {
    const answer = await this.socket.ask(`show map ${map}.map`);
    // A process that an older Skep has started lacks the newer maps, until it is reloaded.
    return readMap(answer.startsWith("Unknown map identifier") ? "" : answer);
  }

  async #readMaps(): Promise<Maps> {
    const maps = MAPS.map(async (map) => [map, await this.#readMap(map)] as const);
    return Object.fromEntries(await Promise.all(maps)) as Maps;
  }

  async #readListed(): Promise<Set<string>> {
    return readCertificateNames(await this.socket.ask(`show ssl crt-list ${CERTIFICATE_LIST}`));
  }
}

/** Starts the work for all items in their order, so that no command waits for another's answer. */
async function each<Item>(
  items: readonly Item[],
  work: (item: Item) => Promise<void>,
): Promise<void> {
  await Promise.all(items.map(work));
}
