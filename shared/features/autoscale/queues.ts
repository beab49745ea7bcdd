/** Says where each job queue library keeps its jobs in Redis. */

import type { Instant } from "../../util/clock.ts";

export const LIBRARIES = ["bullmq", "sidekiq", "celery", "rq"] as const;
export type Library = (typeof LIBRARIES)[number];

export interface Queue {
  readonly library: Library;
  readonly name: string;
  /** As the application gives it to the library. Absent for the library's default. */
  readonly prefix?: string;
}

/** A command that answers with one number, or with nothing for 0. It reads no job. */
export type Count = readonly [command: string, key: string, ...args: (string | number)[]];

export interface Layout {
  /** The jobs that a worker could take now. */
  readonly waiting: readonly Count[];
  /** The jobs that workers have taken. */
  readonly active?: readonly Count[];
  /** The jobs that may belong to another queue. They ask for one replica, however many they are. */
  readonly shared?: readonly Count[];
  /** Above 0 while the queue is paused. */
  readonly paused?: Count;
  /** If above 0, all workers together take at most this many jobs. */
  readonly concurrency?: Count;
  /** Sidekiq notes active jobs for each process. The processes' keys begin with this text. */
  readonly processesUnder?: string;
}

const due = (key: string, score: number): Count => ["ZCOUNT", key, "-inf", score];

/** Celery's default separator, and the one that its manual recommends for ten priorities. */
const CELERY_PRIORITIES = ["\x06\x16", ":"].flatMap((separator) =>
  Array.from({ length: 9 }, (_, at) => `${separator}${at + 1}`),
);

const LAYOUTS: Readonly<Record<Library, (queue: Queue, now: Instant) => Layout>> = {
  bullmq: ({ name, prefix = "bull" }, now) => ({
    waiting: [
      // The lowest 12 bits of a score order the jobs of one millisecond.
      due(`${prefix}:${name}:delayed`, (now + 1) * 0x1000 - 1),
      ["ZCARD", `${prefix}:${name}:prioritized`],
      ["LLEN", `${prefix}:${name}:wait`],
    ],
    active: [["LLEN", `${prefix}:${name}:active`]],
    paused: ["HEXISTS", `${prefix}:${name}:meta`, "paused"],
    concurrency: ["HGET", `${prefix}:${name}:meta`, "concurrency"],
  }),
  sidekiq: ({ name, prefix }, now) => {
    const under = prefix === undefined ? "" : `${prefix}:`;
    return {
      waiting: [["LLEN", `${under}queue:${name}`]],
      shared: [due(`${under}schedule`, now / 1_000), due(`${under}retry`, now / 1_000)],
      processesUnder: under,
    };
  },
  celery: ({ name, prefix = "" }) => ({
    waiting: ["", ...CELERY_PRIORITIES].map((step) => ["LLEN", `${prefix}${name}${step}`]),
    // A worker takes a delayed job or a retry at once, and holds it here until it is due.
    shared: [["HLEN", `${prefix}unacked`]],
  }),
  rq: ({ name, prefix = "rq" }, now) => ({
    waiting: [
      due(`${prefix}:scheduled:${name}`, now / 1_000),
      ["LLEN", `${prefix}:queue:${name}`],
      // These have lost their worker. Another one must retry them, or mark them as failed.
      due(`${prefix}:wip:${name}`, now / 1_000),
    ],
    active: [
      ["LLEN", `${prefix}:queue:${name}:intermediate`],
      ["ZCOUNT", `${prefix}:wip:${name}`, `(${now / 1_000}`, "+inf"],
    ],
    paused: ["EXISTS", `${prefix}:suspended`],
  }),
};

export function layoutOf(queue: Queue, now: Instant): Layout {
  return LAYOUTS[queue.library](queue, now);
}

/** Each pattern finds the queue's name in a key that has only some of the queue's jobs. */
const TYPICAL_KEYS: Readonly<Record<Library, RegExp>> = {
  bullmq: /^(?<prefix>.+):(?<name>[^:]+):(?:wait|prioritized|delayed|active)$/,
  sidekiq: /^queue:(?<name>.+)$/,
  celery: /^(?<name>celery)$/,
  rq: /^rq:(?:queue|scheduled|wip):(?<name>.+)$/,
};

/** Guesses the queue that a key belongs to. The result is good only for a hint. */
export function queueOfKey(key: string): Queue | undefined {
  for (const library of LIBRARIES.toReversed()) {
    const { name, prefix = "bull" } = TYPICAL_KEYS[library].exec(key)?.groups ?? {};
    if (name !== undefined) return { library, name, ...(prefix !== "bull" && { prefix }) };
  }
  return undefined;
}

/** Splits the value of `skep.scale.redis` at its commas. A key's own comma is written `\,`. */
export function keysIn(text: string): readonly string[] {
  const keys = text.split(/(?<!\\),/).map((key) => key.trim().replaceAll("\\,", ","));
  return [...new Set(keys)].filter((key) => key !== "");
}
