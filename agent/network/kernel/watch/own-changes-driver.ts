/**
 * Distinguishes this agent's changes of the kernel's rules from others', to prevent endless
 * rewriting. `nft monitor` prints the host's pids, which an agent in a container does not know, so
 * the agent runs `nft` under a name of its own.
 */
import { rmSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { findCommand } from "../../../../shared/node/programs/find.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import type { NetCommandsOptions } from "../commands/commands-driver.ts";

/** The kernel keeps 15 characters of a process's name, and `sk-` takes three. */
const ID_PART = 12;
const REMEMBERED_PIDS = 512;

export class OwnChanges {
  /** The pids identify our runs of iptables, whose process name is the same for every caller. */
  readonly #pids = new Set<number>();
  readonly #nft: string;

  constructor(folder: string, nodeId: NodeId) {
    this.#nft = join(folder, `sk-${nodeId.slice(0, ID_PART)}`);
    rmSync(this.#nft, { force: true });
    symlinkSync(findCommand("nft") ?? "/usr/sbin/nft", this.#nft);
  }

  get options(): NetCommandsOptions {
    return { nft: this.#nft, onStart: (pid) => this.#remember(pid) };
  }

  isOwn(pid: number, name: string): boolean {
    return name === basename(this.#nft) || this.#pids.has(pid);
  }

  #remember(pid: number): void {
    this.#pids.add(pid);
    for (const old of this.#pids) {
      if (this.#pids.size <= REMEMBERED_PIDS) break;
      this.#pids.delete(old);
    }
  }
}
