/** Fetches what failed tasks and their health checks have printed. */

import { setMaxListeners } from "node:events";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { hideValues } from "../../../../shared/domain/specs/quoted-values.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { specRevisionId, type TaskId } from "../../../../shared/util/ids.ts";
import { LINES_FOR_EXCERPT, logExcerpt } from "../../../../shared/util/log-excerpt.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { abridgedLine, plainLine, plainText } from "../../../../shared/util/plain-text.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import type { Change, ReadTx, Store } from "../../../store/types.ts";
import type { TelemetryStore } from "../../../telemetry/telemetry-store.ts";
import type { LogBroker } from "../../logs/broker/log-broker-server.ts";
import type { TaskOutput } from "./trouble.ts";

export interface OutputPorts {
  readonly store: Pick<Store, "view">;
  readonly logs: Pick<LogBroker, "read">;
  readonly telemetry: Pick<TelemetryStore, "health">;
  readonly clock: Clock;
  readonly logger: Logger;
}

const LINES = 10;
const MAX_LINE = 1_000;
const MAX_HEALTH_OUTPUT = 1_000;
const AT_ONCE = 8;
const TIMEOUT_MS = 2_500;
/** The escape sequences that colour a terminal's text, after their first character was replaced. */
const COLOURS = /\ufffd\[[\d;]*m/g;

export class TaskOutputs {
  readonly known: Map<TaskId, TaskOutput> = new Map();
  readonly #ports: OutputPorts;
  readonly #signal: AbortSignal;
  readonly #fetching = new Set<TaskId>();
  /** In the order of asking, so that each task gets its turn. */
  readonly #waiting = new Set<TaskId>();

  /** @param inherited their evidence stands, because their nodes may be out of reach by now */
  constructor(ports: OutputPorts, inherited: readonly Problem[], signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
    // Each of the reads that run at once listens.
    setMaxListeners(0, signal);
    for (const { task, logLines, healthOutput } of inherited.map(({ evidence }) => evidence)) {
      if (task === undefined || (logLines ?? healthOutput) === undefined) continue;
      const output = { ...(logLines && { logLines }), ...(healthOutput && { healthOutput }) };
      this.known.set(task as TaskId, output);
    }
  }

  /** Forgets all other tasks. */
  want(taskIds: readonly TaskId[]): void {
    for (const id of this.known.keys()) if (!taskIds.includes(id)) this.known.delete(id);
    for (const id of this.#waiting) if (!taskIds.includes(id)) this.#waiting.delete(id);
    for (const id of taskIds) this.#ask(id);
  }

  /** Without a history of tasks, a failed task and its log are gone before the next pass. */
  hurry(tx: ReadTx, changes: readonly Change[]): void {
    for (const { table, before, after } of changes) {
      if (table !== "task" || after?.status.state !== "failed") continue;
      const limit = theCluster(tx)?.spec.Orchestration?.TaskHistoryRetentionLimit;
      if (before?.status.state !== "failed" && (limit === 0 || limit === 1)) this.#ask(after.id);
    }
  }

  #ask(id: TaskId): void {
    if (this.known.has(id) || this.#fetching.has(id)) return;
    this.#waiting.add(id);
    this.#fetchNext();
  }

  #fetchNext(): void {
    const [id] = this.#waiting;
    if (id === undefined || this.#fetching.size >= AT_ONCE || this.#signal.aborted) return;
    this.#waiting.delete(id);
    this.#fetching.add(id);
    void this.#fetch(id).finally(() => {
      this.#fetching.delete(id);
      this.#fetchNext();
    });
  }

  async #fetch(id: TaskId): Promise<void> {
    const { clock, logger } = this.#ports;
    const within = <T>(read: (signal: AbortSignal) => Promise<T>): Promise<T | undefined> =>
      bounded(clock, TIMEOUT_MS, this.#signal, read).catch((error: unknown) => {
        logger.debug({ task: id, error: messageOf(error) }, "cannot read a failed task's output");
        return undefined;
      });
    const [logLines, healthOutput] = await Promise.all([
      within((signal) => this.#logOf(id, signal)),
      within((signal) => this.#healthOf(id, signal)),
    ]);
    const output = {
      ...(logLines !== undefined && logLines.length > 0 && { logLines }),
      ...(healthOutput && { healthOutput }),
      isUnread: logLines === undefined && healthOutput === undefined,
    };
    this.known.set(id, output);
  }

  async #logOf(id: TaskId, signal: AbortSignal): Promise<readonly string[]> {
    if (this.#ports.store.view((tx) => tx.get("task", id)) === undefined)
      throw new Error("the task is gone");
    const options = {
      stdout: true,
      stderr: true,
      follow: false,
      tail: LINES_FOR_EXCERPT,
      sinceMs: 0,
      untilMs: 0,
    };
    let texts: readonly string[] = [];
    for await (const item of this.#ports.logs.read(
      { serviceIds: [], taskIds: [id] },
      options,
      signal,
    )) {
      if (item.warning !== undefined && texts.length === 0) throw new Error(item.warning);
      const more = item.lines.slice(-LINES_FOR_EXCERPT).map(({ data }) => lineOf(data));
      texts = [...texts, ...more].slice(-LINES_FOR_EXCERPT);
    }
    // An aborted read just ends.
    if (texts.length === 0) signal.throwIfAborted();
    // With `init`, the log is where a command that can't start is quoted.
    const spec = this.#specOf(id);
    return logExcerpt(texts, LINES).map((line) => hideValues(line, spec));
  }

  #specOf(id: TaskId): ServiceSpec {
    return this.#ports.store.view((tx) => {
      const task = tx.get("task", id);
      const revision = task && specRevisionId(task.serviceId, task.specVersion);
      return (revision && tx.get("specRevision", revision)?.spec) || {};
    });
  }

  async #healthOf(id: TaskId, signal: AbortSignal): Promise<string | undefined> {
    const records = await this.#ports.telemetry.health(
      id,
      { sinceMs: 0, untilMs: undefined },
      signal,
    );
    const last = records.at(-1);
    if (last?.status !== "unhealthy") return undefined;
    const output = plainText(hideValues(last.output.trim(), this.#specOf(id)), MAX_HEALTH_OUTPUT);
    return output || `The check printed nothing, and exited with code ${last.exitCode}.`;
  }
}

/** Of a very long line it decodes only the two ends. */
function lineOf(data: Uint8Array): string {
  const most = 4 * MAX_LINE;
  const parts = data.length > 2 * most ? [data.subarray(0, most), data.subarray(-most)] : [data];
  const text = parts.map((part) => new TextDecoder().decode(part)).join("…");
  return abridgedLine(plainLine(text.trimEnd()).replace(COLOURS, ""), MAX_LINE);
}
