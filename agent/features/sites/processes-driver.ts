/**
 * Keeps track of this edge's HAProxy processes: the one that listens, and those that a reload has
 * replaced. These finish their open requests and WebSockets, however long that takes.
 */

import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { readInfo } from "./haproxy/answers.ts";
import type { Content, Frame } from "./haproxy/configuration.ts";
import type { Program } from "./haproxy/program-driver.ts";
import { AdminSocket } from "./haproxy/socket-driver.ts";
import { Instance } from "./instance-driver.ts";
import { InstanceMeter } from "./meter-driver.ts";
import type { Traffic } from "./traffic.ts";

export interface Followed {
  readonly instance: Instance;
  readonly meter: InstanceMeter;
}

export interface ProcessesOptions {
  readonly program: Program;
  readonly traffic: Traffic;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the connection to a process has ended. */
  readonly onLost: () => void;
}

const POLL_MS = 10;
const MOST_POLLS = 500;

export class Processes {
  readonly #options: ProcessesOptions;
  #current: Followed | undefined;
  #stopping: readonly Followed[] = [];
  #hasSearched = false;

  constructor(options: ProcessesOptions) {
    this.#options = options;
  }

  get current(): Followed | undefined {
    return this.#current?.instance.socket.isOpen ? this.#current : undefined;
  }

  get stopping(): readonly Followed[] {
    return this.#stopping.filter(({ instance }) => instance.socket.isOpen);
  }

  get all(): readonly Followed[] {
    return this.current === undefined ? this.stopping : [this.current, ...this.stopping];
  }

  /** Finds the process that listens, unless it is known. Returns true if the known one has ended. */
  async find(): Promise<boolean> {
    const { program, logger } = this.#options;
    if (this.current !== undefined) return false;
    const lost = this.#current?.instance;
    const isFirst = !this.#hasSearched;
    this.#current = undefined;
    this.#hasSearched = true;
    if (lost === undefined && !program.wasStarted) return false;
    if (isFirst) await program.removeStaging();
    // An answer also seems late if skepd itself was paused, so a silent process is asked again.
    const socket = new AdminSocket(program.adminSocket);
    try {
      this.#current = this.#follow(await Instance.follow(socket));
      await this.#current.meter.skipPast();
      return false;
    } catch (error) {
      const isReachable = socket.isOpen;
      socket.close();
      if (isReachable) throw error;
    }
    if (socket.hasHung) {
      logger.error({}, "HAProxy does not answer, so skepd replaces it");
      await program.signalAll([{ signal: "SIGKILL", withinMs: 2_000 }]);
    } else if (lost !== undefined) {
      logger.warn({ pid: lost.pid }, "HAProxy has ended, so skepd starts it again");
    } else if (isFirst) {
      // A process whose socket was removed can't be changed, and must give up the ports.
      await program.signalAll([{ signal: "SIGUSR1", withinMs: POLL_MS }]);
    }
    return lost !== undefined;
  }

  /** Starts a process, which takes over from the present one. */
  async start(program: string, frame: Frame, content: Content): Promise<void> {
    const { clock, logger } = this.#options;
    const old = this.current;
    await old?.meter.readLast();
    const launch = { program, frame, content, oldPid: old?.instance.pid };
    const pid = await this.#options.program.start(launch, clock.now());
    this.#current = undefined;
    if (old !== undefined) await this.#awaitStopping(old);
    this.#current = this.#follow(await Instance.follow(new AdminSocket(frame.adminSocket)));
    logger.info({ pid, replaces: old?.instance.pid }, "HAProxy has started");
  }

  /** Lets the listening process free its ports and finish its open requests. */
  async stopListening(): Promise<void> {
    const old = this.current;
    this.#current = undefined;
    if (old === undefined) return;
    process.kill(old.instance.pid, "SIGUSR1");
    await this.#awaitStopping(old);
  }

  /** Until the old process has closed its sockets, it may accept the new one's connections. */
  async #awaitStopping(old: Followed): Promise<void> {
    this.#stopping = [...this.stopping, old];
    const { socket, pid } = old.instance;
    for (let polls = 0; polls < MOST_POLLS; polls++) {
      const answer = await unlessEnded(socket, () => socket.ask("show info"));
      if (answer === undefined || readInfo(answer).isStopping) return;
      await sleep(this.#options.clock, POLL_MS);
    }
    throw new ClusterError("UNAVAILABLE", `HAProxy's process ${pid} does not stop listening`);
  }

  /** Reads the counters. A stopping process exits only when skepd has closed its connection too. */
  async readMeters(scaled: readonly ServiceId[]): Promise<void> {
    await this.current?.meter.read(scaled);
    await this.eachStopping(async ({ instance: { socket }, meter }) => {
      const isDone = readInfo(await socket.ask("show info")).connections === 0;
      await (isDone ? meter.readLast() : meter.read(scaled));
      if (isDone) socket.close();
    });
  }

  async eachStopping(work: (followed: Followed) => Promise<void>): Promise<void> {
    for (const one of this.stopping) await unlessEnded(one.instance.socket, () => work(one));
  }

  /** The processes keep running. */
  release(): void {
    for (const { instance } of this.all) instance.socket.close();
    this.#current = undefined;
    this.#stopping = [];
  }

  #follow(instance: Instance): Followed {
    void instance.socket.closed.then(this.#options.onLost);
    return { instance, meter: new InstanceMeter(instance, this.#options.traffic) };
  }
}

/** Returns undefined if the work has failed because the process has ended. */
async function unlessEnded<T>(socket: AdminSocket, work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (socket.isOpen) throw error;
    return undefined;
  }
}
