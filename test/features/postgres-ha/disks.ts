/** What the primary does when its disk hangs, and when it is only busy. */
import assert from "node:assert/strict";
import { eventually } from "../../lib/wait.ts";
import { inside, logOf, SETTLE_MS, type Step } from "./database.ts";

const frozenDisk: Step = async (db) => {
  const host = await db.primaryAwayFromClient();
  const { primary } = await db.roles();
  host.disk("engine").freeze();
  const sinceMs = Date.now();
  try {
    // The writer has no timeout, so it continues only if the old primary ends its connection.
    await eventually("writes continue", 3 * SETTLE_MS, async () =>
      (await db.confirmed()).some(({ atMs }) => atMs > sinceMs + 10_000),
    );
    await db.has(await db.confirmed());
  } finally {
    host.disk("engine").thaw();
  }
  const gap = await db.gapSince(sinceMs);
  await eventually("the old primary follows", 3 * SETTLE_MS, () => db.whole().then(() => true));
  assert.notEqual((await db.roles()).primary.host, host);
  assert.match(await logOf(primary), /it stops, and a standby takes over/);
  return `a primary whose disk is frozen gives up its role, and writes pause for ${gap} s (aim: 60 s)`;
};

/** The probe never gets its turn, as on a disk with a long queue, while commits continue. */
const busyDisk: Step = async (db) => {
  const { primary } = await db.roles();
  const probe = "/data/.disk-probe";
  const sinceMs = Date.now();
  await inside(primary, "sh", "-c", `mkfifo /data/queue && ln -f /data/queue ${probe}`);
  const load =
    "while :; do dd if=/dev/zero of=/data/load bs=1M count=8 conv=fsync; sleep 0.2; done";
  await inside(primary, "sh", "-c", `timeout 45 sh -c '${load}' 2>/dev/null; rm /data/load`);
  await inside(primary, "sh", "-c", `rm ${probe} && cat /data/queue >/dev/null; rm /data/queue`);
  assert.deepEqual((await db.roles()).primary, primary);
  assert.doesNotMatch(await logOf(primary), /has taken no write/);
  return `a busy disk causes no switch, and writes pause for ${await db.gapSince(sinceMs)} s`;
};

export const DISKS: Readonly<Record<string, Step>> = {
  "frozen-disk": frozenDisk,
  "busy-disk": busyDisk,
};
