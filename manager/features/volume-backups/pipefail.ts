/**
 * Makes a pipeline of the backup's command fail if any of its parts does. Without that,
 * `pg_dump | gzip` succeeds with an empty dump. The choice of the shell is a part of the command,
 * because only the container knows its shells.
 */
import type { BackupCommand } from "../../../shared/features/volume-backups/backups-topic.ts";

const FAILING_PIPELINE = "(exit 3) | :";
/** Runs its arguments with the first shell that has pipefail, or else with its own as it is. */
const CHOOSER =
  `for shell in "$0" bash; do "$shell" -o pipefail -c '${FAILING_PIPELINE}' 2>/dev/null; ` +
  '[ $? = 3 ] && exec "$shell" -o pipefail "$@"; done; exec "$0" "$@"';

const SHELL = /(^|\/)(a|ba|da|k|z)?sh$/;
const PIPE = /(?<![|>])\|(?!\|)/;
/** As in `su postgres -c 'pg_dump | gzip'`. */
const INNER_SHELL = /\b(?:(?:a|ba|da|k|z)?sh|su|runuser)\s[^|;&'"]*?-[a-z]*c\s+(["'])(.*?)\1/gs;

/** Returns the line of a command like `sh -ec LINE`. */
function lineOf([program = "", ...args]: readonly string[]): string | undefined {
  const at = args.findIndex((word) => !/^-[a-z]+$/.test(word));
  const hasLine = SHELL.test(program) && args.slice(0, at).some((flags) => flags.includes("c"));
  return hasLine ? args[at] : undefined;
}

/** A command without a pipe stays as it is, because bash reads some lines differently. */
export function withPipefail(argv: readonly string[]): Pick<BackupCommand, "argv" | "probe"> {
  if (!PIPE.test(lineOf(argv) ?? "")) return { argv };
  const [shell = "", ...args] = argv;
  const chosen = [shell, "-c", CHOOSER, shell];
  return { argv: [...chosen, ...args], probe: [...chosen, "-c", `! ${FAILING_PIPELINE}`] };
}

/** True if the command starts another shell for a pipeline. No shell passes pipefail on. */
export function hasUncheckedPipe(argv: readonly string[]): boolean {
  const quoted = argv.map((word) => (/\s|\|/.test(word) ? `'${word.replaceAll("'", "")}'` : word));
  return [...(lineOf(argv) ?? quoted.join(" ")).matchAll(INNER_SHELL)].some(
    ([whole, , line = ""]) => PIPE.test(line) && !whole.includes("pipefail"),
  );
}
