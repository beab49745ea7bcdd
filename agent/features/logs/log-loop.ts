/**
 * Sends the logs of this node's tasks to subscribers at the leader. Each subscription has a stream,
 * so that a slow reader delays only itself. All share a rate limit, which protects the tasks.
 */
import type { skep } from "../../../proto/messages.ts";
import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { Allowance } from "../../../shared/util/allowance.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { LogChunk, Runtime } from "../../runtime/runtime.ts";
import type {
  LogSubscription,
  LogSubscriptions,
  ManagerConnection,
  PublishStream,
} from "../../session/manager-connection.ts";

export interface LogPublisherOptions {
  readonly nodeId: NodeId;
  readonly runtime: Pick<Runtime, "logs">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const BYTES_PER_SECOND = 10_000_000;
const BURST = 1_000_000;
const BATCH_BYTES = 64 << 10;
const BATCH_LINES = 500;
const STDOUT = 1;
const STDERR = 2;

interface Publishing {
  readonly id: string;
  readonly stream: PublishStream;
  readonly abort: AbortController;
  readonly tasks: Set<TaskId>;
  readonly errors: string[];
  open: number;
  lines: skep.v1.LogLine.$Properties[];
  bytes: number;
  flush: { cancel(): void } | undefined;
}

export class LogPublisher implements LogSubscriptions {
  readonly #options: LogPublisherOptions;
  readonly #rate: Allowance;
  readonly #publishing = new Map<string, Publishing>();

  constructor(options: LogPublisherOptions) {
    this.#options = options;
    this.#rate = new Allowance(BURST, BYTES_PER_SECOND);
  }

  subscribe(subscription: LogSubscription, connection: ManagerConnection): void {
    const id = subscription.id ?? "";
    if (subscription.close) {
      this.#close(id);
      return;
    }
    const publishing = this.#publishing.get(id) ?? this.#open(id, connection);
    const { options } = subscription;
    const request: LogRequest = {
      stdout: options?.stdout ?? false,
      stderr: options?.stderr ?? false,
      follow: options?.follow ?? false,
      tail: options?.tail ?? 0,
      sinceMs: options?.sinceMs ?? 0,
      untilMs: options?.untilMs ?? 0,
    };
    const taskIds = (subscription.taskIds ?? []) as TaskId[];
    for (const taskId of taskIds) {
      if (publishing.tasks.has(taskId)) continue;
      publishing.tasks.add(taskId);
      publishing.open++;
      void this.#publishTask(publishing, taskId, request);
    }
    if (taskIds.length === 0) this.#finishIfDone(publishing, request.follow);
  }

  reset(): void {
    for (const id of [...this.#publishing.keys()]) this.#close(id);
  }

  #open(id: string, connection: ManagerConnection): Publishing {
    const abort = new AbortController();
    const stream = connection.publishLogs(abort.signal);
    const publishing: Publishing = {
      id,
      stream,
      abort,
      tasks: new Set(),
      errors: [],
      open: 0,
      lines: [],
      bytes: 0,
      flush: undefined,
    };
    // Also starts reading; otherwise the stream would not report its end.
    stream.onMessage(() => {});
    stream.onClose((error) => {
      if (error !== undefined && error.code !== "CANCELLED") {
        this.#options.logger.debug({ err: error.message }, "log subscription ended");
      }
      if (this.#publishing.get(id) === publishing) this.#close(id);
    });
    this.#publishing.set(id, publishing);
    // Identifies the stream to the manager before the first line.
    stream.send({ subscriptionId: id });
    return publishing;
  }

  #close(id: string): void {
    const publishing = this.#publishing.get(id);
    if (publishing === undefined) return;
    this.#publishing.delete(id);
    publishing.flush?.cancel();
    publishing.abort.abort(new Error("the subscription was closed"));
  }

  async #publishTask(publishing: Publishing, taskId: TaskId, request: LogRequest): Promise<void> {
    const { signal } = publishing.abort;
    try {
      for await (const chunk of this.#options.runtime.logs(taskId, request, signal)) {
        if (signal.aborted) break;
        publishing.lines.push(this.#lineOf(taskId, chunk));
        publishing.bytes += chunk.data.length;
        const isFull = publishing.bytes >= BATCH_BYTES || publishing.lines.length >= BATCH_LINES;
        if (isFull) await this.#send(publishing);
        else this.#sendSoon(publishing);
      }
    } catch (error) {
      // Someone removed the container; the reader goes on.
      const isGone = error instanceof ClusterError && error.code === "NOT_FOUND";
      if (!isGone && !signal.aborted) {
        publishing.errors.push(`task ${taskId}: ${messageOf(error)}`);
      }
    }
    publishing.open--;
    this.#finishIfDone(publishing, request.follow);
  }

  /** When no more lines are waiting. */
  #sendSoon(publishing: Publishing): void {
    publishing.flush ??= this.#options.clock.after(0, () => {
      this.#send(publishing).catch((error: unknown) => {
        publishing.errors.push(messageOf(error));
      });
    });
  }

  #lineOf(taskId: TaskId, chunk: LogChunk): skep.v1.LogLine.$Properties {
    return {
      taskId,
      nodeId: this.#options.nodeId,
      timestampMs: chunk.timestampMs,
      timestampNanos: chunk.timestampNanos,
      stream: chunk.stream === "stderr" ? STDERR : STDOUT,
      attributes: chunk.attributes ?? "",
      data: chunk.data,
    };
  }

  async #send(publishing: Publishing): Promise<void> {
    const { id, lines, bytes, stream } = publishing;
    publishing.flush?.cancel();
    publishing.flush = undefined;
    if (lines.length === 0) return;
    publishing.lines = [];
    publishing.bytes = 0;
    const room = stream.send({ subscriptionId: id, lines });
    const waitMs = this.#rate.spend(bytes, this.#options.clock.now());
    if (waitMs > 0) await sleep(this.#options.clock, waitMs);
    if (!room) await stream.drained();
  }

  #finishIfDone(publishing: Publishing, follow: boolean): void {
    if (follow || publishing.open > 0 || publishing.abort.signal.aborted) return;
    const error = publishing.errors.join("; ");
    const { id, lines, stream } = publishing;
    publishing.flush?.cancel();
    publishing.lines = [];
    stream.send({ subscriptionId: id, lines, done: true, error });
    stream.end();
  }
}
