/**
 * Runs the system's keepalived as a child, and follows which addresses it holds. It ends with
 * skepd, because nobody would tell it any more whether the edge serves.
 */
import { rmSync } from "node:fs";
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { writeFileAtomic } from "../../../../shared/node/atomic-file.ts";
import { findCommand } from "../../../../shared/node/programs/find.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { cmd, identifier } from "../../../network/kernel/commands/command-text.ts";
import type { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { endProcesses } from "../../../supervisor/leftovers-driver.ts";
import { type Child, type ChildEvents, Supervisor } from "../../../supervisor/supervisor-loop.ts";
import { configurationOf, instanceOf, pauseOf, priorityText, type Vrrp } from "./configuration.ts";
import type { Placed } from "./plan-holding.ts";

export interface KeepalivedOptions {
  /** A folder below skepd's exec root. */
  readonly folder: string;
  /** These run in the network namespace that HAProxy listens in. */
  readonly commands: NetCommands;
  readonly onChange: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Running extends Child {
  reload(): void;
}

const STOP_TIMEOUT_MS = 3_000;
/** Another edge takes over after three advertisements with a lower priority than its own. */
const HANDOVER_TIMEOUT_MS = 3_000;
const HANDOVER_POLL_MS = 50;
const LOWEST_PRIORITY = 1;
const STATE_LINE = /\((at_\w+)\):? Entering (MASTER|BACKUP|FAULT) STATE/;
/** keepalived prints these lines around every start and stop. */
const ROUTINE_LINE =
  /^(?:Start|Stop|Running on|Command line|Configuration file|Reload|\(at_\w+\) Ch)/;
const KEPT_LINES = 2;

export class Keepalived {
  readonly #options: KeepalivedOptions;
  readonly #file: string;
  readonly #supervisor: Supervisor<Running, string>;
  /** What the folder's files say, by their names. */
  readonly #written = new Map<string, string>();
  /** The state of each instance of the running process, by its name. */
  readonly #states = new Map<string, string>();
  #addresses: readonly Placed[] = [];
  #hasPeers = false;
  #isReloadDue = false;
  #clearing: Promise<void> = Promise.resolve();
  #failure = "";

  constructor(options: KeepalivedOptions) {
    this.#options = options;
    this.#file = join(options.folder, "keepalived.conf");
    this.#supervisor = new Supervisor({
      clock: options.clock,
      restartDelayMs: (crashes) => Math.min(250 * 2 ** crashes, 10_000),
      onExit: (words, delayMs) => this.#exited(words, delayMs !== undefined),
    });
  }

  /** Says why this node can't run keepalived, if it can't. */
  static lack(): string | undefined {
    if (process.getuid?.() !== 0) return "skepd can start keepalived only if it runs as root";
    if (findCommand("keepalived") !== undefined) return undefined;
    return "keepalived is not installed: install the package keepalived";
  }

  /** Empty unless keepalived has exited unexpectedly, and has not started well since. */
  get failure(): string {
    return this.#failure;
  }

  /** MASTER, BACKUP or FAULT. Undefined until keepalived has started the address's instance. */
  stateOf(address: Pick<Placed, "address">): string | undefined {
    return this.#states.get(instanceOf(address));
  }

  /** Starts or reloads keepalived as needed. A reload moves no address that stays. */
  async ensure(vrrp: Vrrp, priorityOf: (address: Placed) => number | undefined): Promise<void> {
    const { folder } = this.#options;
    if (vrrp.addresses.length === 0) return this.stop();
    const isAbsent = this.#supervisor.phase === "absent";
    if (isAbsent) await this.#prepare();
    for (const one of vrrp.addresses) {
      await this.#write(join(folder, instanceOf(one)), priorityText(priorityOf(one)));
    }
    if (await this.#write(this.#file, configurationOf(vrrp, folder))) this.#isReloadDue = true;
    this.#addresses = vrrp.addresses;
    this.#hasPeers = vrrp.peers.length > 0;
    const names = new Set<string>(vrrp.addresses.map(instanceOf));
    for (const name of this.#states.keys()) if (!names.has(name)) this.#states.delete(name);
    if (isAbsent) this.#supervisor.keep((events) => this.#launch(events), messageOf);
    // The signal would end a process that is still starting.
    if (this.#isReloadDue && this.#supervisor.phase === "up") {
      this.#isReloadDue = false;
      this.#supervisor.child?.reload();
    }
  }

  /**
   * Lets another edge take the addresses while this one still answers at them. That takes more than
   * a second, in which open requests end. New connections wait, because the move would break them.
   */
  async handOver(): Promise<void> {
    const { folder, clock, commands, logger } = this.#options;
    const held = (): Placed[] => this.#addresses.filter((one) => this.stateOf(one) === "MASTER");
    if (!this.#hasPeers || held().length === 0) return;
    const pause = (addresses: readonly Placed[]): Promise<void> =>
      commands
        .nft(pauseOf(addresses, HANDOVER_TIMEOUT_MS), AbortSignal.timeout(STOP_TIMEOUT_MS))
        .catch((error) => logger.warn({ err: messageOf(error) }, "cannot pause new connections"));
    await pause(held().filter(({ byScript }) => byScript !== true));
    for (const one of this.#addresses) {
      const priority = this.stateOf(one) === "MASTER" ? LOWEST_PRIORITY : undefined;
      await this.#write(join(folder, instanceOf(one)), priorityText(priority));
    }
    const signal = AbortSignal.timeout(HANDOVER_TIMEOUT_MS);
    while (held().length > 0 && !signal.aborted) await sleep(clock, HANDOVER_POLL_MS, signal);
    await pause([]);
  }

  /** keepalived tells the other edges, and the next one takes its addresses at once. */
  async stop(): Promise<void> {
    if (this.#supervisor.phase === "absent") return;
    await this.#supervisor.stop(STOP_TIMEOUT_MS);
    await this.#clearing;
    this.#failure = "";
    await rm(this.#options.folder, { recursive: true, force: true });
  }

  /** Ends keepalived, and leaves its addresses on their devices. */
  abandon(): void {
    this.#supervisor.release()?.kill();
  }

  async #prepare(): Promise<void> {
    await endProcesses(
      (words) => words.includes(`--use-file=${this.#file}`),
      [
        { signal: "SIGTERM", withinMs: STOP_TIMEOUT_MS },
        { signal: "SIGKILL", withinMs: STOP_TIMEOUT_MS },
      ],
    );
    this.#written.clear();
    await mkdir(this.#options.folder, { recursive: true, mode: 0o700 });
  }

  /** Returns true if the file has changed. */
  async #write(file: string, text: string): Promise<boolean> {
    if (this.#written.get(file) === text) return false;
    await writeFileAtomic(file, text, 0o600);
    this.#written.set(file, text);
    return true;
  }

  #launch(events: ChildEvents<string>): Running {
    const { folder, commands } = this.#options;
    const pidFiles = [join(folder, "keepalived.pid"), join(folder, "vrrp.pid")] as const;
    // keepalived refuses to start while any process has the id in such a file.
    for (const file of pidFiles) rmSync(file, { force: true });
    const words = [
      ...[
        "setpriv",
        "--pdeathsig=TERM",
        ...commands.enter,
        findCommand("keepalived") ?? "keepalived",
      ],
      ...["--vrrp", "--dont-fork", "--dont-respawn", "--log-console", "--no-syslog"],
      ...[`--use-file=${this.#file}`, `--pid=${pidFiles[0]}`, `--vrrp_pid=${pidFiles[1]}`],
    ];
    // keepalived must not get systemd's socket, on which it would report as skepd.
    const env = { PATH: process.env["PATH"] };
    const stdio = ["ignore", "ignore", "pipe"] as const;
    // Its two processes get a group of their own, so that one signal kills both.
    const child = startProgram(words, { env, stdio, detached: true, isOwned: true });
    this.#isReloadDue = false;
    let said: readonly string[] = [];
    createInterface({ input: child.stderr }).on("line", (dated) => {
      const line = dated.replace(/^.*?\d{4}: /, "");
      if (this.#noteState(line)) events.ready();
      else if (!ROUTINE_LINE.test(line)) said = [...said, line].slice(-KEPT_LINES);
      this.#options.logger.debug({ line }, "keepalived");
    });
    child.once("error", (error) => events.exited(messageOf(error)));
    child.once("close", (code, signal) =>
      events.exited(said.join("; ") || `it ended with ${signal ?? `code ${code}`}`),
    );
    return {
      reload: () => void child.kill("SIGHUP"),
      askToStop: () => void child.kill("SIGTERM"),
      kill: () => {
        const isRunning = child.exitCode === null && child.signalCode === null;
        if (child.pid !== undefined && isRunning) process.kill(-child.pid, "SIGKILL");
      },
    };
  }

  /** Returns false if the line tells no instance's state. */
  #noteState(line: string): boolean {
    const [, name, state] = STATE_LINE.exec(line) ?? [];
    const address = this.#addresses.find((one) => instanceOf(one) === name)?.address;
    if (name === undefined || state === undefined) return false;
    if ((state === "MASTER") !== (this.#states.get(name) === "MASTER")) {
      const verb = state === "MASTER" ? "has taken" : "has given up";
      this.#options.logger.info({ address }, `this edge ${verb} a floating address`);
    }
    this.#states.set(name, state);
    this.#failure = "";
    this.#options.onChange();
    return true;
  }

  /** A keepalived that was killed has left its addresses, which another edge now takes too. */
  #exited(words: string, isCrash: boolean): void {
    const { commands, logger, onChange } = this.#options;
    this.#states.clear();
    if (isCrash) {
      this.#failure = `keepalived has stopped: ${words}`;
      logger.warn({ err: words }, "keepalived has stopped, and starts again");
    }
    const lines = this.#addresses
      .filter(({ byScript }) => byScript !== true)
      .map(({ address, device }) => cmd`addr flush dev ${identifier(device)} to ${address}`);
    this.#clearing = commands
      .ip(lines, AbortSignal.timeout(STOP_TIMEOUT_MS))
      .catch((error) => logger.warn({ err: messageOf(error) }, "cannot remove a floating address"));
    onChange();
  }
}
