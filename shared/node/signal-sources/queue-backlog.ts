/** Counts the jobs of a library's queues in Redis. */
import { type Count, layoutOf, type Queue } from "../../features/autoscale/queues.ts";
import type { Load } from "../../features/autoscale/signals-topic.ts";
import type { Instant } from "../../util/clock.ts";
import { type Call, listIn } from "./redis-replies.ts";

const MAX_PROCESSES = 1_000;

export async function backlogOfQueues(
  call: Call,
  queues: readonly Queue[],
  now: Instant,
): Promise<Load> {
  const layouts = queues.map((queue) => layoutOf(queue, now));
  // All commands leave before the first answer, and a key that queues share is read once.
  const answers = new Map<string, Promise<number>>();
  const read = (count: Count): Promise<number> =>
    answers.getOrInsertComputed(JSON.stringify(count), () => call(...count).then(Number));
  const total = (counts: readonly Count[] = []): Promise<number> => sumOf(counts.map(read));
  const own = layouts.map(async (layout) => {
    const [waiting, active, paused, concurrency] = await Promise.all([
      total(layout.waiting),
      total(layout.active),
      layout.paused && read(layout.paused),
      layout.concurrency && read(layout.concurrency),
    ]);
    return paused ? active : Math.min(waiting + active, concurrency || Number.POSITIVE_INFINITY);
  });
  const byProcesses = Map.groupBy(queues, (_, at) => layouts[at]?.processesUnder);
  const busy = [...byProcesses].flatMap(([under, served]) =>
    under === undefined ? [] : busyThreads(call, under, served),
  );
  const [value, shared] = await Promise.all([
    sumOf([...own, ...busy]),
    total(layouts.flatMap((layout) => layout.shared ?? [])),
  ]);
  return { value, ...(shared > 0 && { isActive: true }) };
}

/** Counts the jobs of the Sidekiq processes that serve one of the queues, by their last heartbeat. */
async function busyThreads(call: Call, under: string, queues: readonly Queue[]): Promise<number> {
  const processes = listIn(await call("SRANDMEMBER", `${under}processes`, MAX_PROCESSES));
  const counts = processes.map(async (id) => {
    const [busy, info] = listIn(await call("HMGET", `${under}${id}`, "busy", "info"));
    if (Number(busy) === 0) return 0;
    const served: unknown = JSON.parse(String(info))?.queues;
    const isOurs = !Array.isArray(served) || queues.some(({ name }) => served.includes(name));
    return isOurs ? Number(busy) : 0;
  });
  return sumOf(counts);
}

async function sumOf(counts: readonly Promise<number>[]): Promise<number> {
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}
