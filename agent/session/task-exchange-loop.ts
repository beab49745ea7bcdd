/** Hands the manager's assignments to the worker, and reports the tasks' statuses and health. */
import type { skep } from "../../proto/messages.ts";
import type { TaskStatus } from "../../shared/domain/objects.ts";
import type { VolumesByPath } from "../../shared/domain/volumes/image-volumes.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { TaskWorker } from "../task/worker-loop.ts";
import { decodeAssignments } from "./decode-assignments.ts";
import type { SessionStream } from "./session-stream-loop.ts";
import { encodeReport, StatusReporter } from "./status-reporter.ts";

export interface TaskExchangeOptions {
  readonly worker: Pick<
    TaskWorker,
    "apply" | "statuses" | "onStatus" | "onHealth" | "isAmidStarts" | "assigned"
  >;
  readonly clock: Clock;
}

const MAX_HEALTH_OUTPUT = 4_096;

export class TaskExchange {
  readonly #options: TaskExchangeOptions;
  readonly #currentStream: () => SessionStream | undefined;
  readonly #reporter = new StatusReporter();
  readonly #written = new Map<TaskId, VolumesByPath>();
  #flush: { readonly timer: Timer; readonly delayMs: number } | undefined;
  /** Names the assignments that the current session applied last. */
  #resultsIn = "";

  constructor(options: TaskExchangeOptions, currentStream: () => SessionStream | undefined) {
    this.#options = options;
    this.#currentStream = currentStream;
  }

  /** Returns undefined where the state alone decides. */
  #isUrgent(id: TaskId, { state }: TaskStatus): boolean | undefined {
    const { worker } = this.#options;
    // A one-off run, and an update that stops the old task first, go on only after this report.
    if (state === "ready") return worker.assigned(id)?.task.desiredState === "ready";
    return state === "running" ? !worker.isAmidStarts(id) : undefined;
  }

  /** Reports what the worker says until the caller closes the result. */
  followWorker(): { close(): void } {
    const { worker, clock } = this.#options;
    const statuses = worker.onStatus((id, status) => {
      this.#reporter.note(id, status, this.#isUrgent(id, status));
      this.flushSoon();
    });
    const health = worker.onHealth(({ taskId, status, output, exitCode }) => {
      const event = { taskId, status, output: output.slice(0, MAX_HEALTH_OUTPUT), exitCode };
      const events = [{ ...event, timestampMs: clock.now() }];
      this.#currentStream()?.offer({ health: { events } });
    });
    return {
      close: () => {
        statuses.close();
        health.close();
        this.#flush?.timer.cancel();
        this.#flush = undefined;
      },
    };
  }

  /** The volumes go with each status of the task, so the leader has them when it learns of its end. */
  reportWritten(id: TaskId, volumes: VolumesByPath): void {
    if (Object.keys(volumes).length === 0) {
      this.#written.delete(id);
      return;
    }
    this.#written.set(id, volumes);
    for (const [taskId, status] of this.#options.worker.statuses())
      if (taskId === id) this.#reporter.note(id, status, true);
    this.flushSoon();
  }

  /** Makes a session that has had its welcome send again what no manager has acknowledged. */
  noteWelcome(): void {
    this.#reporter.reconnect();
    this.flushSoon();
  }

  noteSessionEnd(): void {
    this.#resultsIn = "";
  }

  /** @throws DATA_LOSS if a change is missing. Only a new session's complete set repairs that. */
  assign(stream: SessionStream, assignments: skep.v1.Assignments.$Properties): void {
    const appliesTo = assignments.appliesTo ?? "";
    if (assignments.complete !== true && appliesTo !== this.#resultsIn) {
      const message = `assignments apply to ${appliesTo}, not ${this.#resultsIn}`;
      throw new ClusterError("DATA_LOSS", message);
    }
    const { worker } = this.#options;
    const change = decodeAssignments(assignments);
    worker.apply(change);
    if (change.complete) {
      const stored = change.tasks.map(({ task }) => task);
      this.#reporter.catchUp(worker.statuses(), stored);
      // The statuses go first, because the acknowledgement makes a node that was down ready.
      this.#sendStatuses();
    }
    this.#resultsIn = assignments.resultsIn ?? "";
    stream.send({ assignmentsAck: { resultsIn: this.#resultsIn } });
  }

  acknowledge(seq: number): void {
    this.#reporter.acknowledge(seq);
    this.flushSoon();
  }

  /** Schedules a report. Even without a delay, it batches the statuses of one event loop turn. */
  flushSoon(): void {
    const { delayMs } = this.#reporter;
    if (delayMs === undefined || this.#currentStream()?.isWelcomed !== true) return;
    if (this.#flush !== undefined && this.#flush.delayMs <= delayMs) return;
    this.#flush?.timer.cancel();
    const timer = this.#options.clock.after(delayMs, () => {
      this.#flush = undefined;
      this.#sendStatuses();
    });
    this.#flush = { timer, delayMs };
  }

  #sendStatuses(): void {
    const stream = this.#currentStream();
    if (stream?.isReady !== true) return;
    const report = this.#reporter.next();
    if (report !== undefined) stream.send({ statuses: encodeReport(report, this.#written) });
  }
}
