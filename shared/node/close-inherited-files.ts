/**
 * Closes inherited files, so that child processes don't get them. It must be a program's first
 * import: node:tls starts a thread that reads certificates, and opens them without O_CLOEXEC.
 */
import { closeSync, readdirSync } from "node:fs";
import { readOrEmpty } from "./optional-files.ts";

const CLOSE_ON_EXEC = 0o2000000;
const STANDARD_ERROR = 2;

/**
 * Node.js opens its own files with O_CLOEXEC, so the others were inherited. Through one, a task
 * could reach what its user may not. Standard streams stay open.
 */
function closeInheritedFiles(): void {
  for (const name of readdirSync("/proc/self/fd")) {
    const fd = Number(name);
    if (fd <= STANDARD_ERROR) continue;
    const flags = /^flags:\s*(\d+)/m.exec(readOrEmpty(`/proc/self/fdinfo/${fd}`))?.[1];
    if (flags === undefined) continue; // the folder's own, already closed
    if ((Number.parseInt(flags, 8) & CLOSE_ON_EXEC) === 0) closeSync(fd);
  }
}

if (process.platform === "linux") closeInheritedFiles();
