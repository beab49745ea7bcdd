/** Tells the managers what this machine is and has, and tells them again when that changes. */

import { encodeNodeDescription } from "../../shared/domain/gen/objects.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import type { NodeDescription } from "../../shared/domain/objects.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import { bounded } from "../../shared/node/with-timeout.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { SessionStream } from "./session-stream-loop.ts";

const LOOP: Loop = { name: "describing the machine" };

export interface DescriptionOptions {
  /** The session calls this before it connects, and every 20 s. */
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  readonly metricsAddr: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

const DESCRIBE_TIMEOUT_MS = 5_000;
const REDESCRIBE_MS = 20_000;

export class DescriptionLoop {
  readonly #options: DescriptionOptions;
  readonly #currentStream: () => SessionStream | undefined;
  #latest: NodeDescription | undefined;
  /** The description that the current session has sent, as JSON. It is empty if that is stale. */
  #told = "";

  constructor(options: DescriptionOptions, currentStream: () => SessionStream | undefined) {
    this.#options = options;
    this.#currentStream = currentStream;
  }

  /** Returns the previous description, if there is one, when the engine does not answer. */
  async describe(signal: AbortSignal): Promise<NodeDescription | undefined> {
    const { describe, metricsAddr, clock, logger } = this.#options;
    try {
      const described = await bounded(clock, DESCRIBE_TIMEOUT_MS, signal, describe);
      this.#latest = metricsAddr === "" ? described : { ...described, metricsAddr };
      clearFailures(LOOP);
    } catch (error) {
      noteFailure(LOOP, error);
      if (!signal.aborted) logger.warn({ err: messageOf(error) }, "cannot describe this machine");
    }
    return this.#latest;
  }

  /** Records the description with which a session begins. */
  noteHello(description: NodeDescription): void {
    this.#told = JSON.stringify(description);
  }

  /** Looks for changes until the stream ends. */
  async follow(stream: SessionStream): Promise<void> {
    while (await stream.lasts(REDESCRIBE_MS)) await this.#tell(stream);
  }

  /** Sends a change that came between the hello and the welcome. */
  catchUp(stream: SessionStream): void {
    if (this.#told === "") void this.#tell(stream);
  }

  /** Sends a changed description at once, or after the welcome if that is still to come. */
  redescribe(): void {
    const stream = this.#currentStream();
    if (stream === undefined) return;
    if (stream.isWelcomed) void this.#tell(stream);
    else this.#told = "";
  }

  async #tell(stream: SessionStream): Promise<void> {
    try {
      const description = await this.describe(stream.connection.session.signal);
      if (description === undefined || this.#currentStream() !== stream) return;
      const json = JSON.stringify(description);
      if (json === this.#told) return;
      if (stream.offer({ description: encodeNodeDescription(description) })) this.#told = json;
    } catch (error) {
      stream.giveUp(messageOf(error));
    }
  }
}
