/** Guards a command that would write a secret where the build of an image picks it up. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { shellWord } from "../../shared/util/plain-text.ts";
import { guard } from "../api/guard-driver.ts";
import type { CliContext } from "../context/context.ts";
import { parseIgnoreFile } from "./dockerfile.ts";
import { DEFAULT_FILES } from "./read/project-driver.ts";

/** A Compose file counts, because its Dockerfiles may have any name and place. */
const BUILD_FILES = ["Dockerfile", "Containerfile", ...DEFAULT_FILES];

/** A terminal asks. A script gets a warning, because it expects the file where it has said. */
export async function guardSecretFile(context: CliContext, file: string): Promise<void> {
  const folder = buildContextOf(resolve(file));
  if (folder === undefined) return;
  const doubt =
    `${file} is a secret, and a build in ${folder} could copy it into an image. ` +
    `Keep it outside the project, like ~/${shellWord(basename(file))}, or list it in .dockerignore`;
  await guard(context, {}, [doubt], "Write it there?");
}

/** Returns the nearest folder above the file from which a build may take it. */
export function buildContextOf(path: string): string | undefined {
  for (let folder = dirname(path); ; folder = dirname(folder)) {
    const builds = BUILD_FILES.some((name) => existsSync(join(folder, name)));
    if (builds && !isIgnored(folder, path)) return folder;
    if (folder === dirname(folder)) return undefined;
  }
}

/** An unreadable list leaves nothing out, so it leads to a warning and fails no backup. */
function isIgnored(folder: string, path: string): boolean {
  try {
    const rules = parseIgnoreFile(readFileSync(join(folder, ".dockerignore"), "utf8"));
    return rules.ignores(relative(folder, path));
  } catch {
    return false;
  }
}
