/** Lists a task's processes with ps(1), as `docker top` shows them. */

import { BRIEF, outputOf } from "../../shared/node/programs/run.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { childrenOf } from "../runtime/process/task-folder-driver.ts";

export interface ProcessList {
  readonly Titles: readonly string[];
  readonly Processes: readonly (readonly string[])[];
}

/** @param options of ps(1); the output needs a column PID */
export async function processList(root: number, options: string): Promise<ProcessList> {
  const stdout = await outputOf(["ps", ...options.split(/\s+/)], BRIEF).catch((error: unknown) => {
    throw new ClusterError("INVALID_ARGUMENT", `ps_args: ${messageOf(error)}`);
  });
  return chooseProcesses(stdout, new Set(treeOf(root)));
}

function treeOf(pid: number): readonly number[] {
  return [pid, ...childrenOf(pid).flatMap(treeOf)];
}

/** The last column may hold spaces. */
export function chooseProcesses(output: string, pids: ReadonlySet<number>): ProcessList {
  const [head = "", ...rows] = output.trimEnd().split("\n");
  const titles = head.trim().split(/\s+/);
  const column = titles.indexOf("PID");
  if (column < 0) throw new ClusterError("INVALID_ARGUMENT", "ps_args: Couldn't find PID field");
  const processes = rows.map((row) => {
    const words = row.trim().split(/\s+/);
    const last = titles.length - 1;
    return [...words.slice(0, last), words.slice(last).join(" ")];
  });
  return { Titles: titles, Processes: processes.filter((row) => pids.has(Number(row[column]))) };
}
