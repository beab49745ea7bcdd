/** Follows a run's status. The cluster removes an attached run when these calls stop. */
import { EventEmitter, once } from "node:events";
import { compareTaskStates } from "../../../shared/domain/task-state.ts";
import { type CreatedRun, RUNS_PATH, type RunStatus } from "../../../shared/features/run/api.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";

/** A script must not wait for ever for a node that never comes. */
const PLACEMENT_TIMEOUT_MS = 30_000;

export class RunWatch {
  readonly #context: CliContext;
  readonly #run: CreatedRun;
  readonly #events = new EventEmitter();
  readonly #over = new AbortController();
  #status: RunStatus | undefined;
  #failure: unknown;

  constructor(context: CliContext, run: CreatedRun) {
    this.#context = context;
    this.#run = run;
    this.#follow().catch((error: unknown) => {
      const isGone = asCliError(error)?.exitCode === EXIT.notFound;
      this.#failure = isGone ? new CliError(EXIT.failed, `${run.Name} was removed`) : error;
      this.#events.emit("change");
    });
  }

  /** Resolves with the first status at or after this state. */
  async reach(state: RunStatus["State"], signal?: AbortSignal): Promise<RunStatus> {
    for (;;) {
      const status = this.#status;
      if (status !== undefined && compareTaskStates(status.State, state) >= 0) return status;
      if (this.#failure !== undefined) throw this.#failure;
      await once(this.#events, "change", { signal });
    }
  }

  /**
   * Keeps a second call open. The cluster sees the end of this process only as a broken call, and a
   * kill may come between two watches.
   */
  async linger(): Promise<never> {
    const path = `${RUNS_PATH}/${this.#run.ID}/watch` as const;
    const { signal } = this.#over;
    for (;;)
      await this.#context.api().call(path, { method: "POST", query: { linger: true }, signal });
  }

  close(): void {
    this.#over.abort();
  }

  async #follow(): Promise<void> {
    const { api, note, now } = this.#context;
    const { ID, Name } = this.#run;
    const deadline = now() + PLACEMENT_TIMEOUT_MS;
    for (;;) {
      const before = this.#status;
      const status = await api().call(`${RUNS_PATH}/${ID}/watch`, {
        method: "POST",
        query: { after: before?.Mark },
        signal: this.#over.signal,
      });
      this.#status = status;
      this.#events.emit("change");
      const reason = escapedLine(status.Reason);
      if (reason === "" || compareTaskStates(status.State, "starting") >= 0) continue;
      if (compareTaskStates(status.State, "assigned") < 0 && now() >= deadline) {
        throw new CliError(EXIT.notConverged, `${Name} has found no node: ${reason}`);
      }
      if (status.Reason !== before?.Reason) note(`${Name}: ${reason}\n`);
    }
  }
}
