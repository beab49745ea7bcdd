/** Three hosts of 1,000 MiB with PostgreSQL and workers of a fixed size, under Skep or Swarm. */
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import type { Orchestrator } from "../../lib/hosts/host.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import type { Run } from "../../programs/program.ts";
import { loadPostgresImage } from "../volumes/entrusted/postgres-image.ts";

export const MIB = 2 ** 20;
const HOST_BYTES = 1_000 * MIB;
export const WAIT_MS = 45_000;

const SERVE_LARGE = '#!/bin/sh\nexec sh -c "$(sed s/16MB/208MB/ /bin/serve)"\n';
/** Fills PostgreSQL's buffers. */
const FILL =
  "create unlogged table if not exists ballast (t text); truncate ballast; " +
  "insert into ballast select repeat('x', 1000) from generate_series(1, 190000)";
/** dd keeps its block while nobody reads the pipe. */
const WORKER = "mkfifo /pipe; exec 3<>/pipe; exec dd if=/dev/zero of=/pipe bs=110M count=1";

export class World {
  readonly hosts: Hosts;

  private constructor(hosts: Hosts) {
    this.hosts = hosts;
  }

  static async start(run: Run, orchestrator: Orchestrator): Promise<World> {
    const options = { count: 3, managers: 3, orchestrator, memoryBytes: HOST_BYTES };
    const world = new World(run.keep(await startHosts(options)));
    const { hosts } = world;
    hosts.image();
    await loadPostgresImage([hosts.first], {
      programs: [],
      scripts: { "serve-large": SERVE_LARGE },
    });
    await hosts.init({ trusted: orchestrator === "skep" });
    const volume = "--mount=type=volume,source=data,target=/var/lib/postgresql/data";
    await world.create("db", volume, "--constraint=node.hostname==host-1", "pg", "serve-large");
    await world.fillDatabase();
    return world;
  }

  get running(): readonly Host[] {
    return this.hosts.nodes.filter(({ isOn }) => isOn);
  }

  get manager(): Host {
    return this.running[0];
  }

  async create(name: string, ...words: readonly string[]): Promise<void> {
    const flags = ["--detach", "--no-resolve-image", `--name=${name}`];
    await this.manager.dockerOk("service", "create", ...flags, ...words);
  }

  createShell(name: string, script: string, ...flags: readonly string[]): Promise<void> {
    return this.create(name, "--stop-signal=SIGKILL", ...flags, BUSYBOX_IMAGE, "sh", "-c", script);
  }

  createWorkers(name: string, replicas: number): Promise<void> {
    return this.createShell(name, WORKER, `--replicas=${replicas}`);
  }

  async sql(query: string): Promise<string> {
    const [id] = await this.containers(this.hosts.first, "db");
    return await this.hosts.first.engine("exec", id, "psql", "-h", "127.0.0.1", "-Atc", query);
  }

  async fillDatabase(): Promise<void> {
    await eventually("PostgreSQL answers", WAIT_MS, () => this.sql("select 1"));
    await this.sql(FILL);
  }

  async containers(host: Host, service: string): Promise<readonly string[]> {
    const ids = await host.engine("ps", "-q", `--filter=name=^${service}\\.`);
    return ids.split("\n").filter(Boolean);
  }

  /** Counts the running containers of each service, as the engines see them. */
  async serving(): Promise<Readonly<Record<string, number>>> {
    const lists = this.running.map((host) => host.engine("ps", "--format={{.Names}}"));
    const names = (await Promise.all(lists)).join("\n").split("\n").filter(Boolean);
    const groups = Map.groupBy(names, (name) => name.split(".")[0]);
    return Object.fromEntries([...groups].map(([name, all]) => [name, all.length]));
  }

  /** The services of the processes that were killed since then. The caller has stopped no task. */
  async killsSince(sinceMs: number): Promise<readonly string[]> {
    const since = `--since=${sinceMs / 1_000}`;
    const format = "--format={{.Actor.Attributes.name}} {{.Actor.Attributes.exitCode}}";
    const flags = [since, `--until=${Date.now() / 1_000}`, "--filter=event=die", format];
    const ends = await Promise.all(this.running.map((host) => host.engine("events", ...flags)));
    const killed = ends.join("\n").match(/^\w+(?=\S* 137$)/gm) ?? [];
    const { first } = this.hosts;
    const [db] = first.isOn ? await this.containers(first, "db") : [];
    const log = db && (await first.run("docker", "-H", first.engineAddress, "logs", since, db));
    const children = log ? (log.stderr.match(/terminated by signal 9/g) ?? []) : [];
    return [...killed, ...children.map(() => "db")];
  }

  /** The share of all hosts' memory that containers use, in percent. */
  get fullness(): number {
    const used = this.running.reduce((sum, host) => sum + host.usedBytes, 0);
    return Math.round((100 * used) / (3 * HOST_BYTES));
  }
}
