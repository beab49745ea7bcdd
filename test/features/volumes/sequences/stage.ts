/** Three hosts in a cluster, and the steps that many sequences take on them. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type CommandResult, SKEP, SKEPD } from "../../../lib/cluster.ts";
import type { DiskLayout } from "../../../lib/hosts/disk.ts";
import type { EngineName } from "../../../lib/hosts/engines.ts";
import { type Host, type Hosts, startHosts } from "../../../lib/hosts.ts";
import { buildRelease, type Release, releaseProgram } from "../../../lib/release.ts";
import { eventually } from "../../../lib/wait.ts";
import { formSkepBeside, startSwarmHosts } from "../../migration/swarm-hosts.ts";
import { loadPostgresImage } from "../entrusted/postgres-image.ts";

export const SOON_MS = 20_000;
const DAY_MS = 86_400_000;
const SHIFT_DATE = fileURLToPath(new URL("./shift-date.cjs", import.meta.url));

export interface HostsWanted {
  /** 1 by default. */
  readonly managers?: number;
  readonly engine?: EngineName;
  /** The hosts start with this release instead of the current build. */
  readonly release?: Release;
  /** The engines form a Docker Swarm, which `host.engine` drives. Skep's cluster is beside it. */
  readonly swarm?: boolean;
  readonly disks?: DiskLayout;
}

export interface Sequence {
  /** Says what must hold. */
  readonly title: string;
  /** Asks for fresh hosts that no other sequence uses. `{}` gives the usual ones. */
  readonly hosts?: HostsWanted;
  /** Loads the image `pg` of test/features/volumes/entrusted. */
  readonly postgres?: boolean;
  /** Throws if the result is wrong. */
  play(stage: Stage): Promise<void>;
}

/** By the name that the command line takes. */
export type Sequences = Readonly<Record<string, Sequence>>;

export class Stage {
  readonly hosts: Hosts;
  #shiftMs = 0;
  #postgres: Promise<void> | undefined;

  private constructor(hosts: Hosts) {
    this.hosts = hosts;
  }

  static async start(wanted: HostsWanted = {}): Promise<Stage> {
    const { managers = 1, engine = "docker-28", release, swarm = false } = wanted;
    const program = release === undefined ? SKEPD : await releaseProgram(release);
    const hosts = swarm
      ? await startSwarmHosts({ engines: [engine, engine, engine], managers, program })
      : await startHosts({ count: 3, managers, engine, program, disks: wanted.disks });
    try {
      await (swarm ? formSkepBeside(hosts) : hosts.init());
      hosts.image();
      return new Stage(hosts);
    } catch (error) {
      hosts.stop();
      throw error;
    }
  }

  get manager(): Host {
    return this.hosts.first;
  }

  /** `host(2)` is host-2. */
  host(number: number): Host {
    return this.hosts.node(number - 1);
  }

  /** The hosts whose skepd runs. Right after a power cut, `pid` still names the dead process. */
  get #running(): readonly Host[] {
    return this.hosts.nodes.filter((host) => host.isOn && host.pid !== undefined);
  }

  get isShifted(): boolean {
    return this.#shiftMs > 0;
  }

  loadPostgres(): Promise<void> {
    this.#postgres ??= loadPostgresImage(this.hosts.nodes);
    return this.#postgres;
  }

  /** Runs the current `skep` inside the first manager. */
  skep(...args: readonly string[]): Promise<CommandResult> {
    return this.skepIn("/", ...args);
  }

  /** Like `skep`, in a folder such as that of `project`. */
  skepIn(folder: string, ...args: readonly string[]): Promise<CommandResult> {
    return this.#runCli(SKEP, folder, args);
  }

  /** Like `skepIn`, with the `skep` of a release. */
  async releasedSkep(release: Release, folder: string, ...args: readonly string[]) {
    return this.#runCli(join(await buildRelease(release), "cli/bin/skep.js"), folder, args);
  }

  #runCli(program: string, folder: string, args: readonly string[]): Promise<CommandResult> {
    const { manager } = this;
    return manager.run("env", "-C", folder, process.execPath, program, "-H", manager.host, ...args);
  }

  /** Writes the project's `compose.yaml`, and returns its folder, which all hosts see. */
  project(name: string, compose: object): string {
    const folder = join(this.hosts.folder, name);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "compose.yaml"), JSON.stringify(compose, null, 2));
    return folder;
  }

  /** Asks the engines of the hosts that are on for the service's running containers. */
  async containers(service: string): Promise<readonly Container[]> {
    const filter = `label=com.docker.swarm.service.name=${service}`;
    const lists = this.hosts.nodes
      .filter((host) => host.isOn)
      .map(async (host) => {
        const ids = await host.engine("ps", "-q", "--filter", filter);
        return ids === "" ? [] : ids.split("\n").map((id) => ({ host, id }));
      });
    return (await Promise.all(lists)).flat();
  }

  /** Waits until the service has exactly one running container, on `host` if that is given. */
  container(service: string, host?: Host): Promise<Container> {
    return eventually(`${service} runs once on ${host?.name ?? "a host"}`, SOON_MS, async () => {
      const [one, ...others] = await this.containers(service);
      return others.length === 0 && (host === undefined || one?.host === host) && one;
    });
  }

  /** Runs a shell script in the service's only container, and returns its output. */
  async exec(service: string, script: string): Promise<string> {
    const { host, id } = await this.container(service);
    return host.engine("exec", id, "sh", "-c", script);
  }

  /** Waits until the service's PostgreSQL accepts connections, and runs the statement. */
  async sql(service: string, statement: string): Promise<string> {
    await eventually(`${service} accepts connections`, SOON_MS, () =>
      this.exec(service, "pg_isready -h /tmp"),
    );
    const { host, id } = await this.container(service);
    return host.engine("exec", id, "psql", "-h", "/tmp", "-Atc", statement);
  }

  /** Restarts the host's skepd as the current build, or as a release. Its tasks keep running. */
  async upgrade(host: Host, release?: Release): Promise<void> {
    await host.stop();
    host.program = release === undefined ? SKEPD : await releaseProgram(release);
    await host.start();
    await this.ready();
  }

  /** Stops every skepd, and starts the current build or a release. Only so can a cluster skip one. */
  async upgradeAll(release?: Release): Promise<void> {
    const program = release === undefined ? SKEPD : await releaseProgram(release);
    const { nodes } = this.hosts;
    await Promise.all(nodes.map((host) => host.stop()));
    for (const host of nodes) host.program = program;
    await Promise.all(nodes.map((host) => host.start()));
    await this.ready();
  }

  /** Restarts each running skepd with a later `Date`. A host that is off gets it when it boots. */
  async daysLater(days: number): Promise<void> {
    this.#shiftMs += days * DAY_MS;
    const running = this.#running;
    await Promise.all(running.map((host) => host.stop()));
    for (const host of this.hosts.nodes) {
      host.environment = [`NODE_OPTIONS=--require=${SHIFT_DATE}`, `SHIFT_DATE_MS=${this.#shiftMs}`];
    }
    await Promise.all(running.map((host) => host.start()));
    await this.ready();
  }

  /** Waits until each host whose skepd runs is a ready node. */
  async ready(): Promise<void> {
    await eventually("the nodes are ready", SOON_MS, async () => {
      const format = "{{.Hostname}} {{.Status}}";
      const lines = (await this.manager.dockerOk("node", "ls", "--format", format)).split("\n");
      return this.#running.every(({ name }) => lines.includes(`${name} Ready`));
    });
  }

  /** The end of each host's log, and what the cluster says of its problems and volumes. */
  async describe(): Promise<string> {
    const asks = this.manager.pid === undefined ? [] : [["status"], ["volume", "ls"]];
    const answers = await Promise.all(asks.map((args) => this.skep(...args)));
    return [this.hosts.words(), ...answers.map(({ stdout, stderr }) => stdout + stderr)].join("\n");
  }

  async removeServices(): Promise<void> {
    const ids = await this.manager.dockerOk("service", "ls", "-q");
    if (ids !== "") await this.manager.dockerOk("service", "rm", ...ids.split("\n"));
  }
}

export interface Container {
  readonly host: Host;
  readonly id: string;
}

/** Returns all output of a command that must succeed: `await ok(stage.skep("status"))`. */
export async function ok(command: Promise<CommandResult>): Promise<string> {
  const { code, stdout, stderr } = await command;
  assert.equal(code, 0, `the command exited with ${code}:\n${stdout}${stderr}`);
  return (stdout + stderr).trim();
}

/** Returns all output of a command that must fail. */
export async function refused(command: Promise<CommandResult>): Promise<string> {
  const { code, stdout, stderr } = await command;
  assert.notEqual(code, 0, `the command succeeded:\n${stdout}${stderr}`);
  return (stdout + stderr).trim();
}
