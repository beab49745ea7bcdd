/**
 * Holds a task's start while an earlier container still has one of its devices. The scheduler frees
 * a device when its task has ended, but also when it gives up the task of a silent node.
 */

import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";

export interface DeviceHost {
  readonly clock: Clock;
  /** Returns a task of this node that should have ended, and may still use one of the devices. */
  userOf(id: TaskId, devices: readonly string[]): Promise<TaskId | undefined>;
}

export interface DeviceWait {
  readonly id: TaskId;
  readonly devices: readonly string[];
  readonly isWanted: () => boolean;
  readonly onReason: (error: TaskError) => void;
}

const LOOK_AGAIN_MS = 250;

/** @returns false if the task ceased to be wanted while it waited */
export async function awaitOwnDevices(
  host: DeviceHost,
  { id, devices, isWanted, onReason }: DeviceWait,
  signal: AbortSignal,
): Promise<boolean> {
  for (let told: TaskId | undefined; isWanted();) {
    const user = await host.userOf(id, devices);
    if (user === undefined) return true;
    if (user !== told) onReason(taskError({ kind: "device-in-use", task: user }));
    told = user;
    await sleep(host.clock, LOOK_AGAIN_MS, signal);
    signal.throwIfAborted();
  }
  return false;
}
