/** Finds the host's files that a task's command needs and that the task will not see. */
import { open, realpath, stat } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import type { FailureHint, Launch } from "./launch.ts";
import { type HostPath, isShared, missingMount, mountFlag, namedPaths } from "./unseen-files.ts";

/** Linux reads no more of a script's first line. */
const FIRST_LINE_BYTES = 256;
const MAX_MOUNTS = 3;
/** The exit code of a shell or a loader that misses a file. */
const NOT_FOUND = 127;

/**
 * @param program the host's file of the command; empty if there is none
 * @param secret the node's own folders
 */
export async function failureHint(
  launch: Launch,
  program: string,
  secret: readonly string[],
): Promise<FailureHint | undefined> {
  const { root, argv, dir } = launch;
  if (root === null) return undefined;
  const interpreter = await interpreterOf(program);
  if (program !== "" && !(await mayRun(launch, program, interpreter.length > 0))) {
    return { text: `the task's user may not run ${program}: change its mode, or add --user` };
  }
  const advise = async (words: readonly string[]): Promise<string> => {
    const found = await Promise.all(words.map((word) => hostPath(resolve(dir, word))));
    const unseen = found.flatMap((one) => {
      const mount = one && missingMount(one, root, launch, secret);
      return one === undefined || mount === undefined ? [] : [{ path: one.path, mount }];
    });
    const mounts = [...new Set(unseen.map(({ mount }) => mount))].slice(0, MAX_MOUNTS);
    if (unseen[0] === undefined) return "";
    return `the task does not see the machine's ${unseen[0].path}: add ${mounts.map(mountFlag).join(" ")}`;
  };
  const named = await advise([dir, ...namedPaths([...interpreter, ...argv])]);
  if (named !== "") return { text: named };
  // The task sees its command's file, but not the files beside it.
  const real = program === "" ? "" : await realpath(program).catch(() => "");
  const hasOwnFolder = root.files.includes(real) && !isShared(dirname(real));
  const beside = hasOwnFolder ? await advise([dirname(real)]) : "";
  if (beside === "") return undefined;
  return { text: beside, ...(interpreter.length === 0 && { exitCode: NOT_FOUND }) };
}

/** True for a file that a mount hides. A script must be readable, too. */
async function mayRun(
  { user, mounts }: Launch,
  program: string,
  isScript: boolean,
): Promise<boolean> {
  if (user === null || mounts.some(({ target }) => program.startsWith(`${target}/`))) return true;
  const { mode, uid, gid } = await stat(program);
  const isMember = gid === user.gid || user.groups.includes(gid);
  const granted = mode >> (uid === user.uid ? 6 : isMember ? 3 : 0);
  const needed = isScript ? 0o5 : 0o1;
  return (granted & needed) === needed;
}

async function hostPath(path: string): Promise<HostPath | undefined> {
  try {
    return { path, real: await realpath(path), isFolder: (await stat(path)).isDirectory() };
  } catch {
    return undefined; // the word names no file of the host
  }
}

/** The line after a script's `#!`; nothing for another program. */
async function interpreterOf(program: string): Promise<readonly string[]> {
  await using file = await open(program).catch(() => undefined);
  if (file === undefined) return [];
  const { buffer, bytesRead } = await file.read(Buffer.alloc(FIRST_LINE_BYTES));
  return /^#!(.*)/.exec(buffer.toString("utf8", 0, bytesRead))?.slice(1) ?? [];
}
