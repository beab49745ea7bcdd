/**
 * Starts the leader's duties that need nothing but the store. A manager, a plan and the simulator
 * all start them here.
 */
import { AllocatorLoop, type AllocatorOptions } from "../allocator/allocator-loop.ts";
import type { DutyPorts, ManagerFeature } from "../api/feature.ts";
import { startOrphaning } from "../control/removed-nodes.ts";
import { OrchestratorLoop } from "../orchestrator/orchestrator-loop.ts";
import { SchedulerLoop } from "../scheduler/scheduler-loop.ts";
import type { MemoryOption } from "../task-limit/limit.ts";
import { startTaskLimit } from "../task-limit/limit-loop.ts";
import type { ViewReader } from "../topics/duty-views.ts";

export interface DecidingOptions
  extends DutyPorts,
    MemoryOption,
    Pick<AllocatorOptions, "formerAddresses"> {
  readonly features: readonly ManagerFeature[];
  /** What the nodes report. A plan has none. */
  readonly views?: ViewReader;
}

/** Returns the scheduler, for its metrics. */
export function startDeciding(options: DecidingOptions, signal: AbortSignal): SchedulerLoop {
  const scheduler = new SchedulerLoop(options);
  const orchestrator = new OrchestratorLoop({ ...options, scheduler });
  startTaskLimit(options, (shares) => orchestrator.hold(shares), signal);
  orchestrator.start(signal);
  new AllocatorLoop(options).start(signal);
  scheduler.start(signal);
  for (const { duty } of options.features) duty?.(options, signal);
  startOrphaning(options, signal);
  return scheduler;
}
