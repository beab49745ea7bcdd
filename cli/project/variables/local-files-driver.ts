/** Finds the files on this machine through which a value could reach a stack that keeps its own. */

import { statSync } from "node:fs";
import { basename, join, relative, resolve } from "node:path";
import { expand, type Values } from "../../../shared/domain/specs/interpolation.ts";
import { readInputFile } from "../../../shared/node/input-file.ts";
import { isTracked } from "../read/git-driver.ts";
import { type EnvFileNames, envFileNames } from "./env-file.ts";
import { type EnvFileUse, envFilesOf, type Templates } from "./templates.ts";

export interface EnvFile extends EnvFileUse {
  /** `all` for a `.env`, which stands for the stack's variables. */
  readonly names: EnvFileNames | "all";
  /** True if it exists, and git does not track it. */
  readonly isLocal: boolean;
}

/** Returns undefined unless the path is a plain file. */
export function readEnvFileNames(path: string): EnvFileNames | undefined {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  return envFileNames(readInputFile(path).toString());
}

export function shownPath(path: string): string {
  return relative(process.cwd(), path);
}

/** Returns the services' env files with absolute paths, by the service's name in the file. */
export async function readEnvFiles(
  { services = {} }: Templates,
  folder: string,
  values: Values,
): Promise<ReadonlyMap<string, readonly EnvFile[]>> {
  const pathOf = ({ path }: EnvFileUse): string => {
    const expansion = expand(path, values);
    return resolve(folder, "text" in expansion ? expansion.text : path);
  };
  const facts = new Map<string, Pick<EnvFile, "names" | "isLocal">>();
  for (const path of new Set(Object.values(services).flatMap(envFilesOf).map(pathOf))) {
    const names = readEnvFileNames(path);
    const isShared = path !== join(folder, ".env") && names && (await isTracked(path));
    if (!isShared && basename(path) === ".env") facts.set(path, { names: "all", isLocal: false });
    else facts.set(path, { names: names ?? envFileNames(""), isLocal: !!names && !isShared });
  }
  const read = (use: EnvFileUse): readonly EnvFile[] => {
    const found = facts.get(pathOf(use));
    return found ? [{ ...use, ...found, path: pathOf(use) }] : [];
  };
  return new Map(
    Object.entries(services).map(([key, one]) => [key, envFilesOf(one).flatMap(read)]),
  );
}

/**
 * Returns a Compose file that gives the services this file in place of each `.env`.
 * @param path has the stack's variables
 */
export function envFilesOverride(
  envFiles: ReadonlyMap<string, readonly EnvFile[]>,
  path: string,
): string | undefined {
  const lines = [...envFiles].flatMap(([key, files]) => {
    if (!files.some(({ names }) => names === "all")) return [];
    const list = files.map(({ names, isLocal, ...use }) => (names === "all" ? { path } : use));
    const text = JSON.stringify(list).replaceAll("$", () => "$$");
    return `  ${JSON.stringify(key)}: { env_file: !override ${text} }\n`;
  });
  return lines.length === 0 ? undefined : `services:\n${lines.join("")}`;
}
