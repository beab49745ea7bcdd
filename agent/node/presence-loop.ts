/**
 * Runs the session with the managers while this node can run tasks. When the engine has ended with
 * all containers, the node reports a shutdown: the managers replace its tasks at once and assign
 * no new ones. A new session makes it ready again.
 */
import { setMaxListeners } from "node:events";
import { SerialQueue } from "../../shared/node/slots.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { AgentSession } from "../session/agent-session-loop.ts";

type Session = Pick<AgentSession, "run" | "announceStop" | "redescribe">;

export class Presence {
  readonly #session: Session;
  readonly #logger: Logger;
  #running: { readonly end: AbortController; readonly over: Promise<void> } | undefined;
  /** Changes wait for each other, because an engine may be back before the managers answer. */
  readonly #changes = new SerialQueue();
  /** From the start until skepd stops. */
  #isWanted = false;

  constructor(session: Session, logger: Logger) {
    this.#session = session;
    this.#logger = logger;
  }

  start(): void {
    this.#isWanted = true;
    this.engineAnswers();
  }

  engineAnswers(): void {
    if (!this.#isWanted) return;
    void this.#changes.run(async () => {
      // A restarted engine may have another version, other labels or other address pools.
      if (this.#running !== undefined) return this.#session.redescribe();
      const end = new AbortController();
      setMaxListeners(0, end.signal);
      const over = this.#session.run(end.signal).catch((error: unknown) => {
        this.#logger.error({ err: messageOf(error) }, "the session with the managers failed");
      });
      this.#running = { end, over };
    });
  }

  engineEnded(): void {
    void this.#changes.run(async () => {
      if (this.#running === undefined) return;
      this.#logger.warn({}, "the container engine has ended: this node is down until it is back");
      await this.#session.announceStop(false);
      await this.#end();
    });
  }

  /** Tells the managers that skepd stops, unless the node is down already. */
  announceStop(tasksRunOn: boolean): Promise<void> {
    this.#isWanted = false;
    return this.#changes.run(async () => {
      if (this.#running !== undefined) await this.#session.announceStop(tasksRunOn);
    });
  }

  close(): Promise<void> {
    this.#isWanted = false;
    return this.#changes.run(() => this.#end());
  }

  async #end(): Promise<void> {
    this.#running?.end.abort(new Error("the agent ends its session"));
    await this.#running?.over;
    this.#running = undefined;
  }
}
