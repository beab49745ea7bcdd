/** Asks a Redis server for the backlog of keys and of job queues. */
import { isIP } from "node:net";
import { Redis } from "ioredis";
import { keysIn } from "../../features/autoscale/queues.ts";
import type { Load, RedisQuestion } from "../../features/autoscale/signals-topic.ts";
import type { Instant } from "../../util/clock.ts";
import type { HostPort } from "../../util/host-port.ts";
import { untilAborted } from "../until-aborted.ts";
import { backlogOfQueues } from "./queue-backlog.ts";
import { type Call, fieldsOf, listIn } from "./redis-replies.ts";
import { MAX_ANSWER_BYTES, type Source } from "./source.ts";

/** Where Redis does not know a group's lag, the entries are read and counted, up to this many. */
const MAX_COUNTED = 1_000;
const PAGE = 50;

export function openRedis(question: RedisQuestion, endpoint: HostPort): Source {
  const { url, password, key = "", group, queues = [] } = question;
  const redis = new Redis({
    ...endpoint,
    ...(url.isTls && { tls: isIP(url.host) === 0 ? { servername: url.host } : {} }),
    protocol: 2,
    lazyConnect: true,
    // A user that may only read one key can send neither INFO nor CLIENT.
    enableReadyCheck: false,
    disableClientInfo: true,
    enableOfflineQueue: false,
    retryStrategy: null,
    disconnectTimeout: 0,
  });
  // The client says why a connection failed only in this event.
  let failure: Error | undefined;
  redis.on("error", (error) => {
    failure ??= error;
  });
  let bytes = 0;
  const call: Call = (command, ...args) => {
    bytes = 0;
    return redis.call(command, ...args);
  };
  // The client's own AUTH and SELECT would go on after some errors, as with database 0.
  const connect = async (): Promise<void> => {
    await redis.connect();
    redis.stream.on("data", (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > MAX_ANSWER_BYTES) redis.stream.destroy(new Error("the answer is too long"));
    });
    if (url.user !== "") await call("AUTH", url.user, password ?? "");
    else if (password !== undefined) await call("AUTH", password);
    if (Number(url.path.slice(1)) > 0) await call("SELECT", url.path.slice(1));
  };
  const ask = async (now: Instant): Promise<Load> => {
    if (redis.status === "wait") await connect();
    if (redis.status === "end") throw new Error("the server has closed the connection");
    const load = await backlogOfQueues(call, queues, now);
    let { value } = load;
    for (const one of keysIn(key)) value += await backlogOf(call, one, group);
    return { ...load, value };
  };
  return {
    ask: (signal, now) =>
      untilAborted(ask(now), signal).catch((error: unknown) => Promise.reject(failure ?? error)),
    close: () => redis.disconnect(),
  };
}

async function backlogOf(call: Call, key: string, group: string | undefined): Promise<number> {
  const type = await call("TYPE", key);
  // Redis removes a list with its last entry.
  if (type === "none") return 0;
  if (type === "list") return Number(await call("LLEN", key));
  if (type === "zset") return Number(await call("ZCARD", key));
  if (type !== "stream") {
    throw new Error(`${key} is a ${type}: expected a list, a sorted set or a stream`);
  }
  const all = listIn(await call("XINFO", "GROUPS", key)).map(fieldsOf);
  const groups = all.filter((one) => group === undefined || one.get("name") === group);
  // The first worker may have to start before its group exists.
  if (groups.length === 0) return Number(await call("XLEN", key));
  let largest = 0;
  for (const one of groups) {
    const lag = await lagOf(call, key, one.get("lag"), `${one.get("last-delivered-id")}`);
    largest = Math.max(largest, lag + Number(one.get("pending")));
  }
  return largest;
}

/** Redis 7.0 goes on counting the entries that were trimmed before the group read them. */
async function lagOf(call: Call, key: string, told: unknown, lastId: string): Promise<number> {
  if (told === undefined || told === null) return countAfter(call, key, lastId);
  if (Number(told) === 0) return 0;
  const next = listIn(await call("XRANGE", key, `(${lastId}`, "+", "COUNT", 1));
  return next.length === 0 ? 0 : Math.min(Number(told), Number(await call("XLEN", key)));
}

/** Redis knows no lag before version 7, or after entries were deleted from a stream's middle. */
async function countAfter(call: Call, key: string, id: string): Promise<number> {
  let count = 0;
  for (let last = id; count < MAX_COUNTED;) {
    const entries = listIn(await call("XRANGE", key, `(${last}`, "+", "COUNT", PAGE));
    count += entries.length;
    if (entries.length < PAGE) break;
    last = String(listIn(entries.at(-1))[0]);
  }
  return count;
}
