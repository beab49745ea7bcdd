/**
 * Lets a task wait for the paths that it mounts. An engine that meets a dead mount holds the
 * container's lock for ever, and says nothing.
 */

import { isBind } from "../../shared/domain/labels/api-access.ts";
import type { ContainerSpec } from "../../shared/domain/spec.ts";
import { type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { boundFolderOf } from "../../shared/domain/volumes/local-volumes.ts";
import { duringAll } from "../../shared/node/abort-with.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { awaitAnswer } from "../paths/look-driver.ts";
import type { Runtime } from "../runtime/runtime.ts";

interface MountHost {
  readonly runtime: Pick<Runtime, "name" | "folderIdentity">;
  readonly clock: Clock;
}

type OnWait = (error: TaskError | undefined) => void;

/** An engine's call that takes this much longer than it should probably hangs. */
const SLOW_CALL_MS = 15_000;
const LOOK_AGAIN_MS = 1_000;

export function hostPathsOf({ runtime }: MountHost, container: ContainerSpec): readonly string[] {
  const sources = (container.Mounts ?? []).map((mount) => {
    const driver = mount.VolumeOptions?.DriverConfig;
    return isBind(mount) ? mount.Source : boundFolderOf(driver?.Name, driver?.Options);
  });
  const program = runtime.name === "process" ? [container.Dir, container.Command?.[0]] : [];
  return [...new Set([...sources, ...program])].flatMap((path) =>
    path?.startsWith("/") ? path : [],
  );
}

/** Resolves when each path has answered, or the signal has aborted. */
export async function awaitMounts(
  host: MountHost,
  paths: readonly string[],
  onWait: OnWait,
  signal: AbortSignal,
): Promise<void> {
  const { runtime, clock } = host;
  for (const path of paths) {
    const look = runtime.folderIdentity?.(path, signal);
    if (look === undefined) continue;
    await awaitAnswer(clock, path, look, (text) =>
      onWait(text === undefined ? undefined : taskError({ kind: "silent-path", path })),
    );
  }
}

/** Resolves when `find` returns no obstacle, or the signal has aborted. */
export async function awaitNoObstacle(
  clock: Clock,
  find: () => Promise<TaskError | undefined> | undefined,
  onWait: OnWait,
  signal: AbortSignal,
): Promise<void> {
  for (let told: string | undefined; !signal.aborted;) {
    const obstacle = await find()?.catch((error: unknown): undefined => {
      if (!signal.aborted) throw error;
    });
    if (obstacle?.err !== told) onWait(obstacle);
    if (obstacle === undefined) return;
    told = obstacle.err;
    await sleep(clock, LOOK_AGAIN_MS, signal);
  }
}

/**
 * Says why the engine's call is slow. A mount may die after it has answered, and only the engine
 * reaches the server of a volume that it mounts itself.
 */
export function explainSlowCall<Result>(
  host: MountHost,
  container: ContainerSpec,
  call: {
    readonly verb: "start" | "stop";
    readonly usualMs: number;
    readonly done: Promise<Result>;
  },
  onWait: OnWait,
): Promise<Result> {
  const sources = (container.Mounts ?? []).flatMap(({ Source }) => Source || []);
  if (sources.length === 0) return call.done;
  const slow = taskError({ kind: "slow-engine", call: call.verb, mounts: sources });
  return duringAll([], async (during) => {
    let isTold = false;
    const explain = async (): Promise<void> => {
      await sleep(host.clock, call.usualMs + SLOW_CALL_MS, during);
      if (during.aborted) return;
      isTold = true;
      onWait(slow);
      const name = (error = slow): void => (during.aborted ? undefined : onWait(error));
      await awaitMounts(host, hostPathsOf(host, container), name, during);
    };
    void explain();
    return await call.done.finally(() => isTold && onWait(undefined));
  });
}
