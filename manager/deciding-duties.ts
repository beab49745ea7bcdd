import type { Rng } from "../shared/rng.ts";
import { AllocatorLoop } from "./allocator/allocator-loop.ts";
import { startFileRollout } from "./control/file-rollout.ts";
import { startOrphaning } from "./control/removed-nodes.ts";
import { OrchestratorLoop } from "./orchestrator/orchestrator-loop.ts";
import { RebalanceLoop } from "./orchestrator/rebalance-loop.ts";
import { startStartOrder } from "./orchestrator/start-order-loop.ts";
import { SchedulerLoop } from "./scheduler/scheduler-loop.ts";
import type { DutyOptions } from "./store/duty.ts";
import type { MemoryOption } from "./task-limit/limit.ts";
import { startTaskLimit } from "./task-limit/limit-loop.ts";
import { startHomes } from "./volumes/homes-loop.ts";

export interface DecidingOptions extends DutyOptions, MemoryOption {
  readonly rng: Rng;
}

export function startDeciding(options: DecidingOptions, signal: AbortSignal): SchedulerLoop {
  const orchestrator = new OrchestratorLoop(options);
  startTaskLimit(options, (shares) => orchestrator.hold(shares), signal);
  orchestrator.start(signal);
  new RebalanceLoop(options).start(signal);
  startStartOrder(options, signal);
  new AllocatorLoop(options).start(signal);
  const scheduler = new SchedulerLoop(options);
  scheduler.start(signal);
  startHomes(options, signal);
  startFileRollout(options, signal);
  startOrphaning(options, signal);
  return scheduler;
}
