/** Reads as much of a Dockerfile and a .dockerignore as tells which files a build can depend on. */
import { posix } from "node:path";
import type { Build } from "./read/model.ts";

/** The whole context, as a path within it. */
const ALL = "";

/** The lines of a here-document count as instructions too, which at worst adds a path. */
function instructionsOf(dockerfile: string): readonly string[] {
  const joined = dockerfile
    .replace(/^\s*#.*\r?\n/gm, "")
    .replace(/\\[ \t]*(\r?\n[ \t]*(?=\r?\n))*\r?\n/g, "");
  return joined.split("\n").map((line) => line.trim().replace(/^ONBUILD\s+/i, ""));
}

/** True if the builder of Docker 20.10 can't read the file, and no first line names another one. */
export function needsNewerSyntax(dockerfile: string): boolean {
  const newer = /^(COPY|ADD)\s+(--\S+\s+)*--link\b|^(RUN|COPY|ADD)\s(.*\s)?<<-?["']?[a-z_]/i;
  return (
    !/^\s*#\s*syntax\s*=/i.test(dockerfile) &&
    instructionsOf(dockerfile).some((line) => newer.test(line))
  );
}

/**
 * Returns paths within the context that hold all that the build reads there, and maybe more.
 * Returns undefined if the build may add files from a URL.
 */
export function pathsReadBy(dockerfile: string): readonly string[] | undefined {
  const lines = instructionsOf(dockerfile);
  if (lines.some((line) => /^ADD\s.*(:\/\/|git@|\$)/i.test(line))) return undefined;
  return /^\s*#\s*escape\s*=/im.test(dockerfile) ? [ALL] : lines.flatMap(pathsOf);
}

/** Returns the images that the build starts from or copies from, if it can tell their names. */
export function imagesReadBy(dockerfile: string, args: Build["args"] = {}): readonly string[] {
  const text = instructionsOf(dockerfile).join("\n").replace(/["']/g, "");
  const all = (pattern: RegExp, end?: number): readonly string[] =>
    [...text.slice(0, end).matchAll(pattern)].flatMap(([, found]) => found ?? []);
  const argument = (_match: string, name: string, fallback = ""): string =>
    (args[name] ?? all(new RegExp(`^ARG.*\\s${name}=(\\S*)`, "gim"))[0]) || fallback;
  return [...text.matchAll(/(?:^FROM\s+(?:--\S+\s+)*|[-,=]from=)([^\s,]+)/gim)].flatMap((use) => {
    const image = (use[1] ?? "").replace(/\$\{?(\w+)(?::-([^}]*))?\}?/g, argument);
    // Only earlier stages count, because `FROM base AS base` starts from an image.
    const stages = ["scratch", ...all(/^FROM\s.*\sAS\s+(\S+)/gim, use.index)];
    const isStage = stages.some((stage) => stage.toLowerCase() === image.toLowerCase());
    return /^[a-z\d][\w./:@-]*[a-z\d]$/i.test(image) && !isStage ? image : [];
  });
}

/**
 * Returns every image that a build can read, its frontend too. Unlike `imagesReadBy`, it guesses
 * nothing: it returns undefined if a name is unclear, or if the build may read a URL.
 */
export function allImagesReadBy(
  dockerfile: string,
  args: Build["args"] = {},
): readonly string[] | undefined {
  const [, frontend] = /^\s*(?:#|\/\/)\s*syntax\s*=\s*(\S*)/im.exec(dockerfile) ?? [];
  const isOfficial = frontend === undefined || /^(docker\.io\/)?docker\/dockerfile:/.test(frontend);
  if (!isOfficial || "BUILDKIT_SYNTAX" in args || /^\s*#\s*escape\s*=/im.test(dockerfile))
    return undefined;
  const lines = instructionsOf(dockerfile);
  if (lines.some((line) => /^ADD\s+(?!\s)(--\S+\s+)*(?!--|\s).*[:$\\]/i.test(line)))
    return undefined;
  const values = globalArguments(lines, args);
  const expand = (word: string): string =>
    word.replace(/\$(?:(\w+)|\{(\w+)\})/g, (all, a, b) => values.get(a ?? b) ?? all);
  const stages = new Set(["scratch"]);
  const images = frontend === undefined ? [] : [frontend];
  for (const line of lines) {
    if (/^FROM\s/i.test(line)) {
      const [, word = "", stage] =
        /^FROM\s+(?:--\S+\s+)*(\S+)(?:\s+AS\s+(\S+))?$/i.exec(line) ?? [];
      if (!stages.has(expand(word))) images.push(expand(word));
      if (stage !== undefined) stages.add(stage.toLowerCase());
    } else if (/^(COPY|RUN)\s+--/i.test(line)) {
      for (const [, source = ""] of line.matchAll(/\bfrom=([^\s,]*)/gi))
        if (!stages.has(source.toLowerCase()) && !/^\d+$/.test(source)) images.push(source);
    }
  }
  return images.every((image) => /^[a-z\d][\w./:@-]*$/.test(image))
    ? [...new Set(images)]
    : undefined;
}

/** The values that `FROM` can use. A value with quotes or variables stays as it is written. */
function globalArguments(
  lines: readonly string[],
  args: NonNullable<Build["args"]>,
): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const line of lines) {
    if (/^FROM\s/i.test(line)) break;
    if (!/^ARG\s/i.test(line)) continue;
    const [, name, written] = /^ARG\s+(\w+)(?:=(\S*))?$/i.exec(line) ?? [];
    if (name === undefined) return new Map();
    const value = args[name] ?? written?.replace(/^"(.*)"$/, "$1");
    if (value === undefined) values.delete(name);
    else values.set(name, value);
  }
  return values;
}

function pathsOf(instruction: string): readonly string[] {
  const [verb = "", ...words] = instruction.split(/\s+/);
  if (/^RUN$/i.test(verb)) {
    const mounts = words.filter((word) => word.startsWith("--mount"));
    return mounts.every((mount) => /\bfrom=|\btype=(cache|tmpfs|secret|ssh)/.test(mount))
      ? []
      : [ALL];
  }
  if (!/^(COPY|ADD)$/i.test(verb) || words.some((word) => word.startsWith("--from="))) return [];
  if (/["'\\]/.test(instruction)) return [ALL];
  const sources = words.filter((word) => !word.startsWith("--")).slice(0, -1);
  // A name with a wildcard or a variable stands for its whole folder.
  return sources.map((source) => withinContext(source.replace(/[^/]*[*?[$].*/, "")));
}

function withinContext(path: string): string {
  return posix.resolve("/", path).slice(1);
}

export interface IgnoreRules {
  readonly ignores: (path: string) => boolean;
  /** True if a line with `!` may take back a path below this folder. */
  readonly mayKeepBelow: (folder: string) => boolean;
}

const WILDCARDS: Readonly<Record<string, string>> = {
  "**/": "(.*/)?",
  "**": ".*",
  "*": "[^/]*",
  "?": "[^/]",
};

/** A class, an escape, `..`, `**` within a name, or a sign that Docker takes as a regular expression's. */
const UNCLEAR_PATTERN = /[[\\^]|\.\.\/|[^/]\*\*|\*\*[^/]/;

/** The last line that matches a path or one of its folders decides. In doubt, a path is not ignored. */
export function parseIgnoreFile(text: string): IgnoreRules {
  const rules = text.split("\n").flatMap((raw) => {
    const line = raw.trim();
    const keeps = line.startsWith("!");
    const isPlain = !UNCLEAR_PATTERN.test(line.replace(/^!\s*/, ""));
    if (line === "" || line.startsWith("#") || !(isPlain || keeps)) return [];
    const glob = isPlain ? withinContext(line.replace(/^!\s*/, "")) : "**";
    const source = glob.replace(/\*\*\/?|\W/gu, (sign) => WILDCARDS[sign] ?? RegExp.escape(sign));
    const [itself, pattern] = [
      new RegExp(`^${source}$`, "su"),
      new RegExp(`^${source}(/|$)`, "su"),
    ];
    return { keeps, glob, itself, pattern };
  });
  return {
    ignores: (path) => {
      const matching = rules.filter(({ pattern }) => pattern.test(path));
      const last = matching.at(-1);
      if (last?.keeps !== false) return false;
      // The builder passes over a line that ignores a folder for the second time, so an earlier `!` may hold.
      return last.itself.test(path) || !matching.some(({ keeps }) => keeps);
    },
    mayKeepBelow: (folder) =>
      rules.some(
        ({ keeps, glob }) => keeps && (glob.startsWith(`${folder}/`) || /\*\*|[*?].*\//.test(glob)),
      ),
  };
}
