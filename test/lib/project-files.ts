/** Lists the project's own files, in a git checkout and in an export without git. */
import { execFileSync } from "node:child_process";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { findCommand } from "./machine.ts";

/** Returns paths relative to `root`. New files count, unless they are ignored. */
export function projectFiles(root: string): readonly string[] {
  if (!existsSync(join(root, ".git")) || findCommand("git") === undefined) {
    return filesNotIgnored(root);
  }
  return execFileSync("git", ["ls-files", "-co", "--exclude-standard"], { cwd: root })
    .toString()
    .split("\n")
    .filter((file) => file !== "" && existsSync(join(root, file)));
}

/** Understands the patterns that the project's .gitignore uses: `NAME/` and `*.SUFFIX`. */
function filesNotIgnored(root: string): readonly string[] {
  const patterns = [".git", ".git/", ...readFileSync(join(root, ".gitignore"), "utf8").split("\n")];
  const isIgnored = (name: string): boolean =>
    patterns.some((one) => (one.startsWith("*") ? name.endsWith(one.slice(1)) : name === one));
  const below = (folder: string): readonly string[] =>
    readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
      if (isIgnored(entry.isDirectory() ? `${entry.name}/` : entry.name)) return [];
      const path = join(folder, entry.name);
      return entry.isDirectory() ? below(path) : [path];
    });
  return below("");
}
