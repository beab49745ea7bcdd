/**
 * Hosts run the releases before 0.7.0 on Node.js 24, as their packages do. On Node.js 26, they
 * cannot open the port for logins.
 */
import { dirname } from "node:path";
import { RELEASES_FOLDER } from "../release.ts";
import { condaProgram, lacksConda } from "./conda.ts";

export interface Runtime {
  readonly program: string;
  /** What a host must see to run it. */
  readonly folders: readonly string[];
}

/** @param program the path of a skepd */
export function needsReleaseRuntime(program: string): boolean {
  return program.startsWith(RELEASES_FOLDER) && /\/0\.[1-6]\.0-\w+\//.test(program);
}

/** The tests' own Node.js serves if the cache lacks the other. Under CI=true, hosts fail then. */
export function releaseRuntime(): Runtime {
  if (lacksConda("node-24")) return { program: process.execPath, folders: [] };
  const program = condaProgram("node-24");
  return { program, folders: [dirname(dirname(program))] };
}
