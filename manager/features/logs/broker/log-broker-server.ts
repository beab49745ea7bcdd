/**
 * Serves service logs. The leader gathers them from agents; other managers read from the leader.
 */

import { logsService } from "../../../../proto/gen/services.ts";
import type { skep } from "../../../../proto/messages.ts";
import { noLeader } from "../../../../shared/domain/api/refusals.ts";
import {
  decodeReadLogsRequest,
  encodeReadLogsRequest,
} from "../../../../shared/domain/gen/objects.ts";
import type { CallContext, GrpcServer } from "../../../../shared/node/grpc/server.ts";
import type { MessageStream } from "../../../../shared/node/grpc/stream.ts";
import type { Instant, Timer } from "../../../../shared/util/clock.ts";
import { asClusterError, ClusterError } from "../../../../shared/util/errors.ts";
import type { NodeId, TaskId } from "../../../../shared/util/ids.ts";
import { newId } from "../../../../shared/util/ids.ts";
import { ItemQueue } from "../../../../shared/util/item-queue.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { Rng } from "../../../../shared/util/rng.ts";
import type { LogItem, LogOptions, LogSelector, ReadLogs } from "../../../api/log-types.ts";
import type { LeaderLoop } from "../../../dispatcher/dispatcher-loop.ts";
import type { Consensus } from "../../../raft/consensus.ts";
import type { DutyOptions } from "../../../store/duty.ts";
import { decodeItem, decodeLine, encodeItem } from "./log-codec.ts";
import { asksFor, Reading, tasksToRead } from "./reading.ts";

type ReadStream = MessageStream<
  skep.v1.ReadLogsMessage.$Properties,
  skep.v1.ReadLogsRequest.$Properties
>;
type PublishStream = MessageStream<skep.v1.PublishLogsMessage.$Properties, never>;

export type AgentLines = Pick<LeaderLoop, "sendSubscription" | "onConnection">;

export interface LogBrokerOptions extends DutyOptions {
  readonly consensus: Consensus;
  readonly rng: Rng;
  readonly agents: () => AgentLines | undefined;
  readonly openRead: (addr: string, signal: AbortSignal) => ReadStream;
}

const BUFFER_BYTES = 1 << 20;
export const MAX_READERS = 1_000;
const MAX_ERROR = 512;
/** A node that is silent for longer counts as lost. */
const SILENCE_MS = 60_000;
const LOOK_MS = 5_000;

interface Subscription {
  readonly id: string;
  readonly request: ReadLogs;
  readonly agents: AgentLines;
  readonly reading: Reading;
  readonly queue: ItemQueue<LogItem>;
  readonly publishers: Map<NodeId, PublishStream>;
  /** Also set while a slow reader pauses the node. */
  readonly heardAt: Map<NodeId, Instant>;
}

export class LogBroker {
  readonly #options: LogBrokerOptions;
  readonly #subscriptions = new Map<string, Subscription>();

  constructor(options: LogBrokerOptions) {
    this.#options = options;
  }

  register(server: Pick<GrpcServer, "clientStream" | "serverStream">): void {
    server.clientStream(logsService.publish, (stream, context) => this.#publish(stream, context));
    server.serverStream(logsService.read, (request, stream, context) => {
      this.#serve(decodeReadLogsRequest(request), stream, context.signal).then(
        () => stream.end(),
        (error: unknown) => stream.fail(asClusterError(error)),
      );
    });
  }

  /** Throws UNAVAILABLE without a leader. */
  read(selector: LogSelector, options: LogOptions, signal: AbortSignal): AsyncIterable<LogItem> {
    const request = { ...selector, options };
    const agents = this.#options.agents();
    if (agents !== undefined) return this.#readHere(request, agents, signal);
    const leader = this.#options.consensus.status().leader;
    if (leader === undefined) {
      throw new ClusterError("UNAVAILABLE", "the swarm does not have a leader");
    }
    return readFrom(this.#options.openRead(leader.addr, signal), request);
  }

  async *#readHere(
    request: ReadLogs,
    agents: AgentLines,
    signal: AbortSignal,
  ): AsyncGenerator<LogItem> {
    if (this.#subscriptions.size >= MAX_READERS) {
      throw new ClusterError("RESOURCE_EXHAUSTED", `more than ${MAX_READERS} readers of logs`);
    }
    const subscription = this.#open(request, agents);
    const { id, reading, queue } = subscription;
    const { initial, subscription: watch } = this.#options.store.watch(
      (tx) => tasksToRead(tx, request),
      (batch) => {
        if (!request.options.follow) return;
        for (const { table, after } of batch.changes) {
          if (table === "task" && after && asksFor(request, after)) {
            // `tail` must not cut the first lines of a task that has started since.
            this.#ask(subscription, reading.add([after]), { ...request.options, tail: -1 });
          }
        }
      },
    );
    const connections = agents.onConnection((nodeId, connected) => {
      if (connected) return this.#resume(subscription, nodeId);
      reading.lost(nodeId);
      this.#settle(subscription);
    });
    const stop = (): void => queue.finish();
    signal.addEventListener("abort", stop, { once: true });
    const watchdog = this.#watchSilence(subscription);
    try {
      this.#ask(subscription, reading.add(initial));
      if (!signal.aborted) yield* queue.read();
    } finally {
      signal.removeEventListener("abort", stop);
      for (const one of [watch, connections, watchdog]) one.close();
      this.#subscriptions.delete(id);
      for (const nodeId of reading.nodes) agents.sendSubscription(nodeId, { id, close: true });
      for (const stream of subscription.publishers.values()) {
        stream.fail(new ClusterError("CANCELLED", "the reader disconnected"));
      }
    }
  }

  #open(request: ReadLogs, agents: AgentLines): Subscription {
    const publishers = new Map<NodeId, PublishStream>();
    const subscription: Subscription = {
      id: newId(this.#options.rng),
      request,
      agents,
      reading: new Reading(request.options.follow),
      publishers,
      heardAt: new Map(),
      queue: new ItemQueue<LogItem>(BUFFER_BYTES, sizeOf, () => {
        for (const stream of publishers.values()) stream.resume();
      }),
    };
    this.#subscriptions.set(subscription.id, subscription);
    return subscription;
  }

  #watchSilence(subscription: Subscription): { close(): void } {
    const { clock } = this.#options;
    const { reading, queue, heardAt } = subscription;
    let timer: Timer;
    const look = (): void => {
      // The nodes publish only to the leader, so a reader that follows would wait for ever.
      if (subscription.request.options.follow && this.#options.agents() !== subscription.agents)
        queue.finish(noLeader("this manager does not lead"));
      const now = clock.now();
      for (const nodeId of reading.owing) {
        const since = queue.full ? now : (heardAt.get(nodeId) ?? now);
        heardAt.set(nodeId, since);
        if (now - since >= SILENCE_MS) reading.lost(nodeId);
      }
      this.#settle(subscription);
      timer = clock.after(LOOK_MS, look);
    };
    timer = clock.after(LOOK_MS, look);
    return { close: () => timer.cancel() };
  }

  #ask(
    subscription: Subscription,
    asks: ReadonlyMap<NodeId, readonly TaskId[]>,
    options: LogOptions = subscription.request.options,
  ): void {
    const { id, agents, reading } = subscription;
    for (const [nodeId, taskIds] of asks) {
      const message = { id, taskIds: [...taskIds], options: { ...options } };
      if (!agents.sendSubscription(nodeId, message)) reading.lost(nodeId);
    }
    this.#settle(subscription);
  }

  #resume(subscription: Subscription, nodeId: NodeId): void {
    const { options } = subscription.request;
    if (!options.follow) return;
    const resumed = subscription.reading.resume(nodeId);
    if (resumed === undefined) return;
    const { taskIds, sinceMs } = resumed;
    // `tail` must not limit the lines since the break.
    const since = sinceMs === undefined ? options : { ...options, tail: -1, sinceMs };
    this.#ask(subscription, new Map([[nodeId, taskIds]]), since);
  }

  #settle({ reading, queue }: Subscription): void {
    const warning = reading.warning();
    if (warning !== undefined) queue.push({ lines: [], warning });
    if (reading.finished) queue.finish();
  }

  async #publish(
    stream: PublishStream,
    { caller, signal }: CallContext,
  ): Promise<skep.v1.PublishLogsResponse.$Properties> {
    if (caller.kind !== "node") throw new ClusterError("PERMISSION_DENIED", "only nodes publish");
    const { nodeId } = caller;
    let subscription: Subscription | undefined;
    return await new Promise((resolve, reject) => {
      const finish = (): void => {
        if (subscription?.publishers.get(nodeId) === stream) subscription.publishers.delete(nodeId);
        resolve({});
      };
      const broken = (): void => {
        if (subscription?.publishers.get(nodeId) === stream) {
          subscription.publishers.delete(nodeId);
          subscription.reading.lost(nodeId);
          this.#settle(subscription);
        }
        reject(asClusterError(signal.reason));
      };
      signal.addEventListener("abort", broken, { once: true });
      stream.onMessage((message) => {
        subscription ??= this.#subscriptions.get(message.subscriptionId ?? "");
        if (subscription?.reading.asks(nodeId) !== true) return finish();
        const earlier = subscription.publishers.get(nodeId);
        subscription.publishers.set(nodeId, stream);
        // Each node has one stream.
        if (earlier !== undefined && earlier !== stream) {
          earlier.fail(new ClusterError("ABORTED", "replaced by a newer stream of the same node"));
        }
        this.#gather(subscription, nodeId, stream, message);
      });
      stream.onEnd(finish);
    });
  }

  #gather(
    subscription: Subscription,
    nodeId: NodeId,
    stream: PublishStream,
    message: skep.v1.PublishLogsMessage.$Properties,
  ): void {
    const { reading, queue, heardAt } = subscription;
    heardAt.set(nodeId, this.#options.clock.now());
    const told = (message.lines ?? []).map(decodeLine);
    const lines = reading.take(nodeId, told);
    if (lines.length > 0 && !queue.push({ lines })) stream.pause();
    if (message.done) reading.done(nodeId, plainLine(message.error ?? "", MAX_ERROR));
    this.#settle(subscription);
  }

  async #serve(
    request: ReadLogs,
    stream: MessageStream<never, skep.v1.ReadLogsMessage.$Properties>,
    signal: AbortSignal,
  ): Promise<void> {
    const agents = this.#options.agents();
    if (agents === undefined) throw noLeader("this manager does not lead");
    for await (const item of this.#readHere(request, agents, signal)) {
      if (!stream.send(encodeItem(item))) await stream.drained();
    }
  }
}

async function* readFrom(stream: ReadStream, request: ReadLogs): AsyncGenerator<LogItem> {
  const queue = new ItemQueue<LogItem>(BUFFER_BYTES, sizeOf, () => stream.resume());
  stream.onMessage((message) => {
    if (!queue.push(decodeItem(message))) stream.pause();
  });
  stream.onClose((error) => queue.finish(error?.code === "CANCELLED" ? undefined : error));
  stream.send(encodeReadLogsRequest(request));
  stream.end();
  try {
    yield* queue.read();
  } finally {
    stream.fail(new ClusterError("CANCELLED", "the reader disconnected"));
  }
}

const LINE_OVERHEAD = 100;

function sizeOf({ lines, warning = "" }: LogItem): number {
  return lines.reduce((sum, { data }) => sum + data.length + LINE_OVERHEAD, warning.length);
}
