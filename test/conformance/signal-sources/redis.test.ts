/** The backlog that `skep.scale.redis` and `skep.scale.queue` follow, read from a real Redis. */
import { Redis } from "ioredis";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { RedisQuestion } from "../../../shared/features/autoscale/signals-topic.ts";
import { openRedis } from "../../../shared/node/signal-sources/redis-source.ts";
import { freePort } from "../../lib/free-port.ts";
import { unavailable } from "../../lib/machine.ts";
import { type RedisServer, startRedis } from "../../lib/redis.ts";

const HOST = "127.0.0.1";
/** docs/guides/autoscaling.md promises that these rights are enough. */
const RIGHTS = [
  "~jobs*",
  "+type",
  "+llen",
  "+xlen",
  "+xinfo|groups",
  "+xrange",
  "+select",
  "+zcard",
];
const QUEUE_RIGHTS = [
  "~*",
  "+llen",
  "+zcard",
  "+zcount",
  "+hlen",
  "+hexists",
  "+hget",
  "+hmget",
  "+exists",
  "+srandmember",
  "+select",
];
const NOW = 1_800_000_000_000;

describe.skipIf(unavailable("redis"))("the backlog in Redis", () => {
  let server: RedisServer;
  let admin: Redis;

  beforeAll(async () => {
    const users = ["--requirepass", "admin", "--user", "scaler", "on", ">sesame", ...RIGHTS];
    users.push("--user", "queues", "on", ">sesame", ...QUEUE_RIGHTS);
    server = await startRedis(await freePort(), users);
    admin = new Redis({ host: HOST, port: server.port, password: "admin", db: 2 });
  });
  beforeEach(() => admin.flushall());
  afterAll(async () => {
    admin.disconnect();
    await server.kill();
  });

  async function load(more: Partial<RedisQuestion> = {}, user = "scaler", path = "/2") {
    const endpoint = { host: HOST, port: server.port };
    const url = { ...endpoint, isTls: false, user, path };
    const question = { signal: "redis", url, key: "jobs", password: "sesame", ...more } as const;
    const source = openRedis(question, endpoint);
    try {
      return await source.ask(new AbortController().signal, NOW);
    } finally {
      source.close();
    }
  }

  const backlog = async (...args: Parameters<typeof load>) => (await load(...args)).value;
  const ofQueues = (library: string, names: readonly string[], prefix?: string) =>
    load({ key: undefined, queues: names.map((name) => ({ library, name, prefix })) }, "queues");

  async function addEntries(count: number): Promise<void> {
    for (let id = 1; id <= count; id++) await admin.xadd("jobs", `${id}-0`, "job", id);
  }

  const take = (group: string, count: number) =>
    admin.xreadgroup("GROUP", group, "one", "COUNT", count, "STREAMS", "jobs", ">");

  test("is a list's length in the address's database, and 0 without the key", async () => {
    await admin.rpush("jobs", "a", "b", "c");
    expect(await backlog()).toBe(3);
    expect(await backlog({ password: "admin" }, "", "")).toBe(0);
  });

  test("is a stream's length until its group exists", async () => {
    await addEntries(4);
    expect([await backlog(), await backlog({ group: "workers" })]).toEqual([4, 4]);
  });

  test("has a group's unread and pending entries, and is the largest without a group", async () => {
    await addEntries(5);
    for (const group of ["fast", "slow"]) await admin.xgroup("CREATE", "jobs", group, "0");
    await take("fast", 5);
    await admin.xack("jobs", "fast", "1-0", "2-0", "3-0", "4-0");
    await take("slow", 2);
    await admin.xack("jobs", "slow", "1-0");
    expect([await backlog({ group: "fast" }), await backlog()]).toEqual([1, 4]);
  });

  test("is counted where a deleted entry hides the lag", async () => {
    await addEntries(120);
    await admin.xgroup("CREATE", "jobs", "workers", "0");
    await take("workers", 1);
    await admin.xdel("jobs", "60-0");
    expect(await backlog()).toBe(119);
  });

  test("leaves out the entries that were trimmed before the group read them", async () => {
    await addEntries(5);
    await admin.xgroup("CREATE", "jobs", "workers", "0");
    const work = () => admin.xreadgroup("GROUP", "workers", "one", "NOACK", "STREAMS", "jobs", ">");
    await work();
    for (let count = 0; count < 50; count++) await admin.xadd("jobs", "MAXLEN", 10, "*", "job", 1);
    expect(await backlog()).toBe(10);
    await work();
    expect(await backlog()).toBe(0);
  });

  test("is the sum of several keys, of which each counts once", async () => {
    await admin.rpush("jobs-a", "a", "b");
    await admin.zadd("jobs-b", 1, "a", 2, "b", 3, "c");
    await admin.rpush("jobs-a,jobs-b", "a");
    expect(await backlog({ key: "jobs-a, jobs-b,jobs-none,jobs-a" })).toBe(5);
    expect(await backlog({ key: "jobs-a\\,jobs-b" })).toBe(1);
  });

  // `npm run scenario -- queues` lets the libraries themselves write these keys.
  test("of BullMQ has the due jobs, and only the active ones during a pause", async () => {
    await admin.rpush("shop:mail:wait", 1, 2);
    await admin.rpush("shop:mail:active", 3);
    await admin.zadd("shop:mail:prioritized", 2 ** 32, 4);
    await admin.zadd("shop:mail:delayed", NOW * 4096 + 7, 5, (NOW + 1) * 4096, 6);
    expect(await ofQueues("bullmq", ["mail"])).toEqual({ value: 0 });
    expect(await ofQueues("bullmq", ["mail"], "shop")).toEqual({ value: 5 });
    await admin.hset("shop:mail:meta", "concurrency", 2);
    expect(await ofQueues("bullmq", ["mail"], "shop")).toEqual({ value: 2 });
    await admin.hset("shop:mail:meta", "paused", 1);
    expect(await ofQueues("bullmq", ["mail"], "shop")).toEqual({ value: 1 });
  });

  test("of Sidekiq has its own processes' jobs, and a due retry only wakes", async () => {
    await admin.zadd("retry", NOW / 1_000 + 1, "later");
    expect(await ofQueues("sidekiq", ["a", "b"])).toEqual({ value: 0 });
    await admin.zadd("retry", NOW / 1_000, "x", NOW / 1_000, "y");
    expect(await ofQueues("sidekiq", ["a", "b"])).toEqual({ value: 0, isActive: true });
    await admin.rpush("queue:b", "job");
    await admin.sadd("processes", "ours", "theirs", "dead");
    await admin.hset("ours", "busy", 2, "info", JSON.stringify({ queues: ["a", "b"] }));
    await admin.hset("theirs", "busy", 9, "info", JSON.stringify({ queues: ["c"] }));
    expect(await ofQueues("sidekiq", ["a", "b"])).toMatchObject({ value: 3 });
  });

  test("of Celery has all priorities, and an unacknowledged job only wakes", async () => {
    await admin.hset("unacked", "a", "job", "b", "job");
    expect(await ofQueues("celery", ["celery"])).toEqual({ value: 0, isActive: true });
    for (const key of ["celery", "celery\x06\x169", "celery:4"]) await admin.rpush(key, "job");
    expect(await ofQueues("celery", ["celery"])).toMatchObject({ value: 3 });
  });

  test("of RQ has due and abandoned jobs, and only the active ones during a pause", async () => {
    await admin.rpush("rq:queue:default", "a");
    await admin.zadd("rq:scheduled:default", NOW / 1_000, "b", NOW / 1_000 + 1, "later");
    await admin.zadd("rq:wip:default", NOW / 1_000 - 1, "abandoned", "+inf", "active");
    expect(await ofQueues("rq", ["default"])).toEqual({ value: 4 });
    await admin.set("rq:suspended", 1);
    expect(await ofQueues("rq", ["default"])).toEqual({ value: 1 });
  });

  test("is never 0 for a wrong password, database, key or type", async () => {
    await admin.set("jobs", "text");
    await expect(backlog()).rejects.toThrow(
      "jobs is a string: expected a list, a sorted set or a stream",
    );
    await expect(backlog({ password: "wrong" })).rejects.toThrow("WRONGPASS");
    await expect(backlog({ password: undefined }, "")).rejects.toThrow("NOAUTH");
    await expect(backlog({}, "scaler", "/99")).rejects.toThrow("out of range");
    await expect(backlog({ key: "other" })).rejects.toThrow("NOPERM");
  });
});
