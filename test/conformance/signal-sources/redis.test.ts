/** The backlog that `skep.scale.redis` follows, read from a real Redis. */
import { Redis } from "ioredis";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import type { RedisQuestion } from "../../../shared/features/autoscale/signals-topic.ts";
import { openRedis } from "../../../shared/node/signal-sources/redis-source.ts";
import { freePort } from "../../lib/free-port.ts";
import { unavailable } from "../../lib/machine.ts";
import { type RedisServer, startRedis } from "../../lib/redis.ts";

const HOST = "127.0.0.1";
/** docs/reference/scheduling.md promises that these rights are enough. */
const RIGHTS = ["~jobs", "+type", "+llen", "+xlen", "+xinfo|groups", "+xrange", "+select"];

describe.skipIf(unavailable("redis"))("the backlog in Redis", () => {
  let server: RedisServer;
  let admin: Redis;

  beforeAll(async () => {
    const users = ["--requirepass", "admin", "--user", "scaler", "on", ">sesame", ...RIGHTS];
    server = await startRedis(await freePort(), users);
    admin = new Redis({ host: HOST, port: server.port, password: "admin", db: 2 });
  });
  beforeEach(() => admin.flushall());
  afterAll(async () => {
    admin.disconnect();
    await server.kill();
  });

  async function backlog(more: Partial<RedisQuestion> = {}, user = "scaler", path = "/2") {
    const endpoint = { host: HOST, port: server.port };
    const url = { ...endpoint, isTls: false, user, path };
    const question = { signal: "redis", url, key: "jobs", password: "sesame", ...more } as const;
    const source = openRedis(question, endpoint);
    try {
      return await source.ask(new AbortController().signal);
    } finally {
      source.close();
    }
  }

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

  test("is never 0 for a wrong password, database, key or type", async () => {
    await admin.set("jobs", "text");
    await expect(backlog()).rejects.toThrow("jobs is a string: expected a list or a stream");
    await expect(backlog({ password: "wrong" })).rejects.toThrow("WRONGPASS");
    await expect(backlog({ password: undefined }, "")).rejects.toThrow("NOAUTH");
    await expect(backlog({}, "scaler", "/99")).rejects.toThrow("out of range");
    await expect(backlog({ key: "other" })).rejects.toThrow("NOPERM");
  });
});
