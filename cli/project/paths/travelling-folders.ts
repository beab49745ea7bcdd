/** Turns a packed folder of the project into configs, and its private files into secrets. */

import { join, relative } from "node:path/posix";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type {
  ConfigReference,
  ConfigSpec,
  SecretReference,
  SecretSpec,
} from "../../../shared/domain/spec.ts";
import { isAtOrIn } from "../../../shared/domain/volumes/folders.ts";
import { partsAt, partTarget } from "../../../shared/domain/volumes/packed-folders.ts";
import { isInFolder, plainPath } from "../../../shared/util/plain-path.ts";
import type { Bind } from "./binds.ts";
import type { FolderSecret, PackedFolder, Project } from "./facts.ts";
import { configName, storedSecrets } from "./travelling-files.ts";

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

export interface CopiedSecret {
  /** Absent if the stored secret stays. */
  readonly secret?: SecretSpec;
  readonly reference: SecretReference;
}

/** Leaves out the files that another mount of the service hides. */
export function secretsIn(
  project: Project,
  { service, source, mount }: Bind,
  { secrets = [], uid, gid }: PackedFolder,
): readonly CopiedSecret[] {
  const target = plainPath(mount.Target ?? "");
  const { Mounts = [], Secrets = [], Configs = [] } = service.TaskTemplate?.ContainerSpec ?? {};
  const inner = [
    ...Mounts.map(({ Target = "" }) => Target),
    ...[...Secrets, ...Configs].map(({ File }) => File?.Name ?? ""),
  ].filter((path) => isInFolder(plainPath(path), target));
  return secrets
    .filter(({ path }) => !inner.some((other) => isAtOrIn(join(target, path), other)))
    .map(({ path, mode, data }) => {
      const Name = configName(project, join(source, path), "");
      const File = { Name: join(target, path), UID: String(uid), GID: String(gid), Mode: mode };
      const reference = { SecretName: Name, File };
      if (data === undefined) return { reference };
      const Data = Buffer.from(data).toString("base64");
      return { secret: { Name, Labels: { [STACK_LABEL]: project.stack }, Data }, reference };
    });
}

/** Returns the secrets that the services have in their copy of this folder. */
export function storedSecretsIn(project: Project, source: string): readonly FolderSecret[] {
  const target = storedParts(project, source)[0]?.File?.Name ?? "";
  const modes = storedSecrets(project).flatMap(
    ({ SecretName, File: { Name = "", Mode = 0 } = {} }) => {
      const path = relative(target, Name);
      const isOfFolder = SecretName === configName(project, join(source, path), "");
      return isOfFolder && isInFolder(Name, plainPath(target)) ? [[path, Mode] as const] : [];
    },
  );
  return [...new Map(modes)].map(([path, mode]) => ({ path, mode }));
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
