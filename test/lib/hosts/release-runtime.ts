/**
 * Hosts run the releases on the Node.js that their packages include. On Node.js 26, they cannot
 * open the port for logins.
 */
import { dirname } from "node:path";
import { condaProgram, lacksConda } from "./conda.ts";

export interface Runtime {
  readonly program: string;
  /** What a host must see to run it. */
  readonly folders: readonly string[];
}

/** The tests' own Node.js serves if the cache lacks the other. Under CI=true, hosts fail then. */
export function releaseRuntime(): Runtime {
  if (lacksConda("node-24")) return { program: process.execPath, folders: [] };
  const program = condaProgram("node-24");
  return { program, folders: [dirname(dirname(program))] };
}
