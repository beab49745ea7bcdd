/**
 * Simulates hosts on one machine, each with its own network, engine and skepd. See hosts/README.md.
 */
import { formSwarm, leaderOf, type SwarmOptions } from "./cluster.ts";
import { buildTestImages } from "./engine.ts";
import type { DiskLayout } from "./hosts/disk.ts";
import type { EngineName } from "./hosts/engines.ts";
import { Host, type Orchestrator } from "./hosts/host.ts";
import { type Hoster, Lan, Station } from "./hosts/lan.ts";
import { Sandbox } from "./hosts/sandbox.ts";
import { findCommand, type ToolName } from "./machine.ts";

export type { Host } from "./hosts/host.ts";
export type { Station } from "./hosts/lan.ts";

export interface HostsOptions {
  readonly count: number;
  /** How many of the first hosts are managers; 1 by default. */
  readonly managers?: number;
  /** For all hosts or each; "docker-28" by default. */
  readonly engine?: EngineName | readonly EngineName[];
  readonly flags?: readonly string[];
  /** The current build by default. */
  readonly program?: string;
  /** "skep" by default. */
  readonly orchestrator?: Orchestrator;
  /** Adds a hoster's private network in 10.0.0.0/16, which has the name server. */
  readonly hoster?: Hoster;
  /** Puts the data roots on disks that can fail, and that lose unsynced data in a power cut. */
  readonly disks?: DiskLayout;
  /** The size of each host, which its containers can't exceed. Without it, all share this machine's. */
  readonly memoryBytes?: number;
}

/** `describe.skipIf(unavailable(...HOSTS_NEED))` */
export const HOSTS_NEED: readonly ToolName[] = [
  "ip",
  "nft",
  "curl",
  "docker",
  "busybox",
  "mmdebstrap",
];

const CLIENT = 100;
const LOG_TAIL = 2000;

export class Hosts {
  readonly nodes: readonly Host[];
  /** On the hosts' network, but not a node. */
  readonly client: Station;
  /** On another network, behind a router. */
  readonly outsider: Station;
  /** The command prefix for a server on the router. */
  readonly enterRouter: readonly string[];
  readonly folder: string;
  #isStopped = false;
  readonly #sandbox = new Sandbox();

  constructor(options: HostsOptions) {
    const sandbox = this.#sandbox;
    this.folder = sandbox.folder;
    try {
      const lan = new Lan(sandbox, options.hoster);
      this.enterRouter = lan.enter;
      this.client = new Station(sandbox, "client", CLIENT);
      this.outsider = new Station(sandbox, "outsider", CLIENT, false);
      for (const station of [this.client, this.outsider]) lan.attach(station);
      this.nodes = Array.from({ length: options.count }, (_, index) => {
        const role = index < (options.managers ?? 1) ? "manager" : "worker";
        const { engine: kinds = "docker-28", flags = [], orchestrator = "skep" } = options;
        const engine = typeof kinds === "string" ? kinds : (kinds[index] ?? "docker-28");
        const number = index + 1;
        const { disks, memoryBytes } = options;
        const own = { number, role, engine, flags, orchestrator, disks, memoryBytes } as const;
        const host = new Host(sandbox, lan, own);
        host.program = options.program ?? host.program;
        return host;
      });
    } catch (error) {
      sandbox.remove();
      throw error;
    }
  }

  get first(): Host {
    return this.node(0);
  }

  node(index: number): Host {
    const host = this.nodes[index];
    if (host === undefined) throw new Error(`no host ${index}`);
    return host;
  }

  named(name: string): Host {
    const host = this.nodes.find((one) => one.name === name);
    if (host === undefined) throw new Error(`no host ${name}`);
    return host;
  }

  leader(): Promise<Host> {
    return leaderOf(this.nodes);
  }

  /** Loads the images of `engine.ts`. */
  image(): void {
    // A host's own is the second choice, because `wget -T` fails in Debian 12's.
    const busybox = findCommand("busybox") ?? this.first.file("/bin/busybox");
    for (const host of this.nodes) {
      buildTestImages(host.engineAddress, busybox);
      host.syncDisks();
    }
  }

  /** The hosts' addresses are public. The swarm trusts their links unless `options` say otherwise. */
  init(options?: SwarmOptions): Promise<void> {
    return formSwarm(this.nodes, options);
  }

  stop(): void {
    this.#isStopped = true;
    for (const host of this.nodes) host.release();
    this.#sandbox.remove();
  }

  /** The end of each host's log. The logs go when the hosts stop. */
  words(): string {
    if (this.#isStopped) return "";
    return this.nodes.map((host) => `--- ${host.name}\n${host.log().slice(-LOG_TAIL)}`).join("\n");
  }
}

/** Resolves when all engines and skepds answer. */
export async function startHosts(options: HostsOptions): Promise<Hosts> {
  const hosts = new Hosts(options);
  try {
    await Promise.all(hosts.nodes.map((host) => host.powerOn()));
    return hosts;
  } catch (error) {
    hosts.stop();
    throw error;
  }
}
