import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { endOrphan, notePid } from "./orphan.ts";

let dir: string;
const children: ChildProcess[] = [];

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), "skep-orphan-"));
});
afterEach(() => {
  for (const child of children.splice(0)) child.kill("SIGKILL");
  rmSync(dir, { recursive: true });
});

/** Resolves when the process is up. */
async function run(code: string, argument: string): Promise<ChildProcess> {
  const script = `process.stdout.write("up"); ${code}`;
  const child = spawn(process.execPath, ["-e", script, argument], { stdio: "pipe" });
  children.push(child);
  await once(child.stdout, "data");
  await notePid(dir, child.pid ?? 0);
  return child;
}

test("waits for an orphaned manager that exits by itself", async () => {
  const child = await run("setTimeout(() => process.exit(0), 300)", dir);
  const exit = once(child, "exit");
  await endOrphan(dir, 30_000, silentLogger);
  expect(await exit).toEqual([0, null]);
  expect(existsSync(join(dir, "manager.pid"))).toBe(false);
});

test("kills an orphaned manager that hangs", async () => {
  const child = await run("setInterval(() => {}, 1000)", dir);
  const exit = once(child, "exit");
  await endOrphan(dir, 100, silentLogger);
  expect(await exit).toEqual([null, "SIGKILL"]);
});

test("spares another process that has reused the manager's pid", async () => {
  const child = await run("setInterval(() => {}, 1000)", "something-else");
  await endOrphan(dir, 0, silentLogger);
  expect(child.exitCode).toBeNull();
  expect(child.signalCode).toBeNull();
});

test("does nothing without an orphaned manager", async () => {
  await endOrphan(dir, 0, silentLogger);
  expect(existsSync(join(dir, "manager.pid"))).toBe(false);
});
