/** STATE_DIR/state.json: this node's cluster and addresses. */

import { existsSync } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { migrateNodeState } from "../../../shared/domain/migration/node-files/node-state.ts";
import type { Successor } from "../../../shared/domain/nodes/manager-ipc.ts";
import { readFileIfAny, syncDirectory, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { localBackupsIn } from "../../../shared/node/local-backups.ts";
import { type SealedFile, writeSealed } from "../../../shared/node/sealed-file.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ManagerAddr } from "../../membership/lifecycle.ts";
import type { InterfaceAddress } from "../addresses.ts";
import type { StoredNode } from "../phase.ts";
import { wayOut } from "../refusals.ts";

const VERSION = 1;
const RECEIVE_TIMEOUT_MS = 600_000;

export type StoredState =
  | { readonly kind: "none" }
  | { readonly kind: "broken"; readonly why: string }
  | { readonly kind: "present"; readonly state: StoredNode };

const fileIn = (stateDir: string): string => join(stateDir, "state.json");

export async function writeState(stateDir: string, state: StoredNode): Promise<void> {
  const text = JSON.stringify({ version: VERSION, ...state }, undefined, 2);
  await writeFileAtomic(fileIn(stateDir), `${text}\n`, 0o600);
}

interface ReadOptions {
  readonly stateDir: string;
  readonly interfaces: () => readonly InterfaceAddress[];
  readonly defaultAdvertiseAddr: string;
}

export async function readState(options: ReadOptions): Promise<StoredState> {
  const { stateDir, interfaces, defaultAdvertiseAddr: name } = options;
  const text = await readFileIfAny(fileIn(stateDir));
  if (text === undefined) return { kind: "none" };
  const onDevice = interfaces().filter((entry) => entry.interface === name);
  const device = { name, addresses: onDevice.map(({ address }) => address) };
  try {
    return { kind: "present", state: parseState(migrateNodeState(JSON.parse(text), device)) };
  } catch (error) {
    return { kind: "broken", why: `${fileIn(stateDir)}: ${messageOf(error)}` };
  }
}

/**
 * The state file goes first, because the rest is invalid without it.
 * @param keepsBackups for a restore, which may need a second try with another local backup
 */
export async function removeState(stateDir: string, keepsBackups = false): Promise<void> {
  await rm(fileIn(stateDir), { force: true });
  await syncDirectory(stateDir);
  await rm(join(stateDir, "certificates"), { recursive: true, force: true });
  await removeRaftState(stateDir, keepsBackups);
  await rm(backupIn(stateDir), { force: true });
  await rm(workerIn(stateDir), { recursive: true, force: true });
}

export function workerIn(stateDir: string): string {
  return join(stateDir, "worker");
}

/** The backup is secret. */
export function backupIn(stateDir: string): string {
  return join(stateDir, "restore.part");
}

/** Not synced: a failed restore starts again. */
export function receiveBackup(
  stateDir: string,
  bytes: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<SealedFile> {
  return writeSealed(backupIn(stateDir), bytes, withTimeout(signal, RECEIVE_TIMEOUT_MS));
}

function raftDirectory(stateDir: string): string {
  return join(stateDir, "raft");
}

/** False after a join that failed halfway. */
export function hasRaftState(stateDir: string): boolean {
  return existsSync(join(raftDirectory(stateDir), "identity.json"));
}

export function hasLocalBackups(stateDir: string): boolean {
  return existsSync(localBackupsIn(stateDir));
}

/** Says how this node gets out of an error, without losing the cluster's state. */
export function wayOutOf(stateDir: string): string {
  return wayOut(hasRaftState(stateDir) ? raftDirectory(stateDir) : undefined);
}

/** For the error in the node's status, which is a plain text. */
export function withWayOut(start: string, stateDir: string): string {
  return `${start} ${wayOutOf(stateDir)}`;
}

/** An old cluster's state may have writes that the new cluster lacks. Its backups go with it. */
export async function setRaftStateAside(stateDir: string): Promise<void> {
  if (!hasRaftState(stateDir)) return;
  await rm(asideIn(stateDir), { recursive: true, force: true });
  const backups = localBackupsIn(stateDir);
  if (existsSync(backups)) await rename(backups, join(raftDirectory(stateDir), "backups"));
  await rename(raftDirectory(stateDir), asideIn(stateDir));
  await syncDirectory(stateDir);
}

function asideIn(stateDir: string): string {
  return join(stateDir, "raft.old");
}

/** The local backups go first, because nothing is tried again once the log is gone. */
export async function removeRaftState(stateDir: string, keepsBackups = false): Promise<void> {
  if (!keepsBackups) {
    await rm(localBackupsIn(stateDir), { recursive: true, force: true });
    await rm(asideIn(stateDir), { recursive: true, force: true });
  }
  await rm(raftDirectory(stateDir), { recursive: true, force: true });
}

function parseState(record: Readonly<Record<string, unknown>>): StoredNode {
  if (record["version"] !== VERSION) {
    throw new Error(`version ${JSON.stringify(record["version"])}, expected ${VERSION}`);
  }
  const text = (name: keyof StoredNode): string => {
    const field = record[name];
    if (typeof field === "string") return field;
    throw new Error(`${name}: ${JSON.stringify(field)}, expected a string`);
  };
  const remotes = record["remotes"];
  if (!Array.isArray(remotes) || !remotes.every(isManagerAddr)) {
    throw new Error(`remotes: ${JSON.stringify(remotes)}, expected a list of {nodeId, addr}`);
  }
  return {
    nodeId: text("nodeId"),
    clusterId: text("clusterId"),
    listenAddr: text("listenAddr"),
    advertiseAddr: text("advertiseAddr"),
    dataPathAddr: text("dataPathAddr"),
    ...parseOrigins(record),
    ...parseSuccession(record),
    remotes,
  };
}

function parseOrigins({
  devices,
  localAddrs = [],
}: Readonly<Record<string, unknown>>): Pick<StoredNode, "devices" | "localAddrs"> {
  const isText = (value: unknown): value is string => typeof value === "string";
  if (!Array.isArray(localAddrs) || !localAddrs.every(isText)) {
    throw new Error(`localAddrs: ${JSON.stringify(localAddrs)}, expected a list of addresses`);
  }
  if (typeof devices !== "object" || devices === null || !Object.values(devices).every(isText)) {
    throw new Error(`devices: ${JSON.stringify(devices)}, expected an object of device names`);
  }
  return { devices, localAddrs };
}

function parseSuccession({
  supersededBy,
  overruledMs,
}: Readonly<Record<string, unknown>>): Pick<StoredNode, "supersededBy" | "overruledMs"> {
  if (overruledMs !== undefined && typeof overruledMs !== "number") {
    throw new Error(`overruledMs: ${JSON.stringify(overruledMs)}, expected a number`);
  }
  if (supersededBy !== undefined && !isSuccessor(supersededBy)) {
    throw new Error(
      `supersededBy: ${JSON.stringify(supersededBy)}, expected {addr, atMs, isRestore}`,
    );
  }
  return {
    ...(supersededBy && { supersededBy }),
    ...(overruledMs !== undefined && { overruledMs }),
  };
}

function isSuccessor(value: unknown): value is Successor {
  const { addr, atMs, isRestore } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return typeof addr === "string" && typeof atMs === "number" && typeof isRestore === "boolean";
}

function isManagerAddr(value: unknown): value is ManagerAddr {
  const { nodeId, addr } = (value ?? {}) as Readonly<Record<string, unknown>>;
  return typeof nodeId === "string" && typeof addr === "string";
}
