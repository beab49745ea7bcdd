/** Three machines that `skep setup` has made a cluster, with two sites, and an operator's laptop. */

import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { type CommandResult, runCommand } from "../../lib/cluster.ts";
import { WELL_BUT_FOR_BACKUPS } from "../../lib/headline.ts";
import type { Machine, Machines } from "../../lib/hosts/machines.ts";
import { eventually } from "../../lib/wait.ts";
import type { Run } from "../../programs/program.ts";
import { buildImageOn, copyProject } from "../postgres-ha/stack.ts";
import { startServers } from "../setup/operator.ts";
import { loadMonitoringImages, PROJECT } from "./images.ts";
import { type Alarm, SENDERS, type Sender, Webhook } from "./webhook.ts";

export const WAIT_MS = 120_000;
const LONG_MS = 1_800_000;
/** An alarm must arrive this soon after its cause. */
const ALARM_MS = 120_000;
const NO_REGISTRY = ["--resolve-image", "never"];

/** The page answers 503 while the task has the file /tmp/fails. */
const SERVE = `mkdir -p /tmp/cgi-bin && cd /tmp/cgi-bin
printf '#!/bin/sh\\n[ -e /tmp/fails ] && echo Status: 503 Broken; echo Content-Type: text/plain; echo; echo hello' >page
chmod +x page && exec httpd -f -p 8080 -h /tmp`;

export class World {
  readonly run: Run;
  readonly servers: Machines;
  readonly webhook: Webhook;
  /** The machines of the first setup. A fourth may wait for `skep node add`. */
  readonly managers: readonly Machine[];
  readonly off = new Set<Machine>();

  private constructor(run: Run, servers: Machines) {
    this.run = run;
    this.servers = servers;
    this.webhook = new Webhook(run, servers);
    this.managers = servers.machines.slice(0, 3);
  }

  static async start(run: Run, hasSpare: boolean): Promise<World> {
    const names = ["a", "b", "c", ...(hasSpare ? ["d"] : [])];
    const machines = names.map((name) => ({ name, system: "prepared" }));
    const servers = await startServers({ machines, privateNetwork: true });
    run.atEnd(servers.stop);
    const world = new World(run, servers);
    await Promise.all([
      world.skep("setup", "--yes", ...world.managers.map(({ login }) => login)),
      loadMonitoringImages(world.managers),
    ]);
    return world;
  }

  /** A manager that runs. */
  get manager(): Machine {
    return this.managers.find((one) => !this.off.has(one));
  }

  skep(...args: readonly string[]): Promise<string> {
    return this.servers.laptop.runOk("skep", ...args);
  }

  /** Three reboots may outlast the laptop's limit for a command. */
  async rebootAll(): Promise<void> {
    const reboot = ["skep", "node", "reboot", "--all", "--yes"];
    const [command, ...args] = [...this.servers.laptop.enter, ...reboot];
    const result = await runCommand(command, args, { timeoutMs: LONG_MS });
    this.run.note(result.stdout + result.stderr);
    if (result.code !== 0) await this.servers.laptop.run("skep", "node", "reboot", "--cancel");
    succeeded(result);
  }

  /** Notes a failure as a fault of the run, which goes on. */
  async attempt(name: string, act: () => Promise<unknown>): Promise<boolean> {
    try {
      await act();
      this.run.note(`ok ${name}`);
      return true;
    } catch (error) {
      this.run.fault(name);
      this.run.note(`FAILED ${name}: ${inspect(error)}\n${await this.#describe().catch(String)}`);
      return false;
    }
  }

  #up(folder: string, variables: readonly string[], ...flags: string[]): Promise<CommandResult> {
    const up = ["skep", "up", ...NO_REGISTRY, ...flags];
    return this.servers.laptop.run("env", "-C", folder, ...variables, ...up);
  }

  deployMonitoring(): Promise<CommandResult> {
    return this.#up(PROJECT, [`ALERT_RECEIVER=${this.webhook.urlFor("alertmanager")}`]);
  }

  /** shop.test has two replicas, and notes.test has one with a volume. */
  deployShop(version: number, script = SERVE): Promise<CommandResult> {
    const server = { image: "busybox", init: true, restart: "always" };
    const web = {
      ...server,
      command: ["sh", "-c", script],
      environment: { VERSION: version },
      deploy: { replicas: 2, labels: { "skep.http": "shop.test:8080" } },
    };
    const notes = {
      ...server,
      command: ["sh", "-c", SERVE],
      volumes: ["notes:/data"],
      deploy: { labels: { "skep.http": "notes.test:8080" } },
    };
    const folder = join(this.servers.folder, "shop");
    mkdirSync(folder, { recursive: true });
    const file = { services: { web, notes }, volumes: { notes: {} } };
    writeFileSync(join(folder, "compose.yaml"), JSON.stringify(file));
    return this.#up(folder, []);
  }

  async deployDatabase(): Promise<CommandResult> {
    const project = copyProject(this.servers.folder, "pg");
    await buildImageOn(this.managers, project);
    return this.#up(project, [], "--no-build");
  }

  /** Returns the machine of the service's running task whose state has this text. */
  async machineOf(service: string, state = "Running"): Promise<Machine> {
    const ps = ["service", "ps", service, "--filter", "desired-state=running"];
    const rows = await this.manager.runOk("skep", ...ps, "--format", "{{.Node}} {{.CurrentState}}");
    const row = rows.split("\n").find((line) => line.includes(state));
    return this.managers.find(({ name }) => row?.startsWith(`${name} `)) ?? assert.fail(rows);
  }

  /** Asks a machine's Prometheus. */
  async query(expression: string, machine = this.manager) {
    const url = `http://127.0.0.1:9090/api/v1/query?query=${encodeURIComponent(expression)}`;
    return JSON.parse(await machine.runOk("curl", "-sSf", url)).data.result;
  }

  /** Waits until each manager's Prometheus scrapes all nodes, and knows all Alertmanagers. */
  async watches(nodes = 3): Promise<void> {
    for (const one of this.managers) {
      await eventually(`the Prometheus on ${one.name} watches`, ALARM_MS, async () => {
        const count = async (expression: string) => (await this.query(expression, one)).length;
        assert.equal(await count('up{job="skep"} == 1'), nodes, "scraped nodes");
        assert.equal(await count("alertmanager_cluster_members >= 3"), 3, "joined Alertmanagers");
        return true;
      });
    }
  }

  /** Waits for an alarm with this text that was sent after the time, and notes how long it took. */
  async hears(sender: Sender, text: RegExp, sinceMs: number, limitMs = ALARM_MS): Promise<Alarm> {
    // `eventually` waits four times as long, so a late alarm is still measured.
    const alarm = await eventually(`${sender} says ${text}`, limitMs / 2, () =>
      this.webhook.alarms.find(
        (one) =>
          one.sender === sender && one.atMs > sinceMs && !one.isResolved && text.test(one.text),
      ),
    );
    const took = `${sender} said ${text} after ${Math.round((alarm.atMs - sinceMs) / 1_000)} s`;
    if (alarm.atMs - sinceMs > limitMs) this.run.fault(took);
    else this.run.note(took);
    return alarm;
  }

  async bothHear(text: RegExp, sinceMs: number): Promise<void> {
    const heard = SENDERS.map((sender) => this.hears(sender, text, sinceMs));
    await Promise.allSettled(heard);
    await Promise.all(heard);
  }

  cutPower(machine: Machine): number {
    this.run.note(`cutting the power of ${machine.name}`);
    this.off.add(machine);
    machine.powerOff();
    return Date.now();
  }

  /** Starts the machines that are off, and waits until all is well and every alarm is resolved. */
  async recover(): Promise<void> {
    for (const machine of this.off) {
      this.run.note(`starting ${machine.name}`);
      this.off.delete(machine);
      await machine.powerOn();
    }
    await eventually("all is well, and every alarm is resolved", WAIT_MS, async () => {
      assert.deepEqual(this.webhook.open, []);
      assert.match(await this.manager.runOk("skep", "status"), WELL_BUT_FOR_BACKUPS);
      return true;
    });
  }

  async #describe(): Promise<string> {
    const script = `skep status; docker service ps $(docker service ls -q)
      skep logs --tail 15 monitoring
      curl -s 'http://127.0.0.1:9090/api/v1/query?query=up'; echo
      curl -s http://127.0.0.1:9090/api/v1/alerts; echo
      curl -s http://127.0.0.1:9090/api/v1/alertmanagers`;
    const { stdout, stderr } = await this.manager.run("sh", "-c", script);
    return stdout + stderr;
  }
}

export function succeeded({ code, stdout, stderr }: CommandResult): void {
  assert.equal(code, 0, stdout + stderr);
}
