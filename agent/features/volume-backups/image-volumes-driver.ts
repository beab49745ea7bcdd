/** Names the data that a task keeps in a `VOLUME` of its image, which no manager knows of. */

import type { TaskId } from "../../../shared/util/ids.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { reach } from "../../paths/look-driver.ts";
import { findWhileWritten } from "./changed-files-driver.ts";

/** Many images declare a volume that stays empty, so only one with a file is worth a warning. */
export async function imageVolumeWarnings(
  { runtime: { volumes }, worker }: Pick<CapabilityNode, "runtime" | "worker">,
  taskId: TaskId,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const spec = worker.described(taskId)?.spec;
  if (spec === undefined || volumes?.mountedBy === undefined) return [];
  const mounts = spec.TaskTemplate?.ContainerSpec?.Mounts ?? [];
  const targets = mounts.map(({ Target = "" }) => plainPath(Target));
  const warnings: string[] = [];
  for (const { target, hostPath } of await volumes.mountedBy(taskId, signal)) {
    if (targets.includes(plainPath(target))) continue;
    const folder = await reach(volumes.root, hostPath, signal);
    const firstFile = [folder, "-xdev", "-type", "f", "-print", "-quit"];
    if ((await findWhileWritten(firstFile, signal)) === "") continue;
    warnings.push(
      `the files in ${target} are left out, because that is a VOLUME of the image. If they matter, copy them into a named volume, and mount that there`,
    );
  }
  return warnings;
}
