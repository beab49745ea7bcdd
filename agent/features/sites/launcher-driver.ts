/** Starts HAProxy when it is due, tries again after a failure, and says why none runs. */
import { clearFailures, noteAttempt } from "../../../shared/node/loop-health.ts";
import { backoffMs } from "../../../shared/util/backoff.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { NetworkModel } from "../../network/model.ts";
import type { Content, Frame } from "./haproxy/configuration.ts";
import type { Program } from "./haproxy/program-driver.ts";
import {
  contentOf,
  type Machine,
  planLaunch,
  portTrouble,
  publisherOf,
  type Trouble,
} from "./plan-launch.ts";
import type { PoolView } from "./plan-servers.ts";
import type { Processes } from "./processes-driver.ts";
import type { Pool, Wanted } from "./wanted.ts";

export interface LauncherOptions {
  readonly program: Program;
  readonly processes: Processes;
  readonly model: NetworkModel;
  readonly clock: Clock;
  readonly logger: Logger;
}

const RETRY = { firstMs: 100, mostMs: 10_000 };
/** The end of a process that has run this long counts as the first failure. */
const WELL_AFTER_MS = 60_000;
const LOOKING = { name: "looking at HAProxy's files" };
const LOOK_MS = 2_000;

export class Launcher {
  /** HAProxy's reason for each certificate file that it has refused. */
  readonly refusals: Map<string, string> = new Map();
  readonly #options: LauncherOptions;
  #found: Machine | Trouble | undefined;
  #machine: Machine | undefined;
  #looking: Promise<void> | undefined;
  #failure = "";
  #failures = 0;
  #startedAt: Instant = 0;
  #failedAt: Instant = 0;

  constructor(options: LauncherOptions) {
    this.#options = options;
  }

  /** The last machine that could run HAProxy. */
  get machine(): Machine | undefined {
    return this.#machine;
  }

  get trouble(): Trouble | undefined {
    if (this.#found === undefined || "problem" in this.#found) return this.#found;
    if (this.#failure !== "") return { state: "failed", problem: this.#failure };
    return portTrouble(this.#found);
  }

  /** Undefined unless the next start must wait. */
  get retryAt(): Instant | undefined {
    const now = this.#options.clock.now();
    const at = this.#failedAt + backoffMs(RETRY, this.#failures);
    return this.#failures > 0 && now >= this.#failedAt && now < at ? at : undefined;
  }

  noteCrash(): void {
    const now = this.#options.clock.now();
    this.#failures = now - this.#startedAt > WELL_AFTER_MS ? 0 : this.#failures + 1;
    this.#failedAt = now;
  }

  /**
   * Looks at the program and the ports. A disk that hangs must not keep a running HAProxy from
   * following the tasks, so a late look then goes on in the background.
   */
  async look(): Promise<void> {
    const { processes, clock } = this.#options;
    const isLate = this.#looking !== undefined;
    if (!isLate) noteAttempt(LOOKING);
    this.#looking ??= this.#look().finally(() => {
      clearFailures(LOOKING);
      this.#looking = undefined;
    });
    const looking = this.#looking;
    if (processes.current === undefined || this.#machine === undefined) return looking;
    if (isLate) return;
    await new Promise<void>((resolve) => {
      const timer = clock.after(LOOK_MS, resolve);
      void looking.then(resolve).then(() => timer.cancel());
    });
  }

  async #look(): Promise<void> {
    const { program, processes, model } = this.#options;
    const ownPorts = processes.current?.instance.summary.openPorts ?? [];
    try {
      this.#found = await program.look(ownPorts, (port) => publisherOf(model.services(), port));
      if (!("problem" in this.#found)) this.#machine = this.#found;
      await processes.current?.instance.lookAtLibraries();
    } catch (error) {
      this.#found = { state: "failed", problem: `cannot run HAProxy: ${messageOf(error)}` };
    }
  }

  /** A failure leaves the running process as it is, and shows in `trouble`. */
  async startIfDue(wanted: Wanted, viewOf: (pool: Pool) => PoolView): Promise<void> {
    const { processes, clock } = this.#options;
    const machine = this.#found;
    if (machine === undefined || "problem" in machine || this.retryAt !== undefined) return;
    // A start would wait for the same disk.
    if (this.#looking !== undefined) return;
    const frame = planLaunch(machine, wanted, processes.current?.instance, this.refusals);
    try {
      if (frame !== undefined) {
        await this.#start(machine, frame, () => contentOf(frame, wanted, viewOf, this.refusals));
      }
      this.#failure = "";
    } catch (error) {
      this.#failure = messageOf(error);
      this.#failures += 1;
      this.#failedAt = clock.now();
    }
  }

  /** One certificate that HAProxy does not take must not keep all sites down. */
  async #start({ program }: Machine, frame: Frame, contentNow: () => Content): Promise<void> {
    for (;;) {
      const content = contentNow();
      try {
        await this.#options.processes.start(program, frame, content);
        this.#startedAt = this.#options.clock.now();
        return;
      } catch (error) {
        const reason = messageOf(error);
        const named = content.certificates.find(({ name }) => reason.includes(name));
        if (named === undefined) throw error;
        this.refuse(named.name, reason);
      }
    }
  }

  refuse(name: string, reason: string): void {
    this.refusals.set(name, `HAProxy refuses it: ${reason.replaceAll(name, "its file")}`);
    this.#options.logger.warn({ name, reason }, "HAProxy refuses a certificate");
  }
}
