/** Asks servers the questions of load signals, on a node or on the leader. */
import {
  type Answer,
  MAX_PROBLEM_CHARACTERS,
  MAX_VALUE,
  type Question,
} from "../../features/autoscale/signals-topic.ts";
import type { Clock } from "../../util/clock.ts";
import { messageOf } from "../../util/errors.ts";
import type { HostPort } from "../../util/host-port.ts";
import { plainLine } from "../../util/plain-text.ts";
import { sleep } from "../sleep.ts";
import { bounded } from "../with-timeout.ts";
import type { Source } from "./source.ts";

/** A job that waits for its first worker should not wait long. A query may be costly. */
const PAUSE_MS: Readonly<Record<Question["signal"], number>> = { redis: 1_000, promql: 2_000 };
export const ANSWER_MS = 5_000;

export interface Asked {
  /** An equal id means an equal question. */
  readonly id: string;
  readonly question: Question;
}

export interface QuestionsOptions<Order extends Asked> {
  readonly clock: Clock;
  /** Says where the order's server listens. It may throw an error for the service's user. */
  readonly locate: (order: Order, signal: AbortSignal) => HostPort | Promise<HostPort>;
  /** Gets undefined when the question is withdrawn. */
  readonly onAnswer: (key: string, order: Order, answer: Answer | undefined) => void;
}

export class QuestionsLoop<Order extends Asked> {
  readonly #options: QuestionsOptions<Order>;
  readonly #signal: AbortSignal;
  readonly #open = new Map<string, { readonly order: Order; readonly end: AbortController }>();

  constructor(options: QuestionsOptions<Order>, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    signal.addEventListener("abort", () => this.ask(new Map()), { once: true });
  }

  /** Replaces all questions. */
  ask(orders: ReadonlyMap<string, Order>): void {
    for (const [key, { order, end }] of this.#open) {
      if (orders.get(key)?.id === order.id) continue;
      end.abort();
      this.#open.delete(key);
      this.#options.onAnswer(key, order, undefined);
    }
    for (const [key, order] of orders) {
      if (this.#open.has(key) || this.#signal.aborted) continue;
      const end = new AbortController();
      this.#open.set(key, { order, end });
      void this.#repeat(key, order, end.signal);
    }
  }

  async #repeat(key: string, order: Order, signal: AbortSignal): Promise<void> {
    const { clock, locate, onAnswer } = this.#options;
    let source: Source | undefined;
    const askOnce = async (inTime: AbortSignal): Promise<Answer> => {
      try {
        source ??= await openSource(order.question, await locate(order, inTime));
        const load = await source.ask(inTime, clock.now());
        if (load.value >= 0 && load.value <= MAX_VALUE) return load;
        throw new Error(`the result is ${load.value}: expected a finite number of at least 0`);
      } catch (error) {
        source?.close();
        source = undefined;
        return { problem: problemOf(inTime.aborted ? inTime.reason : error) };
      }
    };
    while (!signal.aborted) {
      const answer = await bounded(clock, ANSWER_MS, signal, askOnce);
      if (!signal.aborted) onAnswer(key, order, answer);
      await sleep(clock, PAUSE_MS[order.question.signal], signal);
    }
    source?.close();
  }
}

/** A cluster without such signals never loads these clients. */
async function openSource(question: Question, endpoint: HostPort): Promise<Source> {
  return question.signal === "redis"
    ? (await import("./redis-source.ts")).openRedis(question, endpoint)
    : (await import("./promql-source.ts")).openPromql(question, endpoint);
}

/** The error for a name with several addresses has no message of its own. */
function problemOf(error: unknown): string {
  const cause: unknown = error instanceof AggregateError ? error.errors[0] : error;
  return plainLine(messageOf(cause), MAX_PROBLEM_CHARACTERS);
}
