/** Tells the leader how full the disks of the engine and of skepd are, and whether they take writes. */
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { TASKS_WITHOUT_VOLUMES_TOPIC } from "../../../../shared/features/problems/disk-faults.ts";
import {
  DISKS_TOPIC,
  type DiskReport,
  type DiskUse,
} from "../../../../shared/features/problems/disks-topic.ts";
import { hostRoot } from "../../../../shared/node/host-root.ts";
import { awaitFreeThread } from "../../../../shared/node/thread-pool.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { Capability, CapabilityNode } from "../../../capability/capability.ts";
import { openProbe } from "../../../capability/probe.ts";
import { reportDisks } from "./disks-loop.ts";
import { diskFamilies } from "./metrics.ts";
import { type DiskProbeOptions, probeDisks } from "./probe-loop.ts";
import { hasProbeFile, writeSynced } from "./write-driver.ts";

export const disks: Capability = {
  name: "disks",
  start(node) {
    if (node.runtime.name === "fake") return undefined;
    const topic = node.session.topics.follow(DISKS_TOPIC, () => {});
    const probe = openProbe(node, "disk");
    const tellTasks = taskReporter(node);
    const root = hostRoot();
    const reach = (use: DiskUse, folder: string): string => (use === "skepd" ? "" : root) + folder;
    const folders = new Map<DiskUse, string>([["skepd", node.config.dataRoot]]);
    const obstacle = whyNoEngineDisk(node);
    const noteFolder = (use: DiskUse, folder: string): void => {
      if (folder === "") folders.delete(use);
      else if (obstacle === undefined) folders.set(use, folder);
    };
    const detail = obstacle ?? "the engine has not named its folder";
    const unknown: ProbeResult = { state: "not-checked", detail };
    const options: DiskProbeOptions = {
      clock: node.clock,
      folders,
      expectsEngine: obstacle === undefined,
      awaitFreeThread,
      write: (use, folder) => writeSynced(reach(use, folder)),
      hasProbeFile: (use, folder) => hasProbeFile(reach(use, folder)),
      report(results) {
        tellTasks([...results.values()].some(({ state }) => state === "failing"));
        probe.report(new Map([["engine", unknown], ...results]));
      },
    };
    const measured = new Map<DiskUse, DiskReport | undefined>();
    const report = (use: DiskUse, disk: DiskReport | undefined): void => {
      measured.set(use, disk);
      topic.report(use, disk && { ...disk, use });
    };
    return {
      metrics: () => diskFamilies(measured),
      run: async () => {
        await Promise.all([
          reportDisks(node, report, noteFolder),
          probeDisks(options, node.signal),
        ]);
      },
    };
  },
};

function whyNoEngineDisk({ runtime, config }: CapabilityNode): string | undefined {
  if (runtime.name !== "docker") return "the node has no container engine";
  return config.engine.startsWith("unix://") ? undefined : "the engine may be on another machine";
}

/** Returns a function that tells the leader which tasks could leave a failing disk. */
function taskReporter({ session, worker }: CapabilityNode): (isFailing: boolean) => void {
  const topic = session.topics.follow(TASKS_WITHOUT_VOLUMES_TOPIC, () => {});
  const lacksVolumes = (id: TaskId): boolean => {
    const seen = worker.lastSeenOf(id);
    return seen?.state === "running" && seen.writesVolume !== true;
  };
  let told: ReadonlySet<TaskId> = new Set();
  return (isFailing) => {
    const all = isFailing ? worker.withContainers().filter(lacksVolumes) : [];
    const ids = new Set(all.slice(0, TASKS_WITHOUT_VOLUMES_TOPIC.maxReports));
    for (const id of told) if (!ids.has(id)) topic.report(id, undefined);
    for (const id of ids) topic.report(id, {});
    told = ids;
  };
}
