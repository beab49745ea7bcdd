/**
 * Locks the data root. A second skepd would take the first one's manager for an orphan and kill it.
 */
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readOrEmpty } from "../../shared/node/optional-files.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { jsonIn } from "../../shared/util/json.ts";
import {
  bootId,
  isAlive,
  type StartedProcess,
  startTicks,
} from "../runtime/process/task-folder-driver.ts";

export function claimDataRoot(dataRoot: string): () => void {
  const file = join(dataRoot, "owner.json");
  const other = jsonIn(readOrEmpty(file)) as StartedProcess | undefined;
  if (other !== undefined && isAlive(other)) {
    throw new ClusterError(
      "FAILED_PRECONDITION",
      `data-root ${dataRoot}: already in use by skepd, process ${other.pid}: ` +
        "stop that one, or choose another --data-root",
    );
  }
  const { pid } = process;
  const claim: StartedProcess = { pid, startTicks: startTicks(pid) ?? "", bootId: bootId() };
  writeFileSync(file, `${JSON.stringify(claim)}\n`);
  return () => rmSync(file, { force: true });
}
