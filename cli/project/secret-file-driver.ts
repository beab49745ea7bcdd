/** Guards a command that would write a secret where the build of an image picks it up. */

import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { readInputFile } from "../../shared/node/input-file.ts";
import { guard } from "../api/guard-driver.ts";
import type { CliContext } from "../context/context.ts";
import { parseIgnoreFile } from "./dockerfile.ts";
import { DEFAULT_FILES } from "./read/project-driver.ts";

const DOCKERFILES = ["Dockerfile", "Containerfile"];

export async function guardSecretFile(context: CliContext, file: string): Promise<void> {
  const buildContext = buildContextOf(resolve(file));
  if (buildContext === undefined) return;
  await guard(context, {}, { secretFile: { file, buildContext } }, { question: "Write it there?" });
}

/** Returns the nearest folder above the file from which a build may take it. */
export function buildContextOf(path: string): string | undefined {
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    if (builds(folder) && !isIgnored(folder, path)) return folder;
    if (folder === dirname(folder)) return undefined;
  }
}

/** A Compose file that builds counts too, because its Dockerfiles may have any name and place. */
function builds(folder: string): boolean {
  const hasBuild = (name: string): boolean => /\bbuild["']?\s*:/.test(textOf(join(folder, name)));
  return DOCKERFILES.some((name) => existsSync(join(folder, name))) || DEFAULT_FILES.some(hasBuild);
}

function isIgnored(folder: string, path: string): boolean {
  return parseIgnoreFile(textOf(join(folder, ".dockerignore"))).ignores(relative(folder, path));
}

/** A file that can't be read tells a build nothing either. */
function textOf(file: string): string {
  try {
    return readInputFile(file).toString();
  } catch {
    return "";
  }
}
