/**
 * Pauses the tasks that may write some volumes. Only pauses that share a task wait for each other.
 *
 * INVARIANT: no task stays paused. The guard (../../runtime/pause/main.ts) resumes the tasks when skepd
 * dies or the time is up, skepd does when the guard dies, and the next skepd does when both have.
 */

import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { Loop } from "../../../shared/domain/nodes/failing-loop.ts";
import { abortWith, duringAll } from "../../../shared/node/abort-with.ts";
import { readFileIfAny, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { clearFailures, noteFailure } from "../../../shared/node/loop-health.ts";
import { packageFile } from "../../../shared/node/package-file.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { thaw } from "../../runtime/pause/freeze-driver.ts";
import { GUARD_EXIT } from "../../runtime/pause/guard-exit.ts";
import type { PausableTask, PauseTarget } from "../../runtime/pause/pauses.ts";
import { mayWrite } from "./decisions.ts";

const THAWING: Loop = { name: "resuming a task after its backup", neededBy: "node" };

export type PauseHost = Pick<
  CapabilityNode,
  "runtime" | "worker" | "clock" | "logger" | "signal"
> & {
  readonly config: Pick<CapabilityNode["config"], "dataRoot">;
};

export interface PauseRequest {
  readonly volumes: readonly string[];
  readonly limitMs: number;
  /** Its signal aborts when the pause must end. The tasks resume without waiting for the work. */
  readonly work: (signal: AbortSignal) => Promise<void>;
}

interface Pause {
  readonly volumes: readonly string[];
  readonly ended: Promise<void>;
}

const GUARD = "dist/agent/runtime/pause/main.js";
const THAW_RETRY_MS = 1_000;

export class Pauser {
  readonly #host: PauseHost;
  /** Lists the paused tasks for the next skepd. */
  readonly #file: string;
  readonly #listed = new Set<PauseTarget>();
  readonly #fileWrites = new SerialQueue();
  #recovered: Promise<unknown> = Promise.resolve();
  readonly #starting = new Map<TaskId, Promise<unknown>>();
  readonly #present = new Set<Pause>();

  constructor(host: PauseHost) {
    this.#host = host;
    this.#file = join(host.config.dataRoot, "paused-tasks.json");
  }

  /** Resumes what an earlier skepd and its guard have left paused. */
  recover(): Promise<void> {
    const recovered = readFileIfAny(this.#file).then(async (text) => {
      if (text === undefined) return;
      await this.#thaw(JSON.parse(text));
      await this.#writeList();
    });
    this.#recovered = Promise.allSettled([recovered]);
    return recovered;
  }

  /** Delays the start of a task that would write a volume during its pause. */
  async start<T>(id: TaskId, start: () => Promise<T>): Promise<T> {
    for (let pause = this.#pauseOf(id); pause; pause = this.#pauseOf(id)) await pause.ended;
    const started = start();
    this.#starting.set(id, started);
    return started.finally(() => this.#starting.delete(id));
  }

  /**
   * Resolves with the length of the pause. Rejects unless the tasks were paused during all of the
   * work.
   */
  async pause(request: PauseRequest, signal: AbortSignal): Promise<number> {
    const { volumes } = request;
    await untilAborted(this.#recovered, signal);
    for (let rival = this.#rivalOf(volumes); rival; rival = this.#rivalOf(volumes)) {
      await untilAborted(rival.ended, signal);
    }
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    const pause = { volumes, ended };
    this.#present.add(pause);
    const early = new AbortController();
    const held: PausableTask[] = [];
    try {
      const starts = [...this.#starting].filter(([id]) => this.#writes(id, volumes));
      await untilAborted(Promise.allSettled(starts.map(([, started]) => started)), signal);
      for (const [id] of [...this.#host.worker.statuses()]) {
        if (!this.#writes(id, volumes)) continue;
        const resume = (): Promise<void> => {
          early.abort(failure(`task ${id.slice(0, 12)} had to stop during the pause`));
          return ended;
        };
        const task = await this.#host.runtime.beforePause?.(id, resume, signal);
        if (task !== undefined) held.push(task);
      }
      if (held.length > 0) {
        const targets = held.map(({ target }) => target);
        const guard = (both: AbortSignal): Promise<number> => this.#guard(targets, request, both);
        return await duringAll([signal, early.signal], guard);
      }
      await request.work(signal);
      return 0;
    } finally {
      for (const task of held) task.release();
      this.#present.delete(pause);
      end();
    }
  }

  #pauseOf(id: TaskId): Pause | undefined {
    return [...this.#present].find(({ volumes }) => this.#writes(id, volumes));
  }

  #rivalOf(volumes: readonly string[]): Pause | undefined {
    const writers = [...this.#host.worker.statuses()].filter(([id]) => this.#writes(id, volumes));
    return writers.map(([id]) => this.#pauseOf(id)).find(Boolean);
  }

  #writeList(): Promise<void> {
    return this.#fileWrites.run(() =>
      this.#listed.size === 0
        ? rm(this.#file, { force: true })
        : writeFileAtomic(this.#file, JSON.stringify([...this.#listed]), 0o600),
    );
  }

  async #guard(
    targets: readonly PauseTarget[],
    { limitMs, work }: PauseRequest,
    signal: AbortSignal,
  ): Promise<number> {
    const { clock } = this.#host;
    const json = JSON.stringify(targets);
    const unlist = (): void => {
      for (const target of targets) this.#listed.delete(target);
    };
    for (const target of targets) this.#listed.add(target);
    await this.#writeList().catch((error: unknown) => {
      unlist();
      throw error;
    });
    // In a session of its own, the guard gets no signal that is meant for skepd's group.
    const guard = startProgram([process.execPath, packageFile(GUARD), String(limitMs), json], {
      detached: true,
      stdio: ["pipe", "pipe", "pipe"],
      isOwned: true,
    });
    let complaint = "";
    guard.stderr.on("data", (part) => {
      complaint += part;
    });
    guard.once("error", (error) => {
      complaint = error.message;
    });
    const exit = new Promise<number | null>((resolve) => guard.once("close", resolve));
    const errorOf = (code: number | null): ClusterError =>
      code === GUARD_EXIT.timeUp
        ? failure(
            `the last pass took longer than the ${limitMs / 1000} s that the tasks may be paused. Raise the label skep.backup.pause`,
          )
        : failure(
            `the pause failed: ${complaint.trim() || "the process that limits the pause was killed"}`,
          );
    const broken = new AbortController();
    void exit.then((code) => broken.abort(errorOf(code)));
    abortWith(broken, [signal]);
    const during = broken.signal;
    let beganMs = clock.now();
    let code: number | null;
    try {
      await untilAborted(new Promise((resolve) => guard.stdout.once("data", resolve)), during);
      beganMs = clock.now();
      await untilAborted(work(during), during);
    } finally {
      guard.stdin.end();
      code = await exit;
      await this.#thaw(code === GUARD_EXIT.asked || code === GUARD_EXIT.timeUp ? [] : targets);
      unlist();
      await this.#writeList();
    }
    if (code !== GUARD_EXIT.asked) throw errorOf(code);
    return Math.max(1, clock.now() - beganMs);
  }

  /** Tries until it succeeds or the node stops, because nobody else would resume the tasks. */
  async #thaw(targets: readonly PauseTarget[]): Promise<void> {
    const { clock, logger, signal } = this.#host;
    for (let tries = 0; ; tries++) {
      try {
        await Promise.all(targets.map(thaw));
        if (tries > 0) clearFailures(THAWING);
        return;
      } catch (error) {
        noteFailure(THAWING, error);
        if (tries === 0) logger.warn({ error: messageOf(error) }, "cannot resume a task yet");
        await sleep(clock, THAW_RETRY_MS, signal);
        signal.throwIfAborted();
      }
    }
  }

  #writes(id: TaskId, volumes: readonly string[]): boolean {
    const assigned = this.#host.worker.withSpec(id);
    return assigned !== undefined && mayWrite(assigned.spec, assigned.task, volumes);
  }
}

function failure(message: string): ClusterError {
  return new ClusterError("ABORTED", message);
}
