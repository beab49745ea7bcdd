/** Lists a volume from inside a sandbox, where a task's links can't lead the walk astray. */
import { createHash } from "node:crypto";
import { createInterface } from "node:readline";
import { show } from "../../../../shared/util/document.ts";
import { findMountsInside } from "../../../paths/look-driver.ts";
import { refusal, type VolumeFolder } from "../../../volumes/volume-store-driver.ts";
import { type ChangeFinder, LIST_COMMAND } from "./changes.ts";
import { RecordReader } from "./record-stream-driver.ts";
import {
  FIND_TRUSTED_COMMAND,
  isAboutAbsentFile,
  isAboutLiveChange,
  judge,
  parseTrusted,
} from "./rsync-command.ts";
import type { Sandbox } from "./sandbox-driver.ts";

export interface Listing {
  readonly sandbox: Sandbox;
  readonly volume: VolumeFolder;
  readonly finder: ChangeFinder;
  readonly onChanged?: ((paths: readonly string[]) => Promise<void>) | undefined;
}

/** Returns a digest of all names, inodes, sizes and times. */
export async function listVolume(listing: Listing, signal: AbortSignal): Promise<string> {
  const { sandbox, volume, finder, onChanged } = listing;
  const find = sandbox.run(volume.hostPath, "read", LIST_COMMAND, signal, isAboutAbsentFile);
  const digest = createHash("sha256");
  try {
    for await (const records of new RecordReader(find.stdout).list()) {
      digest.update(`${records.join("\0")}\0`, "latin1");
      const changed = records.flatMap((record) => finder.add(record) ?? []);
      await onChanged?.(changed);
    }
  } catch (error) {
    find.kill();
    throw error;
  }
  const { code, errors, harmless } = await find.ended;
  signal.throwIfAborted();
  if (code !== 0 && (code !== 1 || errors.length > 0 || harmless === 0)) {
    throw refusal(`can't list volume ${volume.name}: ${errors[0] ?? `find ended with ${code}`}`);
  }
  if (finder.device !== undefined) {
    const path = show(Buffer.from(finder.device, "latin1").toString());
    throw refusal(
      `volume ${volume.name} has the device file ${path}, and no node accepts one from another. Remove that file`,
    );
  }
  return digest.digest("hex");
}

/** Refuses a volume that has another file system inside. Its tasks see those files, and rsync does not. */
export async function requireNoMount({ volume }: Pick<Listing, "volume">): Promise<void> {
  const [mount] = await findMountsInside(volume.path);
  if (mount === undefined) return;
  throw refusal(
    `a file system is mounted at ${mount.point}, inside volume ${volume.name}, and would stay behind. Copy its files into the volume, and unmount it`,
  );
}

/**
 * Refuses a volume with a `trusted.*` attribute, such as a layer of Docker in Docker. To copy one,
 * rsync would need a capability with which it could leave its sandbox.
 */
export async function requireNoTrusted(
  { sandbox, volume }: Pick<Listing, "sandbox" | "volume">,
  signal: AbortSignal,
): Promise<void> {
  // Only root's tasks can set them.
  if (!sandbox.host.isRoot) return;
  const rsync = sandbox.run(
    volume.hostPath,
    "inspect",
    FIND_TRUSTED_COMMAND,
    signal,
    (line) => isAboutLiveChange(line) || isAboutAbsentFile(line),
  );
  let path: string | undefined;
  createInterface({ input: rsync.stdout }).on("line", (line) => {
    path ??= parseTrusted(line);
  });
  const verdict = judge(await rsync.ended, false);
  signal.throwIfAborted();
  if (path !== undefined) {
    throw refusal(
      `the file ${show(path)} of volume ${volume.name} has a trusted.* attribute, which can't move. Remove that attribute, or copy the volume by hand`,
    );
  }
  if (verdict.kind !== "copied") throw refusal(`can't read volume ${volume.name}: ${verdict.why}`);
}
