/** The hosts, the CA and the visitor that all trials share, and the steps that most of them take. */

import { readFileSync } from "node:fs";
import type { HttpReport } from "../../../shared/features/sites/http-report.ts";
import type { CommandResult } from "../../lib/cluster.ts";
import { acmeArguments, type Internet, startInternet } from "../../lib/hosts/internet.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import type { Echo } from "../../lib/site/app/echo.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import type { Load, Tally } from "../../lib/site/visitor/loads.ts";
import type { Answer, Visit } from "../../lib/site/visitor/request.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";

export const WAIT_MS = 15_000;
/** This site runs through all trials, on the manager. */
export const BYSTANDER = "chat.example.com";

export class World {
  readonly hosts: Hosts;
  readonly internet: Internet;
  readonly visitor: Visitor;
  /** The roots that the visitor trusts. */
  roots: string;

  private constructor(hosts: Hosts, internet: Internet) {
    this.hosts = hosts;
    this.internet = internet;
    this.visitor = new Visitor(hosts.outsider);
    this.roots = readFileSync(internet.pebble.rootFile, "utf8");
  }

  static async start(): Promise<World> {
    const hosts = await startHosts({ count: 3, engine: ["docker-28", "docker-20", "docker-28"] });
    try {
      const [internet] = await Promise.all([
        startInternet(hosts),
        loadSiteImage(hosts.nodes),
        hosts.init(),
      ]);
      const world = new World(hosts, internet);
      await internet.names.pointOthers(world.manager.address);
      await world.docker("node", "update", "--label-add", "skep.edge=on", world.edge.name);
      await world.manager.skepOk(...acmeArguments(internet.pebble));
      await world.create("chat", `${BYSTANDER}:8080`, ...on(world.manager));
      await world.served(BYSTANDER);
      return world;
    } catch (error) {
      const logs = hosts.words();
      hosts.stop();
      throw new Error(`the hosts did not start: ${error}\n${logs}`, { cause: error });
    }
  }

  stop(): void {
    this.visitor.stop();
    this.hosts.stop();
  }

  /** host-1, an edge with HAProxy 3. */
  get manager(): Host {
    return this.hosts.node(0);
  }

  /** host-2, a worker with the label `skep.edge=on` and HAProxy 2.6. */
  get edge(): Host {
    return this.hosts.node(1);
  }

  /** host-3, which is no edge. */
  get worker(): Host {
    return this.hosts.node(2);
  }

  get edges(): readonly Host[] {
    return [this.manager, this.edge];
  }

  docker(...args: readonly string[]): Promise<string> {
    return this.manager.dockerOk(...args);
  }

  /** Creates a service of the test site with that value of `skep.http`, and returns at once. */
  create(name: string, routes: string, ...flags: readonly string[]): Promise<string> {
    return this.docker(...createArguments(name, routes, flags));
  }

  tryCreate(name: string, routes: string, ...flags: readonly string[]): Promise<CommandResult> {
    return this.manager.docker(...createArguments(name, routes, flags));
  }

  update(name: string, ...flags: readonly string[]): Promise<string> {
    return this.docker("service", "update", "--detach", "--no-resolve-image", ...flags, name);
  }

  /** Gives the service a new `VERSION`, and waits until only such tasks run. */
  async deploy(name: string, version: string, replicas: number): Promise<void> {
    await this.update(name, "--env-add", `VERSION=${version}`);
    await eventually(`${name} runs version ${version}`, 2 * WAIT_MS, async () => {
      const running = await this.runningTasks(name);
      const isNew = ({ Spec }: Task) => Spec.ContainerSpec.Env?.includes(`VERSION=${version}`);
      return running.length === replicas && running.every(isNew);
    });
  }

  async runningTasks(name: string): Promise<readonly Task[]> {
    const filters = JSON.stringify({ service: [name] });
    const tasks = await this.manager.api<Task[]>("/tasks", { query: { filters } });
    return tasks.filter(({ Status }) => Status.State === "running");
  }

  /** @param place a host name, with a path or without */
  visit(place: string, edge: Host = this.manager): Visit {
    return { url: `https://${place}`, via: edge.address, ca: this.roots };
  }

  get(place: string, edge: Host = this.manager, more: Partial<Visit> = {}): Promise<Answer> {
    return this.visitor.request({ ...this.visit(place, edge), ...more });
  }

  async echo(place: string, edge: Host = this.manager, more: Partial<Visit> = {}): Promise<Echo> {
    const { status, body } = await this.get(place, edge, more);
    if (status !== 200) throw new Error(`${place} via ${edge.name}: HTTP ${status} ${body}`);
    return JSON.parse(body) as Echo;
  }

  /** Waits until each edge answers with that status and a trusted certificate. */
  served(place: string, edges: readonly Host[] = this.edges, status = 200): Promise<Answer[]> {
    const ask = (edge: Host): Promise<Answer> =>
      eventually(`${edge.name} answers ${place} with ${status}`, WAIT_MS, async () => {
        const answer = await this.get(place, edge);
        if (answer.status !== status) throw new Error(`HTTP ${answer.status} ${answer.body}`);
        return answer;
      });
    return Promise.all(edges.map(ask));
  }

  /** POSTs through each edge: quick and slow, on kept and on new connections, and over HTTP/2. */
  posts(host: string, edges: readonly Host[] = this.edges): Load[] {
    return edges.flatMap((edge): Load[] => [
      { ...this.visit(host, edge), kind: "kept", pauseMs: 40 },
      { ...this.visit(host, edge), kind: "new", pauseMs: 200 },
      { ...this.visit(`${host}/?wait=400`, edge), kind: "kept", http2: true },
    ]);
  }

  /** WebSockets to the bystander through each edge. */
  webSockets(edges: readonly Host[] = this.edges): Load[] {
    const many = { kind: "websocket", clients: 5, pauseMs: 500 } as const;
    return edges.map((edge) => ({ ...this.visit(BYSTANDER, edge), ...many }));
  }

  async expectNoFailure(loads: readonly Load[], change: () => Promise<unknown>): Promise<Tally> {
    const tally = await this.visitor.during(loads, change);
    const { answers, failures } = tally;
    if (failures.length === 0) return tally;
    const first = failures.slice(0, 30).join("\n");
    throw new Error(`${failures.length} requests failed, ${answers} did not:\n${first}`);
  }

  /** Waits until `skep http ls` prints a match. */
  listed(pattern: RegExp): Promise<string> {
    return eventually(`skep http ls prints ${pattern}`, WAIT_MS, async () => {
      const { stdout, stderr } = await this.manager.skep("http", "ls");
      if (!pattern.test(stdout + stderr)) throw new Error(stdout + stderr);
      return stdout + stderr;
    });
  }

  /** Leaves only the bystander. */
  async removeServices(): Promise<void> {
    const names = (await this.docker("service", "ls", "--format", "{{.Name}}")).split("\n");
    const others = names.filter((name) => name !== "chat");
    if (others.length > 0) await this.docker("service", "rm", ...others);
    const { Claims = [] } = await this.manager.api<HttpReport>("/skep/v1/http");
    const places = Claims.map(({ Place }) => Place);
    if (places.length > 0) await this.manager.skepOk("http", "claim", "rm", ...places);
  }
}

interface Task {
  readonly ID: string;
  readonly Status: { readonly State: string };
  readonly Spec: { readonly ContainerSpec: { readonly Env?: readonly string[] } };
}

function createArguments(name: string, routes: string, flags: readonly string[]): string[] {
  const create = ["service", "create", "--detach", "--no-resolve-image", "--name", name];
  const named = ["--hostname", "{{.Service.Name}}.{{.Task.Slot}}.{{.Node.Hostname}}"];
  return [...create, ...named, "--label", `skep.http=${routes}`, ...flags, SITE_IMAGE];
}

/** Flags that pin a service to a host. */
export function on(host: Host): readonly string[] {
  return ["--constraint", `node.hostname==${host.name}`];
}

/** Returns the ids, inside the host, of its HAProxy processes that have not ended. */
export async function proxiesOf(host: Host): Promise<readonly string[]> {
  const { stdout } = await host.run("pgrep", "--exact", "--runstates", "D,R,S,T", "haproxy");
  return stdout.split("\n").filter((line) => line !== "");
}
