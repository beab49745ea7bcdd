/** Looks for running tasks that cannot work, because somebody has frozen them. It changes nothing. */
import type { FrozenTask } from "../../../../shared/features/problems/frozen-topic.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";

interface FreezePorts extends Pick<CapabilityNode, "worker" | "runtime" | "clock" | "signal"> {
  findProcessList(pid: number, containerId: string): Promise<string | undefined>;
  isStopped(pid: number, processList: string): Promise<boolean>;
  report(task: TaskId, frozen: FrozenTask | undefined): void;
}

interface Look {
  readonly frozen?: FrozenTask;
  /** The file that lists the container's processes. */
  readonly processList?: string;
}

const PERIOD_MS = 10_000;

export async function checkFreezes(ports: FreezePorts): Promise<void> {
  const { worker, clock, signal, report } = ports;
  let before = new Map<TaskId, Look>();
  while (!signal.aborted) {
    const found = new Map<TaskId, Look>();
    for (const [id, { state }] of [...worker.statuses()]) {
      if (state === "running") found.set(id, await look(ports, id, before.get(id)));
    }
    for (const id of new Set([...before.keys(), ...found.keys()])) {
      const frozen = found.get(id)?.frozen;
      if (!isSame(before.get(id)?.frozen, frozen)) report(id, frozen);
    }
    before = found;
    await sleepUntilTick(clock, PERIOD_MS, signal);
  }
}

async function look(ports: FreezePorts, id: TaskId, last: Look | undefined): Promise<Look> {
  const { worker, runtime, clock } = ports;
  const [pid, containerId] = [worker.pidOf(id), worker.described(id)?.containerId];
  // A skepd that has just started learns its tasks' processes in a moment.
  if (!pid || !containerId) return { frozen: {} };
  // Skep itself pauses a task to copy its volumes.
  if (runtime.wasPausedSince?.(id, clock.now() - PERIOD_MS)) return { frozen: { how: "held" } };
  if (worker.lastSeenOf(id)?.isPaused) return { frozen: { how: "paused" } };
  const processList = last?.processList ?? (await ports.findProcessList(pid, containerId));
  if (processList === undefined) return {};
  const isStopped = await ports.isStopped(pid, processList);
  return { processList, ...(isStopped && { frozen: { how: "stopped" } }) };
}
