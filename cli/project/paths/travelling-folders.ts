/** Turns a packed folder of the project into configs. */

import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { ConfigReference, ConfigSpec } from "../../../shared/domain/spec.ts";
import { partsAt, partTarget } from "../../../shared/domain/volumes/packed-folders.ts";
import type { Bind } from "./binds.ts";
import type { PackedFolder, Project } from "./facts.ts";
import { configName } from "./travelling-files.ts";

const PART_BYTES = 1_000_000;

/** The name has the number of parts, so that no service gets only some parts of a new version. */
function partName(project: Project, source: string, at: number, count: number): string {
  return configName(project, source, `\0folder ${at}/${count}`);
}

export function partsOf(
  project: Project,
  { source, mount }: Bind,
  { data, uid, gid }: PackedFolder,
): readonly { readonly config: ConfigSpec; readonly reference: ConfigReference }[] {
  const count = Math.ceil(data.length / PART_BYTES);
  return Array.from({ length: count }, (_, at) => {
    const Name = partName(project, source, at, count);
    const Data = Buffer.from(data.subarray(at * PART_BYTES, (at + 1) * PART_BYTES));
    const File = { ...partTarget(mount.Target ?? "", at), UID: String(uid), GID: String(gid) };
    return {
      config: { Name, Labels: { [STACK_LABEL]: project.stack }, Data: Data.toString("base64") },
      reference: { ConfigName: Name, File },
    };
  });
}

/** Returns the parts that a service has of this folder. The file's own services come first. */
export function storedParts(project: Project, source: string): readonly ConfigReference[] {
  const listed = new Set(project.spec.Services.map(({ Name }) => Name));
  const folders = project.running
    .toSorted((a, b) => Number(listed.has(b.Name)) - Number(listed.has(a.Name)))
    .flatMap(({ TaskTemplate }) => {
      const references = TaskTemplate?.ContainerSpec?.Configs ?? [];
      return references.map(({ File }) => partsAt(references, File?.Name ?? ""));
    });
  const isIt = (parts: readonly ConfigReference[]): boolean =>
    parts[0]?.ConfigName === partName(project, source, 0, parts.length);
  return folders.find(isIt) ?? [];
}
