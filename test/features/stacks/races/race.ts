/** Plays rounds on three managers with the real CLI, and keeps the history. */
import { copyFileSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { SKEP } from "../../../lib/cluster.ts";
import { ROUTER_ADDRESS } from "../../../lib/hosts/lan.ts";
import { eventually } from "../../../lib/wait.ts";
import { Person } from "../../access/person.ts";
import { SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";
import { Background } from "../sequences/background.ts";
import { builtProject } from "../sequences/built-project.ts";
import {
  type Command,
  describeCommand,
  type Election,
  type History,
  parseLives,
} from "./history.ts";
import { type Build, CLIENTS, type Move, type Round, STACKS } from "./rounds.ts";

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const DAY_MS = 86_400_000;
/** Two clients share an engine, like two jobs on one CI runner. */
const HOST_OF = { ann: 1, bob: 1, cid: 2 };
/** Every build of both stacks has this name. */
const IMAGE = "app:latest";
/** These outlast the deploys of one round. */
const RECENT_VERSIONS = 6;

/** The containers read the same clock. */
export function uptime(): number {
  return Number.parseFloat(readFileSync("/proc/uptime", "utf8"));
}

function composeOf(stack: string): object {
  const recording = (service: string): object => ({
    image: IMAGE,
    command: ["sh", "/record.sh", ROUTER_ADDRESS, stack, service],
    // A grace period would let a stopped migration reach its end.
    stop_signal: "SIGKILL",
  });
  const test = ["CMD", "grep", "-qv", "sick", "/content"];
  const web = {
    ...recording("web"),
    build: ".",
    healthcheck: { test, interval: "2s", retries: 2 },
    // Otherwise sick content would have the command's whole timeout to become healthy.
    deploy: { labels: { "skep.start.timeout": "10s" } },
    depends_on: { migrate: { condition: "service_completed_successfully" } },
  };
  return { services: { web, migrate: { ...recording("migrate"), restart: "no" } } };
}

export class Race {
  readonly #stage: Stage;
  readonly #note: (what: string) => void;
  readonly #recorder: Background;
  readonly #commands: Command[] = [];
  readonly #started = new Map<string, Background>();
  readonly #elections: Election[] = [];
  readonly #builds: (Build & { readonly stack: string })[] = [];
  /** The versions with which rounds have ended well, the newest last. */
  readonly #settled: { stack: string; version: number; content: string }[] = [];

  constructor(stage: Stage, note: (what: string) => void) {
    this.#stage = stage;
    this.#note = note;
    const words = [process.execPath, here("recorder-main.ts")];
    this.#recorder = new Background(stage.hosts.enterRouter, process.cwd(), words, DAY_MS);
  }

  get history(): History {
    const lives = parseLives(this.#recorder.output);
    return { commands: this.#commands, lives, elections: this.#elections };
  }

  /** The history lacks these commands, if an error or a signal ends the run. */
  describeUnfinished(): string {
    return [...this.#started]
      .filter(([, { isRunning }]) => isRunning)
      .map(([name, { output }]) => `\n${name} still runs:\n${output.slice(-2_000)}`)
      .join("");
  }

  async prepare(): Promise<void> {
    const { hosts, manager } = this.#stage;
    await manager.skepOk("access", "listen");
    const rights = ["--role", "deploy", ...STACKS.flatMap((stack) => ["--stack", stack])];
    for (const client of CLIENTS) {
      await new Person(hosts, client).logIn(this.#stage.host(HOST_OF[client]), rights);
    }
    await eventually("the recorder listens", SOON_MS, () =>
      manager.runOk("busybox", "nc", ROUTER_ADDRESS, "7000"),
    );
  }

  async play({ moves, killLeaderAfterMs }: Round, number: number): Promise<void> {
    const [commands] = await Promise.all([
      Promise.all(moves.map((move) => this.#move(move, `r${number} ${move.client}`))),
      killLeaderAfterMs === undefined || this.#changeLeader(killLeaderAfterMs),
    ]);
    const stacks = await eventually("the stacks are listed", SOON_MS, () =>
      this.#stage.manager.api("/skep/v1/stacks"),
    );
    for (const { Name: stack, Version: version } of stacks) {
      const [last, ...others] = commands
        .filter((one) => one.stack === stack)
        .sort((a, b) => b.spawned - a.spawned);
      const isSettled = last?.code === 0 && others.every((one) => one.begunBy < last.spawned);
      if (isSettled && last.contents.length === 1)
        this.#settled.push({ stack, version, content: last.contents[0] });
    }
  }

  async #changeLeader(afterMs: number): Promise<void> {
    await pause(afterMs);
    const { hosts } = this.#stage;
    const leader = await hosts.leader();
    const began = uptime();
    await leader.crash();
    await eventually(
      "another manager leads",
      SOON_MS,
      async () => (await hosts.leader()) !== leader,
    );
    await leader.start();
    await this.#stage.ready();
    await eventually("its port for logins is open again", SOON_MS, async () => {
      const { code } = await leader.run("bash", "-c", `: </dev/tcp/${leader.address}/2378`);
      return code === 0;
    });
    this.#elections.push({ killed: leader.name, began, ended: uptime() });
    this.#note(`the leader ${leader.name} was killed, and is back`);
  }

  async #move(move: Move, name: string): Promise<Command> {
    const { client, stack, isLogin, killAfterMs } = move;
    await pause(move.afterMs);
    const host = this.#stage.host(HOST_OF[client]);
    const home = join(this.#stage.hosts.folder, client);
    const { folder = home, args, content } = await this.#plan(move, name);
    const target = isLogin ? `DOCKER_CONTEXT=skep-${client}` : `DOCKER_HOST=${host.host}`;
    const words = [`HOME=${home}`, target, process.execPath, SKEP, ...args, "--timeout", "3m"];
    const spawned = uptime();
    const running = new Background(host.enter, folder, words);
    this.#started.set(`${name}: ${args.join(" ")} of ${stack}`, running);
    const begun = running.firstOutput.then(uptime);
    const timer =
      killAfterMs === undefined ? undefined : setTimeout(() => void running.kill(), killAfterMs);
    const { code } = await running.ended;
    clearTimeout(timer);
    const earlier = this.#builds.filter((one) => one.stack === stack).map((one) => one.content);
    const command: Command = {
      name,
      stack,
      what: `${args.join(" ")} as ${isLogin ? "a login" : "an admin"} at ${host.name}`,
      contents: content === undefined ? earlier : [content],
      manager: host.name,
      spawned,
      begunBy: await begun,
      ended: uptime(),
      code: code === -1 && killAfterMs !== undefined ? "killed" : code,
      output: running.output,
    };
    this.#commands.push(command);
    this.#note(describeCommand(command));
    return command;
  }

  async #plan({ action, stack }: Move, name: string) {
    const settled = this.#settled.filter((one) => one.stack === stack);
    if (action === "rollback" || action === "rollback-to") {
      // The history keeps only the last versions.
      const kept = await eventually("the history is listed", SOON_MS, () =>
        this.#stage.manager.api(`/skep/v1/stacks/${stack}/history`),
      );
      const recent = kept
        .map(({ Version }) => Version)
        .sort((a, b) => b - a)
        .slice(0, RECENT_VERSIONS);
      const goal = settled.slice(-2).find(({ version }) => recent.includes(version));
      const args = ["stack", "rollback", stack];
      if (action === "rollback-to" && goal !== undefined)
        return { args: [...args, "--to", String(goal.version)], content: goal.content };
      // Until the stack has had two versions that worked, there may be nothing to go back to.
      if (new Set(settled.map(({ content }) => content)).size > 1) return { args };
    }
    const own = this.#builds.filter((one) => one.stack === stack);
    const again = own.find(({ content }) => content === settled.at(-1)?.content) ?? own[0];
    const build = typeof action === "string" ? again : action;
    if (typeof action !== "string") this.#builds.push({ ...action, stack });
    const { content, buildSeconds, migrationSeconds } = build;
    const steps = [
      "COPY record.sh /record.sh",
      `ENV MIGRATION_SECONDS=${migrationSeconds}`,
      ...(buildSeconds > 0 ? [`RUN sleep ${buildSeconds}`] : []),
    ];
    const wanted = { compose: composeOf(stack), steps, folder: name.replace(" ", "-") };
    const folder = builtProject(this.#stage, stack, content, wanted);
    copyFileSync(here("record.sh"), join(folder, "record.sh"));
    return { folder, args: ["up"], content };
  }
}
