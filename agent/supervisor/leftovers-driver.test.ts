import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test } from "vitest";
import { commandLineOf, endProcesses } from "./leftovers-driver.ts";

const TERM = { signal: "SIGTERM", withinMs: 100 } as const;
const KILL = { signal: "SIGKILL", withinMs: 60_000 } as const;

/** Starts a process that ignores SIGTERM. */
async function stubborn(): Promise<ChildProcess> {
  const child = spawn("sh", ["-c", "trap '' TERM; echo ready; read line", "stubborn"]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  return child;
}

test("kills a matching process that ignores the first signal, and leaves others alone", async () => {
  const [target, other] = await Promise.all([stubborn(), stubborn()]);
  const exited = once(target, "exit");
  const isTarget = (words: readonly string[], pid: number): boolean =>
    pid === target.pid && words.includes("stubborn");
  expect(await endProcesses(isTarget, [TERM])).toBe(false);
  expect(await endProcesses(isTarget, [TERM, KILL])).toBe(true);
  expect(await exited).toEqual([null, "SIGKILL"]);
  expect(commandLineOf(target.pid ?? 0)).toEqual([]);
  expect(commandLineOf(other.pid ?? 0)).toContain("stubborn");
});
