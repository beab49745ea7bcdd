/**
 * Programs the network namespaces of this agent's containers: virtual addresses and reply routes.
 */

import { isDeepStrictEqual } from "node:util";
import { SerialQueue } from "../../../../shared/node/slots.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { TaskProcess } from "../../network.ts";
import { namespaceInode } from "../../network-namespace-driver.ts";
import { withOwnTask } from "../../own-service.ts";
import type { LeftOut } from "../../parse-rows.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import { enterProcess, NetCommands } from "../commands/commands-driver.ts";
import type { LinkView, RouteView } from "../commands/links.ts";
import { keepConnections } from "../connections/connections-driver.ts";
import { CONNECTIONS_TABLE, TABLE } from "../names.ts";
import { diffTable, type NftTable, NOTHING, removeTable, renderTable } from "../nft/nft-table.ts";
import type { EngineNetworks } from "../overlay/engine-networks-driver.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import { isIpv6, type Topology, type TopologyMember } from "../topology.ts";
import { balancedNetworks } from "./balanced-networks.ts";
import { type ContainerRoute, planRoutes, routeWords } from "./plan-container-routes.ts";
import { ANNOUNCE, planHardware } from "./plan-hardware.ts";
import { ASK, askedServers, ROUTE_LOOPBACK, resolverChains, resolverOf } from "./plan-resolver.ts";
import { NO_VIRTUAL, planVirtual, type VirtualPlan } from "./plan-virtual.ts";

/** A container has several tasks if it was attached to several networks separately. */
interface Container {
  readonly pid: number;
  readonly namespace: number;
  readonly commands: NetCommands;
  readonly tasks: Set<TaskId>;
  plan: VirtualPlan;
  /** The table is null while its state is unknown. */
  table: NftTable | null;
  /** All that the table was planned from. */
  inputs: readonly string[];
  /** The index of the host's end of one of its veths. */
  hostPort: number | undefined;
  /** `words` are what LOOK must print for the plan `key`. This is undefined while unknown. */
  interfaces: { readonly key: string; readonly words: readonly string[] } | undefined;
  /** One of its IPv4 addresses on an overlay. */
  address: IpAddress | undefined;
  mtus: TaskProcess["mtus"];
  stopping: boolean;
  /** True if the namespace may have changed since LOOK last ran in it. */
  isSuspect: boolean;
  /** Serializes changes to the namespace. */
  readonly turns: SerialQueue;
}

type Probe = (address: IpAddress) => Promise<boolean>;

export interface InForce {
  readonly overlays: readonly OverlayPlan[];
  readonly topology: Topology;
  /** Holds each task's rows in `topology.members`, by the task's id. */
  readonly placesOf: ReadonlyMap<string, readonly TopologyMember[]>;
}

/** Prints a container's devices and routes. It fails if our table's balancing rules are gone. */
const LOOK = `ip link show; ip -4 route show; ip -6 route show; nft list chain ${TABLE} balance | grep -q vmap`;

/**
 * Prints the pids among its arguments whose balancing rules are gone. One shell asks many
 * containers, because a start of a program costs the agent more than it costs a shell.
 */
const WITHOUT_TABLE = [
  "for pid; do",
  `case $(nsenter --net=/proc/$pid/ns/net nft list chain ${TABLE} balance) in`,
  '*vmap*) ;; *) echo "$pid";; esac; done',
].join(" ");
const CONTAINERS_A_SHELL = 32;

/**
 * If a container connects to a virtual address before our table exists, TCP waits for a hardware
 * address. Setting and deleting one makes TCP resend its packet, which the table then directs.
 */
const LET_GO = [
  "ip neigh show nud incomplete | while read -r to _ device _; do",
  'ip neigh replace "$to" lladdr 02:00:00:00:00:00 dev "$device"; ip neigh del "$to" dev "$device";',
  "done; true",
].join(" ");

/**
 * Both scripts run nft. ASKING turns on the setting that DNS queries need, and CLEAR turns it off.
 */
const ASKING = `echo 1 > ${ROUTE_LOOPBACK}; nft -f - && { ${LET_GO}; }`;
const CLEAR = `echo 0 > ${ROUTE_LOOPBACK}; nft -f -`;

/** This many changes run at once. Each is a short process. */
const WIDTH = 4;

export class ContainerPlane {
  /** The key is the inode of the container's namespace. */
  readonly #containers = new Map<number, Container>();
  /** Tasks whose health check connects to their service's virtual address. */
  readonly #selfChecking = new Set<string>();
  readonly #engine: Pick<EngineNetworks, "nameServersOf">;
  readonly #logger: Logger;

  constructor(engine: Pick<EngineNetworks, "nameServersOf">, logger: Logger) {
    this.#engine = engine;
    this.#logger = logger;
  }

  add(taskId: TaskId, pid: number): void {
    const namespace = namespaceInode(pid);
    const known = namespace === undefined ? undefined : this.#containers.get(namespace);
    if (known?.tasks.has(taskId) === true && known.pid === pid) return;
    this.#leave(taskId);
    if (namespace === undefined) return;
    // The known container may have ended, because the kernel reuses a namespace's inode.
    if (known !== undefined && this.#alive(known)) {
      known.tasks.add(taskId);
      return;
    }
    const commands = new NetCommands(enterProcess(pid));
    const fresh = {
      plan: NO_VIRTUAL,
      table: null,
      inputs: [],
      hostPort: undefined,
      interfaces: undefined,
      address: undefined,
      mtus: new Map(),
      isSuspect: true,
      turns: new SerialQueue(),
    };
    const tasks = new Set([taskId]);
    this.#containers.set(namespace, { pid, namespace, commands, tasks, stopping: false, ...fresh });
  }

  checksItself(taskId: TaskId): void {
    this.#selfChecking.add(taskId);
  }

  stopping(taskId: TaskId): void {
    const container = this.#of(taskId);
    if (container !== undefined) container.stopping = true;
  }

  #of(taskId: TaskId): Container | undefined {
    return [...this.#containers.values()].find(({ tasks }) => tasks.has(taskId));
  }

  /** Returns true if `apply` must clean the container. */
  remove(taskId: TaskId): boolean {
    this.#selfChecking.delete(taskId);
    return this.#leave(taskId);
  }

  #leave(taskId: TaskId): boolean {
    let left = false;
    for (const [namespace, container] of this.#containers) {
      if (!container.tasks.delete(taskId) || container.tasks.size > 0) continue;
      if (this.#alive(container)) left = true;
      else this.#containers.delete(namespace);
    }
    return left;
  }

  get programmed(): readonly TaskProcess[] {
    return [...this.#containers.values()]
      .filter((one) => one.table !== null && !one.stopping && this.#alive(one))
      .flatMap(({ tasks, pid, mtus }) => [...tasks].map((taskId) => ({ taskId, pid, mtus })));
  }

  get size(): number {
    return this.#containers.size;
  }

  /**
   * Makes the next `verify` read the containers' devices and routes.
   * @param quiet the indexes of the host's veths whose other namespace has not changed
   */
  suspectAll(quiet: ReadonlySet<number | undefined> = new Set()): void {
    for (const one of this.#containers.values()) one.isSuspect ||= !quiet.has(one.hostPort);
  }

  /**
   * Looks for foreign changes, such as another default route. Returns true if `apply` has work.
   * @param probe nft is not asked about a container for whose address this returns true
   */
  async verify(probe: Probe | undefined, signal: AbortSignal): Promise<boolean> {
    await this.#suspectThoseWithoutTable(probe, signal);
    let missing = false;
    await this.#each(async (container) => {
      if (!container.isSuspect) return;
      // The check waits in the queue, because the table is null while a change is being written.
      if (await container.turns.run(() => this.#isDamaged(container, signal))) missing = true;
    });
    return missing;
  }

  async #suspectThoseWithoutTable(probe: Probe | undefined, signal: AbortSignal): Promise<void> {
    const waiting = [...this.#containers.values()].filter(({ isSuspect }) => !isSuspect);
    while (waiting.length > 0) {
      const some = waiting.splice(0, CONTAINERS_A_SHELL);
      const answers = await Promise.all(some.map(({ address }) => address && probe?.(address)));
      const asked = some.filter((_, at) => answers[at] !== true);
      if (asked.length === 0) continue;
      const words = ["-c", WITHOUT_TABLE, "sh", ...asked.map(({ pid }) => String(pid))];
      const { code, stdout } = await new NetCommands([]).run("sh", words, signal);
      const pids = stdout.split("\n").map(Number);
      for (const one of asked) one.isSuspect ||= code !== 0 || pids.includes(one.pid);
    }
  }

  async #isDamaged(container: Container, signal: AbortSignal): Promise<boolean> {
    const { table, interfaces, commands } = container;
    const known = table !== null && interfaces !== undefined;
    if (!known || container.stopping || !this.#alive(container)) return false;
    container.isSuspect = false;
    const { code, stdout } = await commands.run("sh", ["-c", LOOK], signal).catch((error) => {
      container.isSuspect = true;
      throw error;
    });
    if (container.stopping || !this.#alive(container)) return false;
    if (code !== 0) container.table = null;
    if (!interfaces.words.every((one) => stdout.includes(one))) container.interfaces = undefined;
    return container.table === null || container.interfaces === undefined;
  }

  /**
   * Programs a new task's container at once, since its first connections wait for this.
   * @returns false if the task is unknown yet, or a command failed
   */
  async applyTo(taskId: TaskId, inForce: InForce, signal: AbortSignal): Promise<boolean> {
    const container = this.#of(taskId);
    if (container === undefined) return false;
    const own = inForce.placesOf.get(taskId) ?? [];
    const there = own.every(({ overlayId }) => inForce.overlays.some(({ id }) => id === overlayId));
    if (own.length === 0 || !there) return false;
    try {
      await this.#applyOne(container, inForce, signal);
      return true;
    } catch (error) {
      this.#logger.debug({ taskId, err: messageOf(error) }, "could not program a new container");
      return false;
    }
  }

  /** Programs all containers, and returns the failures by task. */
  async apply(inForce: InForce, signal: AbortSignal): Promise<ReadonlyMap<TaskId, LeftOut>> {
    const failures = await this.#each((container) => this.#applyOne(container, inForce, signal));
    signal.throwIfAborted();
    return new Map(
      failures.flatMap(([{ tasks }, error]) =>
        [...tasks].map(
          (id) => [id, { row: `task ${id}`, why: messageOf(error), harmed: id }] as const,
        ),
      ),
    );
  }

  async #each(
    visit: (container: Container) => Promise<void>,
  ): Promise<readonly (readonly [Container, unknown])[]> {
    const waiting = [...this.#containers.values()];
    const failures: (readonly [Container, unknown])[] = [];
    const work = async (): Promise<void> => {
      for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
        try {
          await visit(next);
        } catch (error) {
          if (!this.#alive(next)) this.#containers.delete(next.namespace);
          else failures.push([next, error]);
        }
      }
    };
    await Promise.all(Array.from({ length: WIDTH }, work));
    return failures;
  }

  #alive({ pid, namespace }: Container): boolean {
    return namespaceInode(pid) === namespace;
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    const [failure] = await this.#each((container) => this.#clear(container, signal));
    if (failure !== undefined) throw failure[1];
  }

  async #clear({ commands, table, namespace }: Container, signal: AbortSignal): Promise<void> {
    // A table that is null may never have been written, and the namespace may be the host's.
    const script = cmd`${removeTable(TABLE)}${removeTable(CONNECTIONS_TABLE)}`;
    if (table !== null) await commands.must("sh", ["-c", CLEAR], signal, script);
    this.#containers.delete(namespace);
  }

  #applyOne(container: Container, inForce: InForce, signal: AbortSignal): Promise<void> {
    return container.turns.run(() => this.#change(container, inForce, signal));
  }

  async #change(
    container: Container,
    { topology, overlays, placesOf }: InForce,
    signal: AbortSignal,
  ): Promise<void> {
    const { pid, commands, tasks } = container;
    if (!this.#alive(container)) return;
    if (tasks.size === 0) {
      await this.#clear(container, signal);
      return;
    }
    const places = [...tasks].flatMap((taskId) => placesOf.get(taskId) ?? []);
    const networkIds = new Set(places.map(({ networkId }) => networkId));
    const overlayIds = new Set(places.map(({ overlayId }) => overlayId));
    // A container on no cluster network may be in the host's namespace.
    if (networkIds.size === 0) return;
    container.address = places.flatMap(({ addresses }) => addresses).find((one) => !isIpv6(one));
    const before = container.table;
    // The timeouts must be set before the first connection, and so before the table.
    const restore = before === null ? this.#keepConnections(commands, signal) : NOTHING;
    const steps = await Promise.allSettled([
      this.#setInterfaces(container, places, planRoutes(overlays, overlayIds), signal),
      restore,
    ]);
    for (const step of steps) if (step.status === "rejected") throw step.reason;
    const [salt = ""] = tasks;
    const checksItself = this.#selfChecking.has(salt);
    const asked = askedServers(await this.#engine.nameServersOf(pid, signal), overlays);
    const resolver = resolverOf(overlays, overlayIds);
    const networks = balancedNetworks(topology, networkIds);
    const closed = overlays.find((one) => one.closed === true && overlayIds.has(one.id));
    const own = JSON.stringify([salt, checksItself, places, resolver, asked, closed?.subnets]);
    const inputs = [own, ...networks.map(({ text }) => text)];
    if (before !== null && isDeepStrictEqual(inputs, container.inputs)) return;
    const ready = networks.flatMap(({ members }) => members);
    const balanced = {
      members: withOwnTask(ready, places, checksItself),
      services: [...new Set(networks.flatMap(({ services }) => services))],
    };
    const plan = planVirtual(
      { topology: balanced, networkIds: new Set(networks.map(({ id }) => id)), closed, salt },
      container.plan,
    );
    const asking = resolverChains(resolver, asked);
    const table = { ...plan.table, chains: new Map([...plan.table.chains, ...asking]) };
    const script =
      before === null ? cmd`${renderTable(table)}${await restore}` : diffTable(before, table);
    container.table = null;
    const asks = asking.size > 0 && before?.chains.has(ASK) !== true;
    if (asks) await commands.must("sh", ["-c", ASKING], signal, script);
    else await commands.nft(script, signal);
    container.table = table;
    container.plan = plan;
    container.inputs = inputs;
    this.#logger.debug({ tasks: [...tasks], bytes: script.length }, "set virtual addresses");
  }

  /** A refusal is only logged: nft refuses the host's table too, and the doctor reports that. */
  async #keepConnections(commands: NetCommands, signal: AbortSignal): Promise<CommandText> {
    const { refusal, restore } = await keepConnections(commands, this.#logger, signal);
    if (refusal !== undefined) this.#logger.debug({ refusal }, "a container's TCP connections");
    return restore;
  }

  async #setInterfaces(
    container: Container,
    places: readonly TopologyMember[],
    routes: readonly ContainerRoute[],
    signal: AbortSignal,
  ): Promise<void> {
    const { commands } = container;
    const key = JSON.stringify([routes, places.map(({ id, addresses }) => [id, addresses])]);
    if (container.interfaces?.key === key) return;
    container.interfaces = undefined;
    const links = await commands.list<LinkView>("ip", ["addr", "show"], signal);
    const isOurs = ({ addr_info = [] }: LinkView): boolean =>
      addr_info.some(({ local }) => places.some((one) => one.addresses.some((ip) => ip === local)));
    container.hostPort = links.find(isOurs)?.link_index;
    container.mtus = new Map(
      links.flatMap(({ mtu = 0, addr_info = [] }) =>
        addr_info.map(({ local = "" }) => [local, mtu]),
      ),
    );
    const addresses = await this.#address(commands, places, links, signal);
    const words = [...addresses, ...(await this.#route(commands, routes, links, signal))];
    container.interfaces = { key, words };
  }

  /** Sets the hardware addresses that other nodes send to. */
  async #address(
    commands: NetCommands,
    places: readonly TopologyMember[],
    links: readonly LinkView[],
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const planned = planHardware(places, links);
    const wrong = planned.filter((one) => one.wrong);
    if (wrong.length > 0) {
      await commands.run("sysctl", ["-q", "-e", "-w", ...ANNOUNCE], signal);
      await commands.ip(
        wrong.map(({ device, mac }) => cmd`link set dev ${device} address ${mac}`),
        signal,
      );
    }
    return planned.map(({ mac }) => mac);
  }

  async #route(
    commands: NetCommands,
    routes: readonly ContainerRoute[],
    links: readonly LinkView[],
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    if (routes.length === 0) return [];
    const seen = await commands.list<RouteView>("ip", ["route", "show"], signal);
    const devices = links
      .filter(({ ifname }) => ifname !== "lo")
      .map(({ ifname, mtu = 0 }) => ({
        name: ifname,
        subnets: seen.flatMap(({ dev, dst, gateway }) =>
          dev === ifname && dst !== undefined && gateway === undefined ? [dst] : [],
        ),
        mtu,
      }));
    const words = routes.flatMap((route) => routeWords(route, devices) ?? []);
    await commands.ip(
      words.map((one) =>
        // The metric is explicit, because the engine's route may beat the default of 1024.
        isIpv6(one) ? cmd`-6 route replace ${one} metric 1` : cmd`route replace ${one}`,
      ),
      signal,
    );
    return words;
  }
}
