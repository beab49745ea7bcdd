/**
 * Makes the steps of builds the kernel's first choice when memory runs out. BuildKit's steps inherit
 * dockerd's protection from the OOM killer, and the engine has no setting for that. So skepd looks
 * for their processes while a build's connection is open.
 */
import type { EventEmitter } from "node:events";
import { readdir, readFile, writeFile } from "node:fs/promises";
import { setTimeout as delay } from "node:timers/promises";
import { OOM_SCORES } from "../../../shared/node/programs/start.ts";

const BUILD_CALL = /^\/(?:build|session|grpc)\/?$/;
/** BuildKit's cgroups with the drivers cgroupfs and systemd, and those of Podman's builder. */
const STEP_CGROUP =
  /(?:\/buildkit\/|:docker:|\/docker-)[a-z\d]{25}\b|buildah-buildah\d|\/buildah\d/;
const PERIOD_MS = 200;
const LOOKS = 5;

export class BuildWatch {
  /** When the kernel last killed a process for lack of memory while a step ran. */
  lastKillMs: number | undefined;
  readonly #now: () => number;
  readonly #proc: string;
  #open = 0;
  #isWatching = false;
  #knownKills = 0;
  #hasStep = false;

  constructor(now: () => number, proc = "/proc") {
    this.#now = now;
    this.#proc = proc;
  }

  /** Watches until the call closes, if it belongs to a build. */
  follow(path: string, call: EventEmitter & { readonly closed: boolean }): void {
    if (!BUILD_CALL.test(path) || call.closed) return;
    this.#open++;
    call.once("close", () => this.#open--);
    if (!this.#isWatching) void this.#watch();
  }

  /** Brings `lastKillMs` up to date. A client may ask sooner after a kill than the next look. */
  async countKills(): Promise<number> {
    const kills = await this.#kills();
    if (kills > this.#knownKills && this.#hasStep) this.lastKillMs = this.#now();
    return kills;
  }

  async #watch(): Promise<void> {
    this.#isWatching = true;
    /** By pid. A process enters its step's cgroup after its birth, so it gets several looks. */
    let looks = new Map<string, number | "step">();
    this.#knownKills = await this.countKills();
    while (this.#open > 0) {
      const hadStep = [...looks.values()].includes("step");
      const pids = await readdir(this.#proc).catch(() => []);
      const seen = pids
        .filter(Number)
        .map(async (pid) => [pid, await this.#look(pid, looks.get(pid))] as const);
      looks = new Map(await Promise.all(seen));
      this.#hasStep = hadStep || [...looks.values()].includes("step");
      await delay(PERIOD_MS, undefined, { ref: false });
      this.#knownKills = await this.countKills();
    }
    this.#hasStep = false;
    this.#isWatching = false;
  }

  /** A process may end at any time, and a skepd without root may change no score. */
  async #look(pid: string, looks: number | "step" = 0): Promise<number | "step"> {
    if (looks === "step" || looks >= LOOKS) return looks;
    if (!STEP_CGROUP.test(await this.#read(`${pid}/cgroup`))) return looks + 1;
    await writeFile(`${this.#proc}/${pid}/oom_score_adj`, `${OOM_SCORES.bulk}`).catch(() => {});
    return "step";
  }

  async #kills(): Promise<number> {
    return Number(/^oom_kill (\d+)/m.exec(await this.#read("vmstat"))?.[1]);
  }

  #read(path: string): Promise<string> {
    return readFile(`${this.#proc}/${path}`, "utf8").catch(() => "");
  }
}
