/** Somebody with a home folder and a docker configuration of their own, at a shell of a host. */
import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand, SKEP } from "../../lib/cluster.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";

export class Person {
  readonly name: string;
  readonly folder: string;
  readonly #host: Host;
  #variables: readonly string[];

  /** Until a login, `docker` and `skep` use the host's own socket, as root does. */
  constructor(hosts: Hosts, name: string) {
    this.name = name;
    this.folder = join(hosts.folder, name);
    this.#host = hosts.first;
    this.#variables = [`DOCKER_HOST=${hosts.first.host}`];
    mkdirSync(join(this.folder, ".docker"), { recursive: true });
  }

  /** Has an admin create the login, and uses it at that manager. */
  async logIn(manager: Host, rights: readonly string[]): Promise<this> {
    const file = join(this.folder, "login");
    const to = ["-o", file, "--address", manager.address];
    await this.#host.skepOk("access", "create", this.name, ...rights, ...to);
    await this.ok(`skep login ${file}`);
    return this.use(`skep-${this.name}`);
  }

  use(context: string): this {
    this.#variables = [`DOCKER_CONTEXT=${context}`];
    return this;
  }

  write(file: string, content: string | object): this {
    const text = typeof content === "string" ? content : JSON.stringify(content);
    writeFileSync(join(this.folder, file), text);
    return this;
  }

  /** The output has standard error too. */
  async sh(script: string): Promise<{ code: number; output: string }> {
    const { code, stdout, stderr } = await this.#run(script);
    return { code, output: stdout + stderr };
  }

  async ok(script: string): Promise<string> {
    return outputOf(this.name, [script], await this.#run(script));
  }

  /** Starts a command that goes on. The host's end stops it. */
  start(script: string): { output: string; hasEnded: boolean } {
    const [command, ...args] = this.#words(script);
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "pipe"] });
    const state = { output: "", hasEnded: false };
    for (const stream of [child.stdout, child.stderr]) {
      stream.on("data", (chunk) => {
        state.output += chunk;
      });
    }
    child.on("close", () => {
      state.hasEnded = true;
    });
    return state;
  }

  #run(script: string) {
    const [command, ...args] = this.#words(script);
    return runCommand(command, args);
  }

  #words(script: string): readonly string[] {
    const own = [`HOME=${this.folder}`, `DOCKER_CONFIG=${join(this.folder, ".docker")}`];
    const skep = `${process.execPath} ${SKEP}`;
    const prelude = `set -eo pipefail; SKEP="${skep}"; skep() { $SKEP "$@"; }`;
    return [
      ...this.#host.enter,
      ...["env", "-C", this.folder, "-u", "DOCKER_HOST", "-u", "SKEP_HOST", ...own],
      ...[...this.#variables, "bash", "-c", `${prelude}; ${script}`],
    ];
  }
}
