/** Tells the leader what the machine and its tasks use, and ranks the tasks for the OOM killer. */

import { hash } from "node:crypto";
import { MEMORY_TOPIC } from "../../../shared/domain/memory/memory-topic.ts";
import type { Loop } from "../../../shared/domain/nodes/failing-loop.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import type { UsageSample } from "../../runtime/runtime.ts";
import { readCounterOrEmpty } from "../../runtime/usage/kernel-file-driver.ts";
import { parseMachineMemory } from "./machine-memory.ts";
import { MemoryMeter, START_MS, type TaskSample } from "./memory-meter.ts";
import { OomScores } from "./oom-score-driver.ts";

const LOOP: Loop = { name: "watching the memory of tasks" };
/** The peak of a start may be over before the next sample of all tasks. */
const START_SAMPLE_MS = 1_000;
const SAMPLE_TIMEOUT_MS = 8_000;

/** Returns the function that takes each sample of all running tasks. */
export function followMemory(node: CapabilityNode): (samples: readonly UsageSample[]) => void {
  const { worker, runtime, session, clock, logger, signal } = node;
  const { report } = session.topics.follow(MEMORY_TOPIC, () => {});
  // The hash keeps the boot's id, which other programs use as a secret, on this machine.
  const boot = readCounterOrEmpty("/proc/sys/kernel/random/boot_id") || node.membership.nodeId;
  const meter = new MemoryMeter(hash("sha256", `memory ${boot}`).slice(0, 16));
  const scores = new OomScores();
  const ageOf = (id: TaskId): number => {
    const ageMs = clock.now() - (worker.described(id)?.startedMs ?? 0);
    // A start that lies far ahead was before the clock was set back.
    return Math.abs(ageMs);
  };
  const measured = (sample: UsageSample): TaskSample => {
    const { taskId: id, ownMemoryBytes, memoryBytes, swapBytes = 0 } = sample;
    return { id, bytes: (ownMemoryBytes ?? memoryBytes) + swapBytes, swapBytes, ageMs: ageOf(id) };
  };

  let sampledMs: Instant = 0;
  /** Samples one starting task of each service. Returns when to do that again. */
  const sampleStarts = async (running: readonly TaskId[]): Promise<Instant | null> => {
    const starting = running.filter((id) => ageOf(id) < START_MS);
    const ids = new Map(starting.map((id) => [worker.described(id)?.task.serviceId, id]));
    if (ids.size === 0) return null;
    if (Math.abs(clock.now() - sampledMs) >= START_SAMPLE_MS) {
      sampledMs = clock.now();
      const samples = await bounded(clock, SAMPLE_TIMEOUT_MS, signal, (inTime) =>
        runtime.usage([...ids.values()], inTime),
      );
      for (const sample of samples) report(sample.taskId, meter.taskReport(measured(sample)));
    }
    return sampledMs + START_SAMPLE_MS;
  };

  const watcher = new Reconciler({
    loop: LOOP,
    clock,
    signal,
    retryMs: START_SAMPLE_MS,
    onFailure: (error) => logger.debug({ error: messageOf(error) }, "memory cannot be sampled"),
    pass: async () => {
      const running = worker.running();
      scores.keepOnly(new Set(running));
      for (const id of running) {
        const [task, pid] = [worker.described(id), worker.pidOf(id)];
        if (task && pid) await scores.raise(task, pid);
      }
      return await sampleStarts(running);
    },
  });
  const statuses = worker.onStatus((_id, { state }) => {
    // While tasks start, the watcher wakes each second anyway.
    const isAwake = Math.abs(clock.now() - sampledMs) < START_SAMPLE_MS;
    if (!isAwake && (state === "starting" || state === "running")) watcher.wake();
  });
  signal.addEventListener("abort", () => statuses.close(), { once: true });

  return (samples) => {
    watcher.wake();
    const memory = parseMachineMemory(
      readCounterOrEmpty("/proc/meminfo"),
      readCounterOrEmpty("/proc/spl/kstat/zfs/arcstats"),
    );
    if (memory === undefined) return;
    for (const [key, row] of meter.update(memory, samples.map(measured), clock.now()))
      report(key, row);
  };
}
