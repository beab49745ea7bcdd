/** A Compose project on one side of the comparison: its folder, its deploys and its containers. */
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { type CommandResult, runCommand } from "../../lib/cluster.ts";
import { outputOf } from "../../lib/hosts/lan.ts";
import type { Host, Hosts, Station } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

export const WAIT_MS = 30_000;
/** This is longer than `skep up` waits, because its own error says what is missing. */
const COMMAND_TIMEOUT_MS = 420_000;

export interface Container {
  readonly host: Host;
  readonly Id: string;
  readonly Created: string;
  readonly RestartCount: number;
  readonly Config: { readonly Labels: Readonly<Record<string, string>> };
  readonly State: {
    readonly Status: string;
    readonly ExitCode: number;
    readonly StartedAt: string;
    readonly FinishedAt: string;
    readonly Health?: { readonly Status: string };
  };
}

export abstract class Project {
  readonly name: string;
  readonly hosts: Hosts;
  /** On the first host's own disk, so that the other hosts don't have it. */
  readonly folder: string;

  constructor(hosts: Hosts, name: string, folder = `/srv/${name}`) {
    this.hosts = hosts;
    this.name = name;
    this.folder = folder;
  }

  /** Deploys the folder's files, and returns when the command does. */
  abstract tryUp(...flags: readonly string[]): Promise<CommandResult>;
  abstract remove(): Promise<void>;
  /** Describes the project's state, for a failure's message. */
  abstract describe(): Promise<string>;
  /** Returns the labels that select the containers of a service, or of all services. */
  protected abstract labelsOf(service: string | undefined): readonly string[];

  /** The host that has the project's folder and runs the commands. */
  get home(): Host {
    return this.hosts.first;
  }

  /** The deploy must succeed. Returns all that it printed. */
  async up(...flags: readonly string[]): Promise<string> {
    const result = await this.tryUp(...flags);
    return `${outputOf(this.name, ["up"], result)}\n${result.stderr}`;
  }

  /** Runs a command in the project's folder. */
  run(...words: readonly string[]): Promise<CommandResult> {
    const [nsenter = "", ...args] = [...this.home.enter, "env", "-C", this.folder, ...words];
    return runCommand(nsenter, args, { timeoutMs: COMMAND_TIMEOUT_MS });
  }

  copy(source: string, path = ""): void {
    cpSync(source, this.#file(path), { recursive: true });
  }

  write(path: string, text: string, mode = 0o644): void {
    mkdirSync(dirname(this.#file(path)), { recursive: true });
    writeFileSync(this.#file(path), text, { mode });
  }

  /** Returns undefined if the folder has no such file. */
  read(path: string): string | undefined {
    return existsSync(this.#file(path)) ? readFileSync(this.#file(path), "utf8") : undefined;
  }

  edit(path: string, from: string, to: string): void {
    const text = this.read(path);
    if (!text?.includes(from)) throw new Error(`${this.name}: ${path} lacks ${from}`);
    this.write(path, text.replaceAll(from, to));
  }

  #file(path: string): string {
    return this.home.file(join(this.folder, path));
  }

  /** Asks the engines themselves. Includes containers that have ended; the oldest is first. */
  async containers(service?: string): Promise<readonly Container[]> {
    const query = { all: "1", filters: JSON.stringify({ label: this.labelsOf(service) }) };
    const found: Container[] = [];
    for (const host of this.hosts.nodes) {
      const engine = new ApiClient(targetFrom(host.engineAddress));
      for (const { Id } of await engine.call<Container[]>("/containers/json", { query })) {
        const container = await engine.find<Container>(`/containers/${Id}/json`);
        if (container !== undefined) found.push({ ...container, host });
      }
    }
    return found.sort((a, b) => Date.parse(a.Created) - Date.parse(b.Created));
  }

  async running(service?: string): Promise<readonly Container[]> {
    return (await this.containers(service)).filter(({ State }) => State.Status === "running");
  }

  /** Waits until the service's newest container is in this state, or has this health. */
  newest(service: string, state: "running" | "exited" | "healthy"): Promise<Container> {
    return eventually(`${this.name}'s ${service} is ${state}`, WAIT_MS, async () => {
      const last = (await this.containers(service)).at(-1);
      return [last?.State.Status, last?.State.Health?.Status].includes(state) && last;
    });
  }

  /** Counts how often the service's containers were started. */
  async starts(service: string): Promise<number> {
    const all = await this.containers(service);
    return all.reduce((sum, { RestartCount }) => sum + 1 + RestartCount, 0);
  }

  /** Waits until the service has ended, and returns the lines of its output. */
  async output(service: string): Promise<readonly string[]> {
    return linesOf(await this.newest(service, "exited"));
  }

  /** Waits until that many containers of the service run, and returns the first line of each. */
  firstLines(service: string, count = 1): Promise<readonly string[]> {
    return eventually(`${count} of ${this.name}'s ${service} print`, WAIT_MS, async () => {
      const outputs = await Promise.all((await this.running(service)).map(linesOf));
      const lines = outputs.flatMap((output) => output.slice(0, 1));
      return outputs.length === count && lines.length === count && lines;
    });
  }

  /** Waits until the port answers on the host's loopback. Then asks on the host's other addresses. */
  async reach(port: number, host: Host = this.home): Promise<Readonly<Record<string, boolean>>> {
    const answers = async (from: Station, address: string): Promise<boolean> => {
      const flags = ["--silent", "--noproxy", "*", "--max-time", "5"];
      return (await from.run("curl", ...flags, `http://${address}:${port}/`)).stdout === "skep\n";
    };
    await eventually(`port ${port} answers`, WAIT_MS, () => answers(host.station, "127.0.0.1"));
    const others = this.hosts.nodes.filter((one) => one !== host);
    const [fromHost, fromLan, ...elsewhere] = await Promise.all([
      answers(host.station, host.address),
      answers(this.hosts.client, host.address),
      ...others.map(({ address }) => answers(this.hosts.client, address)),
    ]);
    return { fromHost, fromLan, onAnyHost: fromLan || elsewhere.includes(true) };
  }
}

async function linesOf({ host, Id }: Container): Promise<readonly string[]> {
  const result = await host.run("docker", "-H", host.engineAddress, "logs", Id);
  outputOf(host.name, ["logs", Id], result);
  return `${result.stdout}${result.stderr}`.split("\n").slice(0, -1);
}

/** True if `later` started after `earlier` had ended. All hosts share one clock. */
export function startedAfter(later: Container, earlier: Container): boolean {
  return Date.parse(later.State.StartedAt) >= Date.parse(earlier.State.FinishedAt);
}
