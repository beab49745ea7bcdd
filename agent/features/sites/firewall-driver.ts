/** Reads the host's firewall for the edge, and counts the visitors' handshakes in it. */
import { HTTP_PORT, HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import { findCommand } from "../../../shared/node/programs/find.ts";
import type { KernelAccess } from "../../network/choose-network-driver.ts";
import { cmd } from "../../network/kernel/commands/command-text.ts";
import { enterProcess, NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { removeTable } from "../../network/kernel/nft/nft-table.ts";
import { admitsSomeVisitors, closedPorts, picksVisitors } from "./firewall.ts";
import type { Handshakes } from "./reach/handshake-watch.ts";

const TABLE = cmd`inet skep_edge`;
const COUNTERS = cmd`${removeTable(TABLE)}table ${TABLE} {
  chain asked {
    type filter hook prerouting priority -500
    tcp dport ${HTTPS_PORT} tcp flags & (syn|ack) == syn iif != lo fib daddr type local counter
  }
  chain answered {
    type filter hook postrouting priority 500
    tcp sport ${HTTPS_PORT} tcp flags & (syn|ack) == syn|ack oif != lo fib saddr type local counter
  }
}
`;
const NONE: Handshakes = { asked: 0, answered: 0 };

export class EdgeFirewall {
  readonly #kernel: KernelAccess | undefined;
  readonly #commands: NetCommands;
  readonly #signal: AbortSignal;
  /** The firewall's count of changes when it last looked open. */
  #openAt: number | undefined;
  #hasCounters = false;
  #admitsSome = false;
  /** The listing that `picksVisitors` last read. */
  #earlier = "";

  constructor(kernel: KernelAccess | undefined, signal: AbortSignal) {
    this.#kernel = kernel;
    this.#commands = new NetCommands(enterProcess(kernel?.namespace.pid));
    this.#signal = signal;
  }

  /** Starts no process while the firewall is open and has not changed. */
  async closedPorts(): Promise<readonly number[]> {
    const changes = this.#kernel?.firewallChanges();
    if (changes !== undefined && changes === this.#openAt) return [];
    const closed = await this.readClosedPorts();
    this.#openAt = closed.length === 0 ? changes : undefined;
    return closed;
  }

  async readClosedPorts(): Promise<readonly number[]> {
    const ruleset = await this.#ruleset();
    this.#admitsSome = admitsSomeVisitors(ruleset, HTTPS_PORT);
    return closedPorts(ruleset, [HTTP_PORT, HTTPS_PORT]);
  }

  /** As of the last reading of the closed ports. */
  get admitsSomeVisitors(): boolean {
    return this.#admitsSome;
  }

  /** True if a rule may have refused some visitors on purpose since the last call. */
  async picksVisitors(): Promise<boolean> {
    const earlier = this.#earlier;
    this.#earlier = await this.#ruleset();
    return picksVisitors(this.#earlier, HTTPS_PORT, earlier);
  }

  /** Adds the counters if they are missing. A node without overlay networks counts nothing. */
  async handshakes(): Promise<Handshakes> {
    if (this.#kernel === undefined) return NONE;
    this.#hasCounters = true;
    const { stdout } = await this.#commands.run("nft", [`list table ${TABLE}`], this.#signal);
    const [asked, answered] = stdout.match(/(?<=counter packets )\d+/g)?.map(Number) ?? [];
    if (asked !== undefined && answered !== undefined) return { asked, answered };
    await this.#commands.nft(COUNTERS, this.#signal);
    return NONE;
  }

  /** Works after the signal has aborted. */
  async removeCounters(): Promise<void> {
    if (this.#hasCounters)
      await this.#commands.nft(removeTable(TABLE), new AbortController().signal);
  }

  async #ruleset(): Promise<string> {
    const args = ["--terse", "list", "ruleset"];
    if (this.#kernel !== undefined) return this.#commands.must("nft", args, this.#signal);
    // A node without overlay networks may lack nft, or the right to read the rules.
    if (findCommand("nft") === undefined) return "";
    return (await this.#commands.run("nft", args, this.#signal)).stdout;
  }
}
