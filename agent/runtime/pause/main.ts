/**
 * The guard of a pause. It freezes tasks, prints a line, and thaws them when its standard input
 * ends or the time is up. It is a process of its own, so that it does so also if skepd is killed
 * or hangs. Its arguments are the limit in milliseconds and the targets as JSON.
 */
import { setTimeout as delay } from "node:timers/promises";
import { messageOf } from "../../../shared/util/errors.ts";
import { freeze, thaw } from "./freeze-driver.ts";
import { GUARD_EXIT } from "./guard-exit.ts";
import type { PauseTarget } from "./pauses.ts";

const THAW_TRIES = 60;
const THAW_RETRY_MS = 1_000;

/** An engine that restarts may keep its containers, and their pause. */
async function thawPatiently(target: PauseTarget): Promise<void> {
  for (let tries = 1; ; tries++) {
    try {
      return await thaw(target);
    } catch (error) {
      if (tries === THAW_TRIES) throw error;
      await delay(THAW_RETRY_MS);
    }
  }
}

/** Waits for all, also after one has failed. Returns false if one has. */
async function forAll(
  targets: readonly PauseTarget[],
  act: (target: PauseTarget, index: number) => Promise<void>,
): Promise<boolean> {
  const results = await Promise.allSettled(targets.map(act));
  const failure = results.find((result) => result.status === "rejected");
  if (failure !== undefined) process.stderr.write(`${messageOf(failure.reason)}\n`);
  return failure === undefined;
}

async function guard(limitMs: number, targets: readonly PauseTarget[]): Promise<number> {
  // The pipes break when skepd is killed, which must not end the guard.
  for (const output of [process.stdout, process.stderr]) output.on("error", () => {});
  const ended = new Promise<number>((resolve) => {
    process.stdin.once("close", () => resolve(GUARD_EXIT.asked)).resume();
    for (const name of ["SIGTERM", "SIGINT", "SIGHUP"]) {
      process.on(name, () => resolve(GUARD_EXIT.failed));
    }
    setTimeout(() => resolve(GUARD_EXIT.timeUp), limitMs);
  });
  const freezes = targets.map(freeze);
  const paused = forAll(targets, async (_target, index) => freezes[index]).then((areFrozen) => {
    if (!areFrozen) return GUARD_EXIT.failed;
    process.stdout.write("paused\n");
    return ended;
  });
  // A task that hangs on a mount can't be frozen. The others must not stay paused for it.
  const code = await Promise.race([ended, paused]);
  const areThawed = await forAll(targets, async (target, index) => {
    await Promise.allSettled([freezes[index]]);
    await thawPatiently(target);
  });
  return areThawed ? code : GUARD_EXIT.failed;
}

const [limitMs = "", targets = ""] = process.argv.slice(2);
void guard(Number(limitMs), JSON.parse(targets)).then((code) => process.exit(code));
