/** A typical user's machine: stable Debian with systemd and cgroup v2. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type CommandResult, runCommand } from "../cluster.ts";
import { eventually } from "../wait.ts";
import { debianRoot } from "./debian.ts";
import { Disk } from "./disk.ts";
import { type DebianRelease, TRIXIE } from "./engines.ts";
import { Lan, outputOf, Station } from "./lan.ts";
import { powerOff, Sandbox } from "./sandbox.ts";
import { System } from "./system.ts";

const BOOT_MS = 120_000;
const ENVIRONMENT = [
  "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
  "HOME=/root",
  "LANG=C.UTF-8",
  "DEBIAN_FRONTEND=noninteractive",
  "DOCKER_HOST=unix:///run/skep/skep.sock",
];

export interface StockPlan {
  readonly name: string;
  /** From 1: the last byte of its addresses. */
  readonly number: number;
  /** Its root file system, from debian.ts. */
  readonly base: string;
  /** `name` by default. */
  readonly hostname?: string | undefined;
  readonly hasPrivateCable?: boolean | undefined;
  readonly hasRealDisk?: boolean | undefined;
}

export class StockMachine {
  readonly name: string;
  /** Has the same path inside and outside, and on the sandbox's other machines. */
  readonly folder: string;
  readonly station: Station;
  /** Holds all files that the machine has written. Undefined without `hasRealDisk`. */
  readonly realDisk: Disk | undefined;
  readonly #plan: StockPlan;
  readonly #disk: string;
  readonly #sandbox: Sandbox;
  readonly #lan: Lan;
  #system: System | undefined;
  #nextBoot: Promise<void> = Promise.resolve();

  constructor(sandbox: Sandbox, lan: Lan, plan: StockPlan) {
    this.name = plan.name;
    this.folder = sandbox.folder;
    this.station = new Station(sandbox, plan.name, plan.number);
    this.#plan = plan;
    this.#disk = join(sandbox.folder, plan.name, "disk");
    if (plan.hasRealDisk) this.realDisk = new Disk(join(sandbox.folder, plan.name, "system-disk"));
    this.#sandbox = sandbox;
    this.#lan = lan;
  }

  /** One machine with Docker, in a sandbox of its own. */
  static async boot(release: DebianRelease = TRIXIE): Promise<StockMachine> {
    const plan = { name: "stock", number: 1, base: await debianRoot(release) };
    const sandbox = new Sandbox();
    try {
      const machine = new StockMachine(sandbox, new Lan(sandbox), plan);
      await machine.powerOn();
      return machine;
    } catch (error) {
      sandbox.remove();
      throw error;
    }
  }

  get #running(): System {
    if (this.#system === undefined) throw new Error(`${this.name} is off`);
    return this.#system;
  }

  async powerOn(): Promise<void> {
    const { name, hostname = name, base, hasPrivateCable } = this.#plan;
    await this.realDisk?.prepare();
    this.#lan.attach(this.station, hasPrivateCable);
    this.#system = await System.boot({
      name: hostname,
      base,
      disk: this.#disk,
      shared: [this.folder],
      network: this.station.enter,
      resolver: this.#lan.resolver,
      systemd: true,
    });
    this.realDisk?.mountedIn(this.#system);
    this.#nextBoot = this.#system.reboots.then(() => {
      this.realDisk?.mountedIn(undefined);
      return this.reboot();
    });
    const state = await eventually("systemd has started everything", BOOT_MS, async () => {
      const { stdout } = await this.run("systemctl", "is-system-running", "--wait");
      return ["running", "degraded"].find((word) => word === stdout.trim());
    });
    if (state === "running") return;
    throw new Error(`units failed: ${await this.runOk("systemctl", "--failed", "--no-pager")}`);
  }

  /** A power cut. A real disk loses what was not synced. */
  powerOff(): void {
    this.#lan.detach(this.station);
    this.realDisk?.powerOff();
    powerOff(this.#disk, [this.station.namespace]);
    this.#system = undefined;
  }

  /** After a power cut. */
  async reboot(): Promise<void> {
    this.powerOff();
    await this.powerOn();
  }

  /** Runs `systemctl reboot`, and resolves when the machine is up again. */
  async rebootCleanly(): Promise<void> {
    const booted = this.#nextBoot;
    // The shutdown may end the command before it returns.
    await this.run("systemctl", "reboot");
    await booted;
  }

  /** The command prefix that runs a command as root, with skepd as its Docker host. */
  get enter(): readonly string[] {
    return [...this.#running.enter, "env", "-i", ...ENVIRONMENT];
  }

  run(command: string, ...args: readonly string[]): Promise<CommandResult> {
    const [nsenter = "", ...words] = [...this.enter, command, ...args];
    return runCommand(nsenter, words);
  }

  async runOk(command: string, ...args: readonly string[]): Promise<string> {
    return outputOf(this.name, [command, ...args], await this.run(command, ...args));
  }

  /** The path here of a file of the running machine. */
  file(path: string): string {
    return this.#running.file(path);
  }

  /** Also works while the machine is off. */
  write(path: string, text: string, mode = 0o644): void {
    const here = this.#system === undefined ? join(this.#disk, "upper", path) : this.file(path);
    mkdirSync(dirname(here), { recursive: true });
    writeFileSync(here, text, { mode });
  }

  /** Removes the whole sandbox. */
  remove(): void {
    this.#sandbox.remove();
  }
}
