/** Runs SwarmKit's own scheduler benchmark. Needs Go. */
import { execFileSync } from "node:child_process";

/**
 * @param folder a clone of SwarmKit
 * @returns undefined if it has no benchmark of that size
 */
export function swarmKitSeconds(folder: string, nodes: number, tasks: number): number | undefined {
  const name = `^BenchmarkScheduler${nodes / 1_000}kNodes${tasks / 1_000}kTasks$`;
  const flags = ["-run=^$", `-bench=${name}`, "-benchtime=1x", "-vet=off"];
  const output = execFileSync("go", ["test", ...flags, "./manager/scheduler"], { cwd: folder });
  const nanoseconds = /(\d+) ns\/op/.exec(output.toString())?.[1];
  return nanoseconds === undefined ? undefined : Number(nanoseconds) / 1e9;
}
