/** Tells which folder a process task's volume is. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { createdIdentity, MISSING, UNMARKED } from "../../../shared/domain/volume-identity.ts";

export function volumeIdentity(dataRoot: string, name: string): string {
  const folder = statSync(join(dataRoot, "process-volumes", name), { throwIfNoEntry: false });
  if (folder === undefined) return MISSING;
  // Without birth times, Node.js reports 0 or the time of the last change. The data root has
  // changed since its birth.
  const { birthtimeMs, ctimeMs } = statSync(dataRoot);
  return birthtimeMs > 0 && birthtimeMs !== ctimeMs
    ? createdIdentity(folder.birthtimeMs)
    : UNMARKED;
}
