/** Says which of the engine's volumes, and which path of the host, a mount leads to. */
import { createHash } from "node:crypto";
import { join } from "node:path";
import { isBind } from "../../../../shared/domain/labels/api-access.ts";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { boundFolderOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import {
  namesOtherStorage,
  substituteName,
} from "../../../../shared/domain/volumes/substitutes.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import { plainPath } from "../../../../shared/util/plain-path.ts";
import type { RuntimeVolumes } from "../../../runtime/runtime-volumes.ts";

export type Volumes = Pick<RuntimeVolumes, "find" | "lastUsedName" | "ignoresMountOptions">;

export interface Source {
  /** `bound` is a volume that binds a folder. */
  readonly kind: "bind" | "bound" | "volume";
  readonly path: string;
}

/** Returns the mount with the name of the volume that a new container must get. */
export async function asMounted(
  volumes: Volumes,
  mount: Mount,
  signal: AbortSignal,
): Promise<Mount> {
  const { Type, Source: name = "", VolumeOptions } = mount;
  const volume = Type === "volume" && name !== "" ? await volumes.find(name, signal) : undefined;
  if (volume === undefined) return mount;
  const options = Object.entries(VolumeOptions?.DriverConfig?.Options ?? {}).sort();
  if (namesOtherStorage(mount, volume.options)) {
    // An earlier release gave such an engine a plain volume for this mount, which has the data.
    if (volume.identity !== EXTERNAL && (await volumes.ignoresMountOptions?.(signal))) return mount;
    const digest = createHash("sha256").update(JSON.stringify(options)).digest("hex");
    return { ...mount, Source: substituteName(name, digest) };
  }
  if (options.length > 0 || volume.identity !== EXTERNAL) return mount;
  // A mount without options means the share that the name has had so far.
  return { ...mount, Source: (await volumes.lastUsedName?.(name, signal)) ?? name };
}

/** Returns undefined for a system path, and for a share that the engine mounts itself. */
export async function sourceOf(
  volumes: Volumes,
  mount: Mount,
  signal: AbortSignal,
): Promise<Source | undefined> {
  const { Type, Source = "", VolumeOptions: { DriverConfig, Subpath = "" } = {} } = mount;
  if (isBind(mount))
    return isSystemPath(Source) ? undefined : { kind: "bind", path: plainPath(Source) };
  if (Type !== "volume" || Source === "") return undefined;
  const volume = await volumes.find(Source, signal);
  const bound = volume
    ? volume.boundPath
    : boundFolderOf(DriverConfig?.Name, DriverConfig?.Options);
  if (bound !== undefined) return { kind: "bound", path: plainPath(join(bound, Subpath)) };
  if (volume === undefined || volume.identity === EXTERNAL) return undefined;
  return { kind: "volume", path: join(volume.hostPath, Subpath) };
}
