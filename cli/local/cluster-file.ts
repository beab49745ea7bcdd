/** Records what a local cluster's clean-up needs, in case its owner dies. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  bootId,
  isAlive,
  type StartedProcess,
  startTicks,
} from "../../agent/runtime/process/task-folder-driver.ts";
import { readOrEmpty } from "../../shared/node/optional-files.ts";
import { jsonIn } from "../../shared/util/json.ts";

export interface ClusterFile {
  readonly owner: StartedProcess;
  /** A unix socket; null for the process runtime. */
  readonly engine: string | null;
}

const FILE = "cluster.json";

export function writeClusterFile(folder: string, engine: string | undefined): void {
  const { pid } = process;
  const owner = { pid, startTicks: startTicks(pid) ?? "", bootId: bootId() };
  const document: ClusterFile = { owner, engine: engine ?? null };
  writeFileSync(join(folder, FILE), `${JSON.stringify(document)}\n`);
}

export function readClusterFile(folder: string): ClusterFile | undefined {
  // The file is missing if its owner was killed before it started anything.
  return jsonIn(readOrEmpty(join(folder, FILE))) as ClusterFile | undefined;
}

/** Returns the pid of the `skep local up` that still runs. */
export function ownerOf(folder: string): number | undefined {
  const owner = readClusterFile(folder)?.owner;
  return owner !== undefined && isAlive(owner) ? owner.pid : undefined;
}
