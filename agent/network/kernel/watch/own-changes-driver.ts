/**
 * Tells this agent's changes of the kernel's rules from others', to prevent endless rewriting. `nft
 * monitor` prints pids, which differ in a container, so the agent runs `nft` under a name of its
 * own.
 */
import { rmSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import type { NodeId } from "../../../../shared/ids.ts";
import { findCommand } from "../../installed-driver.ts";
import type { NetCommandsOptions } from "../commands/commands-driver.ts";

/** The kernel keeps 15 characters. */
const ID_PART = 12;
const REMEMBERED_PIDS = 512;

export class OwnChanges {
  /** iptables has the same name for every caller. */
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
