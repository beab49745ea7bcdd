/** Joins the parts of the data plane into the network of a machine with a container engine. */

import { openSync } from "node:fs";
import type { Reconciler } from "../../../shared/node/reconciler.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NetworkId, NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { JoinedNode } from "../../membership/lifecycle.ts";
import {
  type ContainerNetworking,
  type RunnableTask,
  TaskRejected,
} from "../../runtime/runtime.ts";
import type { Dial } from "../../sockets/dial/dial-driver.ts";
import { Dialer } from "../../sockets/dial/dialer-driver.ts";
import { PublishedSockets } from "../host/published-sockets-driver.ts";
import type { NetworkChange, NetworkModel } from "../model.ts";
import type { NetworkDescription, NetworkDiagnosis, NodeNetwork } from "../network.ts";
import { type NetworkHost, networkHostOf } from "../network-host-driver.ts";
import { checksVirtualAddress } from "../own-service.ts";
import { isOutdated, SegmentIndex } from "../segments.ts";
import { Tunnels, type TunnelsOptions, type TunnelTrial } from "../tunnel/tunnel-loop.ts";
import { Withdrawals } from "../withdrawals-loop.ts";
import { NetCommands } from "./commands/commands-driver.ts";
import { watchContainers } from "./container/container-checks-loop.ts";
import { ContainerPlane } from "./container/container-plane-driver.ts";
import { hiddenNames } from "./container/hidden-names.ts";
import { type Endpoint, planNetworking } from "./container/plan-networking.ts";
import { parseTaskAddresses, type TaskAddresses } from "./container/task-addresses.ts";
import type { Hints } from "./hints.ts";
import { HostPlane } from "./host/host-plane-driver.ts";
import { Ownership } from "./host/owner-driver.ts";
import { HostSurvey } from "./host/survey-driver.ts";
import { watchLostTasks } from "./lost/lost-loop.ts";
import { planLoopbackPorts } from "./mesh/loopback-ports.ts";
import { watchTakenPorts } from "./mesh/taken-ports-loop.ts";
import type { NameServerLink } from "./name-path-driver.ts";
import { containerPorts } from "./overlay/bridge-ports-driver.ts";
import { EngineNetworks } from "./overlay/engine-networks-driver.ts";
import { EngineOverlays } from "./overlay/engine-overlays-driver.ts";
import { DataPlanePass } from "./pass-driver.ts";
import { ReconcileLoop } from "./reconcile-loop.ts";
import { Troubles } from "./troubles.ts";
import { OwnChanges } from "./watch/own-changes-driver.ts";
import { type WatcherOptions, watchForeign } from "./watch/watcher-driver.ts";

export interface KernelNetworkOptions {
  readonly nodeId: NodeId;
  readonly runFolder: string;
  readonly engine: string;
  /** Each pass reads this again, since the address may change. */
  readonly own: Pick<JoinedNode, "nodeAddr" | "isAddressGone" | "monitorDevices">;
  readonly managers: () => readonly string[];
  readonly model: NetworkModel;
  readonly wireguard: Pick<TunnelsOptions, "folder" | "port" | "keyPeriodMs">;
  readonly onOwned?: (owned: boolean) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const ATTACH_BOUND_MS = 30_000;
const STARTED_BOUND_MS = 10_000;
/** A task waits this many seconds for a refused network, whose subnet may soon be free. */
const REFUSALS = 10;
/** Foreign changes come in bursts, so the check waits this long. */
const SETTLE_MS = 100;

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
  readonly #probes: Pick<Reconciler, "wake">;
  readonly #loopbackPorts: PublishedSockets;
  readonly #troubles: Troubles;
  readonly #overlays: EngineOverlays;
  readonly #pass: DataPlanePass;
  readonly #dialer: Dialer;
  readonly hints: Hints = new Set();
  firewallChanges = 0;
  readonly dial: Dial = (to, mustTry) => this.#dialer.dial(to, mustTry);

  constructor(options: KernelNetworkOptions) {
    this.#options = options;
    const { engine, model, own, managers, clock, logger } = options;
    this.#networkHost = networkHostOf(engine);
    const { id, pid } = this.#networkHost;
    // The namespace is held open, since the engine's process may restart.
    const enter =
      pid === undefined
        ? []
        : ["nsenter", `--net=/proc/${process.pid}/fd/${openSync(`/proc/${pid}/ns/net`, "r")}`];
    this.#dialer = new Dialer({ enter, clock, logger });
    this.#changes = new OwnChanges(options.runFolder, options.nodeId);
    this.#commands = new NetCommands(enter, this.#changes.options);
    this.#engines = new EngineNetworks(engine, this.#commands, logger);
    this.#tunnels = new Tunnels({
      ...options.wireguard,
      networkHost: id,
      commands: this.#commands,
      clock,
      logger,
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
    this.#loopbackPorts = new PublishedSockets({ hosts: [], clock, logger });
    this.#troubles = new Troubles(logger);
    this.#withdrawals = new Withdrawals(clock);
    this.#overlays = new EngineOverlays({
      engines: this.#engines,
      commands: this.#commands,
      onMade: (id) => this.#host.forgetBridge(id),
    });
    this.#pass = new DataPlanePass({
      model,
      commands: this.#commands,
      survey: new HostSurvey({ commands: this.#commands, networkHost: id, own, managers }),
      overlays: this.#overlays,
      host: this.#host,
      tunnels: this.#tunnels,
      containers: this.#containers,
      troubles: this.#troubles,
      hints: this.hints,
      begin: () => this.#begin(),
      onApplied: () => this.#applied(),
      lookAgain: (what, withinMs) => this.#reconciler.look(what, withinMs),
      clock,
    });
    this.#reconciler = new ReconcileLoop({
      loop: { name: "applying the networks", neededBy: "node" },
      pass: (look, signal, hurry) => this.#pass.run(look, signal, hurry),
      onEnd: (error) => this.#troubles.ended(error),
      clock,
      signal: this.#end.signal,
    });
    const [host, passes, { signal }] = [this.#host, this.#reconciler, this.#end];
    this.#takenPorts = watchTakenPorts({ host, passes, clock, logger, signal });
    const [commands, containers, pass] = [this.#commands, this.#containers, this.#pass];
    this.#probes = watchLostTasks({ commands, containers, pass, passes, clock, logger, signal });
  }

  async open(): Promise<void> {
    await this.#tunnels.open(this.#end.signal);
  }

  describe(): NetworkDescription {
    const { id, secret } = this.#networkHost;
    return { networkHost: id, networkHostSecret: secret, ...this.#tunnels.describe() };
  }

  async apply(change: NetworkChange): Promise<void> {
    this.#withdrawals.drained(change.drained);
    this.#tunnels.known(change.knownKey);
    const { lostTasks } = this.#pass;
    const wasIdle = lostTasks.suspects.size === 0;
    for (const { after } of change.members) lostTasks.note(after, this.#options.clock.now());
    if (wasIdle && lostTasks.suspects.size > 0) this.#probes.wake();
    await this.#reconciler.next(this.#end.signal);
  }

  get lastPass(): Pick<DataPlanePass, "inForce" | "facts"> {
    return this.#pass;
  }

  /** Starts a pass that reads the host again, and restores its settings and devices. */
  recheck(): void {
    this.#reconciler.look("other");
  }

  /** Resolves with the tunnels' namespace after a pass has set them up. They last for `lifeMs`. */
  async tryTunnels(trial: TunnelTrial, lifeMs: number, signal: AbortSignal): Promise<NetCommands> {
    this.#options.clock.after(lifeMs, this.#tunnels.beginTrial(trial));
    await this.#reconciler.next(signal);
    const { lacking, failing } = this.#tunnels.status;
    if (lacking || failing) throw new ClusterError("UNAVAILABLE", lacking || failing);
    return this.#tunnels.space.commands;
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
    // After a reboot, the engine must not open a private host-mode port before its rule is back.
    const { model } = this.#options;
    if (
      runnable.task.endpointPorts.length > 0 &&
      model.privatePorts() !== this.#pass.inForce.topology.privatePorts
    )
      await this.#nextPass("private ports", signal);
    if (wanted.length === 0) return planNetworking([]);
    for (const { networkId } of wanted) this.#refuse(networkId);
    if (checksVirtualAddress(runnable.spec)) this.#containers.checksItself(runnable.task.id);
    const subject = `networks ${wanted.map(({ networkId }) => networkId).join(", ")}`;
    return await this.#reconciler.patiently({ subject, ms: ATTACH_BOUND_MS }, signal, (bound) =>
      this.#awaitEndpoints(runnable, wanted, bound),
    );
  }

  async #awaitEndpoints(
    runnable: RunnableTask,
    wanted: readonly TaskAddresses[],
    bound: AbortSignal,
  ): Promise<ContainerNetworking> {
    let refusals = 0;
    for (;;) {
      const endpoints = this.#endpointsInForce(wanted);
      // A task's rows bring its confinement.
      const rows = this.#pass.inForce.placesOf.get(runnable.task.id) ?? [];
      const mayStart = !runnable.isConfined || rows.length >= wanted.length;
      if (mayStart && endpoints.length === wanted.length) return planNetworking(endpoints);
      bound.throwIfAborted();
      const [refused] = wanted.flatMap(({ networkId }) => this.#pass.refusalOf(networkId) ?? []);
      if (refused !== undefined && ++refusals > REFUSALS) {
        throw new TaskRejected(`${refused.row}: ${refused.why}`);
      }
      if (refused === undefined) await this.#reconciler.any(bound);
      else await this.#reconciler.later(bound).catch(() => {});
    }
  }

  async repair(signal: AbortSignal): Promise<void> {
    // A waiting caller postpones every lesser look.
    this.#reconciler.look("rules");
    await this.#nextPass("the networks' repair", signal);
  }

  #nextPass(subject: string, signal: AbortSignal): Promise<void> {
    return this.#reconciler.patiently({ subject, ms: ATTACH_BOUND_MS }, signal, (bound) =>
      this.#reconciler.next(bound),
    );
  }

  /** Leaves out the addresses whose overlay no pass has applied yet. */
  #endpointsInForce(wanted: readonly TaskAddresses[]): readonly Endpoint[] {
    const { model } = this.#options;
    const segments = new SegmentIndex(model.networks());
    return wanted.flatMap(({ networkId, addresses }) => {
      const overlayId = segments.overlayId(networkId, addresses);
      const overlay = this.#pass.inForce.overlays.find(({ id }) => id === overlayId);
      // A container would keep the engine from replacing an outdated bridge.
      if (!overlay || isOutdated(overlay.subnets, model.network(networkId))) return [];
      const isKept = this.#overlays.isKept(overlay.id);
      return { overlay, addresses, isKept, hiddenNames: hiddenNames(model, networkId) };
    });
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
    // Each of its commands has its own time limit.
    if (await this.#containers.applyTo(taskId, this.#pass.inForce, signal)) return;
    const limit = { subject: "the container's network rules", ms: STARTED_BOUND_MS };
    await this.#reconciler.patiently(limit, signal, async (bound) => {
      await this.#reconciler.next(bound);
      while (this.#pass.hasFailed(taskId)) await this.#reconciler.later(bound);
    });
  }

  withdraw(taskId: TaskId, signal: AbortSignal, isSite?: boolean): Promise<void> {
    this.#containers.stopping(taskId);
    return this.#withdrawals.wait(taskId, signal, isSite);
  }

  async release(taskId: TaskId): Promise<void> {
    this.#withdrawals.release(taskId);
    if (this.#containers.remove(taskId)) this.#reconciler.look("other");
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.#end.abort(new DOMException("the node leaves its cluster", "AbortError"));
    this.#loopbackPorts.close();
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
    const reason = "something else on this host listens on it";
    const taken = this.#host.taken.map((port) => ({ port, reason }));
    return {
      ...this.#troubles.diagnosis,
      encryption: this.#tunnels.status,
      containers: this.#containers.programmed,
      closedPorts: [...taken, ...this.#loopbackPorts.closedPorts],
    };
  }

  async close(): Promise<void> {
    this.#owner?.close();
    this.#loopbackPorts.close();
    this.#tunnels.close();
    this.#engines.close();
    this.#dialer.close();
    this.#end.abort(new DOMException("skepd stops", "AbortError"));
  }

  #applied(): void {
    this.#takenPorts.wake();
    // An agent outside the engine's namespace has another `::1`, and no route to the tasks.
    const serves = this.#owner?.owned === true && this.#networkHost.pid === undefined;
    if (!serves || this.#end.signal.aborted) this.#loopbackPorts.close();
    else void this.#loopbackPorts.set(planLoopbackPorts(this.#pass.inForce.topology));
  }

  /** Joins the election of the network host's owner, and starts to watch for foreign changes. */
  #begin(): Ownership {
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
      onFirewall: () => {
        this.hints.add("filters");
        this.firewallChanges += 1;
      },
      onForeign: (what) => this.#reconciler.look(what, SETTLE_MS),
    };
    void watchForeign(watching, signal);
    watchContainers({
      containers: this.#containers,
      commands: this.#commands,
      passes: this.#reconciler,
      isOwnNamespace: this.#networkHost.pid === undefined,
      hints: this.hints,
      node: this.#options.own,
      clock,
      logger,
      signal,
    });
    return owner;
  }
}
