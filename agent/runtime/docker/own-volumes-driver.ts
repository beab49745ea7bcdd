/**
 * Names the anonymous volumes that a service may come to keep. An engine marks a volume whose name
 * it has chosen, and its plain prune deletes all of those that no container has. Nothing removes
 * that mark later. The names look like the engine's own, so the rest of Skep treats both alike.
 */

import { createHash } from "node:crypto";
import type { Mount } from "../../../shared/domain/spec.ts";
import {
  covers,
  isScratch,
  keepsImageVolumes,
  parseVolumePaths,
} from "../../../shared/domain/volumes/image-volumes.ts";
import {
  isUnnamed,
  mountsOf,
  targetOf,
  withMounts,
} from "../../../shared/domain/volumes/kept-mounts.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import { imagePath } from "../../engine/image-reference.ts";
import type { RunnableTask } from "../runtime.ts";

interface Inspected {
  readonly Config?: { readonly Volumes?: object | null } | null;
  readonly Mounts?: readonly { readonly Name?: string; readonly Destination: string }[] | null;
}

function ownName(taskId: TaskId, Target = ""): string {
  return createHash("sha256")
    .update(`${taskId} ${targetOf({ Target })}`)
    .digest("hex");
}

function inspect(client: EngineClient, path: string, signal: AbortSignal) {
  return client.call<Inspected | undefined>("GET", `${path}/json`, { expected: [404] }, signal);
}

/** Podman's prune spares no volume for its name. */
export async function withOwnVolumes(
  client: EngineClient,
  runnable: RunnableTask,
  image: string,
  signal: AbortSignal,
): Promise<RunnableTask> {
  const { task, spec } = runnable;
  if (!task.serviceId || !keepsImageVolumes(spec) || (await client.isPodman(signal)))
    return runnable;
  const { Config } = (await inspect(client, imagePath(image), signal)) ?? {};
  const given = mountsOf(spec);
  const declared = parseVolumePaths(Object.keys(Config?.Volumes ?? {}))
    .filter((path) => !covers(spec, path) && !isScratch(spec, path))
    .filter((path) => !given.some((mount) => targetOf(mount) === path))
    .map((Target): Mount => ({ Type: "volume", Target }));
  const mounts = [...given, ...declared].map((mount) =>
    isUnnamed(mount) ? { ...mount, Source: ownName(task.id, mount.Target) } : mount,
  );
  return { ...runnable, spec: withMounts(spec, mounts) };
}

/** Lists the volumes that `withOwnVolumes` has named for this very task. */
export async function ownVolumesOf(
  client: EngineClient,
  { taskId, containerId }: { readonly taskId: TaskId; readonly containerId: string },
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { Mounts } = (await inspect(client, `/containers/${containerId}`, signal)) ?? {};
  return (Mounts ?? []).flatMap(({ Name, Destination }) =>
    Name === ownName(taskId, Destination) ? Name : [],
  );
}
