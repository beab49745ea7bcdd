/** All agents reconnect at once while an attacker floods the leader's port. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type BenchManager, startManagers } from "../bench/cluster/managers.ts";
import { Crowd } from "../bench/heartbeat-gap/crowd.ts";
import { LONG } from "../lib/later.ts";
import { captureHello, Siege, says, saysNothing, saysTooMuch } from "../lib/siege.ts";

const AGENTS = 1_000;

let folder: string;
let managers: readonly BenchManager[] = [];
let leader: BenchManager;
let crowd: Crowd | undefined;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "skep-many-agents-"));
  managers = await startManagers({ folder, count: 1, profileFolder: undefined });
  [leader] = managers as readonly [BenchManager];
  crowd = new Crowd(leader);
  await crowd.connect(AGENTS);
});
afterAll(async () => {
  crowd?.stop();
  await Promise.all(managers.map((one) => one.stop()));
  rmSync(folder, { recursive: true, force: true });
});

async function readyNodes(): Promise<number> {
  const nodes = await leader.api.call<readonly { Status: { State: string } }[]>("/nodes");
  return nodes.filter(({ Status }) => Status.State === "ready").length;
}

/** Each attacker's connection is opened again when it is closed, so that waiting does not help. */
test("1,000 agents behind one address reconnect during an attack", LONG, async () => {
  const hello = await captureHello();
  const siege = new Siege(leader.addr, "127.66.0.1");
  try {
    siege.hold(400, saysNothing);
    siege.hold(300, says(hello.subarray(0, 200)));
    siege.hold(200, says(hello));
    siege.hold(100, saysTooMuch);
    await expect.poll(() => siege.made).toBeGreaterThan(AGENTS);
    await crowd?.reconnect();
    await expect.poll(readyNodes, { timeout: 30_000 }).toBeGreaterThanOrEqual(AGENTS);
  } finally {
    siege.end();
  }
});
