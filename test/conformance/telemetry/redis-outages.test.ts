/** Puts a real Redis into each state in which it takes no writes, and brings it back. */
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { setTimeout as pause } from "node:timers/promises";
import { Redis } from "ioredis";
import { describe, expect, onTestFinished, test } from "vitest";
import {
  type RedisStoreOptions,
  RedisTelemetryStore,
} from "../../../manager/telemetry/adapters/redis-store.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { freePort } from "../../lib/free-port.ts";
import { unavailable } from "../../lib/machine.ts";
import { type RedisServer, startRedis } from "../../lib/redis.ts";
import { eventually } from "../../lib/wait.ts";

const TIMING = { answerMs: 2_000, probeEveryMs: 100 };
const PASSWORD = "right";

interface Server extends RedisServer {
  readonly admin: Redis;
  readonly folder: string;
}

async function server(...args: readonly string[]): Promise<Server> {
  const folder = mkdtempSync(join(tmpdir(), "skep-redis-"));
  const flags = ["--dir", folder, "--requirepass", PASSWORD, ...args];
  const started = await startRedis(await freePort(), flags);
  const admin = new Redis({ host: "127.0.0.1", port: started.port, password: PASSWORD });
  onTestFinished(async () => {
    admin.disconnect();
    await started.kill();
    rmSync(folder, { recursive: true, force: true });
  });
  return { ...started, admin, folder };
}

function manager(port: number, more: Partial<RedisStoreOptions> = {}) {
  const warnings: string[] = [];
  const store = new RedisTelemetryStore({
    url: `redis://:${PASSWORD}@127.0.0.1:${port}`,
    clusterId: "c",
    writes: () => true,
    now: () => Date.now(),
    logger: { ...silentLogger, warn: (fields) => void warnings.push(JSON.stringify(fields)) },
    timing: TIMING,
    ...more,
  });
  onTestFinished(() => store.close());
  const record = (...numbers: readonly number[]): void => {
    for (const memoryBytes of numbers) {
      const node = { nodeId: "n" as NodeId, timestampMs: Date.now(), cpuRatio: 0 };
      store.recordUsage({ node: { ...node, memoryBytes, memoryTotalBytes: 0 }, tasks: [] });
    }
  };
  const recorded = async (): Promise<readonly number[]> => {
    const query = { sinceMs: 0, untilMs: undefined, taskIds: [] };
    const { nodes } = await store.usage(query, AbortSignal.timeout(10_000));
    return nodes.map(({ memoryBytes }) => memoryBytes);
  };
  const until = (connected: boolean): Promise<unknown> =>
    eventually(`connected is ${connected}`, 20_000, () => store.state().connected === connected);
  return { store, warnings, record, recorded, until };
}

interface Outage {
  readonly name: string;
  readonly warning: RegExp;
  readonly isReadable: boolean;
  begin(redis: Server): unknown;
  end(redis: Server): unknown;
}

const OUTAGES: readonly Outage[] = [
  {
    name: "becomes a replica",
    warning: /READONLY/,
    isReadable: true,
    begin: async ({ admin }) => admin.replicaof("127.0.0.1", await freePort()),
    end: ({ admin }) => admin.replicaof("NO", "ONE"),
  },
  {
    name: "is out of memory",
    warning: /OOM/,
    isReadable: true,
    begin: ({ admin }) => admin.config("SET", "maxmemory", "1"),
    end: ({ admin }) => admin.config("SET", "maxmemory", "0"),
  },
  {
    name: "cannot save",
    warning: /MISCONF/,
    isReadable: true,
    begin: async ({ admin, folder }) => {
      mkdirSync(join(folder, "dump.rdb"));
      await admin.config("SET", "save", "3600 1");
      await admin.bgsave();
    },
    end: ({ admin }) => admin.config("SET", "stop-writes-on-bgsave-error", "no"),
  },
  {
    name: "lacks replicas",
    warning: /NOREPLICAS/,
    isReadable: true,
    begin: ({ admin }) => admin.config("SET", "min-replicas-to-write", "1"),
    end: ({ admin }) => admin.config("SET", "min-replicas-to-write", "0"),
  },
  {
    name: "has another password",
    warning: /WRONGPASS|Connection is closed|max retries/,
    isReadable: false,
    begin: async ({ admin }) => {
      await admin.config("SET", "requirepass", "other");
      await admin.call("CLIENT", "KILL", "TYPE", "normal");
    },
    end: ({ admin }) => admin.config("SET", "requirepass", PASSWORD),
  },
];

describe.skipIf(unavailable("redis"))("when Redis", () => {
  test.each(OUTAGES)("$name, each manager warns once and nothing is lost", async (outage) => {
    const redis = await server();
    const [leader, follower] = [manager(redis.port), manager(redis.port, { writes: () => false })];
    await Promise.all([leader.until(true), follower.until(true)]);
    leader.record(1);
    await expect.poll(follower.recorded).toEqual([1]);
    await outage.begin(redis);
    await Promise.all([leader.until(false), follower.until(false)]);
    for (const sample of [2, 3, 4, 5]) {
      leader.record(sample);
      await pause(TIMING.probeEveryMs);
      expect(leader.store.state().connected).toBe(false);
      if (outage.isReadable) expect(await leader.recorded()).toEqual([1]);
      else await expect(leader.recorded()).rejects.toMatchObject({ code: "UNAVAILABLE" });
    }
    await outage.end(redis);
    await Promise.all([leader.until(true), follower.until(true)]);
    expect(await follower.recorded()).toEqual([1, 2, 3, 4, 5]);
    expect(leader.store.state()).toMatchObject({ buffered: 0, dropped: 0 });
    for (const { warnings } of [leader, follower]) expect(warnings).toHaveLength(1);
    expect(leader.warnings[0]).toMatch(outage.warning);
  });

  test("freezes with writes under way, each is stored once", async () => {
    const redis = await server();
    // Without a probe, the records are what times out.
    const leader = manager(redis.port, { timing: { ...TIMING, probeEveryMs: 60_000 } });
    const follower = manager(redis.port, { writes: () => false });
    await Promise.all([leader.until(true), follower.until(true)]);
    redis.freeze();
    leader.record(1, 2, 3);
    await Promise.all([leader.until(false), follower.until(false)]);
    leader.record(4);
    redis.thaw();
    await Promise.all([leader.until(true), follower.until(true)]);
    expect(await follower.recorded()).toEqual([1, 2, 3, 4]);
    for (const { warnings } of [leader, follower]) {
      expect(warnings).toEqual([expect.stringContaining("timed out")]);
    }
  });

  test("fails over, the records go to the new primary behind the same address", async () => {
    const [old, next] = [await server(), await server()];
    let primary = old;
    const proxy = createServer((client) => {
      pipeline(client, connect(primary.port, "127.0.0.1"), client, () => client.destroy());
    });
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
    onTestFinished(() => void proxy.close());
    const leader = manager((proxy.address() as AddressInfo).port);
    await leader.until(true);
    primary = next;
    await old.admin.replicaof("127.0.0.1", await freePort());
    leader.record(1, 2);
    await expect.poll(() => next.admin.xlen("skep:{c}:usage:n")).toBe(2);
    await leader.until(true);
    expect(leader.warnings).toEqual([expect.stringContaining("READONLY")]);
  });

  test("is a node of a Redis Cluster, the warning and reads say so", async () => {
    const bus = ["--cluster-port", String(await freePort())];
    const leader = manager((await server("--cluster-enabled", "yes", ...bus)).port);
    leader.record(1);
    await expect.poll(() => leader.warnings).toHaveLength(1);
    await pause(3 * TIMING.probeEveryMs);
    const plain = "a node of a Redis Cluster, which Skep does not support";
    expect(leader.warnings).toEqual([expect.stringContaining(plain)]);
    expect(leader.store.state().connected).toBe(false);
    await expect(leader.recorded()).rejects.toThrow(plain);
  });

  test("has samples of a leader whose clock was ahead, the next leader's follow", async () => {
    const redis = await server();
    const ahead = manager(redis.port, { now: () => Date.now() + 600_000 });
    const next = manager(redis.port);
    await Promise.all([ahead.until(true), next.until(true)]);
    ahead.record(1);
    await expect.poll(next.recorded).toEqual([1]);
    next.record(2, 3);
    await expect.poll(next.recorded).toEqual([1, 2, 3]);
    expect(next.warnings).toEqual([]);
  });
});
