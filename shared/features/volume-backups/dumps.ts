/**
 * Finds and measures the dumps of a backup's command. A dump is small beside its database's files,
 * so the size of the whole volume does not show that the dump is empty.
 *
 * A dump is a path below the volume's top. With `*` at its end, it means the newest file or folder
 * whose path begins so.
 */
import { isInFolder, plainPath } from "../../util/plain-path.ts";

const MAX_DUMPS = 8;
export const MAX_DUMP_LENGTH = 200;
const WORD = /(>\s*["']?)?([^\s"'<>;|&()=,]+)/g;
/** A log may well shrink. */
const LOG = /2>+\s*[^\s;|&]+|[^\s;|&]+\.log\b(?!\.)/g;
/** The other characters could not be stored in a snapshot's tag. */
const DUMP_FILE = /^[\w@+:./-]+\.(sql|dump|dmp|bak|backup|archive|rdb|tar|t?gz|bz2|xz|zst|zip)$/;
/** The next dump will have another date. */
const DATED = /\d{4}.*/;
/** From one of these on, only the shell knows the path. */
const EXPANDED = /[$`*?[{\\].*/;

/**
 * A path that is relative, or begins with a variable, is looked for at the volume's top. A wrong
 * guess does no harm, because what never exists never shrinks.
 *
 * @param targets where the task mounts the volume, each with the volume's folder that it sees there
 */
export function dumpsOf(
  argv: readonly string[],
  targets: readonly (readonly [target: string, subpath: string])[],
): readonly string[] {
  const dumps = [...argv.join(" ").replace(LOG, "").matchAll(WORD)].flatMap(
    ([, redirect, word = ""]) => {
      const afterVariable = /^\$\{?\w+\}?\/(.+)/.exec(word)?.[1];
      const path = (afterVariable ?? word).replace(EXPANDED, "*");
      const isRelative = !path.startsWith("/") && (afterVariable ?? redirect) !== undefined;
      return targets.flatMap(([target, subpath]) => {
        const whole = isRelative ? `${target}/${path}` : path;
        if (!whole.startsWith("/") || !isInFolder(whole, target)) return [];
        const below = plainPath(whole).slice(plainPath(target).length);
        return plainPath(`/${subpath}/${below}`).slice(1);
      });
    },
  );
  const usable = dumps.filter((dump) => !/^\*?$/.test(dump) && dump.length <= MAX_DUMP_LENGTH);
  return [...new Set(usable)].slice(0, MAX_DUMPS);
}

/**
 * Adds the dumps of a command that is a script, and so names no path. Other files may change
 * meanwhile too, so only the usual endings count.
 *
 * @param changed the paths of the files that have changed while the command ran
 */
export function withWrittenDumps(
  named: readonly string[],
  changed: readonly string[],
): readonly string[] {
  const written = changed
    .filter((path) => DUMP_FILE.test(path) && !/\blogs?\b/.test(path))
    .filter((path) => !named.some((dump) => isIn(dump, path)))
    .map((path) => path.replace(DATED, "*"))
    .filter((dump) => dump !== "*" && dump.length <= MAX_DUMP_LENGTH);
  return [...named, ...[...new Set(written)].sort().slice(0, MAX_DUMPS)];
}

function isIn(dump: string, path: string): boolean {
  return `${path}/`.startsWith(dump.endsWith("*") ? dump.slice(0, -1) : `${dump}/`);
}

/** Returns the file or folder whose listing holds the dump. Empty means the volume's top. */
export function listedFor(dump: string): string {
  return dump.endsWith("*") ? dump.slice(0, Math.max(0, dump.lastIndexOf("/"))) : dump;
}

export interface ListedFile {
  /** Below the volume's top. */
  readonly path: string;
  readonly bytes: number;
  readonly changedMs: number;
}

/** Adds up the files of a listing, which may be too long to keep. */
export class DumpSizes {
  /** By dump, then by the file or folder that matches it. */
  readonly #matches: ReadonlyMap<string, Map<string, Omit<ListedFile, "path">>>;

  constructor(dumps: readonly string[]) {
    this.#matches = new Map(dumps.map((dump) => [dump, new Map()]));
  }

  add({ path, bytes, changedMs }: ListedFile): void {
    for (const [dump, matches] of this.#matches) {
      if (!isIn(dump, path)) continue;
      const match = path.split("/", dump.split("/").length).join("/");
      const sum = matches.get(match) ?? { bytes: 0, changedMs };
      matches.set(match, {
        bytes: sum.bytes + bytes,
        changedMs: Math.max(sum.changedMs, changedMs),
      });
    }
  }

  /** A dump that is missing has no bytes. */
  sizes(): Readonly<Record<string, number>> {
    const sizes = [...this.#matches].map(([dump, matches]) => {
      const newest = [...matches.values()].sort((a, b) => a.changedMs - b.changedMs).at(-1);
      return [dump, newest?.bytes ?? 0];
    });
    return Object.fromEntries(sizes);
  }
}
