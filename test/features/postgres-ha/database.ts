/** A deployed copy of the stack, and a client on host-1 that records each confirmed write. */
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { SKEP } from "../../lib/cluster.ts";
import type { Host } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import type { Container, Stage } from "../volumes/sequences/stage.ts";
import { APP_URL, copyProject } from "./stack.ts";

export const SETTLE_MS = 60_000;
/** A deploy may install the packages, and send their image to the nodes. */
const COMMAND_MS = 1_200_000;
const WRITER = readFileSync(new URL("./writer.py", import.meta.url), "utf8");

/** Returns what it has shown. */
export type Step = (db: Database) => Promise<string>;

export class Database {
  readonly stage: Stage;
  readonly name: string;
  readonly folder: string;

  /** @param project another version of the stack's folder */
  constructor(stage: Stage, name: string, project?: string) {
    this.stage = stage;
    this.name = name;
    // All copies have the same folder, so only the stack's name tells them apart.
    this.folder = join(stage.hosts.folder, "pg");
    if (!existsSync(this.folder)) copyProject(stage.hosts.folder, "pg", project);
  }

  /** Runs `skep` in the project's folder. The command must succeed. */
  skep(...args: readonly string[]): Promise<string> {
    const { manager } = this.stage;
    const skep = [process.execPath, SKEP, "-H", manager.host];
    return manager.runLong(COMMAND_MS, "env", "-C", this.folder, ...skep, ...args);
  }

  /** Like `skep`, for a line of the shell. */
  type(line: string): Promise<string> {
    const { manager } = this.stage;
    const skep = `skep() { "${process.execPath}" "${SKEP}" -H "${manager.host}" "$@"; }`;
    const shell = ["sh", "-c", `exec </dev/null; ${skep}; ${line}`];
    return manager.runLong(COMMAND_MS, "env", "-C", this.folder, ...shell);
  }

  /**
   * Deploys the stack, and starts a container `NAME-app` on the applications' network.
   * @param variables assignments for the shell
   */
  async up(variables = ""): Promise<void> {
    const { name } = this;
    await this.type(`set -a; ${variables}\nskep up ${name}`);
    const run = ["run", "--detach", "--name", `${name}-app`, "--network", `${name}_default`];
    await this.stage.manager.dockerOk(...run, `${name}-postgres`, "sleep", "infinity");
  }

  inApp(...command: readonly string[]): Promise<string> {
    return this.stage.manager.engine("exec", `${this.name}-app`, ...command);
  }

  sql(statement: string): Promise<string> {
    return this.inApp("psql", APP_URL, "-qAtc", statement);
  }

  async problems() {
    return JSON.parse((await this.stage.skep("status", "--json")).stdout).problems;
  }

  members(): Promise<readonly Container[]> {
    return this.stage.containers(`${this.name}_db`);
  }

  async tasks(service: string) {
    const ps = ["service", "ps", "-q", "--filter", "desired-state=running"];
    const ids = await this.stage.manager.dockerOk(...ps, `${this.name}_${service}`);
    return JSON.parse(
      await this.stage.manager.dockerOk("inspect", "--type", "task", ...ids.split("\n")),
    );
  }

  /** Waits until both programs have a member that serves, and two that could take over. */
  async whole(): Promise<void> {
    for (const service of ["etcd", "db"]) {
      await eventually(`${this.name}_${service} is whole`, SETTLE_MS, async () => {
        const roles = (await this.tasks(service)).map(({ Status: { SkepCheck: check } }) =>
          check?.Passes ? "serves" : check && !check.Unfit ? "stands by" : "out",
        );
        assert.deepEqual(roles.sort(), ["serves", "stands by", "stands by"]);
        return true;
      });
    }
  }

  async roles(): Promise<{ primary: Container; standbys: readonly Container[] }> {
    const members = await this.members();
    const states = await Promise.all(
      members.map((one) => asAdmin(one, "SELECT pg_is_in_recovery()")),
    );
    const [primary, second] = members.filter((_, index) => states[index] === "f");
    assert(primary !== undefined && second === undefined, `in recovery: ${states}`);
    return { primary, standbys: members.filter((one) => one !== primary) };
  }

  /** Returns the primary's host, after a switchover if that was the client's. */
  async primaryAwayFromClient(): Promise<Host> {
    const { primary, standbys } = await this.roles();
    if (primary.host !== this.stage.manager) return primary.host;
    await this.switchTo(standbys[0]);
    return standbys[0].host;
  }

  async switchTo(next: Container): Promise<void> {
    const candidate = await inside(next, "hostname");
    await eventually(`${candidate} is the primary`, SETTLE_MS, async () => {
      if ((await asAdmin(next, "SELECT pg_is_in_recovery()")) === "f") return true;
      await inside(next, "member", "ctl", "switchover", "--force", "--candidate", candidate);
      return false;
    });
    await this.nextWrite();
    await this.whole();
  }

  async startWriter(): Promise<void> {
    const script = 'python3 -c "$1" "$2" >>/data/confirmed 2>>/data/errors';
    const exec = ["exec", "--detach", `${this.name}-app`, "sh", "-c", script];
    await this.stage.manager.engine(...exec, "sh", WRITER, APP_URL);
    await this.nextWrite();
  }

  async confirmed(): Promise<readonly { row: string; atMs: number }[]> {
    const lines = (await this.inApp("cat", "/data/confirmed")).split("\n");
    const whole = lines.map((line) => line.split(" ")).filter(({ length }) => length === 2);
    return whole.map(([row, seconds]) => ({ row, atMs: 1_000 * Number(seconds) }));
  }

  async nextWrite(): Promise<void> {
    const sinceMs = Date.now();
    await eventually("a write is confirmed", SETTLE_MS, async () =>
      (await this.confirmed()).some(({ row }) => Number(row) > 1_000 * sinceMs),
    );
  }

  /** Checks that no confirmed write is lost. Returns the longest time without one, in seconds. */
  async gapSince(sinceMs: number): Promise<string> {
    await this.nextWrite();
    const confirmed = await this.confirmed();
    await this.has(confirmed);
    const times = [sinceMs, ...confirmed.map(({ atMs }) => atMs).filter((atMs) => atMs > sinceMs)];
    const gaps = times.slice(1).map((atMs, index) => atMs - times[index]);
    return (Math.max(...gaps) / 1_000).toFixed(1);
  }

  async has(writes: readonly { row: string }[]): Promise<void> {
    const stored = new Set((await this.sql("TABLE writes")).split("\n"));
    const lost = writes.filter(({ row }) => !stored.has(row));
    assert.deepEqual(lost, [], "confirmed writes are lost");
  }

  /** The ends of the members' logs, and the client's last errors. */
  async describe(): Promise<string> {
    const services = ["db", "etcd", "archive"].map((service) => `${this.name}_${service}`);
    const all = (await Promise.all(services.map((one) => this.stage.containers(one)))).flat();
    const logs = all.map(async ({ host, id }) => {
      const log = await host.run("docker", "-H", host.engineAddress, "logs", "--tail", "25", id);
      return `--- ${host.name} ${id}\n${(log.stdout + log.stderr).replace(/^(.{200}).+/gm, "$1")}`;
    });
    const errors = await this.inApp("tail", "/data/errors").catch(String);
    return [...(await Promise.all(logs)), errors].join("\n");
  }
}

export function inside({ host, id }: Container, ...command: readonly string[]): Promise<string> {
  return host.engine("exec", id, ...command);
}

export function asAdmin(member: Container, statement: string): Promise<string> {
  return inside(member, "psql", "-qAtc", statement);
}

export async function logOf({ host, id }: Container): Promise<string> {
  const { stdout, stderr } = await host.run("docker", "-H", host.engineAddress, "logs", id);
  return stdout + stderr;
}
