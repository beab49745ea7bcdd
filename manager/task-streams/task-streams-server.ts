/**
 * Opens byte streams to nodes, for a task or for the images of the node. Only the leader can send a
 * message to a node, so it asks the node to call this manager. The stream itself does not pass the
 * leader and outlasts it. Nodes also open streams themselves, to read images that managers keep
 * and to move volumes.
 */
import { createServer, type RequestListener } from "node:http";
import type { Duplex } from "node:stream";
import { taskStreamsService } from "../../proto/gen/services.ts";
import { ByteStream, type ChunkStream } from "../../shared/node/grpc/byte-stream.ts";
import type { CallContext, GrpcServer } from "../../shared/node/grpc/server.ts";
import { withTimeout } from "../../shared/node/with-timeout.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { type NodeId, newId, type TaskId } from "../../shared/util/ids.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Control } from "../control/control-server.ts";
import { type TransferEnds, TransferRelay } from "./transfer-relay.ts";

export interface TaskStreamsOptions {
  readonly control: Pick<Control, "reachTask">;
  readonly rng: Rng;
  /** Answers a node's requests for the content of images. */
  readonly serveImages: (nodeId: NodeId) => RequestListener;
  readonly transferEnds: TransferEnds;
}

export interface StreamTarget {
  readonly nodeId: NodeId;
  /** Absent for the images of the node. */
  readonly taskId?: TaskId;
}

type Chunk = Parameters<ByteStream["receive"]>[0];

const OPEN_TIMEOUT_MS = 10_000;

interface Awaited {
  readonly nodeId: NodeId;
  readonly opened: (stream: Duplex) => void;
}

export class TaskStreams {
  readonly #options: TaskStreamsOptions;
  readonly #awaited = new Map<string, Awaited>();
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

  register(server: Pick<GrpcServer, "stream">): void {
    server.stream(taskStreamsService.open, (stream, context) => this.#accept(stream, context));
  }

  /** @throws UNAVAILABLE when the node can't be reached */
  async open({ nodeId, taskId }: StreamTarget, signal: AbortSignal): Promise<Duplex> {
    const streamId = newId<string>(this.#options.rng);
    const bounded = withTimeout(signal, OPEN_TIMEOUT_MS);
    try {
      return await new Promise<Duplex>((resolve, reject) => {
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

  #accept(stream: ChunkStream, { caller, widenWindow }: CallContext): void {
    let bytes: ByteStream | undefined;
    stream.onMessage((chunk) => {
      if (bytes !== undefined) return bytes.receive(chunk);
      const opened = this.#expected(chunk, caller);
      widenWindow?.();
      bytes = new ByteStream(stream, "server");
      // The node may break off before the client's connection is joined. "close" follows.
      bytes.on("error", () => {});
      this.#count(bytes);
      opened(bytes);
    });
  }

  #expected(first: Chunk, caller: CallContext["caller"]): (bytes: Duplex) => void {
    const { images, streamId, transferId } = first;
    if (caller.kind === "node" && transferId) return this.#relay.admit(transferId, caller.nodeId);
    if (caller.kind === "node" && images === true) {
      const listener = this.#options.serveImages(caller.nodeId);
      return (bytes) => createServer(listener).emit("connection", bytes);
    }
    const awaited = this.#awaited.get(streamId ?? "");
    // A node may serve only its own tasks.
    if (awaited === undefined || caller.kind !== "node" || caller.nodeId !== awaited.nodeId) {
      throw new ClusterError("NOT_FOUND", "no client waits for this stream");
    }
    this.#awaited.delete(streamId ?? "");
    return awaited.opened;
  }

  #count(bytes: Duplex): void {
    this.#opened++;
    this.#open++;
    bytes.once("close", () => this.#open--);
  }
}
