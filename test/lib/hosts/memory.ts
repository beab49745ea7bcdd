/**
 * Gives a host a memory size. Its containers share a cgroup with that limit, so the kernel kills
 * among them alone. Its /proc/meminfo tells that size, and what the cgroup has left of it.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ownMemoryOf } from "../../../agent/runtime/usage/cgroup.ts";
import { field } from "../../../agent/runtime/usage/proc.ts";

const ROOT = "/sys/fs/cgroup";
const IS_VERSION_1 = existsSync(`${ROOT}/memory`);
const REFRESH_MS = 200;

export class HostMemory {
  /** The engine's `--cgroup-parent`. The sandbox removes it by the start of its name. */
  readonly parent: string;
  readonly #folder: string;
  readonly #bytes: number;
  #timer: NodeJS.Timeout | undefined;

  constructor(name: string, folder: string, bytes: number) {
    this.parent = `/${name}`;
    this.#folder = folder;
    this.#bytes = bytes;
  }

  get #cgroup(): string {
    return join(ROOT, IS_VERSION_1 ? "memory" : "", this.parent);
  }

  /** What the host's containers use, and the kernel can't reclaim. */
  get usedBytes(): number {
    const stat = readFileSync(join(this.#cgroup, "memory.stat"), "utf8");
    return ownMemoryOf((name) => field(stat, name)) ?? 0;
  }

  /** @param bind mounts a file over a path of the host */
  async powerOn(bind: (file: string, path: string) => Promise<unknown>): Promise<void> {
    mkdirSync(this.#cgroup, { recursive: true });
    const [limit, swapLimit, swapBytes] = IS_VERSION_1
      ? ["memory.limit_in_bytes", "memory.memsw.limit_in_bytes", this.#bytes]
      : ["memory.max", "memory.swap.max", 0];
    writeFileSync(join(this.#cgroup, limit), `${this.#bytes}`);
    if (existsSync(join(this.#cgroup, swapLimit)))
      writeFileSync(join(this.#cgroup, swapLimit), `${swapBytes}`);
    const [memInfo, bootId] = [join(this.#folder, "meminfo"), join(this.#folder, "boot_id")];
    writeFileSync(memInfo, this.#memInfo());
    // Nodes with one boot id share their memory.
    writeFileSync(bootId, `${randomUUID()}\n`);
    await bind(memInfo, "/proc/meminfo");
    await bind(bootId, "/proc/sys/kernel/random/boot_id");
    // The text keeps its length and is not truncated, so that a reader never finds it empty.
    const refresh = (): void => writeFileSync(memInfo, this.#memInfo(), { flag: "r+" });
    this.#timer = setInterval(refresh, REFRESH_MS).unref();
  }

  powerOff(): void {
    clearInterval(this.#timer);
  }

  #memInfo(): string {
    const free = Math.max(0, this.#bytes - this.usedBytes);
    const rows = {
      MemTotal: this.#bytes,
      MemFree: free,
      MemAvailable: free,
      SwapTotal: 0,
      SwapFree: 0,
    };
    return Object.entries(rows)
      .map(([name, bytes]) => `${name}: ${`${Math.floor(bytes / 1024)}`.padStart(12)} kB\n`)
      .join("");
  }
}
