/** Finds the folders in which the engine keeps images, and flushes them. */
import { readFile } from "node:fs/promises";
import { hostRoot } from "../../shared/node/host-root.ts";
import { runProgram } from "../../shared/node/programs/run.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { EngineInfo } from "./engine-types.ts";

/** A slow disk may have gigabytes to write. */
const SYNC_TIMEOUT_MS = 30 * 60_000;

/**
 * A skepd without root, or in a container, may not reach the engine's folder. It then takes the
 * nearest one above. Any other error, such as a dead disk's, fails the flush.
 */
const FLUSH = `
for folder; do
  until error=$(LC_ALL=C sync -f -- "$folder" 2>&1); do
    case $folder:$error in
      /[!:]*"Permission denied" | /[!:]*"No such file or directory") folder=$(dirname "$folder") ;;
      *) echo "$error" >&2; exit 1 ;;
    esac
  done
done`;

export function hasContainerdStore({ DriverStatus }: EngineInfo): boolean {
  return DriverStatus?.flat().includes("io.containerd.snapshotter.v1") === true;
}

/** Returns the folder of the system's containerd if that keeps the images, as with a new Docker 29, and else "". */
export async function findContainerdRoot(info: EngineInfo): Promise<string> {
  // A containerd that dockerd has started keeps its files in the engine's folder.
  const isOwn = !/^(?:\/var)?\/run\/containerd\//.test(
    info.Containerd?.Address ?? "/run/containerd/",
  );
  if (isOwn || !hasContainerdStore(info)) return "";
  // containerd needs no configuration.
  const settings = await readFile(`${hostRoot()}/etc/containerd/config.toml`, "utf8").catch(
    () => "",
  );
  const [top = ""] = settings.split(/^\s*\[/m);
  return /^\s*root\s*=\s*["'](\/[^"']*)/m.exec(top)?.[1] ?? "/var/lib/containerd";
}

/** Runs in a child process, so that a disk that hangs holds none of skepd's threads. */
export async function flushEngine(info: EngineInfo): Promise<void> {
  const folders = [info.DockerRootDir, await findContainerdRoot(info)];
  const paths = folders.flatMap((folder) => (folder ? hostRoot() + folder : []));
  await runSync(FLUSH, paths);
}

/** Runs a shell script that syncs the given paths. */
export async function runSync(script: string, paths: readonly string[]): Promise<void> {
  const { code, stderr } = await runProgram(["sh", "-c", script, "sh", ...paths], {
    limitMs: SYNC_TIMEOUT_MS,
  });
  if (code === 0) return;
  throw new ClusterError("UNAVAILABLE", `cannot flush the engine's disk: ${stderr.trim()}`);
}

/** Throws the error, unless it says that the file is missing or only for root. */
export function unlessHidden(error: NodeJS.ErrnoException): undefined {
  if (error.code === "ENOENT" || error.code === "EACCES") return undefined;
  throw error;
}
