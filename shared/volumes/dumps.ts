/**
 * Finds and measures the dumps of a backup's command. A dump is small beside its database's files,
 * so the size of the whole volume does not show that the dump is empty.
 *
 * A dump is a path below the volume's top. With `*` at its end, it means the newest file or folder
 * whose path begins so.
 */
import { isInFolder, plainPath } from "../domain/api-access.ts";

const MAX_DUMPS = 8;
export const MAX_DUMP_LENGTH = 200;
const WORD = /(>\s*["']?)?([^\s"'<>;|&()=,]+)/g;
/** A log may well shrink. */
const LOG = /2>+\s*[^\s;|&]+|[^\s;|&]+\.log\b(?!\.)/g;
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
      const start = dump.endsWith("*") ? dump.slice(0, -1) : `${dump}/`;
      if (!`${path}/`.startsWith(start)) continue;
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
