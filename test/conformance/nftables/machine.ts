/** Runs the product's network drivers with a given nft, and network namespaces as containers. */
import { mkdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { cmd, filePath } from "../../../agent/network/kernel/commands/command-text.ts";
import { NetCommands } from "../../../agent/network/kernel/commands/commands-driver.ts";
import { keepConnections } from "../../../agent/network/kernel/connections/connections-driver.ts";
import { NO_VIRTUAL, planVirtual } from "../../../agent/network/kernel/container/plan-virtual.ts";
import { HostPlane } from "../../../agent/network/kernel/host/host-plane-driver.ts";
import { withLost } from "../../../agent/network/kernel/lost/plan-lost.ts";
import { withIngressIpv6 } from "../../../agent/network/kernel/mesh/ingress-ipv6.ts";
import { TABLE } from "../../../agent/network/kernel/names.ts";
import { renderTable } from "../../../agent/network/kernel/nft/nft-table.ts";
import {
  macOf,
  type OverlayPlan,
  planOverlay,
} from "../../../agent/network/kernel/overlay/plan-overlay.ts";
import { type Topology, topologyOf } from "../../../agent/network/kernel/topology.ts";
import { NetworkModel } from "../../../agent/network/model.ts";
import type { Link } from "../../../agent/network/packet-sizes.ts";
import type { skep } from "../../../proto/messages.ts";
import { type Logger, silentLogger } from "../../../shared/util/logger.ts";
import { Station } from "../../lib/hosts/lan.ts";
import type { Sandbox } from "../../lib/hosts/sandbox.ts";
import { ip, networkUpdate } from "../../lib/network-values.ts";

export const EDGE_UID = 110;
const BOUND_MS = 60_000;
/** No version of nft may cause a warning. */
const STRICT: Logger = {
  ...silentLogger,
  warn(fields, message) {
    throw new Error(`${message}: ${JSON.stringify(fields)}`);
  },
};

/** For the PATH, with the given `nft`. */
export function folderOf(sandbox: Sandbox, nft: string): string {
  const folder = join(sandbox.folder, "nft");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "nft"), `#!/bin/sh\nexec ${nft} "$@"\n`, { mode: 0o755 });
  return folder;
}

/** `last` is the last byte of its addresses. */
export class Container extends Station {
  readonly last: number;

  constructor(sandbox: Sandbox, last: number) {
    super(sandbox, `task-${last}`, last);
    this.last = last;
  }
}

export class Machine {
  readonly station: Station;
  readonly #link: Link;
  readonly #commands: NetCommands;
  readonly #plane: HostPlane;
  readonly #enter: (station: Station) => NetCommands;
  #topology: Topology | undefined;
  #plans: readonly OverlayPlan[] = [];

  constructor(
    station: Station,
    path: string,
    link: Link = { address: station.address, mtu: 1500 },
  ) {
    this.station = station;
    this.#link = link;
    this.#enter = ({ enter }) =>
      new NetCommands([...enter, "env", `PATH=${path}:${process.env["PATH"]}:/usr/sbin:/sbin`]);
    this.#commands = this.#enter(station);
    this.#plane = new HostPlane({
      commands: this.#commands,
      networkHost: this.networkHost,
      tunnels: { commands: this.#commands, host: filePath(`/run/netns/${station.namespace}`) },
      portsOf: async () => [],
      logger: STRICT,
      edgeUser: async () => ({ uid: EDGE_UID, gid: EDGE_UID }),
    });
  }

  get networkHost(): string {
    return `boot/${statSync(`/run/netns/${this.station.namespace}`).ino}`;
  }

  /** The overdue tasks of the state count as lost. */
  async apply(state: skep.v1.NetworkState.$Properties): Promise<void> {
    const model = new NetworkModel();
    model.apply(networkUpdate(state));
    const lost = [...model.members()].filter(({ overdue }) => overdue);
    const topology = withIngressIpv6(
      withLost(topologyOf(model), new Map(lost.map((one) => [one.id, one]))),
    );
    const address = ip(this.#link.address);
    const underlay = { networkHost: this.networkHost, address, mtu: this.#link.mtu, ipv6: true };
    this.#plans = topology.networks.flatMap((one) => planOverlay(one, topology, underlay) ?? []);
    this.#topology = topology;
    const failures = await this.#plane.apply(this.#plans, topology, AbortSignal.timeout(BOUND_MS));
    const all = [...failures.overlays, ...failures.services, ...this.#plane.leftOut];
    if (all.length > 0) throw new Error(JSON.stringify(all));
  }

  /** As after a restart of skepd, the next `apply` replaces the tables. */
  forgetTables(): void {
    this.#plane.forgetTables();
  }

  /** The periodic check for foreign changes. The next `apply` mends what it has found. */
  async verify(): Promise<void> {
    if (this.#topology === undefined) throw new Error("nothing is in force");
    await this.#plane.verify(this.#plans, this.#topology, AbortSignal.timeout(BOUND_MS));
  }

  async removeZones(): Promise<void> {
    const script = cmd`flush chain ${TABLE} entering
      flush chain ${TABLE} replying
      add rule ${TABLE} replying meta mark set ct mark`;
    await this.#commands.nft(script, AbortSignal.timeout(BOUND_MS));
  }

  /** Adds an interface on each network, as an engine does. */
  async connect(container: Container): Promise<void> {
    const { last, namespace } = container;
    await container.run("ip", "link", "set", "lo", "up");
    for (const { bridge, subnets, ingress, mtu } of this.#plans) {
      const port = `veth${last}${ingress ? "i" : "f"}`;
      const own = subnets.map(({ subnet, gateway }) => {
        const base = gateway.replace(/[^.:]+$/, "");
        const address = ip(`${base}${gateway.includes(":") ? last.toString(16) : last}`);
        return { address, cidr: `${address}/${subnet.split("/")[1]}`, gateway };
      });
      const mac = macOf(own.map(({ address }) => address));
      const device = ingress ? "eth1" : "eth0";
      const peer = ["peer", "name", device, "mtu", `${mtu}`, "address", mac, "netns", namespace];
      await this.station.runOk("ip", "link", "add", port, "type", "veth", ...peer);
      await this.station.runOk("ip", "link", "set", port, "master", bridge, "up");
      for (const { cidr } of own) {
        const nodad = cidr.includes(":") ? ["nodad"] : [];
        await container.runOk("ip", "addr", "add", cidr, "dev", device, ...nodad);
      }
      await container.runOk("ip", "link", "set", device, "up");
      for (const { gateway } of ingress ? own : []) {
        await container.runOk("ip", "route", "add", "default", "via", gateway);
      }
    }
  }

  async virtual(container: Container): Promise<void> {
    const topology = this.#topology;
    if (topology === undefined) throw new Error("nothing is in force");
    const open = this.#plans.filter(({ closed }) => !closed).map(({ networkId }) => networkId);
    const closed = this.#plans.find((one) => one.closed);
    const desired = { topology, networkIds: new Set(open), closed, salt: container.name };
    const signal = AbortSignal.timeout(BOUND_MS);
    const { refusal, restore } = await keepConnections(this.#enter(container), STRICT, signal);
    if (refusal !== undefined) throw new Error(refusal);
    const { table } = planVirtual(desired, NO_VIRTUAL);
    await this.#enter(container).nft(cmd`${renderTable(table)}${restore}`, signal);
  }
}
