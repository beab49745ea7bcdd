/** Gives a fake engine what takes minutes or never ends: pulls that advance, slow boots, and calls that hang. */
import { engineCheck } from "../../agent/features/problems/engine-check/capability.ts";
import type { Observed, RunnableTask, Runtime } from "../../agent/runtime/runtime.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { AgentHost } from "./agents.ts";

/** `pull` hangs halfway, and with `health` the check stays `starting`. */
export const HANGS = ["prepare", "pull", "start", "health", "stop"] as const;
export type Hang = (typeof HANGS)[number];

/** What an image does, in milliseconds. The managers can't see it in a spec. */
export interface Image {
  readonly pullMs: number;
  /** Until its health check passes. */
  readonly bootMs: number;
  /** Of the health check in the image itself. */
  readonly startPeriodMs?: number;
}

const POLL_MS = 2_000;
const PROGRESS_MS = 10_000;
const BYTES_A_MS = 1_000;
const NEVER_MS = 1e9;

/** The scenario changes these at any time. */
export class EngineFaults {
  /** By the service's name. */
  readonly images: Map<string, Image> = new Map();
  readonly hangs: Map<string, Hang> = new Map();
  /** The nodes whose engine answers no call. */
  readonly silent: Set<string> = new Set();
  readonly #serviceOf = new Map<TaskId, string>();

  attach(host: AgentHost): void {
    host.engineFor = (runtime, clock) => this.#engine(host.name, runtime, clock);
    host.onStart = (session, _life, clock) => {
      const ping = (signal: AbortSignal): Promise<void> =>
        until(() => !this.silent.has(host.name), clock, signal);
      const node = { session, clock, runtime: { ping }, signal: new AbortController().signal };
      void engineCheck.start(node as never)?.run?.();
    };
  }

  #engine(node: string, runtime: Runtime, clock: Clock): Runtime {
    const pass = (id: TaskId, step: Hang | undefined, signal: AbortSignal): Promise<void> => {
      const hangs = (): boolean => step !== undefined && this.#hangOf(id) === step;
      return until(() => !this.silent.has(node) && !hangs(), clock, signal);
    };
    const withPeriod = <T extends Observed | undefined>(observed: T): T => {
      const { startPeriodMs } = (observed && this.#imageOf(observed.taskId)) ?? {};
      const isBooting = observed?.health === "starting" && startPeriodMs !== undefined;
      return isBooting ? { ...observed, startPeriodMs } : observed;
    };
    return {
      ...runtime,
      prepare: async (runnable, signal) => {
        const { id, serviceName } = runnable.task;
        this.#serviceOf.set(id, serviceName);
        await pass(id, "prepare", signal);
        const { pullMs = 0 } = this.#imageOf(id) ?? {};
        for (let ms = 0; ms < pullMs; ms += PROGRESS_MS) {
          runnable.onProgress?.({
            kind: "pulling",
            bytes: ms * BYTES_A_MS,
            size: pullMs * BYTES_A_MS,
          });
          await sleep(clock, PROGRESS_MS, signal);
          await pass(id, 2 * ms + PROGRESS_MS >= pullMs ? "pull" : undefined, signal);
        }
        return runtime.prepare({ ...runnable, spec: this.#booting(runnable) }, signal);
      },
      start: async (id, signal) => {
        await pass(id, "start", signal);
        return withPeriod(await runtime.start(id, signal));
      },
      inspect: async (id, signal) => {
        await pass(id, undefined, signal);
        return withPeriod(await runtime.inspect(id, signal));
      },
      stop: async (id, stopSignal, graceMs, signal) => {
        await pass(id, "stop", signal);
        await runtime.stop(id, stopSignal, graceMs, signal);
      },
      list: async (nodeId, signal) => {
        await until(() => !this.silent.has(node), clock, signal);
        return (await runtime.list(nodeId, signal)).map(withPeriod);
      },
    };
  }

  /** The fake's health check passes after one interval. */
  #booting({ task, spec }: RunnableTask): ServiceSpec {
    const bootMs = this.#hangOf(task.id) === "health" ? NEVER_MS : this.#imageOf(task.id)?.bootMs;
    if (!bootMs) return spec;
    const Healthcheck = { Test: ["CMD", "check"], Interval: Math.round(bootMs) * 1e6 };
    const ContainerSpec = { ...spec.TaskTemplate?.ContainerSpec, Healthcheck };
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
  }

  #imageOf(id: TaskId): Image | undefined {
    return this.images.get(this.#serviceOf.get(id) ?? "");
  }

  #hangOf(id: TaskId): Hang | undefined {
    return this.hangs.get(this.#serviceOf.get(id) ?? "");
  }
}

async function until(holds: () => boolean, clock: Clock, signal: AbortSignal): Promise<void> {
  while (!holds() && !signal.aborted) await sleep(clock, POLL_MS, signal);
  signal.throwIfAborted();
}
