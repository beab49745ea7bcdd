/**
 * Makes a missing folder inside a volume that stands for a project's folder. Compose would make
 * `./data/cache`, and an engine refuses a subpath that does not exist.
 */
import { constants } from "node:fs";
import { lchown, mkdir, open } from "node:fs/promises";
import type { Mount } from "../../shared/domain/spec.ts";
import { FOLDER_LABEL } from "../../shared/domain/volumes/folder-volumes.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { pathJob } from "../paths/jobs-driver.ts";
import { reach } from "../paths/look-driver.ts";
import { TaskRejected } from "./runtime.ts";
import type { RuntimeVolumes } from "./runtime-volumes.ts";

type Owner = { readonly uid: number; readonly gid: number } | undefined;

export async function ensureSubpaths(
  volumes: Pick<RuntimeVolumes, "find" | "root">,
  mounts: readonly Mount[],
  ownerOf: () => Promise<Owner>,
  signal: AbortSignal,
): Promise<void> {
  for (const { Source = "", VolumeOptions: { Subpath, Labels } = {} } of mounts) {
    if (!Subpath || Labels?.[FOLDER_LABEL] === undefined) continue;
    const { hostPath } = (await volumes.find(Source, signal)) ?? {};
    const steps = Subpath.split("/");
    if (!hostPath || steps.some((step) => ["", ".", ".."].includes(step))) continue;
    const job = { top: await reach(volumes.root, hostPath, signal), steps, owner: await ownerOf() };
    await makeInside(job, signal).catch((cause: unknown) => {
      signal.throwIfAborted();
      throw new TaskRejected(`cannot make ${Subpath} in ${Source}: ${messageOf(cause)}`, { cause });
    });
  }
}

/** Tasks write the volume meanwhile, so each step starts at an open folder and follows no link. */
const makeInside = pathJob(
  "make a volume's subpath",
  async (job: {
    readonly top: string;
    readonly steps: readonly string[];
    readonly owner: Owner;
  }) => {
    const { O_RDONLY, O_DIRECTORY, O_NOFOLLOW } = constants;
    let folder = await open(job.top, O_RDONLY | O_DIRECTORY);
    try {
      for (const step of job.steps) {
        const path = `/proc/self/fd/${folder.fd}/${step}`;
        const isNew = await mkdir(path, 0o755).then(() => true, unless(["EEXIST"]));
        if (isNew && job.owner) await lchown(path, job.owner.uid, job.owner.gid);
        // The engine judges a file or a link.
        const next = await open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW).catch(
          unless(["ENOTDIR", "ELOOP"]),
        );
        if (next === undefined) return;
        await folder.close();
        folder = next;
      }
    } finally {
      await folder.close();
    }
  },
);

function unless(codes: readonly string[]): (error: NodeJS.ErrnoException) => undefined {
  return (error) => {
    if (!codes.includes(error.code ?? "")) throw error;
    return undefined;
  };
}
