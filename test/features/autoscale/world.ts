/** The steps that the trials and the benchmark share, on a cluster of hosts with the site's image. */
import type { ScaleDetails } from "../../../shared/features/autoscale/scale-report.ts";
import { loadProgramImage } from "../../lib/hosts/program-image.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { SITE_PORT } from "../../lib/site/app/echo.ts";
import { loadSiteImage, SITE_IMAGE } from "../../lib/site/image.ts";
import type { Visit } from "../../lib/site/visitor/request.ts";
import { Visitor } from "../../lib/site/visitor.ts";
import { eventually } from "../../lib/wait.ts";
import { type WrkResult, wrk } from "../../lib/wrk.ts";

export const WAIT_MS = 20_000;
export const WINDOW_S = 3;
/** An image and a command for tasks that use next to nothing, and end at once. */
export const IDLE = [SITE_IMAGE, "sh", "-c", "trap exit TERM; sleep 9999 & wait"];

export interface Task {
  readonly ID: string;
  readonly DesiredState: string;
  readonly Status: { readonly State: string };
}

/** Turns `{ "": "1..4", cpu: "0.1" }` into flags for `skep.scale` and `skep.scale.cpu`. */
export function scaling(labels: Readonly<Record<string, string>>): readonly string[] {
  return Object.entries({ window: `${WINDOW_S}s`, ...labels }).map(
    ([name, value]) => `--label=skep.scale${name && `.${name}`}=${value}`,
  );
}

export class ScaleWorld {
  readonly hosts: Hosts;
  /** Absent where no site is visited. */
  readonly visitor: Visitor;
  /** Commands go to this manager, which is an edge too. */
  manager: Host;

  constructor(hosts: Hosts, visitor?: Visitor) {
    this.hosts = hosts;
    this.visitor = visitor;
    this.manager = hosts.first;
  }

  stop(): void {
    this.visitor.stop();
    this.hosts.stop();
  }

  /** Runs the servers and wrk. */
  get last(): Host {
    return this.hosts.node(this.hosts.nodes.length - 1);
  }

  docker(...args: readonly string[]): Promise<string> {
    return this.manager.dockerOk(...args);
  }

  create(name: string, ...args: readonly string[]): Promise<string> {
    return this.docker("service", "create", "-d", "--no-resolve-image", "--name", name, ...args);
  }

  /** The site answers at `NAME.test`. */
  createSite(name: string, ...flags: readonly string[]): Promise<string> {
    return this.create(name, `--label=skep.http=${name}.test:${SITE_PORT}`, ...flags, SITE_IMAGE);
  }

  /** Starts a real server on the last host, on an overlay that no other host is on. */
  async createServer(name: string, programs: readonly string[], ...args: readonly string[]) {
    await loadProgramImage([this.last], `skep-test/${name}`, programs);
    await this.docker("network", "create", "--driver=overlay", "--internal", `${name}-net`);
    const placed = [`--constraint=node.hostname==${this.last.name}`, `--network=${name}-net`];
    await this.create(name, ...placed, `skep-test/${name}`, ...args);
    await this.runs(name, 1);
  }

  exec(task: string, ...command: readonly string[]): Promise<string> {
    return this.docker("exec", task, ...command);
  }

  visit(name: string, path = "/"): Visit {
    return { url: `https://${name}.test${path}`, via: this.manager.address };
  }

  async served(name: string): Promise<void> {
    const isServed = async () => (await this.visitor.request(this.visit(name))).status === 200;
    await eventually(`${name} answers`, WAIT_MS, isServed);
  }

  /** Waits until the edge has the site's certificate, without a request that would wake the site. */
  async certified(name: string): Promise<void> {
    const connect = ["-connect", `${this.manager.address}:443`, "-servername", `${name}.test`];
    const script = `openssl s_client ${connect.join(" ")} </dev/null | openssl x509 -noout -text`;
    await eventually(`${name} has a certificate`, WAIT_MS, async () =>
      (await this.last.runOk("sh", "-c", script)).includes(`DNS:${name}.test`),
    );
  }

  /** Runs wrk again and again until `work` has ended. Returns all runs. */
  async underLoad(name: string, path: string, connections: number, work: () => Promise<unknown>) {
    const entry = `echo ${this.manager.address} ${name}.test >> /etc/hosts`;
    await this.last.runOk("sh", "-c", entry);
    const runs: WrkResult[] = [];
    let isOver = false;
    const load = async (): Promise<void> => {
      const url = `https://${name}.test${path}`;
      while (!isOver) runs.push(await wrk(this.last, url, { connections, seconds: 5 }));
    };
    const working = work().finally(() => {
      isOver = true;
    });
    await Promise.all([working, load()]);
    return runs;
  }

  metrics(): Promise<string> {
    return this.manager.curl(`http://${this.manager.plan.metricsAddr}/metrics`);
  }

  report(name: string): Promise<ScaleDetails> {
    return this.manager.api<ScaleDetails>(`/skep/v1/scale/${name}`);
  }

  /** Waits until the service's report has these values, or texts with these parts. */
  reports(name: string, wanted: Partial<Record<keyof ScaleDetails, number | string>>) {
    return eventually(`${name} has ${JSON.stringify(wanted)}`, 2 * WAIT_MS, async () => {
      const { Points: _, ...report } = await this.report(name);
      const fits = ([key, value]: [string, number | string]): boolean =>
        typeof value === "number" ? report[key] === value : report[key].includes(value);
      if (!Object.entries(wanted).every(fits)) throw new Error(JSON.stringify(report));
      return report;
    });
  }

  async settles(name: string, replicas: number): Promise<void> {
    await this.reports(name, { Replicas: replicas, Running: replicas });
  }

  tasks(name: string): Promise<readonly Task[]> {
    const filters = JSON.stringify({ service: [name] });
    return this.manager.api<Task[]>("/tasks", { query: { filters } });
  }

  /** Waits until that many containers run, counting those that are about to stop. */
  async runs(name: string, count: number): Promise<void> {
    await eventually(`${count} tasks of ${name} run`, 2 * WAIT_MS, async () => {
      const tasks = await this.tasks(name);
      return tasks.filter(({ Status }) => Status.State === "running").length === count;
    });
  }

  /** Lists the counts that the service's events show. */
  async steps(name: string): Promise<readonly number[]> {
    const range = ["--since=0", `--until=${Date.now() / 1_000}`, `--filter=service=${name}`];
    const format = '--format={{index .Actor.Attributes "replicas.new"}}';
    const lines = (await this.docker("events", ...range, format)).split("\n");
    return lines.filter((line) => /^\d+$/.test(line)).map(Number);
  }
}

export async function startWorld(count: number): Promise<ScaleWorld> {
  const hosts = await startHosts({ count });
  try {
    await Promise.all([loadSiteImage(hosts.nodes), hosts.init()]);
    return new ScaleWorld(hosts, new Visitor(hosts.client));
  } catch (error) {
    hosts.stop();
    throw error;
  }
}
