/** Turns the project's read-only files into configs, and private ones into secrets. */

import { createHash } from "node:crypto";
import { basename, relative } from "node:path/posix";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { ConfigReference, ConfigSpec, SecretReference } from "../../../shared/domain/spec.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { overlap } from "../../../shared/domain/volumes/folders.ts";
import { EMPTY_FILE } from "../convert/files.ts";
import { type Bind, writtenPaths } from "./binds.ts";
import type { Facts, Project, ProjectFile } from "./facts.ts";

/** A stack is one request of at most 4 MiB, which holds the files and folders in Base64. */
export const MAX_TRAVELLING_BYTES = 2_500_000;

const EMPTY = "\0empty";
const MAX_NAME = 64;
const HASH_LENGTH = 8;

/** Returns the file if the mount may become a config. */
export function travellingFile(
  facts: Facts,
  bind: Bind,
  all: readonly Bind[],
): ProjectFile | undefined {
  if (bind.mount.ReadOnly !== true) return undefined;
  // A config would not show what another service writes.
  const isWritten = writtenPaths(facts, all).some((path) => overlap(path, bind.source));
  return isWritten && !isPerNode(bind.service) ? undefined : facts.files.get(bind.source);
}

export function digestOf(data: Uint8Array | string): string {
  return createHash("sha256").update(data).digest("hex");
}

/**
 * The name depends on neither the data nor the checkout, so new data are a new version of it.
 * @param variant tells the configs of one path apart
 */
export function configName(
  { stack, folder }: Pick<Project, "stack" | "folder">,
  source: string,
  variant: string,
): string {
  const path = relative(folder, source);
  const start = `${stack}_${basename(path)}`.replace(/[^\w.-]/g, "-");
  const hash = digestOf(`${stack}\0${path}${variant}`).slice(0, HASH_LENGTH);
  return `${start.slice(0, MAX_NAME - HASH_LENGTH - 1)}-${hash}`;
}

function namesOf(project: Project, source: string): readonly string[] {
  return ["", EMPTY].map((variant) => configName(project, source, variant));
}

/** Returns the references of the stack's stored services. */
export function storedConfigs({ running }: Project): readonly ConfigReference[] {
  return running.flatMap(({ TaskTemplate }) => TaskTemplate?.ContainerSpec?.Configs ?? []);
}

export function storedSecrets({ running }: Project): readonly SecretReference[] {
  return running.flatMap(({ TaskTemplate }) => TaskTemplate?.ContainerSpec?.Secrets ?? []);
}

/** True if a service has a config or a secret that was made from this path. */
export function wasFile(project: Project, source: string): boolean {
  const names = namesOf(project, source);
  const wasConfig = storedConfigs(project).some(({ ConfigName = "" }) =>
    names.includes(ConfigName),
  );
  return wasConfig || wasSecret(project, source);
}

export function wasSecret(project: Project, source: string): boolean {
  const names = namesOf(project, source);
  return storedSecrets(project).some(({ SecretName = "" }) => names.includes(SecretName));
}

export function configOf(project: Project, source: string, file: ProjectFile): ConfigSpec {
  // No update may add the template that stands for an empty file, so that is another config.
  const isEmpty = file.data.length === 0;
  return {
    Name: configName(project, source, isEmpty ? EMPTY : ""),
    Labels: { [STACK_LABEL]: project.stack },
    ...(isEmpty ? EMPTY_FILE : { Data: Buffer.from(file.data).toString("base64") }),
  };
}

export function referenceTo(config: ConfigSpec, bind: Bind, file: ProjectFile): ConfigReference {
  const { mode: Mode, uid, gid } = file;
  return {
    ConfigName: config.Name ?? "",
    File: { Name: bind.mount.Target ?? "", UID: String(uid), GID: String(gid), Mode },
  };
}
