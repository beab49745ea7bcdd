/** Makes the missing sources of bind mounts, and tells which folder lies at a path. */

import { chown, mkdir } from "node:fs/promises";
import { dirname } from "node:path";
import { isBind } from "../../shared/domain/labels/api-access.ts";
import type { Mount } from "../../shared/domain/spec.ts";
import { folderIdentity } from "../../shared/domain/volumes/volume-identity.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { pathJob } from "../paths/jobs-driver.ts";
import { lookAt, reach } from "../paths/look-driver.ts";
import { type RunnableTask, TaskRejected } from "./runtime.ts";

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

export interface FolderOptions {
  /** The host's ids of the container's root, if they differ from skepd's. */
  owner(): Promise<Owner | undefined>;
  /** True if the engine makes a folder that skepd may not make. */
  readonly engineMakes: boolean;
  /** Precedes each path, if the engine's files are not skepd's own. */
  readonly root?: string;
}

export async function identityOfFolder(
  path: string,
  signal: AbortSignal,
  root = "",
): Promise<string> {
  const seen = await lookAt({ root, path }, signal);
  return folderIdentity(seen, seen.birth);
}

/**
 * Does what `CreateMountpoint` asks for. Podman and Docker before 23 ignore that option, and later
 * engines make the folder only at the start, when the agent has already reported what it found.
 *
 * @returns the task without the option, so that no engine makes a folder again that has vanished
 */
export async function ensureFolders(
  runnable: RunnableTask,
  options: FolderOptions,
  signal: AbortSignal,
): Promise<RunnableTask> {
  const { spec } = runnable;
  const container = spec.TaskTemplate?.ContainerSpec;
  if (container?.Mounts?.some(asksForFolder) !== true) return runnable;
  await runnable.beforeCreate?.();
  const Mounts: Mount[] = [];
  for (const mount of container.Mounts) {
    const { CreateMountpoint: _, ...BindOptions } = mount.BindOptions ?? {};
    const isThere = asksForFolder(mount) && (await ensure(mount.Source ?? "", options, signal));
    Mounts.push(isThere ? { ...mount, BindOptions } : mount);
  }
  const TaskTemplate = { ...spec.TaskTemplate, ContainerSpec: { ...container, Mounts } };
  return { ...runnable, spec: { ...spec, TaskTemplate } };
}

function asksForFolder(mount: Mount): boolean {
  return isBind(mount) && mount.BindOptions?.CreateMountpoint === true;
}

/** Returns false if the engine must see to the path. */
async function ensure(path: string, options: FolderOptions, signal: AbortSignal): Promise<boolean> {
  const { root = "" } = options;
  const { Kind } = await lookAt({ root, path }, signal);
  if (Kind !== "missing") return Kind !== "unknown" || !options.engineMakes;
  const owner = await options.owner();
  try {
    await makeFolder({ folder: await reach(root, path, signal), owner }, signal);
    return true;
  } catch (cause) {
    signal.throwIfAborted();
    if (options.engineMakes && (cause as NodeJS.ErrnoException).code === "EACCES") return false;
    throw new TaskRejected(`cannot make the folder ${path}: ${messageOf(cause)}`, { cause });
  }
}

const makeFolder = pathJob(
  "make a bind source",
  async ({ folder, owner }: { readonly folder: string; readonly owner: Owner | undefined }) => {
    const first = await mkdir(folder, { recursive: true, mode: 0o755 });
    if (owner === undefined || first === undefined) return;
    for (let made = folder; made.length >= first.length; made = dirname(made)) {
      await chown(made, owner.uid, owner.gid);
    }
  },
);
