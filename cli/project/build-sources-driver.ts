/** Reads what a project gives to a build: its options, its Dockerfile and the files that it copies. */

import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { lstat, readdir, readlink, realpath } from "node:fs/promises";
import { join, resolve } from "node:path";
import { FileTooLarge, readInputText } from "../../shared/node/input-file.ts";
import { type IgnoreRules, parseIgnoreFile, pathsReadBy } from "./dockerfile.ts";
import type { Build } from "./read/model.ts";

/** These differ between two checkouts or two jobs, and change nothing in the image. */
const LOCAL_FIELDS = ["context", "dockerfile", "cache_from", "cache_to", "ssh", "tags"];
/** Leaves out the bits that depend on the usual umasks. */
const MODE_MASK = ~0o022;

export function dockerfileOf({ context = ".", dockerfile = "Dockerfile" }: Build): string {
  return resolve(context, dockerfile);
}

/** A context may be a URL, or have a database's folder that only root can read. */
export function ifUnreadable(error: NodeJS.ErrnoException): undefined {
  if (error.syscall === undefined && !(error instanceof FileTooLarge)) throw error;
  return undefined;
}

export async function readDockerfile(build: Build): Promise<string | undefined> {
  return build.dockerfile_inline ?? readInputText(dockerfileOf(build)).catch(ifUnreadable);
}

/** Returns a digest that is the same in each checkout, or undefined if not all sources are at hand. */
export function digestOfSources(build: Build): Promise<string | undefined> {
  return readDigest(build).catch(ifUnreadable);
}

async function readDigest(build: Build): Promise<string | undefined> {
  const dockerfile = await readDockerfile(build);
  const paths = dockerfile && pathsReadBy(dockerfile);
  if (!paths || build.additional_contexts !== undefined) return undefined;
  const root = await realpath(build.context ?? ".");
  const ignoreFile = [`${dockerfileOf(build)}.dockerignore`, join(root, ".dockerignore")].find(
    existsSync,
  );
  const rules = parseIgnoreFile(ignoreFile === undefined ? "" : await readInputText(ignoreFile));
  const fields = Object.entries(build).filter(([name]) => !LOCAL_FIELDS.includes(name));
  const hash = createHash("sha256").update(JSON.stringify([fields.sort(), dockerfile]));
  const present = paths.filter((path) => existsSync(join(root, path)));
  const parts = await partsAt(root, present, rules);
  // The builder follows a link that an instruction names, to any place in the context.
  const all = parts.some(({ link }) => link) ? await partsAt(root, [""], rules) : parts;
  return hash.update(JSON.stringify(all)).digest("hex");
}

interface Part {
  readonly path: string;
  readonly mode?: number;
  readonly link?: string;
  readonly digest?: string;
}

/** Adds these paths and all below them to `parts`. */
async function partsAt(
  root: string,
  paths: readonly string[],
  rules: IgnoreRules,
  parts: Part[] = [],
): Promise<readonly Part[]> {
  for (const path of new Set(paths.toSorted())) {
    const isIgnored = path !== "" && rules.ignores(path);
    if (isIgnored && !rules.mayKeepBelow(path)) continue;
    const file = join(root, path);
    const stats = await lstat(file);
    if (stats.isDirectory()) {
      // Each git command changes `.git`.
      const names = (await readdir(file)).filter((name) => name !== ".git");
      await partsAt(
        root,
        names.map((name) => join(path, name)),
        rules,
        parts,
      );
    }
    if (isIgnored || path === "") continue;
    if (stats.isSymbolicLink()) parts.push({ path, link: await readlink(file) });
    else
      parts.push({
        path,
        mode: stats.mode & MODE_MASK,
        digest: stats.isFile() ? await digestOf(file) : "",
      });
  }
  return parts;
}

async function digestOf(file: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  return hash.digest("hex");
}
