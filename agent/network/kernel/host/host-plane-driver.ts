/**
 * Programs the host's data plane: VXLAN devices, their guard and entries, published ports, and the
 * engine's filters. Only one agent of the network host, the owner, does this.
 */
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { findEdgeUser } from "../../edge-user-driver.ts";
import type { LeftOut } from "../../parse-rows.ts";
import type { TunnelSpace } from "../../tunnel/space-driver.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import {
  bridgeState,
  entriesThere,
  type ForwardView,
  groupEntries,
  type LinkView,
  type NeighbourView,
  type SeenEntries,
  straightPorts,
  vxlanState,
} from "../commands/links.ts";
import { Mesh } from "../mesh/mesh-driver.ts";
import { NamePath } from "../name-path-driver.ts";
import { isVxlan, RETURNS_TABLE, TABLE } from "../names.ts";
import { HostFilter } from "../overlay/filter-driver.ts";
import { Guard } from "../overlay/guard-driver.ts";
import { type DeviceCommands, NO_COMMANDS, planDevices } from "../overlay/plan-devices.ts";
import { hasSettings, hostSettings, settingsFiles } from "../overlay/plan-filter.ts";
import { diffEntries, type OverlayPlan, type SeenOverlayEntries } from "../overlay/plan-overlay.ts";
import { WideRoute } from "../overlay/wide-route-driver.ts";
import type { Topology } from "../topology.ts";
import { networkLeftOut } from "../troubles.ts";
import type { BridgePort, Removed } from "../watch/monitor-line.ts";

export interface HostPlaneOptions {
  readonly commands: NetCommands;
  readonly networkHost: string;
  readonly tunnels: Pick<TunnelSpace, "commands" | "host">;
  readonly portsOf: (
    overlay: OverlayPlan,
    links: readonly LinkView[],
    signal: AbortSignal,
  ) => Promise<readonly string[]>;
  readonly logger: Logger;
  /** Absent: the machine's own accounts are read. */
  readonly edgeUser?: typeof findEdgeUser;
}

export interface HostFailures {
  readonly overlays: readonly (LeftOut & { readonly id: string })[];
  readonly services: readonly LeftOut[];
}

export class HostPlane {
  readonly names: NamePath;
  readonly #commands: NetCommands;
  readonly #tunnels: HostPlaneOptions["tunnels"];
  readonly #portsOf: HostPlaneOptions["portsOf"];
  readonly #logger: Logger;
  readonly #edgeUser: typeof findEdgeUser;
  readonly #filter: HostFilter;
  readonly #mesh: Mesh;
  readonly #guard: Guard;
  readonly #wideRoute: WideRoute;
  /** The last `apply` was given these overlays. Some of them may have failed. */
  #wanted: readonly OverlayPlan[] = [];
  /** The entries in force, by overlay. An overlay is absent if its entries are unknown. */
  readonly #entries = new Map<string, SeenOverlayEntries>();
  /** Ports that `addPort` handled since the last full check. */
  readonly #hairpin = new Set<CommandText>();
  /** The ids of the overlays that the last `apply` could not write. */
  #failing = new Set<string>();
  #settings = new Set<string>();

  constructor({ commands, networkHost, tunnels, portsOf, logger, edgeUser }: HostPlaneOptions) {
    this.#commands = commands;
    this.#tunnels = tunnels;
    this.#portsOf = portsOf;
    this.#logger = logger;
    this.#edgeUser = edgeUser ?? findEdgeUser;
    this.names = new NamePath(commands);
    this.#filter = new HostFilter(commands, logger);
    this.#mesh = new Mesh(commands, networkHost, logger);
    this.#guard = new Guard(commands, tunnels.commands);
    this.#wideRoute = new WideRoute(commands);
  }

  async apply(
    overlays: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
  ): Promise<HostFailures> {
    await this.#removePlainDevices(topology, signal);
    this.#wanted = overlays;
    // The guard comes before the devices, so that strangers' frames never get in.
    await this.#guard.apply(overlays, topology, signal);
    // An overlay that keeps failing would make each pass read the kernel once for every other.
    const batches = Map.groupBy(overlays, ({ id }) => this.#failing.has(id) && id);
    const failed = await this.#applyBatches([...batches.values()], signal);
    this.#failing = new Set(failed.map(({ id }) => id));
    await this.#applySettings(overlays, signal);
    await this.#wideRoute.apply(overlays, signal);
    // The path to the name server comes first, because the mesh's table drops every query that
    // reaches the host itself.
    const unnamed = await this.#applyNames(overlays, signal);
    const edgeUid = (await this.#edgeUser())?.uid;
    const services = await this.#mesh.apply(overlays, topology, edgeUid, signal);
    await this.#filter.apply(overlays, signal);
    for (const id of this.#entries.keys()) {
      if (!overlays.some((overlay) => overlay.id === id)) this.#entries.delete(id);
    }
    return { overlays: failed, services: [...services, ...unnamed] };
  }

  /** A network that has just become encrypted sends nothing more in the clear, whatever fails later. */
  async #removePlainDevices({ networks }: Topology, signal: AbortSignal): Promise<void> {
    const encrypted = new Set(networks.filter((one) => one.encrypted).map(({ id }) => id));
    const switched = this.#wanted.filter((one) => !one.encrypted && encrypted.has(one.id));
    for (const { id } of switched) this.#entries.delete(id);
    const lines = switched.map(({ vxlan }) => cmd`link del ${vxlan}`);
    await this.#commands.ip(lines, signal);
  }

  /**
   * Returns a failure instead of throwing, since networks and ports work without the name server.
   */
  async #applyNames(
    overlays: readonly OverlayPlan[],
    signal: AbortSignal,
  ): Promise<readonly LeftOut[]> {
    try {
      await this.names.apply(overlays, signal);
      return [];
    } catch (error) {
      if (signal.aborted) throw error;
      return [{ row: "names", why: messageOf(error) }];
    }
  }

  /** Compares the kernel with the plans, so that the next `apply` restores what is missing. */
  async verify(
    overlays: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
  ): Promise<void> {
    const links = await this.#links(signal);
    const seen = await this.#seenEntries(signal);
    for (const overlay of overlays) {
      const right =
        vxlanState(overlay, links) === "right" && bridgeState(overlay, links) === "right";
      if (right) this.#entries.set(overlay.id, entriesThere(overlay, seen));
      else this.#entries.delete(overlay.id);
    }
    const ingress = overlays.find((overlay) => overlay.ingress)?.bridge ?? "";
    await this.#enableHairpin(straightPorts(ingress, links), signal);
    this.#hairpin.clear();
    const asked = await this.#commands.rulesOf(TABLE, "asked", signal);
    const returning = await this.#commands.rulesOf(RETURNS_TABLE, "returning", signal);
    const entering = ingress && (await this.#commands.rulesOf(TABLE, "entering", signal));
    const servesPeers = returning.includes("@ways") && entering.includes("@entry_zones");
    const isRight = asked.includes("vmap") && (ingress === "" || servesPeers);
    if (!isRight) this.#mesh.forget();
    if (overlays.length > 0) await this.#mesh.connections.verify(signal);
    await this.#guard.verify(overlays, signal);
    await this.#filter.verify(signal);
    await this.names.verify(signal);
    this.#wideRoute.forget();
    this.#settings.clear();
    await this.#mesh.lookForPorts(topology, signal);
  }

  /** Looks at what no monitor reports: settings, legacy iptables and other programs' ports. */
  async isUnchanged(
    overlays: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
  ): Promise<boolean> {
    if (overlays.length === 0) return true;
    const settings = hostSettings(overlays);
    const { stdout } = await this.#commands.run(
      "grep",
      ["-sH", "", ...settingsFiles(settings)],
      signal,
    );
    if (!hasSettings(settings, stdout)) return false;
    return !(await this.#mesh.lookForPorts(topology, signal));
  }

  async addPort({ port, bridge }: BridgePort, signal: AbortSignal): Promise<void> {
    const isIngress = this.#wanted.some((overlay) => overlay.ingress && overlay.bridge === bridge);
    if (!isIngress || this.#hairpin.has(port)) return;
    this.#hairpin.add(port);
    try {
      await this.#enableHairpin([port], signal);
    } catch (error) {
      // Either the port has gone, or the next `verify` tries again.
      this.#logger.debug({ port, err: messageOf(error) }, "no hairpin mode on a port");
    }
  }

  /** Turns on hairpin mode, because a published port may lead a container to itself. */
  async #enableHairpin(ports: readonly CommandText[], signal: AbortSignal): Promise<void> {
    const lines = ports.map((port) => cmd`link set ${port} type bridge_slave hairpin on`);
    await this.#commands.ip(lines, signal);
  }

  forgetTables(): void {
    this.#mesh.forget();
    this.#guard.forget();
    this.names.forget();
  }

  /** For an overlay whose bridge is new. */
  forgetBridge(overlayId: string): void {
    this.#entries.delete(overlayId);
    this.#settings.clear();
    this.names.forget();
  }

  /** Lists the published ports that other programs listen on, such as `80/tcp`. */
  get taken(): readonly string[] {
    return this.#mesh.taken;
  }

  /** Returns true if `apply` has a port to open or to close. */
  lookForFreedPorts(signal: AbortSignal): Promise<boolean> {
    return this.#mesh.lookAgain(signal);
  }

  /** Lists the features that this kernel does not support. */
  get leftOut(): readonly LeftOut[] {
    return [...this.#mesh.connections.leftOut, ...this.#wideRoute.leftOut];
  }

  /** True if a removed entry is still wanted. The monitor reports our own removals too. */
  lacks(removed: Removed): boolean {
    return this.#wanted.some(({ bridge, vxlan, entries }) => {
      if (removed.kind === "neighbour") {
        return removed.device === bridge && entries.neighbours.has(removed.address);
      }
      return removed.device === vxlan && entries.forwards.has(removed.mac);
    });
  }

  #links(signal: AbortSignal): Promise<readonly LinkView[]> {
    return this.#commands.list("ip", ["-d", "addr", "show"], signal);
  }

  async #seenEntries(signal: AbortSignal): Promise<SeenEntries> {
    const ask = ["neigh", "show", "nud", "permanent"];
    const neighbours = await this.#commands.list<NeighbourView>("ip", ask, signal);
    const forwards = await this.#commands.list<ForwardView>("bridge", ["fdb", "show"], signal);
    return groupEntries(forwards, neighbours);
  }

  /** After a batch has failed, this takes its overlays one by one, to find the cause. */
  async #applyBatches(
    batches: readonly (readonly OverlayPlan[])[],
    signal: AbortSignal,
  ): Promise<HostFailures["overlays"]> {
    const failed: HostFailures["overlays"][] = [];
    for (const batch of batches) {
      try {
        await this.#write(batch, signal);
        for (const { id, entries } of batch) this.#entries.set(id, entries);
      } catch (error) {
        if (signal.aborted) throw error;
        for (const { id } of batch) this.#entries.delete(id);
        const singles = batch.map((one) => [one]);
        failed.push(
          batch.length > 1
            ? await this.#applyBatches(singles, signal)
            : batch.map((one) => ({ id: one.id, ...networkLeftOut(one, messageOf(error)) })),
        );
      }
    }
    return failed.flat();
  }

  async #write(overlays: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    // The kernel's entries are read, since stale ones would misdirect an address's next owner.
    const hasUnknown = overlays.some(({ id }) => !this.#entries.has(id));
    const links = hasUnknown ? await this.#links(signal) : [];
    const seen = hasUnknown ? await this.#seenEntries(signal) : groupEntries([], []);
    const plans: DeviceCommands[] = [];
    for (const overlay of overlays) {
      const before = this.#entries.get(overlay.id);
      if (before !== undefined) plans.push({ ...NO_COMMANDS, ...diffEntries(overlay, before) });
      else {
        const ports = await this.#strayPorts(overlay, links, signal);
        plans.push(planDevices(overlay, { links, seen, ports, host: this.#tunnels.host }));
      }
    }
    const all = (part: keyof DeviceCommands): CommandText[] => plans.flatMap((one) => one[part]);
    await this.#commands.ip(all("removals"), signal);
    await this.#tunnels.commands.ip(all("inTunnels"), signal);
    await this.#commands.ip(all("ip"), signal);
    await this.#commands.bridge(all("bridge"), signal);
  }

  /** Podman creates a bridge only for the first container. With Docker, someone has removed it. */
  async #strayPorts(
    overlay: OverlayPlan,
    links: readonly LinkView[],
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    if (bridgeState(overlay, links) !== "absent") return [];
    const ports = await this.#portsOf(overlay, links, signal);
    if (ports.length > 0) {
      this.#logger.warn({ network: overlay.name, ports }, "recreating a removed bridge");
    }
    this.forgetBridge(overlay.id);
    return ports;
  }

  async #applySettings(overlays: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    const settings = overlays.length === 0 ? [] : hostSettings(overlays);
    const missing = settings.filter((one) => !this.#settings.has(one));
    if (missing.length > 0) {
      if (this.#settings.size === 0) await this.#loadBridgeFilter(signal);
      const { stderr } = await this.#commands.run("sysctl", ["-q", "-e", "-w", ...missing], signal);
      if (stderr.trim() !== "")
        this.#logger.warn({ err: stderr.trim() }, "could not apply network settings");
    }
    this.#settings = new Set(settings);
  }

  /** Loads br_netfilter, without which bridged packets bypass the IP filters and NAT. */
  async #loadBridgeFilter(signal: AbortSignal): Promise<void> {
    const load = `[ -e /proc/sys/net/bridge ] || modprobe br_netfilter`;
    const { code, stderr } = await this.#commands.run("sh", ["-c", load], signal);
    if (code === 0) return;
    const err = stderr.trim();
    this.#logger.warn({ err }, "no br_netfilter: published ports answer only on some nodes");
  }

  async removeDevices(keep: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    const links = await this.#commands.list<LinkView>("ip", ["link", "show"], signal);
    const gone = links.filter(
      ({ ifname }) => isVxlan(ifname) && !keep.some((overlay) => overlay.vxlan === ifname),
    );
    await this.#commands.ip(
      gone.map(({ ifname }) => cmd`link del ${identifier(ifname)}`),
      signal,
    );
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    await this.#mesh.removeAll(signal);
    await this.#filter.removeAll(signal);
    await this.names.removeAll(signal);
    await this.#wideRoute.removeAll(signal);
    await this.removeDevices([], signal);
    // The guard is removed last, so that no device is ever unguarded.
    await this.#guard.removeAll(signal);
    this.#entries.clear();
  }
}
