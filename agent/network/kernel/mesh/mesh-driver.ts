/** Applies the plan of published ports: see plan-mesh.ts. */

import { REPLACED_TABLES } from "../../../../shared/domain/migration/node-files/kernel-tables.ts";
import { TAKES_PORTS_LABEL } from "../../../../shared/domain/specs/migration-stage.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import {
  isListening,
  type ListeningPorts,
  listeningPorts,
} from "../../../sockets/listening-ports.ts";
import type { LeftOut } from "../../parse-rows.ts";
import { cmd, identifier } from "../commands/command-text.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { HostConnections } from "../connections/connections-driver.ts";
import { LiveNftTables, wholeScript } from "../nft/live-tables.ts";
import { emptyTable } from "../nft/nft-table.ts";
import type { OverlayPlan } from "../overlay/plan-overlay.ts";
import type { Topology, TopologyService } from "../topology.ts";
import { findRefused } from "./find-refused.ts";
import { listPorts, type MeshPort, meshPorts } from "./mesh-ports.ts";
import { type MeshPlan, NO_MESH, planMesh } from "./plan-mesh.ts";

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
  #taken: ReadonlyMap<string, MeshPort> = new Map();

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
      const taken = new Set(this.#taken.keys());
      const here = { networkHost: this.#networkHost, salt: this.#networkHost, taken, edgeUid };
      const wanted = { ...topology, services, ...(!this.#canRefuseLost && { lost: [] }) };
      return planMesh({ ...here, topology: wanted, overlays }, this.#plan);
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
    const restore = plan.table.chains.size > 0 ? () => this.connections.restore(signal) : undefined;
    const replaced = REPLACED_TABLES.map((name) => emptyTable(cmd`inet ${identifier(name)}`));
    await this.#tables.write([plan.table, plan.returns, ...replaced], signal, restore);
    this.#plan = plan;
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
    return [...this.#taken.keys()].toSorted();
  }

  /** Finds the published ports that other programs listen on. The mesh leaves those ports alone. */
  async lookForPorts(topology: Topology, signal: AbortSignal): Promise<void> {
    // The engine listens on the ports of its Swarm's mesh, and those are ours to take.
    const services = topology.services.filter(({ labels }) => !(TAKES_PORTS_LABEL in labels));
    const wanted = meshPorts({ ...topology, services });
    const listening = wanted.size === 0 ? new Map() : await this.#listening(signal);
    const taken = new Map([...wanted].filter(([, port]) => isListening(listening, port)));
    for (const port of taken.keys()) {
      if (this.#taken.has(port)) continue;
      this.#logger.warn(
        { port },
        "a published port is in use on this host: other nodes answer on it, this one does not",
      );
    }
    this.#taken = taken;
  }

  /** Returns true if `apply` has a port to open. It may run during an `apply`. */
  async lookForFreedPorts(signal: AbortSignal): Promise<boolean> {
    const before = this.#taken;
    const listening = await this.#listening(signal);
    const freed = new Map([...before].filter(([, port]) => !isListening(listening, port)));
    this.#taken = new Map([...this.#taken].filter(([name]) => !freed.has(name)));
    return freed.size > 0;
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
