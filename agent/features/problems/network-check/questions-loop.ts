/**
 * Decides when to ask the doctor's questions from inside containers. Each takes a process, so they
 * are asked only after a hint, and for as long as one fails.
 */
import type { Loop } from "../../../../shared/domain/nodes/failing-loop.ts";
import { clearFailures, noteFailure } from "../../../../shared/node/loop-health.ts";
import type { Hints } from "../../../network/kernel/hints.ts";
import type { Fault } from "./faults.ts";
import type { LocalTask } from "./local-tasks.ts";

type Ask = (task: LocalTask, all: readonly LocalTask[], round: number) => Promise<readonly Fault[]>;

interface Asked {
  readonly round: number;
  readonly faults: readonly Fault[];
  readonly failuresInARow: number;
}

const ASKING: Loop = { name: "probing the networks from inside a container" };
const QUESTIONS_PER_ROUND = 4;
const QUESTIONS_AFTER_A_CHANGE = 8;
const CONFIRMING_FAILURES = 2;
const NOT_ASKED: Asked = { round: 0, faults: [], failuresInARow: 0 };

export class Questions {
  readonly #hints: Hints;
  readonly #ask: Ask;
  #asked = new Map<string, Asked>();
  /** The number of questions that hints have called for. The firewall is unknown at the start. */
  #owed = QUESTIONS_PER_ROUND;
  #round = 0;

  constructor(hints: Hints, ask: Ask) {
    this.#hints = hints;
    this.#ask = ask;
  }

  get isUndecided(): boolean {
    return [...this.#asked.values()].some(({ failuresInARow }) => failuresInARow === 1);
  }

  async round(tasks: readonly LocalTask[]): Promise<readonly Fault[]> {
    const round = ++this.#round;
    this.#asked = new Map(tasks.map((task) => [task.member.id, this.#lastOf(task)]));
    if (tasks.length === 0) return [];
    this.#takeHints();
    const ask = async (task: LocalTask): Promise<void> => {
      const faults = await this.#ask(task, tasks, round);
      const fails = faults.some(({ cause }) => cause !== "remark");
      const failuresInARow = fails ? this.#lastOf(task).failuresInARow + 1 : 0;
      this.#asked.set(task.member.id, { round, faults, failuresInARow });
    };
    const outcomes = await Promise.allSettled(this.#choose(tasks).map(ask));
    const errors = outcomes.filter((outcome) => outcome.status === "rejected");
    this.#owed += errors.length;
    if (errors[0] === undefined) clearFailures(ASKING);
    else noteFailure(ASKING, errors[0].reason);
    return [...this.#asked.values()]
      .filter(({ failuresInARow }) => failuresInARow === 0 || failuresInARow >= CONFIRMING_FAILURES)
      .flatMap(({ faults }) => faults);
  }

  #takeHints(): void {
    if (this.#hints.delete("routine")) this.#owed = Math.max(this.#owed, 1);
    if (this.#hints.delete("names")) this.#owed = QUESTIONS_AFTER_A_CHANGE;
    if (!this.#hints.delete("filters")) return;
    this.#owed = QUESTIONS_AFTER_A_CHANGE;
    // The remarks were about the firewall as it was.
    for (const [id, asked] of this.#asked) {
      if (asked.failuresInARow === 0) this.#asked.set(id, { ...asked, faults: [] });
    }
  }

  /** Returns the tasks that have failed, and then those that have waited longest. */
  #choose(tasks: readonly LocalTask[]): readonly LocalTask[] {
    const failed = tasks.filter((task) => this.#lastOf(task).failuresInARow > 0);
    const owed = tasks
      .filter((task) => !failed.includes(task))
      .sort((a, b) => this.#lastOf(a).round - this.#lastOf(b).round)
      .slice(0, this.#owed);
    const chosen = owed.slice(0, QUESTIONS_PER_ROUND - failed.length);
    this.#owed = owed.length - chosen.length;
    return [...failed, ...chosen];
  }

  #lastOf({ member }: LocalTask): Asked {
    return this.#asked.get(member.id) ?? NOT_ASKED;
  }
}
