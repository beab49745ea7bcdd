/** Applies the plan of published ports: see plan-mesh.ts. */

import { REPLACED_TABLES } from "../../../../shared/domain/migration/node-files/kernel-tables.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { type ListeningPorts, listeningPorts } from "../../../sockets/listening-ports.ts";
import type { LeftOut } from "../../parse-rows.ts";
import { type CommandText, cmd, identifier } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { HostConnections } from "../connections/connections-driver.ts";
import { reopeningScript } from "../limits/plan-confined.ts";
import { LiveNftTables, wholeScript } from "../nft/live-tables.ts";
import { emptyTable } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology, TopologyService } from "../topology.ts";
import { findRefused } from "./find-refused.ts";
import { listPorts, publishedBy } from "./mesh-ports.ts";
import { type MeshPlan, NO_MESH, planMesh } from "./plan-mesh.ts";
import { findHolders, NO_HOLDERS, type PortHolders } from "./port-holders.ts";

/** Matches listening sockets in /proc/net, and skips connections, of which a busy host has many. */
const NO_PEER = ":0000 0[7A] ";
const SOCKETS = ["tcp", "tcp6", "udp", "udp6"].map((name) => `/proc/net/${name}`);

export class Mesh {
  readonly connections: HostConnections;
  readonly #commands: NetCommands;
  readonly #networkHost: string;
  readonly #logger: Logger;
  readonly #tables: LiveNftTables;
  #plan: MeshPlan = NO_MESH;
  #refused: ReadonlySet<string> = new Set();
  /** Linux before 5.9 has no `reject` in the prerouting hook. */
  #canRefuseLost = true;
  #publishing: readonly TopologyService[] = [];
  #holders: PortHolders = NO_HOLDERS;

  constructor(commands: NetCommands, networkHost: string, logger: Logger) {
    this.#commands = commands;
    this.connections = new HostConnections(commands, logger);
    this.#tables = new LiveNftTables(commands);
    this.#networkHost = networkHost;
    this.#logger = logger;
  }

  /** Writes the tables, and returns the services whose published ports nft refuses. */
  async apply(
    overlays: readonly OverlayPlan[],
    topology: Topology,
    edgeUid: number | undefined,
    signal: AbortSignal,
  ): Promise<readonly LeftOut[]> {
    if (overlays.length > 0) await this.connections.apply(signal);
    const known = this.#plan.ports;
    const { ports } = listPorts(topology, this.#plan);
    if (ports !== known && [...ports.keys()].some((port) => !known.has(port)))
      await this.lookForPorts(topology, signal);
    const planFor = (services: readonly TopologyService[]): MeshPlan => {
      const here = { networkHost: this.#networkHost, salt: this.#networkHost, edgeUid };
      const wanted = { ...topology, services, ...(!this.#canRefuseLost && { lost: [] }) };
      return planMesh({ ...here, ...this.#holders, topology: wanted, overlays }, this.#plan);
    };
    const usable = (): readonly TopologyService[] =>
      topology.services.filter(({ id }) => !this.#refused.has(id));
    try {
      await this.#write(planFor(usable()), signal);
    } catch (error) {
      if (this.#canRefuseLost && topology.lost && !(await this.#accepts(planFor([]), signal))) {
        this.#logger.warn({ err: messageOf(error) }, "cannot refuse packets to lost tasks");
        this.#canRefuseLost = false;
        return this.apply(overlays, topology, edgeUid, signal);
      }
      const refused = await findRefused(usable(), (some) => this.#accepts(planFor(some), signal));
      if (refused === undefined || refused.length === 0) throw error;
      this.#refused = new Set([...this.#refused, ...refused.map(({ id }) => id)]);
      await this.#write(planFor(usable()), signal);
    }
    return topology.services
      .filter(({ id }) => this.#refused.has(id))
      .map(({ id, name }) => ({
        row: `service ${name}`,
        why: "nft refuses its published ports",
        harmed: id,
      }));
  }

  async #write(plan: MeshPlan, signal: AbortSignal): Promise<void> {
    const restore = plan.table.chains.size > 0 ? () => this.#restore(plan, signal) : undefined;
    const replaced = REPLACED_TABLES.map((name) => emptyTable(cmd`inet ${identifier(name)}`));
    await this.#tables.write([plan.table, plan.returns, plan.limits, ...replaced], signal, restore);
    this.#plan = plan;
  }

  async #restore({ limits }: MeshPlan, signal: AbortSignal): Promise<CommandText> {
    const connections = await this.connections.restore(signal);
    if (limits.sets.size === 0) return connections;
    const list = ["list", "table", ...limits.name.split(" ")];
    const { stdout } = await this.#commands.run("nft", list, signal);
    return cmd`${connections}${reopeningScript(stdout, limits.sets)}`;
  }

  async #accepts({ table, returns }: MeshPlan, signal: AbortSignal): Promise<boolean> {
    const script = wholeScript([table, returns]);
    const { code } = await this.#commands.run("nft", ["-c", "-f", "-"], signal, script);
    return code === 0;
  }

  /** The next `apply` rewrites the tables and retries refused services. */
  forget(): void {
    this.#tables.forget();
    this.connections.forget();
    this.#refused = new Set();
    this.#canRefuseLost = true;
  }

  /** Lists the published ports that other programs listen on, such as `80/tcp`. */
  get taken(): readonly string[] {
    return [...this.#holders.taken].toSorted();
  }

  /** Finds the programs that listen on published ports. Returns true if they have changed. */
  lookForPorts({ services }: Topology, signal: AbortSignal): Promise<boolean> {
    this.#publishing = services.filter((service) => publishedBy(service).length > 0);
    return this.lookAgain(signal);
  }

  /** Repeats the last look. It may run during an `apply`. */
  async lookAgain(signal: AbortSignal): Promise<boolean> {
    const listening = this.#publishing.length > 0 ? await this.#listening(signal) : new Map();
    const found = findHolders(this.#publishing, listening);
    const before = this.#holders;
    this.#holders = found;
    const newlyTaken = [...found.taken].filter((port) => !before.taken.has(port));
    for (const port of newlyTaken) {
      this.#logger.warn(
        { port },
        "a published port is in use on this host: other nodes answer on it, this one does not",
      );
    }
    const hasSamePorts = newlyTaken.length === 0 && found.taken.size === before.taken.size;
    return !hasSamePorts || !isSame(found.onLoopback, before.onLoopback);
  }

  async #listening(signal: AbortSignal): Promise<ListeningPorts> {
    const { stdout } = await this.#commands.run("grep", [NO_PEER, ...SOCKETS], signal);
    return listeningPorts(stdout);
  }

  async removeAll(signal: AbortSignal): Promise<void> {
    this.#tables.forget();
    await this.#write(NO_MESH, signal);
    await this.connections.removeAll(signal);
  }
}
