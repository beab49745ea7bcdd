/** A checkout of a project at a host's shell, with a home folder of its own. */
import { cpSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { runCommand, SKEP } from "../../lib/cluster.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";

const SHOP = fileURLToPath(new URL("./shop", import.meta.url));
const COMMAND_MS = 420_000;

export class Clone {
  readonly folder: string;
  readonly #host: Host;
  readonly #home: string;
  readonly #target: string;

  constructor(hosts: Hosts, name: string, host: Host, target: string) {
    this.#home = join(hosts.folder, name);
    this.folder = join(this.#home, "shop");
    this.#host = host;
    this.#target = target;
    mkdirSync(this.folder, { recursive: true });
  }

  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), text);
  }

  /** The output has standard error too. */
  async try(script: string) {
    const home = [`HOME=${this.#home}`, `DOCKER_CONFIG=${join(this.#home, ".docker")}`];
    const prelude = `set -eo pipefail; SKEP="${process.execPath} ${SKEP}"; skep() { $SKEP "$@"; }`;
    const [command, ...args] = [
      ...this.#host.enter,
      ...["env", "-C", this.folder, "-u", "DOCKER_HOST", "-u", "SKEP_HOST", ...home, this.#target],
      ...["bash", "-c", `${prelude}; ${script}`],
    ];
    const result = await runCommand(command, args, { timeoutMs: COMMAND_MS });
    return { ...result, output: result.stdout + result.stderr };
  }

  async ok(script: string): Promise<string> {
    const { code, stdout, output } = await this.try(script);
    if (code !== 0) throw new Error(`${script} has exited with ${code}:\n${output.slice(-3000)}`);
    return stdout;
  }

  async refused(script: string, why: RegExp): Promise<void> {
    const { code, output } = await this.try(script);
    if (code !== 0 && why.test(output)) return;
    throw new Error(`${script} has exited with ${code}, expected ${why}:\n${output.slice(-3000)}`);
  }

  /** Forgets all changes, and then makes a branch's. */
  checkOut(files: Readonly<Record<string, string>> = {}): void {
    rmSync(this.folder, { recursive: true });
    cpSync(SHOP, this.folder, { recursive: true });
    for (const [path, text] of Object.entries(files)) this.write(path, text);
  }
}
