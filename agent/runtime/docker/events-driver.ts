/**
 * Streams the engine's events about our containers. After a break it sends a "resync", because events
 * are lost. It sends "engine-ended" while no engine listens and no container runs.
 */

import type { Loop } from "../../../shared/domain/nodes/failing-loop.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { clearFailures, noteFailure } from "../../../shared/node/loop-health.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { type Backoff, backoffMs } from "../../../shared/util/backoff.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { connectionErrorOf, type EngineClient, jsonLines } from "../../engine/client-driver.ts";
import type { EngineEvent } from "../../engine/engine-types.ts";
import type { ProbeOutcome } from "../../health/health-loop.ts";
import type { RuntimeEvent } from "../runtime.ts";
import { healthFrom, taskOfLabels } from "./observed.ts";

const LOOP: Loop = { name: "following the engine's events", neededBy: "node" };

const ACTIONS = ["start", "kill", "die", "oom", "health_status", "destroy", "pause", "unpause"];
/** The pauses are short, because the node is down until the stream is back. */
const RECONNECT: Backoff = { firstMs: 100, mostMs: 1_000 };
/** An engine that is only slow or starting accepts connections. */
const NO_LISTENER: readonly unknown[] = ["ENOENT", "ECONNREFUSED"];
/**
 * An engine whose machine died never closes the stream, and an idle one is just as silent. After
 * this time a new stream tells them apart.
 */
const SILENCE_MS = 10 * 60_000;
const ANSWER_MS = 60_000;

const WELL = { output: "", exitCode: 0 } as const;

export interface EventsOptions {
  readonly client: Pick<EngineClient, "stream">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Adds the probe's output to a failed health event. */
  readonly healthOf: (event: EngineEvent) => Promise<ProbeOutcome>;
  /** `wasSilent`: the stream is only renewed, after a long time without events. */
  readonly onBreak: (wasSilent: boolean) => void;
  readonly onKill: (taskId: TaskId, signal: string | undefined) => void;
  /** Must not need the engine. */
  readonly haveContainersEnded: () => Promise<boolean>;
}

export function watchEvents(
  options: EventsOptions,
  onEvent: (event: RuntimeEvent) => void,
): { close(): void } {
  const end = new AbortController();
  void follow(options, onEvent, end.signal);
  return { close: () => end.abort(new Error("the watcher has closed")) };
}

async function follow(
  options: EventsOptions,
  onEvent: (event: RuntimeEvent) => void,
  signal: AbortSignal,
): Promise<void> {
  let failures = 0;
  let logged = "";
  const onOpen = (): void => {
    failures = 0;
    logged = "";
    clearFailures(LOOP);
    onEvent({ kind: "resync" });
  };
  while (!signal.aborted) {
    let wasSilent = false;
    try {
      wasSilent = await readStream(options, { onOpen, onEvent }, signal);
    } catch (error) {
      if (signal.aborted) return;
      noteFailure(LOOP, error);
      const reason = messageOf(error);
      if (reason !== logged) {
        options.logger.warn({ reason }, "lost the stream of the container engine's events");
      }
      logged = reason;
      const isAway = NO_LISTENER.includes(connectionErrorOf(error));
      if (isAway && (await options.haveContainersEnded())) onEvent({ kind: "engine-ended" });
    }
    if (signal.aborted) return;
    options.onBreak(wasSilent);
    await sleep(options.clock, backoffMs(RECONNECT, ++failures), signal);
  }
}

/** Returns false when the engine ends the stream, and true after a long silence. */
async function readStream(
  options: EventsOptions,
  { onOpen, onEvent }: { onOpen(): void; onEvent(event: RuntimeEvent): void },
  signal: AbortSignal,
): Promise<boolean> {
  const { client, clock } = options;
  // No filter asks for the tasks' label: in Podman 5.4, a label without a value matches no event.
  const filters = { type: ["container"], event: ACTIONS };
  const request = { query: { filters: JSON.stringify(filters) }, timeoutMs: 0 };
  const end = new AbortController();
  abortWith(end, [signal]);
  const silence = new Error("the stream is silent");
  let timer = clock.after(ANSWER_MS, () =>
    end.abort(new Error(`container engine: no answer to GET /events within ${ANSWER_MS} ms`)),
  );
  const awaitNext = (): void => {
    timer.cancel();
    timer = clock.after(SILENCE_MS, () => end.abort(silence));
  };
  try {
    const response = await client.stream("GET", "/events", request, end.signal);
    awaitNext();
    onOpen();
    for await (const event of jsonLines<EngineEvent>(response)) {
      awaitNext();
      const translated = await translate(event, options);
      if (signal.aborted) return false;
      if (translated !== undefined) onEvent(translated);
    }
  } catch (error) {
    if (end.signal.reason !== silence) throw error;
  } finally {
    timer.cancel();
    end.abort();
  }
  return end.signal.reason === silence;
}

async function translate(
  event: EngineEvent,
  { healthOf, onKill }: EventsOptions,
): Promise<RuntimeEvent | undefined> {
  const taskId = taskOfLabels(event.Actor?.Attributes);
  if (taskId === undefined) return undefined;
  const action = event.Action ?? event.status ?? "";
  if (action === "kill") {
    onKill(taskId, event.Actor?.Attributes?.["signal"]);
    return undefined;
  }
  const code = event.Actor?.Attributes?.["exitCode"] ?? "";
  if (action === "die" && /^\d+$/.test(code)) {
    return { kind: "changed", taskId, exit: { exitCode: Number(code) } };
  }
  if (!action.startsWith("health_status")) return { kind: "changed", taskId };
  // Docker writes "health_status: healthy"; Podman has a field.
  const status = healthFrom(action.split(":")[1]?.trim() || event.HealthStatus);
  // Sends a good result at once, because a task's first requests wait for it.
  const { output, exitCode } = status === "healthy" ? WELL : await healthOf(event);
  return { kind: "health", taskId, status, output, exitCode };
}
