/**
 * Decides whether a project's file has come with the checkout. No file system records who wrote a
 * file, so an edit that git does not have counts as data, like a container's write.
 *
 * |   | the file                                               | supply     |
 * |---|--------------------------------------------------------|------------|
 * | A | is one of the project's Compose files, or its `.env`   | `supplied` |
 * | B | is a source, and git has its content                   | `supplied` |
 * | C | is a source and the whole mount, and was written once  | `supplied` |
 * | D | is a source, or git has its content                    | `if-older` |
 * | E | is anything else                                       | `data`     |
 *
 * A source is code or configuration. `if-older` means unchanged since before the first task.
 *
 * C holds because a container can only write into a mounted file, while editors replace it. In D,
 * git alone proves nothing, because `git add -A` also takes what a container has written. Nor does
 * the age alone, because Compose may have run the project before.
 */

export interface ProjectFile {
  /** Relative to the project. For a mounted file outside one, its name. */
  readonly path: string;
  readonly isInGit: boolean;
  readonly isWholeMount: boolean;
  readonly isWrittenOnce: boolean;
}

export type Supply = "supplied" | "if-older" | "data";

export function supplyOf({ path, isInGit, isWholeMount, isWrittenOnce }: ProjectFile): Supply {
  if (isComposeFile(path) || path === ".env") return "supplied";
  if (!isSource(path)) return isInGit ? "if-older" : "data";
  return isInGit || (isWholeMount && isWrittenOnce) ? "supplied" : "if-older";
}

export function isComposeFile(name: string): boolean {
  return /^[^/]*(compose|stack)[^/]*\.ya?ml$/.test(name);
}

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.split(/\s+/));

/** The extensions of files that people write, and the names of those that have none. */
const SOURCE_TYPES = wordsIn(`conf config cfg cnf ini toml yml yaml env properties hcl vcl rules
  template tmpl tpl j2 example sh bash sql js mjs cjs jsx ts tsx vue svelte py rb erb php pl lua go
  mod sum rs java kt cs c h cpp ex exs html htm css scss caddyfile dockerfile makefile gemfile
  corefile dockerignore htaccess crontab license`);
/** Programs write these too, so they count only beside one of `SOURCE_WORDS`. */
const ASSET_TYPES = wordsIn(
  "json xml txt md lock map svg png jpg jpeg gif webp ico woff woff2 ttf",
);
const SOURCE_WORDS = wordsIn(`src lib conf config configs etc settings html site static public www
  assets templates scripts docs dist provisioning package tsconfig requirements readme`);
const DATA_FOLDER = /(data|uploads?|backups?|dumps?|storage)\//;

/** @param path relative to the project */
export function isSource(path: string): boolean {
  const lower = path.toLowerCase();
  if (DATA_FOLDER.test(lower)) return false;
  const words = lower.split(/[^a-z0-9]+/);
  const type = lower.split(/[./]/).at(-1) ?? "";
  if (SOURCE_TYPES.has(type)) return true;
  return ASSET_TYPES.has(type) && words.some((word) => SOURCE_WORDS.has(word));
}
