/**
 * A line for each machine on standard error: redrawn on a terminal, and otherwise one per change.
 */
import type { CliContext } from "../../../context/context.ts";
import { ProgressDisplay } from "../../../waiting/display.ts";

type State = "waiting" | "done" | "failed";

export class MachineProgress {
  readonly #display: ProgressDisplay;
  readonly #lines = new Map<string, { readonly state: State; readonly text: string }>();

  constructor(context: CliContext, names: readonly string[], text = "waiting") {
    this.#display = new ProgressDisplay(context.rawNote, context.interactive && process.stderr);
    for (const name of names) this.#lines.set(name, { state: "waiting", text });
    this.#show();
  }

  set(name: string, text: string, state: State = "waiting"): void {
    this.#lines.set(name, { state, text });
    this.#show();
  }

  /** Call this before anything else is printed. */
  finish(): void {
    this.#display.finish();
  }

  #show(): void {
    this.#display.show([...this.#lines].map(([name, line]) => ({ name, count: "", ...line })));
  }
}
