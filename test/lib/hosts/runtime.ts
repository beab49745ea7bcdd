/** Chooses the Node.js on which the hosts run skepd. */
import { dirname } from "node:path";
import { condaProgram, lacksConda } from "./conda.ts";
import { PACKAGED_MAJOR } from "./conda-packages.ts";

export interface Runtime {
  readonly program: string;
  /** What a host must see to run it. */
  readonly folders: readonly string[];
}

/**
 * Returns the major version that the packages include. The tests' own Node.js serves if it is at
 * least as new, or if the cache lacks the other. Under CI=true, such a lack fails the hosts' start.
 */
export function hostRuntime(): Runtime {
  if (Number.parseInt(process.versions.node, 10) >= PACKAGED_MAJOR || lacksConda("node-lts")) {
    return { program: process.execPath, folders: [] };
  }
  const program = condaProgram("node-lts");
  return { program, folders: [dirname(dirname(program))] };
}
