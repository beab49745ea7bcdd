/**
 * Ends the manager of a killed skepd. Two managers must never share a Raft state, so the next skepd
 * waits for it to exit, and kills it after a while.
 */
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { readFileIfAny } from "../../../shared/node/atomic-file.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { commandLineOf } from "../../supervisor/leftovers-driver.ts";

const POLL_MS = 50;

const pidFileIn = (stateDir: string): string => join(stateDir, "manager.pid");

/** The manager must not open its state before this has resolved. */
export function notePid(stateDir: string, pid: number): Promise<void> {
  return writeFile(pidFileIn(stateDir), `${pid}\n`);
}

export async function endOrphan(stateDir: string, graceMs: number, log: Logger): Promise<void> {
  const pid = Number(await readFileIfAny(pidFileIn(stateDir)));
  if (Number.isSafeInteger(pid) && pid > 1 && isManagerOf(stateDir, pid)) {
    log.info({ pid }, "waiting for the previous skepd's manager to exit");
    const killAt = performance.now() + graceMs;
    let killed = false;
    while (isManagerOf(stateDir, pid)) {
      if (!killed && performance.now() >= killAt) {
        log.warn({ pid, graceMs }, "the previous manager did not exit, killing it");
        process.kill(pid, "SIGKILL");
        killed = true;
      }
      await pause(POLL_MS);
    }
  }
  await rm(pidFileIn(stateDir), { force: true });
}

/** Checks the arguments as well, because a pid may be reused. */
function isManagerOf(stateDir: string, pid: number): boolean {
  return commandLineOf(pid).includes(stateDir);
}
