/**
 * Opens byte streams to nodes, for a task or for the images of the node. Only the leader can send a
 * message to a node, so it asks the node to call this manager. The stream itself does not pass the
 * leader and outlasts it. Nodes also open streams themselves, to read images that managers keep
 * and to move volumes.
 */
import type { RequestListener } from "node:http";
import type { Duplex } from "node:stream";
import { taskStreamsService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import { tuneSocket } from "../../shared/node/direct-streams/handshake.ts";
import { ByteStream, type ChunkStream } from "../../shared/node/grpc/byte-stream.ts";
import { CALLER_LIMITS } from "../../shared/node/grpc/caller-limits.ts";
import type { CallContext, GrpcServer } from "../../shared/node/grpc/server.ts";
import type { Tickets } from "../../shared/node/listener/tickets.ts";
import { createServer } from "../../shared/node/owned/http.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { asClusterError, ClusterError } from "../../shared/util/errors.ts";
import { type NodeId, newId, type TaskId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import { tally } from "../../shared/util/tally.ts";
import type { Control } from "../control/control-server.ts";
import type { HandOver } from "./hand-over-driver.ts";
import {
  type ConnectCall,
  inMessages,
  NodeConnection,
  type NodeStream,
} from "./node-stream-driver.ts";
import { type TransferEnds, TransferRelay } from "./transfer-relay.ts";

export interface TaskStreamsOptions {
  readonly control: Pick<Control, "reachTask">;
  readonly rng: Rng;
  /** Answers the requests for images that come in gRPC's messages. skepd answers the others. */
  readonly serveImages: (nodeId: NodeId) => RequestListener;
  readonly handOver: HandOver;
  readonly transferEnds: TransferEnds;
  /** A follower refuses the streams of a transfer. */
  readonly isFollower: () => boolean;
}

export interface StreamTarget {
  readonly nodeId: NodeId;
  /** Absent for the images of the node. */
  readonly taskId?: TaskId;
}

type Purpose = skep.v1.ConnectRequest.$Properties;
type Caller = CallContext["caller"];

const OPEN_TIMEOUT_MS = 10_000;
/** Leaves time for a lost SYN. A node's fallback must still fit into the time of its client. */
const FALLBACK_AFTER_MS = 2_000;

interface Awaited {
  readonly nodeId: NodeId;
  readonly opened: (stream: NodeStream) => void;
}

export class TaskStreams {
  readonly #options: TaskStreamsOptions;
  readonly #awaited = new Map<string, Awaited>();
  /** How many streams to this manager's images each node has. */
  readonly #imageStreams = new Map<NodeId, number>();
  readonly #relay: TransferRelay;
  #open = 0;
  #opened = 0;

  constructor(options: TaskStreamsOptions) {
    this.#options = options;
    this.#relay = new TransferRelay(options.transferEnds);
  }

  get counts(): { readonly open: number; readonly opened: number } {
    return { open: this.#open, opened: this.#opened };
  }

  register(server: Pick<GrpcServer, "stream" | "serverStream" | "tickets">): void {
    server.serverStream(taskStreamsService.connect, (purpose, call, { caller }) =>
      this.#connect(purpose, call, caller, server.tickets),
    );
    server.stream(taskStreamsService.open, (stream, context) => this.#accept(stream, context));
  }

  /** Returns a stream that this process reads and writes. */
  async open(target: StreamTarget, signal: AbortSignal): Promise<Duplex> {
    const stream = await (await this.reach(target, signal)).open();
    // A caller that has given up during the handshake would never close it.
    if (signal.aborted) stream.destroy();
    signal.throwIfAborted();
    return stream;
  }

  /** @throws UNAVAILABLE when the node can't be reached */
  async reach({ nodeId, taskId }: StreamTarget, signal: AbortSignal): Promise<NodeStream> {
    const streamId = newId<string>(this.#options.rng);
    const bounded = withTimeout(signal, OPEN_TIMEOUT_MS);
    try {
      return await new Promise<NodeStream>((resolve, reject) => {
        const what = taskId === undefined ? "its images" : `task ${taskId}`;
        const late = `node ${nodeId} did not open a stream to ${what} within 10 s`;
        bounded.addEventListener("abort", () => reject(new ClusterError("UNAVAILABLE", late)));
        this.#awaited.set(streamId, { nodeId, opened: resolve });
        const request = { streamId, nodeId, taskId: taskId ?? "" };
        this.#options.control.reachTask(request, bounded).catch(reject);
      });
    } finally {
      this.#awaited.delete(streamId);
    }
  }

  #connect(purpose: Purpose, call: ConnectCall, caller: Caller, tickets: Tickets): void {
    this.#expected(purpose, caller);
    this.#requireLeaderFor(purpose);
    const late = new ClusterError("DEADLINE_EXCEEDED", "the stream's connection did not come");
    const timer = setTimeout(() => call.fail(late), FALLBACK_AFTER_MS);
    call.onClose(() => clearTimeout(timer));
    const ticket = tickets.issue(call.signal, (socket) => {
      clearTimeout(timer);
      const connection = new NodeConnection(call, tuneSocket(socket), this.#options.handOver);
      try {
        // The client may have left meanwhile.
        this.#expected(purpose, caller)(this.#count(connection));
      } catch (error) {
        call.fail(asClusterError(error));
      }
    });
    call.send({ ticket });
  }

  #accept(stream: ChunkStream, { caller, widenWindow }: CallContext): void {
    let bytes: ByteStream | undefined;
    stream.onMessage((chunk) => {
      if (bytes !== undefined) return bytes.receive(chunk);
      const opened = this.#expected(chunk, caller);
      this.#requireLeaderFor(chunk);
      widenWindow?.();
      bytes = new ByteStream(stream, "server");
      opened(this.#count(inMessages(bytes)));
    });
  }

  /** A transfer's stream would wait at a follower for a partner that has called the leader. */
  #requireLeaderFor({ transferId }: Purpose): void {
    if (!transferId || !this.#options.isFollower()) return;
    const message = "a follower has answered: this node must reach the leader's advertised address";
    throw new ClusterError("UNAVAILABLE", message);
  }

  /** Returns the function that takes the node's stream, or throws if nothing waits for it. */
  #expected(purpose: Purpose, caller: Caller): (stream: NodeStream) => void {
    const { images, transferId } = purpose;
    if (caller.kind === "node" && transferId) return this.#relay.admit(transferId, caller.nodeId);
    if (caller.kind === "node" && images === true) return this.#admitToImages(caller);
    const streamId = purpose.streamId ?? "";
    const awaited = this.#awaited.get(streamId);
    // A node may serve only its own tasks.
    if (awaited === undefined || caller.kind !== "node" || caller.nodeId !== awaited.nodeId) {
      throw new ClusterError("NOT_FOUND", "no client waits for this stream");
    }
    return (stream) => {
      this.#awaited.delete(streamId);
      awaited.opened(stream);
    };
  }

  /** Only these streams need no partner, so a node could otherwise open one for each call it may have. */
  #admitToImages({ nodeId, role }: Caller & { kind: "node" }): (stream: NodeStream) => void {
    const { streams } = CALLER_LIMITS[role];
    if ((this.#imageStreams.get(nodeId) ?? 0) >= streams) {
      const message = `node ${nodeId} has ${streams} streams to the images already`;
      throw new ClusterError("RESOURCE_EXHAUSTED", message);
    }
    return (stream) => {
      if (!(stream instanceof NodeConnection)) {
        const server = createServer(this.#options.serveImages(nodeId));
        return void stream.open().then((bytes) => server.emit("connection", bytes));
      }
      tally(this.#imageStreams, nodeId, 1);
      stream.onClose(() => tally(this.#imageStreams, nodeId, -1));
      void stream.toImages(nodeId);
    };
  }

  #count(stream: NodeStream): NodeStream {
    this.#opened++;
    this.#open++;
    stream.onClose(() => this.#open--);
    return stream;
  }
}
