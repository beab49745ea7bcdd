/** Finds this node's tasks that don't answer their own host, as when an interface is down. */
import type { askTable } from "../../../network/kernel/container/probe-driver.ts";
import type { Hints } from "../../../network/kernel/hints.ts";
import type { Fault } from "./faults.ts";
import type { LocalTask } from "./local-tasks.ts";
import { ANSWER_MS } from "./packets-driver.ts";
import { inTurn } from "./turns.ts";

export interface TaskLinksOptions {
  readonly hints: Hints;
  readonly askTable: typeof askTable;
  /** Lists the addresses that have answered ARP. */
  readonly resolvedAddresses: () => ReadonlySet<string>;
}

interface Link {
  readonly answers: number;
  readonly missesInARow: number;
}

const TASKS_PER_ROUND = 4;
const FAILING_MISSES = 2;
/** A container may answer once before it sets up a firewall of its own. */
const PROVING_ANSWERS = 2;
const UNTRIED: Link = { answers: 0, missesInARow: 0 };

export class TaskLinks {
  readonly #options: TaskLinksOptions;
  #links = new Map<string, Link>();
  #round = 0;

  constructor(options: TaskLinksOptions) {
    this.#options = options;
  }

  get isUndecided(): boolean {
    return [...this.#links.values()].some(({ missesInARow }) => missesInARow === 1);
  }

  async round(tasks: readonly LocalTask[]): Promise<readonly Fault[]> {
    const { hints, resolvedAddresses } = this.#options;
    this.#links = new Map(tasks.map((task) => [task.member.id, this.#linkOf(task)]));
    const doubtful = tasks.filter(
      (task) => !this.#isProven(task) || this.#linkOf(task).missesInARow > 0,
    );
    const due = hints.delete("devices") ? tasks : inTurn(tasks, TASKS_PER_ROUND, ++this.#round);
    await Promise.all([...new Set([...doubtful, ...due])].map((task) => this.#probe(task)));
    const silent = tasks.filter((task) => this.#linkOf(task).missesInARow >= FAILING_MISSES);
    if (silent.length === 0) return [];
    // A container with its own firewall or network stack never answers the probe, but it answers ARP.
    const resolved = resolvedAddresses();
    return silent
      .filter((task) => this.#isProven(task) || !resolved.has(task.address))
      .map(({ member, overlay, address }) => ({
        cause: "task-link",
        detail: `the task at ${address} on network ${overlay.name} does not answer its own host`,
        about: [member.taskId],
      }));
  }

  async #probe(task: LocalTask): Promise<void> {
    const answer = await this.#options.askTable(task.address, ANSWER_MS);
    const { answers, missesInARow } = this.#linkOf(task);
    this.#links.set(task.member.id, {
      answers: answer === "answered" ? answers + 1 : answers,
      missesInARow: answer === "unanswered" ? missesInARow + 1 : 0,
    });
  }

  #isProven(task: LocalTask): boolean {
    return this.#linkOf(task).answers >= PROVING_ANSWERS;
  }

  #linkOf({ member }: LocalTask): Link {
    return this.#links.get(member.id) ?? UNTRIED;
  }
}
