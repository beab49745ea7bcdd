/** Reads what `choose.ts` needs from the files and from git. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { Refusal, refuse } from "../lib/options.ts";
import { projectFiles } from "../lib/project-files.ts";
import { CATALOG, load } from "./catalog.ts";
import type { Checkout } from "./choose.ts";
import { AREAS, FEATURES } from "./owners.ts";
import { releaseParts } from "./release-parts.ts";

export const SOAK_MINUTES = 10;

export async function readCheckout(integration: readonly string[]): Promise<Checkout> {
  const scenarios = Object.entries(releaseParts(0, SOAK_MINUTES)).map(async ([name, part]) => {
    const { testFiles = [] } = await load("scenario", name);
    return [name, { ...part, file: `test/${CATALOG.scenario[name][0]}`, testFiles }];
  });
  const texts = new Map<string, string>();
  return {
    owners: { ...FEATURES, ...AREAS },
    scenarios: Object.fromEntries(await Promise.all(scenarios)),
    tests: projectFiles(process.cwd()).filter((file) => file.endsWith(".test.ts")),
    integration,
    read(path) {
      const text = texts.get(path) ?? (existsSync(path) ? readFileSync(path, "utf8") : "");
      texts.set(path, text);
      return text;
    },
  };
}

/**
 * Returns the files that differ from the last commit that HEAD shares with `commit`, uncommitted
 * and untracked ones too. A moved file counts in both places. Throws a `Refusal`.
 */
export function changedSince(commit: string, cwd: string = process.cwd()): readonly string[] {
  const git = (...args: readonly string[]) =>
    spawnSync("git", args, { cwd, encoding: "utf8", maxBuffer: Number.POSITIVE_INFINITY });
  const outputOf = (...args: readonly string[]): string => {
    const { status, stdout, stderr, error } = git(...args);
    if (status === 0) return stdout;
    const why = error?.message ?? stderr.trim();
    throw new Refusal(`git can't tell what has changed: ${why}\nName the features instead.`);
  };
  outputOf("rev-parse", "HEAD");
  const base = git("merge-base", "--end-of-options", commit, "HEAD");
  if (base.status !== 0) refuse("--since", commit, "a commit that shares history with HEAD");
  const changed = outputOf(
    "diff",
    "--name-only",
    "--no-renames",
    "--relative",
    "-z",
    base.stdout.trim(),
    "--",
  );
  const untracked = outputOf("ls-files", "--others", "--exclude-standard", "-z");
  return `${changed}${untracked}`.split("\0").filter((path) => path !== "");
}
