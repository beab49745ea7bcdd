/** Names the data that a task keeps in a `VOLUME` of its image, which no manager knows of. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { plainPath } from "../../shared/domain/api-access.ts";
import type { TaskId } from "../../shared/ids.ts";
import { followLinks } from "../../shared/node/host-root.ts";
import type { CapabilityNode } from "../capability/capability.ts";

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
    const folder = volumes.root + (await followLinks(volumes.root, hostPath));
    if (!(await hasFile(folder, signal))) continue;
    warnings.push(
      `the files in ${target} are left out, because that is a VOLUME of the image. If they matter, copy them into a named volume, and mount that there`,
    );
  }
  return warnings;
}

async function hasFile(folder: string, signal: AbortSignal): Promise<boolean> {
  const args = [folder, "-xdev", "-type", "f", "-print", "-quit"];
  // find also fails if a file vanishes meanwhile, and its output is right all the same.
  const { stdout } = await promisify(execFile)("find", args, { signal }).catch(
    (error: { readonly code?: unknown; readonly stdout: string }) => {
      if (typeof error.code !== "number") throw error;
      return error;
    },
  );
  return stdout !== "";
}
