/**
 * Reads and writes DATA_ROOT/process/<task>/: `launch.json` (what to run), `state.json` (it runs),
 * `exit.json` (it ended), `health`, `log` and `log.1`. Renames make each document appear whole.
 */

import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { migrateProcessDocument } from "../../../shared/domain/migration/node-files/process-documents.ts";
import { readFileIfAny } from "../../../shared/node/atomic-file.ts";
import { readOrEmpty } from "../../../shared/node/optional-files.ts";
import { outputOf } from "../../../shared/node/programs/run.ts";
import { type ExitRecord, type Launch, SET_UP, type StartedRecord } from "./launch.ts";

export interface Documents {
  readonly "launch.json": Launch;
  readonly "state.json": StartedRecord;
  readonly "exit.json": ExitRecord;
}

export type DocumentName = keyof Documents;

export async function readDocument<Name extends DocumentName>(
  folder: string,
  name: Name,
): Promise<Documents[Name] | null> {
  const text = await readFileIfAny(join(folder, name));
  // Documents are not synced. A power cut may leave one empty or with zeros, and has ended its task.
  const isLost = text === undefined || !text.trimEnd().endsWith("}") || text.includes("\0");
  return isLost ? null : (migrateProcessDocument(name, JSON.parse(text)) as Documents[Name]);
}

export function writeDocument<Name extends DocumentName>(
  folder: string,
  name: Name,
  document: Documents[Name],
): void {
  const temporary = join(folder, `${name}.${process.pid}`);
  writeFileSync(temporary, JSON.stringify(document), { mode: 0o600 });
  try {
    renameSync(temporary, join(folder, name));
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
}

/** For a program that visits every file of a volume. */
export const WHOLE_TREE: { readonly limitMs: number } = { limitMs: 24 * 3_600_000 };

/** A task may create paths that are too long for Node.js. */
export async function removeTree(path: string): Promise<void> {
  await outputOf(["rm", "-rf", "--", path], WHOLE_TREE);
}

export function bootId(): string {
  return readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
}

/** Differs after each boot, also of a system container, which has its host's boot id. */
export function bootName(): string {
  return `${bootId()}-${startTicks(1) ?? 0}`;
}

/** In ticks since the boot. */
export function startTicks(pid: number): string | null {
  const fields = statFields(pid);
  return fields === null || fields[0] === "Z" ? null : (fields[19] ?? null);
}

/** Starts at the third field: the second may hold spaces and brackets. */
export function statFields(pid: number): readonly string[] | null {
  const stat = readOrEmpty(`/proc/${pid}/stat`);
  return stat === "" ? null : stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

export function sendSignal(pid: number, signal: NodeJS.Signals | number): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has exited.
  }
}

/** A task is the leader of its group. */
export function killGroup(pid = 0): void {
  if (pid > 1) sendSignal(-pid, "SIGKILL");
}

export type StartedProcess = Pick<StartedRecord, "pid" | "startTicks" | "bootId">;

export function isAlive(record: StartedProcess): boolean {
  return record.bootId === bootId() && startTicks(record.pid) === record.startTicks;
}

export function isKept({ bootId: boot, shim }: StartedRecord): boolean {
  return boot === bootId() && startTicks(shim.pid) === shim.startTicks;
}

export function childrenOf(pid: number): readonly number[] {
  return readOrEmpty(`/proc/${pid}/task/${pid}/children`).split(" ").filter(Boolean).map(Number);
}

/** The child of `unshare`. */
export function namespaceInit(pid: number): number | null {
  return childrenOf(pid)[0] ?? null;
}

/** Null during the set-up, whose tools must not get a stop signal. */
export function commandPid(folder: string, pid: number, namespaces: boolean): number | null {
  if (!namespaces) return pid;
  const init = isSetUp(folder) ? namespaceInit(pid) : null;
  return init === null ? null : (childrenOf(init)[0] ?? null);
}

export function isSetUp(folder: string): boolean {
  return existsSync(join(folder, SET_UP));
}
