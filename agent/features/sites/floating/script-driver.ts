/** Calls the operator's script, which has a cloud route one address to this edge. */
import { statSync } from "node:fs";
import { runProgram } from "../../../../shared/node/programs/run.ts";
import type { Clock, Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { IpAddress } from "../../../../shared/util/ip.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import type { Floating } from "./order.ts";

export interface ScriptOptions {
  readonly scriptFile: string;
  readonly session: Pick<CapabilityNode["session"], "askLeader">;
  readonly onChange: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

const CALL_TIMEOUT_MS = 30_000;
const RETRY_MS = 5_000;
/** After two edges have held the address, the cloud may route it to the one that gave it up. */
const REPEAT_MS = 60_000;
/** For this long after a failure, every other edge is preferred. */
const SHUN_MS = 60_000;
/** Only a holder calls `take`, so another edge can't learn that its script works again. */
const REMEMBER_MS = 15 * 60_000;
const MAX_WORDS_LENGTH = 200;

/** Says why skepd won't run the script, if it won't. */
export function scriptLack(file: string): string | undefined {
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return `the script ${file} is missing`;
  if (!stats.isFile() || (stats.mode & 0o100) === 0) return `${file} is no executable file`;
  const isSafe = stats.uid === process.getuid?.() && (stats.mode & 0o022) === 0;
  return isSafe ? undefined : `${file} must belong to root, and nobody else may write it`;
}

/** One call runs at a time, so the script never gets `release` before its `take` has ended. */
export class AddressScript {
  readonly #options: ScriptOptions;
  readonly #address: IpAddress;
  /** `taking` lasts from the first call of `take` until one succeeds. */
  #phase: "released" | "taking" | "taken" = "released";
  #call: Promise<void> | undefined;
  #asking: AbortController | undefined;
  #calledAt: Instant = 0;
  #failure = "";

  constructor(options: ScriptOptions, address: IpAddress) {
    this.#options = options;
    this.#address = address;
  }

  get isTaken(): boolean {
    return this.#phase === "taken";
  }

  get isReleased(): boolean {
    return this.#phase === "released" && this.#call === undefined;
  }

  /** Says how the last `take` has failed. It is empty after a success, and in time. */
  get failure(): string {
    return this.#sinceCallMs() < REMEMBER_MS ? this.#failure : "";
  }

  /** A repeated `take` that fails does not count: the cloud still routes the address here. */
  get isShunned(): boolean {
    return this.#failure !== "" && !this.isTaken && this.#sinceCallMs() < SHUN_MS;
  }

  /**
   * Starts the call that is due, if any.
   * @param held the address's settings, while the edges have elected this one
   */
  follow(held: Floating | undefined): void {
    const holds = held !== undefined;
    if (!holds) this.#asking?.abort();
    if (this.#call !== undefined) return;
    const pauseMs = this.#failure === "" ? REPEAT_MS : RETRY_MS;
    const isDue = this.#phase === "released" || this.#sinceCallMs() >= pauseMs;
    if (holds ? !isDue : this.#phase === "released") return;
    this.#call = (holds ? this.#take(held) : this.#release()).then(() => {
      this.#call = undefined;
      this.#options.onChange();
    });
  }

  async release(): Promise<void> {
    this.#asking?.abort();
    await this.#call;
    this.follow(undefined);
    await this.#call;
  }

  #sinceCallMs(): number {
    return Math.abs(this.#options.clock.now() - this.#calledAt);
  }

  /** An edge without its private network elects itself, and still reaches the cloud's API. */
  async #hearsLeader(): Promise<boolean> {
    const { session, logger } = this.#options;
    const isFirst = this.#asking?.signal.aborted !== false;
    this.#asking = new AbortController();
    const hears = await session.askLeader(RETRY_MS, this.#asking.signal);
    if (hears) this.#asking = undefined;
    else if (isFirst && !this.#asking.signal.aborted) {
      logger.warn(
        { address: this.#address },
        "the edge takes no floating address until the leader answers",
      );
    }
    return hears;
  }

  async #take({ asksLeader }: Floating): Promise<void> {
    if (asksLeader && !(await this.#hearsLeader())) return;
    if (this.#phase === "released") this.#phase = "taking";
    this.#failure = await this.#run("take");
    this.#calledAt = this.#options.clock.now();
    if (this.#failure === "") this.#phase = "taken";
  }

  async #release(): Promise<void> {
    this.#phase = "released";
    await this.#run("release");
  }

  /** Returns how the call has failed, or an empty text. Never rejects. */
  async #run(verb: "take" | "release"): Promise<string> {
    const { scriptFile, logger } = this.#options;
    const env = { PATH: process.env["PATH"], HOME: process.env["HOME"] ?? "/root" };
    const words = [scriptFile, verb, this.#address];
    const { code, stderr } = await runProgram(words, { env, limitMs: CALL_TIMEOUT_MS }).catch(
      (error: unknown) => ({ code: -1, stderr: messageOf(error) }),
    );
    if (code === 0) return "";
    const err = plainLine(stderr.trim(), MAX_WORDS_LENGTH);
    logger.warn({ address: this.#address, verb, code, err }, "a floating address's script failed");
    // The output stays in the log, since it may show a cloud's token.
    const how = code === -1 ? "did not finish" : `exited with code ${code}`;
    return `\`${words.join(" ")}\` ${how}: see skepd's log`;
  }
}
