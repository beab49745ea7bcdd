/** Decides which copied files become secrets, because every client that may deploy can read a config. */

import type { Stats } from "node:fs";
import { lstat, readdir, realpath, stat } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type ConfigReference, MAX_FILE_BYTES } from "../../../shared/domain/spec.ts";
import { isAtOrIn } from "../../../shared/domain/volumes/folders.ts";
import type { CliContext } from "../../context/context.ts";
import type { Remark } from "../remark.ts";
import { asSecrets, secretNameOf } from "./declared-configs.ts";
import type { Project, ProjectFile } from "./facts.ts";
import type { PlacedPaths } from "./plan-paths.ts";
import { configName, storedConfigs, storedSecrets, wasSecret } from "./travelling-files.ts";

const TOO_LARGE = `it is private, and too large for a secret, which has less than ${MAX_FILE_BYTES.secret} bytes. If it is not private, let others read it (chmod o+r)`;

/** True if others may not read this file, or not enter this folder. */
function hasPrivateMode(stats: Stats): boolean {
  return (stats.mode & (stats.isDirectory() ? 0o001 : 0o004)) === 0;
}

/**
 * Follows links, and counts the folders above the path too.
 * @param project if given, the folders that hold it don't count, such as a private home folder
 */
export async function isPrivatePath(given: string, project?: string): Promise<boolean> {
  const beside = project === undefined ? undefined : await realpath(project);
  for (let path = await realpath(given); ; path = dirname(path)) {
    if (beside !== undefined && isAtOrIn(beside, path)) return false;
    if (hasPrivateMode(await stat(path))) return true;
    if (path === dirname(path)) return false;
  }
}

/**
 * True if a umask such as 077 has made all of a checkout private. A mode then says nothing about a
 * file, so what is too large for secrets may go into configs.
 */
export async function isPrivateByUmask({ folder }: Project, path: string): Promise<boolean> {
  if (!isAtOrIn(path, folder)) return false;
  const names = await readdir(folder);
  const entries = await Promise.all(names.map((name) => lstat(join(folder, name))));
  return entries.every((stats) => stats.isSymbolicLink() || hasPrivateMode(stats));
}

/** For the source of a read-only bind mount. A secret stays one in a checkout with other modes. */
export async function isSecretSource(
  context: CliContext,
  project: Project,
  source: string,
  { data, mode }: ProjectFile,
): Promise<boolean> {
  if (wasSecret(project, source)) return true;
  if (project.copiedSources?.has(source)) return isPrivatePath(source);
  if (!(await isPrivatePath(source, project.folder))) return false;
  const name = configName(project, source, "");
  const stored = storedConfigs(project).find(
    ({ ConfigName, File }) => ConfigName === name && File?.Mode === mode,
  );
  return !(await mayStayConfig(context, project, source, data, stored));
}

/** Turns the private files under `configs:` into secrets, at the same paths in the containers. */
export async function withPrivateConfigs(
  context: CliContext,
  project: Project,
  { spec, remarks }: PlacedPaths,
): Promise<PlacedPaths> {
  const names = new Set<string>();
  const refusals: Remark[] = [];
  for (const { key, name, path } of project.configFiles ?? []) {
    const { Data } = spec.Configs.find(({ Name }) => Name === name) ?? {};
    if (Data === undefined) continue;
    const data = Buffer.from(Data, "base64");
    const secretName = secretNameOf(project, name);
    if (!storedSecrets(project).some(({ SecretName }) => SecretName === secretName)) {
      if (!(await isPrivatePath(path, project.folder))) continue;
      const stored = storedConfigs(project).find(({ ConfigName }) => ConfigName === name);
      if (await mayStayConfig(context, project, path, data, stored)) continue;
    }
    if (data.length < MAX_FILE_BYTES.secret) names.add(name);
    else refusals.push({ verdict: "refused", path: ["configs", key, "file"], message: TOO_LARGE });
  }
  return { spec: asSecrets(project, spec, names), remarks: [...remarks, ...refusals] };
}

/**
 * A private file that runs as a config stays one until it changes. A secret would replace healthy
 * tasks, and the config would still be in the stack's history.
 */
async function mayStayConfig(
  { api, signal }: CliContext,
  project: Project,
  path: string,
  data: Uint8Array,
  stored: ConfigReference | undefined,
): Promise<boolean> {
  // An empty file has nothing to hide.
  if (data.length === 0) return true;
  if (data.length >= MAX_FILE_BYTES.secret && (await isPrivateByUmask(project, path))) return true;
  if (stored === undefined) return false;
  const { Spec } = await api().call(`/configs/${stored.ConfigID}`, { signal });
  return Buffer.from(Spec.Data ?? "", "base64").equals(data);
}
