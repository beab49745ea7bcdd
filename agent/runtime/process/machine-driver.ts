/** Describes a machine whose tasks are processes, as an engine would describe itself. */
import { readFile } from "node:fs/promises";
import * as os from "node:os";
import type { Runtime } from "../runtime.ts";

export async function describeMachine(
  isRoot: boolean,
  hasCgroups: boolean,
): ReturnType<Runtime["describe"]> {
  const isolation = [...(isRoot ? ["users", "namespaces"] : []), ...(hasCgroups ? ["limits"] : [])];
  const machineId = await readFile("/etc/machine-id", "utf8").catch(() => "");
  return {
    hostname: os.hostname(),
    os: "linux",
    architecture: os.machine(),
    resources: {
      nanoCpus: os.availableParallelism() * 1e9,
      memoryBytes: os.totalmem(),
      generic: [],
    },
    engineVersion: "process",
    engineLabels: { "skep.isolation": isolation.join(",") || "none" },
    plugins: [
      { type: "Log", name: "json-file" },
      { type: "Log", name: "local" },
      { type: "Network", name: "host" },
      { type: "Volume", name: "local" },
    ],
    runtime: "process",
    engineId: machineId.trim(),
  };
}
