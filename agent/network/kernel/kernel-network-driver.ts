/** Network driver for machines with a container engine: see README.md. */
import { openSync } from "node:fs";
import type { Clock, Instant } from "../../../shared/clock.ts";
import { ClusterError, messageOf } from "../../../shared/errors.ts";
import type { NetworkId, NodeId, TaskId } from "../../../shared/ids.ts";
import type { IpAddress } from "../../../shared/ip.ts";
import type { Logger } from "../../../shared/logger.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { EngineError } from "../../engine/client-driver.ts";
import type { JoinedNode } from "../../membership/lifecycle.ts";
import {
  type ContainerNetworking,
  type RunnableTask,
  TaskRejected,
} from "../../runtime/runtime.ts";
import { groupBy } from "../group-by.ts";
import type { NetworkChange, NetworkModel } from "../model.ts";
import type { NetworkDescription, NetworkDiagnosis, NodeNetwork } from "../network.ts";
import { type NetworkHost, networkHostOf } from "../network-host-driver.ts";
import { checksVirtualAddress } from "../own-service.ts";
import type { LeftOut } from "../parse-rows.ts";
import { SegmentIndex } from "../segments.ts";
import { Tunnels, type TunnelsOptions } from "../tunnel/tunnel-loop.ts";
import { Withdrawals } from "../withdrawals-loop.ts";
import { NetCommands } from "./commands/commands-driver.ts";
import { type LinkView, vxlanState } from "./commands/links.ts";
import { ContainerPlane, type InForce } from "./container/container-plane-driver.ts";
import { parseTaskAddresses, type TaskAddresses } from "./container/task-addresses.ts";
import { type HostFacts, hostFacts, keepRouters } from "./host/host-facts-driver.ts";
import { type HostFailures, HostPlane } from "./host/host-plane-driver.ts";
import { blockedBy } from "./host/host-routes.ts";
import { leaveOut } from "./host/leave-out.ts";
import { Ownership } from "./host/owner-driver.ts";
import { ingressIpv6, withIngressIpv6 } from "./mesh/ingress-ipv6.ts";
import { watchTakenPorts } from "./mesh/taken-ports-loop.ts";
import type { NameServerLink } from "./name-path-driver.ts";
import { containerPorts } from "./overlay/bridge-ports-driver.ts";
import { EngineNetworks } from "./overlay/engine-networks-driver.ts";
import { macOf, type OverlayPlan, planOverlay, type Underlay } from "./overlay/plan-overlay.ts";
import { type Look, ReconcileLoop } from "./reconcile-loop.ts";
import { isIpv6, type Topology, topologyOf } from "./topology.ts";
import { Troubles } from "./troubles.ts";
import { OwnChanges } from "./watch/own-changes-driver.ts";
import { type WatcherOptions, watchForeign } from "./watch/watcher-driver.ts";

export interface KernelNetworkOptions {
  readonly nodeId: NodeId;
  readonly runFolder: string;
  readonly engine: string;
  /** Read at each look, since the address may change. */
  readonly own: Pick<JoinedNode, "nodeAddr" | "isAddressGone">;
  readonly managers: () => readonly string[];
  readonly model: NetworkModel;
  readonly wireguard: Pick<TunnelsOptions, "folder" | "port" | "keyPeriodMs">;
  readonly onOwned?: (owned: boolean) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const ATTACH_BOUND_MS = 30_000;
const STARTED_BOUND_MS = 10_000;
/** Attempts, one a second: a subnet that another network still has is soon free. */
const REFUSALS = 10;
const OWNER_LOOK_MS = 100;
const OWNER_LOOKS = 20;
const NOTHING: Topology = { networks: [], peers: [], members: [], services: [] };
/** Interval of looks at all containers, and its minimum per container. */
const CONTAINERS_MS = 5_000;
const CONTAINER_MS = 1_000;
/** Foreign changes come in bursts. */
const SETTLE_MS = 100;
const AGAIN_MS = 1_000;
/** Catches missed events. */
const LOOK_EVERY_MS = 30_000;

export class KernelNetwork implements NodeNetwork {
  readonly #options: KernelNetworkOptions;
  readonly #networkHost: NetworkHost;
  readonly #commands: NetCommands;
  readonly #changes: OwnChanges;
  readonly #engines: EngineNetworks;
  readonly #tunnels: Tunnels;
  readonly #host: HostPlane;
  readonly #containers: ContainerPlane;
  #owner: Ownership | null = null;
  readonly #withdrawals: Withdrawals;
  readonly #end = new AbortController();
  readonly #reconciler: ReconcileLoop;
  readonly #takenPorts: Pick<Reconciler, "wake">;
  #facts: HostFacts | undefined;
  #underlay: Underlay | undefined;
  /** By network, not segment. */
  #refused: ReadonlyMap<string, LeftOut> = new Map();
  #failedTasks: ReadonlyMap<TaskId, LeftOut> = new Map();
  readonly #troubles: Troubles;
  /** Overlays whose engine network differs from the plan, but is in use. */
  readonly #kept = new Set<string>();
  /** After the last pass. */
  #inForce: InForce = { overlays: [], topology: NOTHING, placesOf: new Map() };
  readonly #engineRight = new Map<string, string>();

  constructor(options: KernelNetworkOptions) {
    this.#options = options;
    const { engine, clock, logger } = options;
    this.#networkHost = networkHostOf(engine);
    const { id, pid } = this.#networkHost;
    // Held open, since the engine's process may restart.
    const enter =
      pid === undefined
        ? []
        : ["nsenter", `--net=/proc/${process.pid}/fd/${openSync(`/proc/${pid}/ns/net`, "r")}`];
    this.#changes = new OwnChanges(options.runFolder, options.nodeId);
    this.#commands = new NetCommands(enter, this.#changes.options);
    this.#engines = new EngineNetworks(engine, this.#commands, logger);
    this.#tunnels = new Tunnels({
      ...options.wireguard,
      ...{ networkHost: id, commands: this.#commands, clock, logger },
      onLook: (withinMs) => this.#reconciler.look("other", withinMs),
    });
    this.#host = new HostPlane({
      commands: this.#commands,
      networkHost: id,
      tunnels: this.#tunnels.space,
      portsOf: (plan, links, signal) => containerPorts(this.#engines, plan, links, signal),
      logger,
    });
    this.#containers = new ContainerPlane(this.#engines, logger);
    this.#troubles = new Troubles(logger);
    this.#withdrawals = new Withdrawals(clock);
    this.#reconciler = new ReconcileLoop({
      pass: (look, signal, hurry) => this.#pass(look, signal, hurry),
      onEnd: (error) => this.#troubles.ended(error),
      clock,
      signal: this.#end.signal,
    });
    const [host, passes, { signal }] = [this.#host, this.#reconciler, this.#end];
    this.#takenPorts = watchTakenPorts({ host, passes, clock, logger, signal });
  }

  async open(signal: AbortSignal): Promise<void> {
    await this.#tunnels.open(signal);
  }

  describe(): NetworkDescription {
    const { id, secret } = this.#networkHost;
    return { networkHost: id, networkHostSecret: secret, ...this.#tunnels.describe() };
  }

  async apply(change: NetworkChange): Promise<void> {
    this.#withdrawals.drained(change.drained);
    this.#tunnels.known(change.knownKey);
    await this.#reconciler.next(this.#end.signal);
  }

  readdress(): void {
    this.#reconciler.look("rules");
  }

  /** Resolves after a pass that led containers' queries to the server. */
  async leadQueries(link: NameServerLink): Promise<void> {
    this.#host.names.use(link);
    await this.#reconciler.next(this.#end.signal);
  }

  async attach(runnable: RunnableTask, signal: AbortSignal): Promise<ContainerNetworking> {
    const wanted = parseTaskAddresses(runnable.task.networks);
    if (wanted.length === 0) return { networks: [], nameServers: [], env: [], hostPorts: [] };
    for (const { networkId } of wanted) this.#refuse(networkId);
    if (checksVirtualAddress(runnable.spec)) this.#containers.checksItself(runnable.task.id);
    const bound = withTimeout(signal, ATTACH_BOUND_MS);
    let plans: readonly OverlayPlan[] = [];
    let refusals = 0;
    for (;;) {
      plans = this.#plansFor(wanted);
      if (plans.length === wanted.length) break;
      signal.throwIfAborted();
      if (bound.aborted) {
        const ids = wanted.map(({ networkId }) => networkId).join(", ");
        throw new ClusterError("UNAVAILABLE", `networks ${ids}: not applied on this node yet`);
      }
      const [refused] = wanted.flatMap(({ networkId }) => this.#refused.get(networkId) ?? []);
      if (refused !== undefined && ++refusals > REFUSALS) {
        throw new TaskRejected(`${refused.row}: ${refused.why}`);
      }
      if (refused === undefined) await this.#reconciler.any(bound);
      else await this.#reconciler.later(bound).catch(() => {});
    }
    const networks = wanted.map(({ addresses }, at) => {
      const own = this.#addressesOn(plans[at], addresses);
      const ipv4 = own.find((address) => !isIpv6(address));
      const ipv6 = own.find(isIpv6);
      return {
        engineNetwork: plans[at]?.engineName ?? "",
        ...(ipv4 !== undefined && { ipv4 }),
        ...(ipv6 !== undefined && { ipv6 }),
        macAddress: macOf(own),
      };
    });
    // The ingress network has no name server.
    const named = plans.filter(({ ingress }) => !ingress);
    const nameServers = named.flatMap(({ subnets }) => subnets.map(({ gateway }) => gateway));
    return { networks, nameServers: nameServers.slice(0, 1), env: [], hostPorts: [] };
  }

  #plansFor(wanted: readonly TaskAddresses[]): readonly OverlayPlan[] {
    const places = new SegmentIndex(this.#options.model.networks());
    const ids = wanted.map((one) => places.overlayId(one.networkId, one.addresses));
    return ids.flatMap((id) => this.#inForce.overlays.find((overlay) => overlay.id === id) ?? []);
  }

  /** Undefined: all are. */
  #notInForce<Named extends { readonly id: string }>(all: readonly Named[]): Named | undefined {
    const ids = new Set(this.#inForce.overlays.map(({ id }) => id));
    return all.find(({ id }) => !ids.has(id));
  }

  #addressesOn(plan: OverlayPlan | undefined, own: readonly IpAddress[]): readonly IpAddress[] {
    if (plan?.ingress !== true || own.some(isIpv6) || this.#kept.has(plan.id)) return own;
    if (!plan.subnets.some(({ subnet }) => isIpv6(subnet))) return own;
    return [...own, ...own.flatMap((address) => ingressIpv6(address) ?? [])];
  }

  /** Rejects encrypted networks if this machine can't encrypt. */
  #refuse(networkId: NetworkId): void {
    const { lacking } = this.#tunnels.status;
    const network = this.#options.model.network(networkId);
    if (network?.encrypted !== true || lacking === "") return;
    throw new TaskRejected(`network ${network.name} is encrypted, and here ${lacking}`);
  }

  async started(taskId: TaskId, pid: number, signal: AbortSignal): Promise<void> {
    if (pid <= 0) return;
    this.#containers.add(taskId, pid);
    const bound = withTimeout(signal, STARTED_BOUND_MS);
    if (await this.#containers.applyTo(taskId, this.#inForce, bound)) return;
    await this.#reconciler.next(bound);
    while (this.#failedTasks.has(taskId)) await this.#reconciler.later(bound);
  }

  withdraw(taskId: TaskId, signal: AbortSignal): Promise<void> {
    this.#containers.stopping(taskId);
    return this.#withdrawals.wait(taskId, signal);
  }

  async release(taskId: TaskId): Promise<void> {
    this.#withdrawals.release(taskId);
    if (this.#containers.remove(taskId)) this.#reconciler.look("other");
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.#end.abort(new DOMException("the node leaves its cluster", "AbortError"));
    await this.#containers.removeAll(signal).catch((error: unknown) => {
      this.#options.logger.warn(
        { err: messageOf(error) },
        "cannot remove Skep's rules from a container",
      );
    });
    // Other agents keep using the host's networks.
    if (this.#owner === null || (await this.#owner.handOver())) {
      await this.#tunnels.removeAll(false, signal);
      return;
    }
    await this.#host.removeAll(signal);
    await this.#tunnels.removeAll(true, signal);
    for (const made of await this.#engines.list(signal)) {
      await this.#engines.removeFromAll(made, signal);
    }
    this.#owner?.leave();
  }

  diagnose(): NetworkDiagnosis {
    return {
      ...this.#troubles.diagnosis,
      encryption: this.#tunnels.status,
      containers: this.#containers.programmed,
      closedPorts: this.#host.taken.map((port) => ({
        port,
        reason: "something else on this host listens on it",
      })),
    };
  }

  async close(): Promise<void> {
    this.#owner?.close();
    this.#tunnels.close();
    this.#engines.close();
    this.#end.abort(new DOMException("skepd stops", "AbortError"));
  }

  /** Leaves machines without networks alone. */
  #begin(): void {
    if (this.#owner !== null) return;
    const { clock, logger, onOwned } = this.#options;
    const { signal } = this.#end;
    const owner = new Ownership({
      networkHost: this.#networkHost.id,
      clock,
      logger,
      onOwned: () => {
        this.#reconciler.look("rules");
        onOwned?.(true);
      },
      onLost: () => onOwned?.(false),
    });
    this.#owner = owner;
    const watching: WatcherOptions = {
      commands: this.#commands,
      clock,
      isOwn: (pid, name) => this.#changes.isOwn(pid, name),
      lacks: (removed) => this.#host.lacks(removed),
      onPort: (port) => {
        if (owner.owned) void this.#host.addPort(port, signal);
      },
      onForeign: (what) => this.#reconciler.look(what, SETTLE_MS),
    };
    void watchForeign(watching, signal);
    const checks = new Reconciler({
      clock,
      signal,
      pass: () => this.#lookAtContainers(),
      onFailure: (error) => logger.debug({ err: messageOf(error) }, "could not check containers"),
      retryMs: CONTAINERS_MS,
    });
    checks.wake();
  }

  /** Returns when to look again. */
  async #lookAtContainers(): Promise<Instant> {
    const { clock, logger } = this.#options;
    if (await this.#containers.verify(this.#end.signal)) {
      logger.warn({}, "restoring a container's virtual addresses or routes");
      this.#reconciler.look("other");
    }
    return clock.now() + Math.max(CONTAINERS_MS, this.#containers.size * CONTAINER_MS);
  }

  async #pass(verify: Look, signal: AbortSignal, hurry: AbortSignal): Promise<boolean> {
    const { topology, facts, blocked, leftOut } = await this.#look(verify, signal);
    const { underlay } = facts;
    const canEncrypt = await this.#tunnels.canBe(verify !== "no", signal);
    const wanted = topology.networks
      .filter(({ networkId, encrypted }) => !blocked.has(networkId) && (canEncrypt || !encrypted))
      .flatMap((network) => planOverlay(network, topology, underlay) ?? []);
    if (wanted.length === 0 && this.#owner === null) return true;
    this.#begin();
    if (verify !== "no") this.#engineRight.clear();
    const refused = await this.#ensureNetworks(wanted, facts, signal);
    const isAway = refused === "away";
    this.#refused = isAway ? blocked : new Map([...blocked, ...refused]);
    const owned = this.#owner?.owned === true;
    const room = !owned || (await this.#tunnels.makeRoom(topology, verify !== "no", signal));
    const plans = wanted.filter(
      ({ networkId, encrypted }) => !this.#refused.has(networkId) && (room || !encrypted),
    );
    let failures: HostFailures = { overlays: [], services: [] };
    let whole = true;
    if (owned) {
      if (verify === "rules") this.#host.forgetTables();
      if (verify !== "no") whole = await this.#verify(plans, topology, signal, hurry);
      failures = await this.#host.apply(plans, topology, signal);
    } else {
      await this.#awaitOwner(plans, signal);
    }
    await this.#tunnels.apply({ topology, underlay, owned, verify: verify !== "no" }, signal);
    const failed = new Set(failures.overlays.map(({ id }) => id));
    const overlays = plans.filter(({ id }) => !failed.has(id));
    const placesOf = groupBy(topology.members, ({ taskId }) => taskId);
    this.#inForce = { overlays, topology, placesOf };
    this.#failedTasks = await this.#containers.apply(this.#inForce, signal);
    const transient = [...failures.overlays, ...failures.services, ...this.#failedTasks.values()];
    this.#takenPorts.wake();
    this.#troubles.set(
      [...leftOut, ...this.#host.leftOut],
      [...this.#refused.values(), ...transient],
    );
    if (!isAway) await this.#removeNetworks(plans, topology, verify !== "no", signal);
    // Nothing reports that the engine is back or that a failure is over.
    const isRight = !isAway && transient.length === 0;
    this.#reconciler.look("other", isRight ? LOOK_EVERY_MS : AGAIN_MS);
    return whole;
  }

  /** Returns false if a more urgent change interrupted it. */
  async #verify(
    plans: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
    hurry: AbortSignal,
  ): Promise<boolean> {
    try {
      await this.#host.verify(plans, topology, AbortSignal.any([signal, hurry]));
      return true;
    } catch (error) {
      if (signal.aborted || !hurry.aborted) throw error;
      return false;
    }
  }

  async #look(verify: Look, signal: AbortSignal) {
    const given = topologyOf(this.#options.model);
    // Most changes are of members alone, and need no new facts.
    if (verify !== "no" || this.#notInForce(given.networks)) this.#facts = undefined;
    const { own, managers } = this.#options;
    const { id } = this.#networkHost;
    this.#facts ??= await hostFacts(this.#commands, id, own.nodeAddr, managers(), signal);
    // Devices stay as they are while the address is away, so that its return disturbs nothing.
    if (this.#facts.underlay.address !== "" || this.#underlay?.address !== own.nodeAddr) {
      this.#underlay = this.#facts.underlay;
    }
    const facts = { ...this.#facts, underlay: this.#underlay };
    // Networks that would cut the host off.
    const blocked = new Map<string, LeftOut>(
      given.networks.flatMap((network) => {
        const why = blockedBy(network, facts.ways);
        return why === undefined ? [] : [[network.networkId, { row: rowOf(network), why }]];
      }),
    );
    const networks = given.networks.filter(({ networkId }) => !blocked.has(networkId));
    const host = { ...facts, networkHost: id, isCutOff: own.isAddressGone === true };
    const { topology, leftOut } = leaveOut({ ...given, networks }, host);
    const usable = { ...topology, networks: given.networks };
    const all = facts.underlay.ipv6 ? withIngressIpv6(usable) : usable;
    return { topology: all, facts, blocked, leftOut };
  }

  /** Existing networks don't need the engine. */
  async #ensureNetworks(
    wanted: readonly OverlayPlan[],
    facts: HostFacts,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, LeftOut> | "away"> {
    const refused = new Map<string, LeftOut>();
    const keyOf = ({ subnets, mtu, internal }: OverlayPlan): string =>
      JSON.stringify([subnets, mtu, internal]);
    for (const plan of wanted) {
      if (this.#engineRight.get(plan.id) === keyOf(plan) || refused.has(plan.networkId)) continue;
      // Before the engine makes the kernel forward IPv6.
      if (plan.subnets.some(({ subnet }) => isIpv6(subnet)))
        await keepRouters(this.#commands, facts, signal);
      try {
        const ensured = await this.#engines.ensure(plan, signal);
        if (ensured.kind === "refused") {
          refused.set(plan.networkId, { row: rowOf(plan), why: ensured.reason });
          continue;
        }
        if (ensured.kind === "made") this.#host.forgetEntries();
        if (ensured.kind === "kept") this.#kept.add(plan.id);
        else this.#kept.delete(plan.id);
      } catch (error) {
        const isNew = this.#notInForce(wanted) !== undefined;
        if (error instanceof EngineError || isNew || signal.aborted) throw error;
        return "away";
      }
      this.#engineRight.set(plan.id, keyOf(plan));
    }
    return refused;
  }

  async #awaitOwner(plans: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    let lacking = this.#notInForce(plans);
    for (let look = 0; lacking && look < OWNER_LOOKS && this.#owner?.owned !== true; look++) {
      if (look > 0) await sleep(this.#options.clock, OWNER_LOOK_MS);
      const links = await this.#commands.list<LinkView>("ip", ["-d", "link", "show"], signal);
      lacking = plans.find((plan) => vxlanState(plan, links) === "absent");
    }
    if (lacking === undefined) return;
    throw new ClusterError(
      "UNAVAILABLE",
      `network ${lacking.name}: its owner has not created it yet`,
    );
  }

  /** Removes networks after their last container. */
  async #removeNetworks(
    plans: readonly OverlayPlan[],
    topology: Topology,
    looked: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const wanted = new Set(topology.networks.map(({ id }) => id));
    const left = [...this.#engineRight.keys()].some((id) => !wanted.has(id));
    if (this.#owner?.owned !== true || !(left || looked)) return;
    await this.#host.removeDevices(plans, signal);
    for (const made of await this.#engines.list(signal)) {
      if (wanted.has(made.overlayId) || !(await this.#engines.remove(made, signal))) continue;
      this.#engineRight.delete(made.overlayId);
      if (this.#refused.size > 0) this.#reconciler.look("other");
    }
  }
}

const rowOf = ({ name }: { readonly name: string }): string => `network ${name}`;
