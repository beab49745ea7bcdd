/** Sums up a CPU profile of Node.js by the folders and packages that the samples fell into. */
import { readdirSync, readFileSync } from "node:fs";
import type { Profiler, Runtime } from "node:inspector";
import { SourceMap } from "node:module";
import { join } from "node:path";
import type { Build } from "../beside.ts";
import type { BenchCluster } from "./bench-cluster.ts";

const SHOWN = 7;
const BUNDLES = "/dist/bundles/";

/** Prints where the main thread of a process that has ended spent each phase. */
export function printProfile(folder: string, pid: number, { phases, turn }: BenchCluster): void {
  const file = readdirSync(folder).find((name) => name.includes(`.${pid}.0.`));
  if (file === undefined) throw new Error(`${folder} has no profile of process ${pid}`);
  const profile: Profiler.Profile = JSON.parse(readFileSync(join(folder, file), "utf8"));
  const parts = partsOf(profile, turn.build);
  turn.print(`\nthe leader's main thread, while it was busy (${join(folder, file)}):`);
  for (const phase of phases) {
    const samples = new Map<string, number>();
    let [atUs, total] = [profile.startTime, 0];
    for (const [at, id] of (profile.samples ?? []).entries()) {
      atUs += profile.timeDeltas?.[at] ?? 0;
      const part = parts.get(id) ?? "";
      if (atUs < phase.fromUs || atUs > phase.toUs || part === "(idle)") continue;
      samples.set(part, (samples.get(part) ?? 0) + 1);
      total++;
    }
    turn.print(`  ${phase.name}`);
    for (const [part, count] of [...samples].sort((a, b) => b[1] - a[1]).slice(0, SHOWN)) {
      turn.print(`${((100 * count) / total).toFixed(0).padStart(7)} %  ${part}`);
    }
  }
}

/** By the id of the profile's node. A native function counts for its caller. */
function partsOf({ nodes }: Profiler.Profile, build: Build): ReadonlyMap<number, string> {
  const parts = new Map<number, string>();
  // Callers come before their callees.
  for (const { id, callFrame, children = [] } of nodes) {
    const part = partOf(callFrame, build) ?? parts.get(id) ?? "";
    for (const one of [id, ...children]) parts.set(one, part);
  }
  return parts;
}

const sourceMaps = new Map<string, SourceMap>();

function partOf(frame: Runtime.CallFrame, build: Build): string | undefined {
  const { url, functionName, lineNumber, columnNumber } = frame;
  if (functionName.startsWith("(")) return functionName;
  if (url.startsWith("node:")) return url.replace("internal/", "").split("/")[0];
  const [, bundle] = url.split(BUNDLES);
  if (bundle === undefined) return undefined;
  // The URL names the folder in which the bytecode was made, and a release is moved after that.
  const file = join(build.folder, BUNDLES, `${bundle}.map`);
  const map = sourceMaps.get(url) ?? new SourceMap(JSON.parse(readFileSync(file, "utf8")));
  sourceMaps.set(url, map);
  const entry = map.findEntry(lineNumber, columnNumber);
  if (!("originalSource" in entry)) return undefined;
  const source = entry.originalSource.replaceAll("../", "");
  const [, library] = /.*node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(source) ?? [];
  return library ?? source.split("/").slice(0, 2).join("/");
}
