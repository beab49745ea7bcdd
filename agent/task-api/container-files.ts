/** Copies files from and to a process task with tar(1), as the task's user. */

import { once } from "node:events";
import { posix } from "node:path";
import type { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { collect } from "../../shared/node/programs/run.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { RunningTask } from "../runtime/process/probe-driver.ts";
import { spawnBeside } from "./exec-driver.ts";

const MAX_ERROR_BYTES = 1_000;

/** Bits of Go's os.FileMode, which clients read. */
const GO_DIRECTORY = 2 ** 31;
const GO_SYMLINK = 2 ** 27;
const TYPE_BITS = 0o170000;
const DIRECTORY = 0o040000;
const SYMLINK = 0o120000;

/** @returns the value of X-Docker-Container-Path-Stat */
export async function statPath(task: RunningTask, path: string): Promise<string> {
  const script = `stat --printf '%s\\n%f\\n%Y\\n' -- "$0" && { readlink -- "$0" || :; }`;
  const output = await run(task, ["/bin/sh", "-c", script, path]).catch(() => {
    throw new ClusterError("NOT_FOUND", `Could not find the file ${path} in the task`);
  });
  const [size = "0", rawMode = "0", seconds = "0", linkTarget = ""] = output.split("\n");
  const bits = Number.parseInt(rawMode, 16);
  const type = bits & TYPE_BITS;
  const kind = type === DIRECTORY ? GO_DIRECTORY : type === SYMLINK ? GO_SYMLINK : 0;
  const stat = {
    name: posix.basename(path) || "/",
    size: Number(size),
    mode: (bits & 0o777) + kind,
    mtime: new Date(Number(seconds) * 1_000).toISOString(),
    linkTarget,
  };
  return Buffer.from(JSON.stringify(stat)).toString("base64");
}

/** `.` at the end stands for the folder's content, as in cp(1). */
export async function readFiles(task: RunningTask, path: string, to: Writable): Promise<void> {
  const isContent = /(?:^|\/)\.$/.test(path);
  const folder = isContent || path === "/" ? path : posix.dirname(path);
  const name = isContent || path === "/" ? "." : posix.basename(path);
  await run(task, ["tar", "-C", folder, "-cf", "-", "--", name], { to });
}

export async function writeFiles(task: RunningTask, path: string, from: Readable): Promise<void> {
  await run(task, ["tar", "-C", path, "--no-same-owner", "-xf", "-"], { from });
}

/** @returns the output, if there is no `to` */
async function run(
  task: RunningTask,
  argv: readonly string[],
  { from, to }: { readonly from?: Readable; readonly to?: Writable } = {},
): Promise<string> {
  const child = spawnBeside(task, { Cmd: argv });
  const error = collect(child.stderr, MAX_ERROR_BYTES);
  const output = to === undefined ? collect(child.stdout) : () => "";
  const exit = once(child, "close");
  // tar(1) may end before it has read everything.
  const sent = from === undefined ? child.stdin.end() : pipeline(from, child.stdin).catch(() => {});
  const received = to === undefined ? undefined : pipeline(child.stdout, to);
  // All at once: a rejection that nothing awaits yet would end skepd.
  const [[code]] = await Promise.all([exit, sent, received]);
  if (code !== 0) throw new ClusterError("INVALID_ARGUMENT", error().trim() || argv.join(" "));
  return output();
}
