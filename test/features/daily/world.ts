/** A cluster of two hosts, a third host for Compose, and a laptop that reaches the cluster over ssh. */
import { cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { type CommandResult, formSwarm } from "../../lib/cluster.ts";
import { installConda } from "../../lib/hosts/conda.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import { Laptop } from "../../lib/hosts/laptop.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import { serveSsh } from "../../lib/hosts/sshd.ts";
import type { Terminal } from "../../lib/hosts/terminal.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

export const WAIT_MS = 180_000;
export const GITEA = { spec: "gitea", folder: "conda-gitea", command: "gitea" };
const FORGE = fileURLToPath(new URL("./forge", import.meta.url));

/** One project's folder on the laptop, and the hosts that run it. In a command, `$C` is the program. */
export class Side {
  readonly program: string;
  readonly folder: string;
  readonly hosts: readonly Host[];
  readonly #laptop: Laptop;
  readonly #setup: string;

  constructor(
    laptop: Laptop,
    program: string,
    folder: string,
    hosts: readonly Host[],
    env: string,
  ) {
    this.#laptop = laptop;
    this.program = program;
    this.folder = folder;
    this.hosts = hosts;
    this.#setup = `set -o pipefail; cd ${folder}; export C='${program}' ${env};`;
  }

  try(line: string): Promise<CommandResult> {
    return this.#laptop.run("bash", "-c", `${this.#setup} ${line}`);
  }

  async sh(line: string): Promise<string> {
    return outputOf(this.program, [line], await this.try(line));
  }

  terminal(line: string): Terminal {
    return this.#laptop.terminal(`${this.#setup} ${line}`);
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.folder, file), text);
  }

  /** Runs a docker command on each engine, and returns all their lines. */
  async engines(...args: readonly string[]): Promise<string[]> {
    const outputs = await Promise.all(this.hosts.map((host) => host.engine(...args)));
    return outputs.flatMap((output) => output.split("\n")).filter(Boolean);
  }

  /** The services that have a running container, by the file's names. */
  async running(...filters: readonly string[]): Promise<string[]> {
    const format = SERVICE_LABELS.map((label) => `{{.Label "${label}"}}`).join("");
    return (await this.engines("ps", "--format", format, ...filters)).map(keyOf).sort();
  }

  /** Returns the services whose containers start, or die, during the command, in that order. */
  async order(event: "start" | "die", line: string): Promise<string[]> {
    const since = String(Date.now() / 1000);
    const ended = this.sh(line).then(() => true);
    const filters = ["-f", "type=container", "-f", `event=${event}`, "--format", "json"];
    const events = new Set<string>();
    // An engine keeps only its last 256 events, and each health check adds three.
    for (let isLast = false; !isLast;) {
      isLast = await Promise.race([ended, setTimeout(10_000, false)]);
      const window = ["--since", since, "--until", String(Date.now() / 1000)];
      for (const one of await this.engines("events", ...window, ...filters)) events.add(one);
    }
    return [...events]
      .map((one) => JSON.parse(one))
      .sort((a, b) => a.timeNano - b.timeNano)
      .flatMap(({ Actor }) => SERVICE_LABELS.flatMap((label) => Actor.Attributes[label] ?? []))
      .map(keyOf);
  }
}

const SERVICE_LABELS = ["com.docker.compose.service", "com.docker.swarm.service.name"];
const keyOf = (service: string): string => service.replace(/^[a-z]+_/, "");

export interface World {
  readonly skep: Side;
  readonly compose: Side;
  /** Another folder, for a project that only Skep can run. */
  project(name: string): Side;
}

export async function makeWorld(hosts: Hosts): Promise<World> {
  const [manager, worker, alone] = hosts.nodes;
  const gitea = await installConda(GITEA);
  const [laptop] = await Promise.all([
    Laptop.bootAt(hosts.outsider, hosts.folder),
    formSwarm([manager, worker]),
    loadPostgresImage([manager, alone], { programs: ["/usr/lib/postgresql/15/bin/pg_dump"] }),
    ...[manager, alone].map((host) => host.engine("volume", "create", "shared")),
  ]);
  await loadProgramImage([manager, alone], "gitea", [gitea, "git"]);
  await serveSsh(hosts, manager, laptop);
  const remote = `SKEP_HOST=ssh://root@${manager.address}${manager.plan.socket}`;
  const folderOf = (name: string): string => {
    mkdirSync(join(hosts.folder, name));
    return join(hosts.folder, name);
  };
  const project = (name: string): Side =>
    new Side(laptop, "skep", folderOf(name), [manager, worker], remote);
  const skep = project("for-skep");
  const engine = `DOCKER_HOST=${alone.engineAddress}`;
  const compose = new Side(laptop, "docker compose", folderOf("for-compose"), [alone], engine);
  const backups = folderOf("backups");
  for (const side of [skep, compose]) {
    cpSync(FORGE, side.folder, { recursive: true });
    side.write(".env", "REVISION=0\n");
    side.write("backup-url", backups);
    side.write("backup-password", "only-for-this-test");
  }
  return { skep, compose, project };
}
