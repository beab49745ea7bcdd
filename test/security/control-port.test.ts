/** Machines without a certificate attack the control port. */
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { nodeCaService } from "../../proto/gen/services.ts";
import { usageOf } from "../bench/cluster/process-usage.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import {
  captureHello,
  Siege,
  says,
  saysAllButSlowly,
  saysNothing,
  saysTooMuch,
} from "../lib/siege.ts";
import { dialAs, stolenIdentity } from "./attacker.ts";
import { type Steadiness, whileAttacked } from "./steady.ts";
import { sendUnfinished } from "./unfinished.ts";

const ATTACK_MS = 8_000;
/** The attacks send several times as much. */
const MAX_GROWTH_MIB = 200;
const ATTACKER = "127.66.0.1";

let cluster: TestCluster;
let leader: TestNode;
let worker: TestNode;
const sieges: Siege[] = [];

beforeAll(async () => {
  cluster = await TestCluster.start({ managers: 3, workers: 1 });
  leader = await cluster.leader();
  worker = cluster.named("worker-1");
});
afterEach(() => {
  for (const siege of sieges.splice(0)) siege.end();
});
afterAll(async () => {
  await cluster?.stop();
});

function siege(from = ATTACKER): Siege {
  const one = new Siege(leader.controlAddr, from);
  sieges.push(one);
  return one;
}

function rssOfLeader(): number {
  const [pid = 0] = leader.childPids("manager/main");
  return usageOf(pid).rssMiB;
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

function expectSteady({ writesMs, ...rest }: Steadiness): void {
  expect(rest).toEqual({ failures: [], elections: 0, lostSessions: 0, notReady: [] });
  expect(writesMs.length).toBeGreaterThan(0);
}

test("withstands TLS hellos sent byte by byte", async () => {
  expectSteady(
    await whileAttacked(cluster, async (write) => {
      siege().hold(200, saysAllButSlowly);
      await pause(ATTACK_MS);
      await write();
    }),
  );
});

test("withstands 1,000 connections with no, partial or oversized hellos", async () => {
  const hello = await captureHello();
  expectSteady(
    await whileAttacked(cluster, async (write) => {
      const attack = siege();
      attack.hold(400, saysNothing);
      attack.hold(300, says(hello.subarray(0, 200)));
      attack.hold(200, says(hello));
      attack.hold(100, saysTooMuch);
      await pause(ATTACK_MS);
      await expect.poll(() => attack.made, { timeout: 120_000 }).toBeGreaterThanOrEqual(1_000);
      await write();
    }),
  );
});

test("nodes still connect during 150 stalled handshakes a second", async () => {
  const identity = await stolenIdentity(worker);
  siege().open(150, says(await captureHello()));
  await pause(2_000);
  for (let i = 0; i < 10; i++) {
    const channel = dialAs(identity, leader.controlAddr);
    // A joining node waits as long for its first answer.
    const { certPem } = await channel.call(nodeCaService.getRootCa, {}, { timeoutMs: 5_000 });
    channel.close();
    expect(Buffer.from(certPem ?? []).toString()).toContain("BEGIN CERTIFICATE");
  }
});

test.each([
  { who: "a stranger", connections: 1, streams: 60 },
  { who: "a stranger", connections: 60, streams: 1 },
  { who: "a worker", connections: 1, streams: 60 },
  { who: "a worker", connections: 30, streams: 2 },
])("withstands unfinished requests of $who: $connections × $streams", async ({ who, ...many }) => {
  const attacker = who === "a worker" ? worker : undefined;
  const identity = attacker && (await stolenIdentity(attacker));
  const before = rssOfLeader();
  const attack = async (write: () => Promise<number>): Promise<void> => {
    const sent = await sendUnfinished({ target: leader, identity, ...many });
    await pause(1_000);
    expect(rssOfLeader() - before).toBeLessThan(MAX_GROWTH_MIB);
    await write();
    sent.end();
  };
  expectSteady(await whileAttacked(cluster, attack, attacker));
});
