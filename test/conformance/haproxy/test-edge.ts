/** Runs the edge's capability with a real HAProxy. The test plays the leader and the network. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { startEdge } from "../../../agent/features/sites/capability.ts";
import { NetworkModel } from "../../../agent/network/model.ts";
import { commandLineOf } from "../../../agent/supervisor/leftovers-driver.ts";
import { parseRedirects, parseRoutes } from "../../../shared/features/sites/route-text.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { renderFamilies } from "../../../shared/node/metrics/render.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { freePort } from "../../lib/free-port.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { BOOKWORM, FORKY } from "../../lib/hosts/engines.ts";
import { selfSigned } from "../../lib/self-signed.ts";
import { eventually } from "../../lib/wait.ts";
import { visit } from "./clients.ts";
import { TestTask } from "./test-task.ts";

export const VERSIONS = [
  ["2.6", BOOKWORM],
  ["3.2", FORKY],
] as const;

const INGRESS = "ingress";

export async function certificate(hosts: readonly string[], names = hosts) {
  const { certificatePem: chainPem, keyPem } = await selfSigned(hosts[0], { names });
  const digest = createHash("sha256").update(chainPem).digest("hex");
  return { kind: "certificate", hosts, chainPem, keyPem, digest };
}

export class TestEdge {
  readonly folder = mkdtempSync(join(tmpdir(), "skep-edge-"));
  readonly model = new NetworkModel();
  readonly sites = new Map([["settings", { kind: "settings", accessLog: false, autolock: false }]]);
  readonly certificates = new Map();
  readonly reports = { sites: new Map(), certificates: new Map(), "site-evidence": new Map() };
  /** The tasks whose stop the edge holds. */
  readonly held = new Set<string>();
  readonly logged: object[] = [];
  ports;
  taskPort;
  capability;
  readonly #followers = new Map();
  readonly #tasks: TestTask[] = [];
  #clock = systemClock;
  #end = new AbortController();

  /** The edge leaves its cluster when the test ends. */
  static async start(release, clock = systemClock): Promise<TestEdge> {
    const edge = new TestEdge();
    edge.#clock = clock;
    edge.ports = { http: await freePort(), https: await freePort() };
    edge.taskPort = await freePort();
    if (release !== undefined) await edge.install(release);
    edge.update({ networks: [{ id: INGRESS, ingress: true }] });
    await edge.startSkepd();
    onTestFinished(async () => {
      await edge.stopSkepd("leave");
      for (const task of edge.#tasks) task.kill();
      rmSync(edge.folder, { recursive: true, force: true });
    });
    return edge;
  }

  /** Runs a Debian's HAProxy with that Debian's libraries. */
  async install(release): Promise<void> {
    const root = await debianRoot(release);
    const machine = readdirSync(`${root}/usr/lib`).find((name) => name.endsWith("-linux-gnu"));
    const libraries = `${root}/usr/lib/${machine}`;
    const loader = readdirSync(libraries).find((name) => name.startsWith("ld-linux"));
    const program = `${libraries}/${loader} --library-path ${libraries} ${root}/usr/sbin/haproxy`;
    this.installScript(`exec ${program} "$@"`);
  }

  installScript(script: string): void {
    writeFileSync(join(this.folder, "haproxy"), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  /** Starts a second HAProxy, in TCP mode, which ends with the test. */
  async startBalancer(sections: string): Promise<void> {
    const folder = mkdtempSync(join(this.folder, "balancer-"));
    const defaults = "defaults\n timeout connect 5s\n timeout client 30s\n timeout server 30s";
    writeFileSync(join(folder, "cfg"), `global\n maxconn 100\n${defaults}\n${sections}\n`);
    execFileSync(join(this.folder, "haproxy"), ["-D", "-f", "cfg", "-p", "pid"], { cwd: folder });
    const pid = Number(readFileSync(join(folder, "pid"), "utf8"));
    onTestFinished(() => void process.kill(pid, "SIGKILL"));
  }

  /** Waits until skepd has read HAProxy's counters again, and so knows who asked the health path. */
  async noticeWatcher(id: string, host: string): Promise<void> {
    await visit(this, host);
    await this.until(
      "the request is counted",
      () => this.reports.sites.get(`load/${id}`)?.total > 0,
    );
  }

  async startSkepd(): Promise<void> {
    this.#end = new AbortController();
    const follow = ({ name }, onOrders) => {
      this.#followers.set(name, onOrders);
      const rows = this.reports[name];
      rows.clear();
      return { report: (key, row) => (row === undefined ? rows.delete(key) : rows.set(key, row)) };
    };
    const note = (fields, message) => this.logged.push({ message, ...fields });
    const node = {
      config: { dataRoot: join(this.folder, "data"), execRoot: join(this.folder, "it's run") },
      model: this.model,
      session: { topics: { follow } },
      holdStop: (id) => {
        this.held.add(id);
        return () => this.held.delete(id);
      },
      clock: this.#clock,
      logger: { ...silentLogger, info: note, warn: note, error: note },
      signal: this.#end.signal,
    };
    const { ports } = this;
    this.capability = await startEdge(node, { ports, programFolders: [this.folder] });
    await this.capability.run();
  }

  async stopSkepd(why = "restart"): Promise<void> {
    const { capability } = this;
    this.capability = undefined;
    this.#end.abort();
    await capability?.stop(why);
  }

  /** Sends the orders, as the leader does. */
  order(): void {
    this.#followers.get("certificates")(new Map(this.certificates));
    this.#followers.get("sites")(new Map(this.sites));
  }

  /** @param routes has the form of the label, where a route without a port has the tasks' */
  site(id: string, routes: string, { redirects, ...more } = {}): void {
    this.sites.set(id, {
      kind: "site",
      id,
      name: id,
      routes: parseRoutes(routes).map((one) => ({ ...one, port: one.port ?? this.taskPort })),
      redirects: redirects === undefined ? [] : parseRedirects(redirects),
      wakes: false,
      holds: false,
      ...more,
    });
  }

  update(rows: object): void {
    const none = { networks: [], peers: [], members: [], services: [], drainedTasks: [] };
    const removed = {
      removedNetworks: [],
      removedPeers: [],
      removedMembers: [],
      removedServices: [],
    };
    const change = this.model.apply({
      complete: false,
      knownKey: "",
      ...none,
      ...removed,
      ...rows,
    });
    this.capability?.apply(change);
  }

  member(serviceId: string, { id: taskId, address }: TestTask, ready: boolean): void {
    const place = { addresses: [address], hostAddr: "", hostPorts: [] };
    const ids = { id: `${taskId}/${INGRESS}`, taskId, networkId: INGRESS, serviceId };
    this.update({ members: [{ ...ids, ...place, ready, leaving: !ready }] });
  }

  async addTask(serviceId: string, port = this.taskPort, protocol = "http"): Promise<TestTask> {
    const task = await new TestTask().listen(port, protocol);
    this.#tasks.push(task);
    this.member(serviceId, task, true);
    return task;
  }

  /** Stops the task as an agent does, when the edge has released it. */
  async removeTask(serviceId: string, task: TestTask): Promise<void> {
    this.member(serviceId, task, false);
    await this.until("the edge releases the task", () => !this.held.has(task.id));
    task.kill();
    this.update({ removedMembers: [`${task.id}/${INGRESS}`] });
  }

  /** Orders a site with one task, and waits until it is in force. */
  async serve(id: string, routes: string, more = {}): Promise<TestTask> {
    this.site(id, routes, more);
    const task = await this.addTask(id);
    this.order();
    await this.uses(id, [task]);
    return task;
  }

  uses(serviceId: string, tasks: readonly TestTask[]): Promise<unknown> {
    const ids = String(tasks.map(({ id }) => id).toSorted());
    const ready = () => this.reports.sites.get(`tasks/${serviceId}`)?.ready;
    return this.until(
      `${serviceId} has [${ids}]`,
      () => String(ready()) === ids && this.state !== undefined,
    );
  }

  until<T>(what: string, check: () => T | Promise<T>): Promise<T> {
    return eventually(what, 10_000, check).catch((error) => {
      throw new Error(`${error.message}; ${JSON.stringify([this.state, this.logged.slice(-5)])}`);
    });
  }

  get state() {
    return this.reports.sites.get("edge");
  }

  metrics(): Promise<string> {
    return renderFamilies(this.capability.metrics());
  }

  get pids(): number[] {
    const isOwn = (word: string) => word.startsWith(this.folder) && word.endsWith(".pid");
    return readdirSync("/proc")
      .map(Number)
      .filter((pid) => pid > 0 && commandLineOf(pid).some(isOwn));
  }

  /** Ends skepd and HAProxy, and loses what is not on a disk. */
  async reboot(): Promise<void> {
    await this.stopSkepd("shutdown");
    for (const pid of this.pids) process.kill(pid, "SIGKILL");
    await this.until("HAProxy has ended", () => this.pids.length === 0);
    rmSync(join(this.folder, "it's run"), { recursive: true, force: true });
    await this.startSkepd();
  }
}
