/** Runs a search on one node. A node that fails costs its own lines, and says so in a remark. */
import type { Duplex } from "node:stream";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Task } from "../../../shared/domain/objects.ts";
import type { TimedLog } from "../../../shared/features/logs/merge.ts";
import {
  type FoundLine,
  LOG_SEARCH_PATH,
  type LogSearch,
  logTime,
} from "../../../shared/features/logs/search.ts";
import { abortWith } from "../../../shared/node/abort-with.ts";
import { DockerClient } from "../../../shared/node/docker-client/docker-client.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../shared/util/ids.ts";
import type { GatewayPorts } from "../../api/ports.ts";
import { NodeAnswer } from "./node-answer.ts";
import type { ClusterSearch, SearchTarget } from "./plan-search.ts";

export interface SearchPorts extends Pick<GatewayPorts, "store" | "logs"> {
  readonly reachNode: (nodeId: NodeId, signal: AbortSignal) => Promise<Duplex>;
}

const CONNECT_MS = 5_000;
/** A node that searches shows every 2 s that it is alive. */
const SILENCE_MS = 10_000;

export class NodeSearch {
  readonly target: SearchTarget;
  readonly answer: NodeAnswer;
  readonly #ports: SearchPorts;
  readonly #search: LogSearch;
  readonly #takesUnfiltered: boolean;
  readonly #end = new AbortController();

  constructor(
    ports: SearchPorts,
    { search, takesUnfiltered }: ClusterSearch,
    target: SearchTarget,
    signal: AbortSignal,
  ) {
    this.#ports = ports;
    this.#search = search;
    this.#takesUnfiltered = takesUnfiltered;
    this.target = target;
    this.answer = new NodeAnswer((id) => {
      const task = ports.store.view((tx) => tx.get("task", id as TaskId));
      return task === undefined || task.nodeId === target.node.id;
    }, search.serviceIds);
    abortWith(this.#end, [signal]);
  }

  /** Resolves with the node's logs when it has begun to search, or has failed. Never rejects. */
  async start(): Promise<readonly TimedLog<FoundLine>[]> {
    const { answer } = this;
    try {
      const pieces = await this.#ask();
      if (pieces === undefined) return this.#readOlderNode();
      let first: readonly FoundLine[] = [];
      while (answer.names === undefined && answer.refusal === undefined && !answer.hasEnded) {
        first = await this.#next(pieces);
      }
      return [{ from: "", batches: this.#lines(first, pieces) }];
    } catch (error) {
      this.#fail(error);
      return [];
    }
  }

  /** Returns undefined if the node knows no search. */
  async #ask(): Promise<AsyncIterator<string> | undefined> {
    const { signal } = this.#end;
    const { id, status } = this.target.node;
    if (status.state === "down") throw new Error("it is down");
    const stream = await this.#within(CONNECT_MS, this.#ports.reachNode(id, signal));
    signal.addEventListener("abort", () => stream.destroy(), { once: true });
    const client = new DockerClient({ address: { kind: "dial", dial: async () => stream } });
    const request = { method: "POST", path: LOG_SEARCH_PATH, document: this.#search, signal };
    const response = await this.#within(SILENCE_MS, client.send(request));
    if (response.statusCode === 200) return response.setEncoding("utf8")[Symbol.asyncIterator]();
    response.resume();
    if (response.statusCode === 404) return undefined;
    throw new Error(`it answered with the status ${response.statusCode}`);
  }

  async *#lines(
    first: readonly FoundLine[],
    pieces: AsyncIterator<string>,
  ): AsyncGenerator<readonly FoundLine[]> {
    try {
      yield first;
      while (!this.answer.hasEnded) yield await this.#next(pieces);
    } catch (error) {
      this.#fail(error);
    }
    this.#end.abort();
  }

  async #next(pieces: AsyncIterator<string>): Promise<readonly FoundLine[]> {
    const piece = await this.#within(SILENCE_MS, pieces.next());
    if (piece.done === true) throw new Error("its answer broke off");
    return this.answer.push(piece.value);
  }

  /** Only this wait counts, and not the time in which a slow client holds the node back. */
  async #within<Result>(ms: number, work: Promise<Result>): Promise<Result> {
    const timer = setTimeout(() => this.#end.abort(new Error("it does not answer")), ms);
    try {
      return await untilAborted(work, this.#end.signal);
    } finally {
      clearTimeout(timer);
    }
  }

  #fail(error: unknown): void {
    const isBroken = (error as NodeJS.ErrnoException | undefined)?.code === "ECONNRESET";
    const reason = isBroken ? "its answer broke off" : messageOf(error);
    this.answer.remark("missing", `${reason}, so its lines are missing`);
    this.#end.abort();
  }

  /** A node of 0.3.0 keeps nothing and can't filter, but it sends its containers' logs. */
  #readOlderNode(): readonly TimedLog<FoundLine>[] {
    const { node, tasks } = this.target;
    const { grep, isKeptOnly } = this.#search;
    if (tasks.length === 0 || isKeptOnly) return [];
    const runs = `it runs Skep ${node.description?.skepVersion || "0.3.0 or older"}`;
    if (grep === "") this.answer.remark("dropped", `${runs}, which keeps no logs of removed tasks`);
    else
      this.answer.remark(
        "missing",
        `${runs}, which can't search logs, or keep those of removed tasks. Upgrade it`,
      );
    if (grep !== "" && !this.#takesUnfiltered) return [];
    return tasks.map((task) => ({ from: "", batches: this.#readTask(task) }));
  }

  async *#readTask(task: Task): AsyncGenerator<readonly FoundLine[]> {
    const { id, serviceName: service, serviceId, slot, specVersion: version, meta } = task;
    const { store, logs } = this.#ports;
    const stack =
      store.view((tx) => tx.get("service", serviceId))?.spec.Labels?.[STACK_LABEL] ?? "";
    const { createdMs } = meta;
    this.answer.tasks.set(id, {
      id,
      service,
      serviceId,
      runOf: "",
      stack,
      slot,
      version,
      createdMs,
    });
    const { sinceMs, untilMs, last } = this.#search;
    const tail = this.#search.tail < 0 ? last : this.#search.tail;
    const options = { stdout: true, stderr: true, follow: false, tail, sinceMs, untilMs };
    try {
      for await (const batch of logs.read(
        { serviceIds: [], taskIds: [id] },
        options,
        this.#end.signal,
      )) {
        if (batch.warning) this.answer.remark("missing", batch.warning.replace(/^warning: /, ""));
        yield batch.lines.flatMap(({ timestampMs, timestampNanos, stream, data }) => {
          const time = logTime(timestampMs, timestampNanos);
          const texts = Buffer.from(data).toString().replace(/\n$/, "").split("\n");
          return texts.map((text) => ({ kind: "line", time, task: id, stream, text }) as const);
        });
      }
    } catch (error) {
      this.answer.remark("missing", `cannot read the log of task ${id}: ${messageOf(error)}`);
    }
  }
}
