/** Answers the nodes of tasks with `skep.api=read`, and limits what each of them costs. */
import { setImmediate as nextTurn } from "node:timers/promises";
import { readApiService } from "../../../proto/gen/services.ts";
import type { skep } from "../../../proto/messages.ts";
import type { GrpcServer } from "../../../shared/node/grpc/server.ts";
import type { MessageStream } from "../../../shared/node/grpc/stream.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { Slots } from "../../../shared/node/slots.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { Allowances } from "../../../shared/util/allowance.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { RouterPorts } from "../../api/ports.ts";
import { onChange } from "../../store/on-change.ts";
import type { Subscription } from "../../store/types.ts";
import { parseReadRequest } from "./allowed-requests.ts";
import { type Answerer, createAnswerer } from "./answers-driver.ts";
import { mayEndReading, mayRead } from "./readers.ts";

export type ReadCall = Pick<
  MessageStream<never, skep.v1.ReadApiChunk.$Properties>,
  "send" | "drained" | "fail" | "signal"
>;

/** Of one node, with those that wait and its streams of events. */
export const MAX_CALLS = 64;
/** Of one node. Each may hold a whole list in memory. */
const MAX_DOCUMENTS = 4;
/** A node may use 3 s of the manager's thread at once, and then a tenth of it. */
const BURST_MS = 3_000;
const MS_A_SECOND = 100;
/** What a call costs beside its rendering. */
const CALL_MS = 0.5;
/** Reading the history of events costs more, and happens elsewhere. */
const EVENTS_MS = 50;
const DOCUMENT_TIMEOUT_MS = 60_000;
const BARRIER_TIMEOUT_MS = 5_000;
const QUORUM_CHECK_MS = 10_000;
const MAX_CHUNK_BYTES = 256 * 1024;

/** Exists while the node has a call. */
interface Reader {
  readonly calls: Set<ReadCall>;
  readonly documents: Slots;
  readonly changes: Subscription;
}

export class ReadApi {
  readonly #ports: RouterPorts;
  readonly #clock: Clock;
  readonly #answer: Answerer;
  readonly #readers = new Map<NodeId, Reader>();
  readonly #allowances = new Allowances<NodeId>(BURST_MS, MS_A_SECOND);

  constructor(ports: RouterPorts, clock: Clock) {
    this.#ports = ports;
    this.#clock = clock;
    this.#answer = createAnswerer(ports);
  }

  register(server: Pick<GrpcServer, "stream">): void {
    server.stream(readApiService.get, (call, { caller }) => {
      let hasAsked = false;
      call.onEnd(() => call.end());
      call.onMessage(({ target }) => {
        if (caller.kind !== "node") throw new ClusterError("PERMISSION_DENIED", "expected a node");
        if (hasAsked) throw new ClusterError("INVALID_ARGUMENT", "a second request");
        hasAsked = true;
        void this.serve(caller.nodeId, target ?? "", call);
      });
    });
  }

  /** Sends the whole answer or fails the call. Never rejects. */
  async serve(nodeId: NodeId, target: string, call: ReadCall): Promise<void> {
    const reader = cached(this.#readers, nodeId, () => this.#newReader(nodeId));
    reader.calls.add(call);
    try {
      if (reader.calls.size > MAX_CALLS) {
        const limit = `expected at most ${MAX_CALLS} requests at a time`;
        throw new ClusterError("RESOURCE_EXHAUSTED", `node ${nodeId}: ${limit}`);
      }
      await this.#respond(nodeId, target, call, reader);
      call.send({ end: true });
    } catch (error) {
      call.fail(this.#refusalOf(error, call));
    } finally {
      reader.calls.delete(call);
      if (reader.calls.size === 0) {
        reader.changes.close();
        this.#readers.delete(nodeId);
      }
    }
  }

  #newReader(nodeId: NodeId): Reader {
    const { store } = this.#ports;
    const calls = new Set<ReadCall>();
    const recheck = (): void => {
      if (store.view((tx) => mayRead(tx, nodeId))) return;
      for (const call of calls) call.fail(noReader(nodeId));
    };
    const changes = onChange(store, (change) => mayEndReading(change, nodeId), recheck);
    return { calls, documents: new Slots(MAX_DOCUMENTS), changes };
  }

  async #respond(nodeId: NodeId, target: string, call: ReadCall, reader: Reader): Promise<void> {
    const { signal } = call;
    const events = await reader.documents.run(signal, async () => {
      await this.#pay(nodeId, CALL_MS, signal);
      await this.#passBarrier(signal);
      const answer = await this.#charged(nodeId, () => {
        if (!this.#ports.store.view((tx) => mayRead(tx, nodeId))) throw noReader(nodeId);
        return this.#answer(parseReadRequest(target), signal);
      });
      call.send({});
      if (answer.kind === "events") return answer.chunks;
      await this.#sendDocument(nodeId, answer.parts, call);
      return undefined;
    });
    if (events === undefined) return;
    this.#allowances.spend(nodeId, EVENTS_MS, this.#clock.now());
    const over = new AbortController();
    this.#checkQuorum(over.signal).catch((error: ClusterError) => {
      if (!over.signal.aborted) call.fail(error);
    });
    try {
      for await (const data of events) await send(call, data);
    } finally {
      over.abort();
    }
  }

  async #sendDocument(nodeId: NodeId, parts: Iterable<string>, call: ReadCall): Promise<void> {
    const late = `the answer was not read within ${DOCUMENT_TIMEOUT_MS / 1_000} s`;
    const timer = this.#clock.after(DOCUMENT_TIMEOUT_MS, () =>
      call.fail(new ClusterError("DEADLINE_EXCEEDED", late)),
    );
    try {
      const rendering = parts[Symbol.iterator]();
      for (;;) {
        const part = await this.#charged(nodeId, async () => rendering.next());
        if (part.done === true) return;
        await send(call, Buffer.from(part.value));
        await nextTurn();
        await this.#pay(nodeId, 0, call.signal);
      }
    } finally {
      timer.cancel();
    }
  }

  /** A manager that is cut off would keep the stream silent, and miss the end of the node's task. */
  async #checkQuorum(signal: AbortSignal): Promise<void> {
    for (;;) {
      await sleep(this.#clock, QUORUM_CHECK_MS, signal);
      if (signal.aborted) return;
      await this.#passBarrier(signal);
    }
  }

  async #passBarrier(signal: AbortSignal): Promise<void> {
    const { consensus } = this.#ports;
    try {
      await bounded(this.#clock, BARRIER_TIMEOUT_MS, signal, (bound) =>
        consensus.readBarrier(bound),
      );
    } catch (cause) {
      throw new ClusterError("UNAVAILABLE", "this manager does not reach a leader", {
        reason: { kind: "no-leader" },
        cause,
      });
    }
  }

  /** Charges the node for the time that `work` takes. */
  async #charged<Result>(nodeId: NodeId, work: () => Promise<Result>): Promise<Result> {
    const startedMs = this.#clock.now();
    try {
      return await work();
    } finally {
      const now = this.#clock.now();
      // The clock may be set meanwhile.
      this.#allowances.spend(nodeId, Math.min(Math.max(0, now - startedMs), BURST_MS), now);
    }
  }

  /** Waits until the node has paid for its earlier calls. */
  async #pay(nodeId: NodeId, costMs: number, signal: AbortSignal): Promise<void> {
    const waitMs = this.#allowances.spend(nodeId, costMs, this.#clock.now());
    if (waitMs > 0) await sleep(this.#clock, waitMs, signal);
    signal.throwIfAborted();
  }

  /** The text of an unexpected error may quote an object, so only the log gets it. */
  #refusalOf(error: unknown, { signal }: ReadCall): ClusterError {
    if (error instanceof ClusterError && error.code !== "INTERNAL") return error;
    if (!signal.aborted) {
      this.#ports.logger.error({ error: messageOf(error) }, "a task's read request failed");
    }
    return new ClusterError("INTERNAL", "the request failed: see the manager's log");
  }
}

async function send(call: ReadCall, data: Uint8Array): Promise<void> {
  for (let at = 0; at < data.length; at += MAX_CHUNK_BYTES) {
    if (!call.send({ data: data.subarray(at, at + MAX_CHUNK_BYTES) })) await call.drained();
    call.signal.throwIfAborted();
  }
}

function noReader(nodeId: NodeId): ClusterError {
  return new ClusterError("PERMISSION_DENIED", `node ${nodeId} has no task with skep.api=read`);
}
