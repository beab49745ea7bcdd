/**
 * Explains the failure of a task whose command needs files of the host that the task does not see.
 * Such a task is not rejected, because a command may also name a path that it creates.
 */
import { type ExitRecord, type Launch, type LaunchRoot, SIGNALLED } from "./launch.ts";
import { quote } from "./shell-words.ts";

export interface HostPath {
  readonly path: string;
  /** Where its links lead. */
  readonly real: string;
  readonly isFolder: boolean;
}

/** The task has its own. */
const OWN = ["/dev", "/proc", "/sys"];
const SHARED = /^\/(?:home(?:\/[^/]+)?|root|run|srv|tmp|var(?:\/lib|\/run|\/tmp)?)?$/;
const EMPTY_IN_TASK = /^\/(?:run|tmp|var(?:\/tmp)?)?$/;
const MAX_PATHS = 100;

const isWithin = (folder: string, path: string): boolean =>
  folder === "/" || path === folder || path.startsWith(`${folder}/`);

/** Such a folder holds much that is not the service's, so a mount should name a file in it. */
export function isShared(folder: string): boolean {
  return SHARED.test(folder);
}

/** The words of a command that may be paths, also those within a shell's script or an option. */
export function namedPaths(argv: readonly string[]): readonly string[] {
  const words = argv.flatMap((word) => [word, ...word.split(/[\s"'`;&|<>()=:,]+/)]);
  const paths = words.filter((word) => word.includes("/") && !word.includes("\0"));
  return [...new Set(paths)].slice(0, MAX_PATHS);
}

/**
 * Returns the path to mount, so that the task sees this file. Undefined if it does already.
 *
 * @param secret the node's own folders, which no advice may expose
 */
export function missingMount(
  { path, real, isFolder }: HostPath,
  root: LaunchRoot,
  { mounts }: Pick<Launch, "mounts">,
  secret: readonly string[],
): string | undefined {
  if (mounts.some(({ target }) => isWithin(target.replace(/\/+$/, ""), path))) return undefined;
  const given = [...OWN, ...root.folders, ...root.links, ...root.files];
  const seen = [...given, ...mounts.map(({ target }) => target)];
  const unseen = [path, real].find((one) => !seen.some((folder) => isWithin(folder, one)));
  if (unseen === undefined || OWN.some((own) => isWithin(own, path))) return undefined;
  const exposes = (mount: string): boolean =>
    secret.some((one) => isWithin(one, mount) || isWithin(mount, one));
  if (EMPTY_IN_TASK.test(unseen) || exposes(unseen)) return undefined;
  const folder = unseen.slice(0, unseen.lastIndexOf("/")) || "/";
  return isFolder || isShared(folder) || exposes(folder) ? unseen : folder;
}

/** With the docker CLI's syntax: a CSV row, as one word of a shell. */
export function mountFlag(path: string): string {
  const field = (text: string): string =>
    /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  const value = `type=bind,${field(`source=${path}`)},${field(`target=${path}`)},readonly`;
  return `--mount ${/^[\w=,/.@+-]+$/.test(value) ? value : quote(value)}`;
}

export function errorOf({ failureHint: hint }: Launch, { error, exitCode }: ExitRecord): string {
  const hasFailed = exitCode > 0 && exitCode < SIGNALLED;
  if (hint === undefined || !hasFailed || exitCode !== (hint.exitCode ?? exitCode)) return error;
  return error === "" ? hint.text : `${error}; ${hint.text}`;
}
