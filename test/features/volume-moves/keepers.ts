/** Two services that share the volume `data`, and the ways in which trials.ts moves and watches them. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { type CommandResult, SKEP } from "../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";

const SOON_MS = 15_000;
const SERVICES = ["one", "two"];
/** The task counts in a file. A file `hold-stop` delays its end, and `hold-start` its health. */
const count = (name: string): string => `cd /d
  trap 'while [ -e hold-stop ]; do sleep 0.2; done; exit' TERM
  while :; do echo >>${name}; sleep 0.5 & wait $!; done`;

type Hold = "stop" | "start";

interface Command {
  readonly ended: Promise<CommandResult>;
  interrupt(): void;
}

export class Keepers {
  readonly manager: Host;
  readonly worker: Host;
  home: Host;
  readonly #hosts: Hosts;
  readonly isProcess: boolean;
  readonly #note: (what: string) => void;

  constructor(hosts: Hosts, isProcess: boolean, note: (what: string) => void) {
    this.manager = hosts.first;
    this.worker = hosts.node(1);
    this.home = hosts.first;
    this.#hosts = hosts;
    this.isProcess = isProcess;
    this.#note = note;
  }

  get other(): Host {
    return this.home === this.manager ? this.worker : this.manager;
  }

  async deploy(): Promise<void> {
    if (!this.isProcess) this.#hosts.image();
    await this.#hosts.init();
    // One of the two volumes lacks Skep's mark, like that of a database that ran under Swarm.
    await this.createForeign(this.manager);
    await this.setAvailability(this.worker, "pause");
    for (const name of SERVICES) {
      const health = ["--health-cmd=test ! -e /d/hold-start", "--health-interval=2s"];
      const flags = name === "one" ? ["--mount=src=more,dst=/m"] : health;
      await this.#create(name, count(name), [
        ...["--mount=src=data,dst=/d", "--stop-grace-period=5m", ...flags],
        ...(name === "two" ? ["--health-retries=1000", "--health-timeout=30s"] : []),
      ]);
    }
    await this.setAvailability(this.worker, "active");
  }

  setAvailability({ name }: Host, value: string): Promise<string> {
    return this.manager.skepOk("node", "update", `--availability=${value}`, name);
  }

  /** Puts more tasks on the home, so that a rebalance has a reason. */
  crowd(): Promise<string> {
    const flags = ["--replicas=2", `--constraint=node.hostname==${this.home.name}`];
    return this.#create("crowd", "trap exit TERM; sleep 9999 & wait", flags);
  }

  #create(name: string, script: string, flags: readonly string[]): Promise<string> {
    return this.manager.skepOk(
      ...["service", "create", `--name=${name}`, "--update-monitor=100ms", ...flags],
      ...[this.isProcess ? "host" : BUSYBOX_IMAGE, "sh", "-c", script],
    );
  }

  async report(): Promise<VolumeReport> {
    const all = await this.manager.api<VolumeReport[]>("/skep/v1/volumes");
    return all.find(({ Name }) => Name === "data") ?? assert.fail("volume data has no home");
  }

  volumesFolder(host: Host): string {
    if (this.isProcess) return join(host.plan.dataRoot, "process-volumes");
    return join(host.folder, "engine/data/volumes");
  }

  folder(host: Host = this.home): string {
    return join(this.volumesFolder(host), this.isProcess ? "data" : "data/_data");
  }

  async createForeign(host: Host): Promise<string> {
    if (this.isProcess) mkdirSync(this.folder(host), { recursive: true });
    else await host.engine("volume", "create", "data");
    return this.folder(host);
  }

  async removeForeign(host: Host): Promise<void> {
    if (this.isProcess) rmSync(this.folder(host), { recursive: true });
    else await host.engine("volume", "rm", "data");
  }

  /** Waits until the host has no volume with such a name. */
  async lacks(host: Host, names: RegExp): Promise<void> {
    await eventually(`${host.name} has no volume like ${names}`, SOON_MS, async () => {
      const folder = this.volumesFolder(host);
      const listed = existsSync(folder) ? await host.runOk("ls", folder) : "";
      assert.deepEqual(
        listed.split("\n").filter((name) => names.test(name)),
        [],
      );
      return true;
    });
  }

  move(...flags: readonly string[]): Command {
    const words = ["-H", this.manager.host, "volume", "move", ...flags, "data", this.other.name];
    const child = spawn(process.execPath, [SKEP, ...words]);
    const outputs = Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    const ended = outputs.then(([stdout, stderr, [code]]) => {
      this.#note(`  ${(stderr + stdout).trim().replaceAll("\n", " | ")}`);
      return { code, stdout, stderr };
    });
    return { ended, interrupt: () => child.kill("SIGINT") };
  }

  /** Begins a move, and returns when the tasks hold it up in their stop or in their start. */
  async moveUntil(hold: Hold): Promise<Command> {
    writeFileSync(join(this.folder(), `hold-${hold}`), "");
    const command = this.move();
    const step = hold === "stop" ? "stopping" : "starting";
    await eventually(`the move is ${step}`, SOON_MS, async () => (await this.#step()) === step);
    return command;
  }

  release(hold: Hold, host: Host = this.home): void {
    rmSync(join(this.folder(host), `hold-${hold}`));
  }

  async #step(): Promise<string | undefined> {
    return (await this.manager.api<MoveReport[]>("/skep/v1/volume-moves")).at(-1)?.Step;
  }

  #counts(): readonly number[] {
    return SERVICES.map((name) => readFileSync(join(this.folder(), name)).length);
  }

  async #tasks(): Promise<readonly string[]> {
    type Task = { ID: string; DesiredState: string; Status: { State: string } };
    const tasks = await this.manager.api<Task[]>("/tasks");
    const wanted = tasks.filter(({ DesiredState }) => DesiredState !== "shutdown");
    return wanted.map(({ ID, Status }) => `${Status.State} ${ID}`).sort();
  }

  /** Waits until all tasks run, and both services have counted on at the home. */
  async tasksWrite(): Promise<void> {
    await eventually("all tasks run", SOON_MS, async () =>
      (await this.#tasks()).every((task) => task.startsWith("running")),
    );
    const before = this.#counts();
    await eventually("both services write", SOON_MS, () =>
      this.#counts().every((now, at) => now > (before[at] ?? now)),
    );
  }

  async keepsTasks<Result>(work: () => Promise<Result>): Promise<Result> {
    const before = await this.#tasks();
    const result = await work();
    assert.deepEqual(await this.#tasks(), before);
    return result;
  }

  /** Checks that the work leaves the home as it is, and nothing on the other host. */
  async returns(work: () => Promise<void>): Promise<void> {
    await work();
    await eventually("the move is undone", SOON_MS, async () => (await this.#step()) === "failed");
    await this.#settle();
  }

  /** Checks that the work takes the volumes, with their counts, to the other host. */
  async arrives<Result>(work: () => Promise<Result>): Promise<Result> {
    const [{ other }, before] = [this, this.#counts()];
    const result = await work();
    await eventually(`${other.name} is the home`, SOON_MS, async () => {
      const report = await this.report();
      assert.equal(report.Node, other.name, JSON.stringify(report));
      return true;
    });
    this.home = other;
    assert.ok(this.#counts().every((now, at) => now >= (before[at] ?? now)));
    await this.#settle();
    return result;
  }

  async #settle(): Promise<void> {
    assert.equal((await this.report()).Node, this.home.name);
    await this.tasksWrite();
    await this.lacks(this.other, /^(data|more|skep-incoming\..*)$/);
  }
}
