/** Moves PostgreSQL and an `mmap` writer between two hosts, and kills skepd in each step. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { EngineName } from "../../lib/hosts/engines.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { type Life, lostRows, secondServers, wroteBetween } from "../volumes/entrusted/checks.ts";
import { Records, STACK } from "../volumes/entrusted/records.ts";
import { loadImage } from "./image.ts";

export const VICTIMS = ["source", "target", "leader"] as const;
export const STEPS = [
  "probing",
  "copying",
  "stopping",
  "finishing",
  "adopting",
  "starting",
] as const;

export interface Kill {
  readonly victim: (typeof VICTIMS)[number];
  readonly step: (typeof STEPS)[number];
  /** From the step's beginning. */
  readonly afterMs: number;
}

export interface MovesOptions {
  /** 1 or 3. The volumes move between the second and the third host. */
  readonly managers: number;
  /** "docker-28" by default. */
  readonly engine?: EngineName;
  /** Each gets a move. A last move without a kill follows. */
  readonly kills: readonly Kill[];
  readonly note: (what: string) => void;
  /** Gets each host's log after a run with faults. */
  readonly logFolder?: string;
}

export interface Outcome {
  /** Broken promises. */
  readonly faults: readonly string[];
  readonly kills: number;
  /** How many moves changed the home. The others were given up. */
  readonly moved: number;
  readonly rows: number;
}

const STACK_FILE = fileURLToPath(new URL("./stack.yaml", import.meta.url));
const VOLUMES = [`${STACK}_data`, `${STACK}_pages`];
const MOVES = "/skep/v1/volume-moves";
const SOON_MS = 20_000;
const BALANCED = `select (select sum(abalance) from pgbench_accounts) = (select sum(delta) from pgbench_history)`;

export async function runMoves(options: MovesOptions): Promise<Outcome> {
  const { managers, engine = "docker-28" } = options;
  const hosts = await startHosts({ count: 3, managers, engine });
  try {
    const outcome = await new Scenario(hosts, options).run();
    const { logFolder } = options;
    if (outcome.faults.length > 0 && logFolder !== undefined) {
      for (const one of hosts.nodes) writeFileSync(join(logFolder, `${one.name}.log`), one.log());
    }
    return outcome;
  } finally {
    hosts.stop();
  }
}

class Scenario {
  readonly #hosts: Hosts;
  readonly #options: MovesOptions;
  readonly #records: Records;
  readonly #faults: string[] = [];
  #kills = 0;
  #moved = 0;

  constructor(hosts: Hosts, options: MovesOptions) {
    this.#hosts = hosts;
    this.#options = options;
    this.#records = new Records(options.note);
  }

  async run(): Promise<Outcome> {
    const { lives, broken } = this.#records;
    try {
      await this.#deploy();
      for (const kill of this.#options.kills) await this.#moveWith(kill);
      await this.#moveByCommand();
    } catch (error) {
      this.#faults.push(messageOf(error));
    }
    this.#records.close();
    return {
      faults: [...this.#faults, ...broken],
      kills: this.#kills,
      moved: this.#moved,
      rows: lives.reduce((sum, { rows }) => sum + rows.size, 0),
    };
  }

  async #deploy(): Promise<void> {
    const hosts = this.#hosts;
    for (const host of hosts.nodes) this.#records.follow(host);
    await loadImage(hosts.nodes);
    await hosts.init();
    const flags = ["--detach", "--resolve-image", "never", "--compose-file", STACK_FILE];
    await hosts.first.dockerOk("stack", "deploy", ...flags, STACK);
    await this.#settle();
  }

  /** The host where the database runs, and the other one of the two. */
  get #ends(): { readonly source: Host; readonly target: Host } {
    const source = this.#hosts.named(this.#records.running("db")[0]?.host ?? "");
    return { source, target: this.#hosts.node(source === this.#hosts.node(1) ? 2 : 1) };
  }

  async #moveWith(kill: Kill): Promise<void> {
    const { first } = this.#hosts;
    const { source, target } = this.#ends;
    const leader = this.#options.managers === 1 ? first : await this.#hosts.leader();
    const victim = { source, target, leader }[kill.victim];
    this.#options.note(`move to ${target.name}; kill the ${kill.victim} while ${kill.step}`);
    const listening = new AbortController();
    const { reached } = await this.#listenFor(leader, kill.step, listening.signal);
    const killed = reached.then(async () => {
      await pause(kill.afterMs);
      await victim.crash();
    });
    const body = { Name: VOLUMES[0], Node: target.name };
    const asked = first.api(MOVES, { method: "POST", body }).catch((error: unknown) => {
      // A kill in the first step may cost the answer.
      if (kill.step !== "probing") throw error;
    });
    await Promise.all([killed, asked]).finally(() => listening.abort());
    this.#kills++;
    await victim.start();
    const move = await this.#lastMove();
    this.#options.note(`  ${move.Error === undefined ? "moved" : `given up: ${move.Error}`}`);
    if (move.Error === undefined) this.#moved++;
    await this.#settle();
    await this.#checkPlaces(move.Error === undefined ? target : source);
    await this.#checkData();
  }

  /** `reached` resolves when the step is committed, and rejects if the move ends without it. */
  async #listenFor(
    host: Host,
    step: string,
    signal: AbortSignal,
  ): Promise<{ reached: Promise<void> }> {
    const query = { filters: JSON.stringify({ scope: ["swarm"], type: ["volume"] }) };
    const input = await new ApiClient(targetFrom(host.host)).stream("/events", { query, signal });
    const lines = createInterface({ input });
    const read = async (): Promise<void> => {
      for await (const line of lines) {
        const { move, error } = JSON.parse(line).Actor.Attributes;
        if (move === step) return;
        if (error !== undefined) throw new Error(`the move failed before its kill: ${error}`);
      }
      throw new Error(`the events of ${host.name} ended before the step ${step}`);
    };
    // The kill resets the stream. Before that, the loop gets the error.
    lines.on("error", () => {});
    return { reached: read() };
  }

  #lastMove(): Promise<MoveReport> {
    return eventually("the move has ended", SOON_MS, async () => {
      const move = (await this.#hosts.first.api<MoveReport[]>(MOVES)).at(-1);
      if (move?.Step === "keeping" || move?.Step === "failed") return move;
      throw new Error(`it is ${move?.Step}: ${move?.Waits}`);
    });
  }

  async #moveByCommand(): Promise<void> {
    const { target } = this.#ends;
    const said = await this.#hosts.first.skepOk("volume", "move", VOLUMES[0] ?? "", target.name);
    this.#options.note(said);
    this.#moved++;
    await this.#settle();
    await this.#checkPlaces(target);
    await this.#checkData();
  }

  /** Waits until all nodes are ready, and both writers have written again. */
  async #settle(): Promise<void> {
    // A source that was killed while stopping gets the order to stop only with its next session.
    await eventually("the tasks that should stop have ended", SOON_MS, async () => {
      const tasks = await this.#hosts.first.api("/tasks");
      return !tasks.some((one) => one.Status.State === "running" && one.DesiredState !== "running");
    });
    const since = Date.now();
    for (const service of ["client", "mapper"]) {
      const writes = (life: Life): boolean => wroteBetween(life, since, Number.POSITIVE_INFINITY);
      await eventually(`${service} writes`, SOON_MS, () =>
        this.#records.running(service).some(writes),
      );
    }
    await eventually("all nodes are ready", SOON_MS, async () => {
      const nodes = await this.#hosts.first.api<{ Status: { State: string } }[]>("/nodes");
      return nodes.every(({ Status }) => Status.State === "ready");
    });
  }

  /** Only the home has the volumes under their names, and both servers run there. */
  async #checkPlaces(home: Host): Promise<void> {
    const servers = [...this.#records.running("db"), ...this.#records.running("mapper")];
    const places = servers.map(({ host }) => host);
    const listed = await this.#hosts.first.api<VolumeReport[]>("/skep/v1/volumes");
    const all = [...places, ...listed.map(({ Node }) => Node)];
    if (all.length !== 4 || all.some((name) => name !== home.name)) {
      throw new Error(`the servers and homes are on ${all}, not all on ${home.name}`);
    }
    const { target: other } = this.#ends;
    await eventually(`${other.name} has no volume of the names`, SOON_MS, async () => {
      const names = (await other.engine("volume", "ls", "-q")).split("\n");
      return !names.some((name) => VOLUMES.includes(name));
    });
  }

  async #checkData(): Promise<void> {
    const lives = this.#records.lives.map((life) => ({ ...life, rows: new Map(life.rows) }));
    const exec = (service: string, ...command: readonly string[]): Promise<string> => {
      const { id = "", host = "" } = this.#records.running(service)[0] ?? {};
      return this.#hosts.named(host).engine("exec", id, ...command);
    };
    const ask = (query: string): Promise<string> => exec("db", "psql", "-h", "/tmp", "-Atc", query);
    const mapped = await exec("mapper", "sh", "-c", "tr -d '\\0 ' </pages/rows");
    const stored = new Set(`${await ask("select id from written")}\n${mapped}`.split("\n"));
    const doubles = [...secondServers(lives), ...secondServers(lives, "mapper")];
    const faults = [...lostRows(lives, stored), ...doubles];
    if (faults.length > 0) throw new Error(faults.join("; "));
    if ((await ask(BALANCED)) !== "t") throw new Error("pgbench's accounts and history differ");
    this.#options.note(
      `  all ${lives.reduce((sum, { rows }) => sum + rows.size, 0)} rows are there`,
    );
  }
}
