/** Asks git which commit and which repository a project's folder belongs to. */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Checkout, GitRepository } from "../../../shared/domain/api/stack.ts";
import { runProgram } from "../../../shared/node/programs/run.ts";
import { differByAlias, remotesIn } from "./git-remotes.ts";

const LIMIT_MS = 5_000;
/** A hook that deploys has these set, for a repository that need not be the folder's. */
const OF_HOOKS = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
/** A partial clone would fetch a missing object, with a program that its configuration names. */
const OFFLINE = { GIT_ALLOW_PROTOCOL: "", GIT_NO_LAZY_FETCH: "1" };
/** A write of the index would run a hook. */
const GIT = ["git", "--no-optional-locks", "-c", "core.fsmonitor="];

/** Returns undefined if git is missing, fails or takes too long. No command depends on git. */
async function git(
  folder: string,
  args: readonly string[],
  input = "",
): Promise<readonly string[] | undefined> {
  const env = { ...process.env, ...OF_HOOKS, ...OFFLINE };
  const options = { env, input, limitMs: LIMIT_MS };
  const ran = await runProgram([...GIT, "-C", folder, ...args], options).catch(() => undefined);
  return ran?.code === 0 ? ran.stdout.split("\n").filter(Boolean) : undefined;
}

/** Returns undefined without git, a repository or a commit. It never rejects. */
export async function readCheckout(folder: string): Promise<Checkout | undefined> {
  if (!existsSync(folder) || !isInCheckout(realpathSync(folder))) return undefined;
  const [[Commit] = [], listed = [], root, IsDirty] = await Promise.all([
    git(folder, ["rev-parse", "--verify", "HEAD"]),
    git(folder, ["remote", "--verbose"]),
    rootOf(folder),
    hasChanges(folder),
  ]);
  if (Commit === undefined) return undefined;
  const Remotes = remotesIn(listed);
  // The repository that a shallow clone comes from may be on this machine, and have no remote.
  const Root = root ?? (Remotes[0]?.startsWith("/") ? await rootOf(Remotes[0]) : undefined);
  return { Commit, Remotes, ...(Root && { Root }), ...(IsDirty !== undefined && { IsDirty }) };
}

/** On a Mac without the developer tools, a call of git opens a dialog. */
export function isInCheckout(folder: string): boolean {
  const above = dirname(folder);
  return existsSync(join(folder, ".git")) || (above !== folder && isInCheckout(above));
}

/** False outside a checkout, and without git. */
export async function isTracked(path: string): Promise<boolean> {
  if (!isInCheckout(realpathSync(dirname(path)))) return false;
  const listed = await git(dirname(path), [
    "--literal-pathspecs",
    "ls-files",
    "--",
    basename(path),
  ]);
  return listed !== undefined && listed.length > 0;
}

/** A shallow clone does not know its root commit. */
async function rootOf(folder: string): Promise<string | undefined> {
  const [[isShallow] = [], [root] = []] = await Promise.all([
    git(folder, ["rev-parse", "--is-shallow-repository"]),
    git(folder, ["rev-list", "--first-parent", "--max-parents=0", "HEAD", "--"]),
  ]);
  return isShallow === "false" ? root : undefined;
}

/** `git status` would run the filters that the repository or its submodules configure. */
async function hasChanges(folder: string): Promise<boolean | undefined> {
  const keys = await git(folder, ["config", "--list", "--name-only", "--show-scope"]);
  const filters = keys?.flatMap(
    (key) => /^(?:local|worktree)\t(filter\..*)$/s.exec(key)?.[1] ?? [],
  );
  if (filters === undefined || filters.some((key) => key.includes("="))) return undefined;
  const status = ["status", "--porcelain", "--untracked-files=normal", "--ignore-submodules=dirty"];
  const lines = await git(folder, [...filters.flatMap((key) => ["-c", `${key}=`]), ...status]);
  return lines && lines.length > 0;
}

/** Clones of one repository share a remote, their root commit, or a commit that was deployed. */
export async function isOtherRepository(
  folder: string,
  own: Checkout | undefined,
  other: GitRepository | undefined,
): Promise<boolean> {
  if (own === undefined || other === undefined) return false;
  if (own.Root !== undefined && own.Root === other.Root) return false;
  if (own.Remotes.some((remote) => other.Remotes.includes(remote))) return false;
  const isShallow = own.Root === undefined || other.Root === undefined;
  const hasAlias = (remote: string): boolean =>
    other.Remotes.some((one) => differByAlias(one, remote));
  if (isShallow && own.Remotes.some(hasAlias)) return false;
  const commits = `${other.Commit}\n${other.Root ?? ""}\n`;
  const types = await git(folder, ["cat-file", "--batch-check=%(objecttype)"], commits);
  return types?.includes("commit") !== true;
}
