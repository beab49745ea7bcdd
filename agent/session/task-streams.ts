/**
 * Opens streams to managers: those on which they reach this node's tasks and images, those on
 * which this node reads the images that they keep, and those that carry a volume to another node.
 */
import { setMaxListeners } from "node:events";
import { addAbortSignal, type Duplex } from "node:stream";
import { taskStreamsService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import { SERVER_NAMES } from "../../shared/domain/caller.ts";
import { ByteStream } from "../../shared/node/grpc/byte-stream.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";

/** The task that a stream of a manager asks for. */
export interface ServedTask {
  readonly id: TaskId;
  /** The name has the form SERVICE.SLOT.TASK. */
  readonly name: string;
}

export interface TaskStreamClientOptions {
  readonly identity: TlsIdentity;
  readonly clock: Clock;
  /** Answers HTTP requests on the connection. Without a task, they are about images. */
  readonly serve: (connection: Duplex, task: ServedTask | undefined) => void;
}

/** Managers limit a node's connections, so the streams of one manager share one. */
interface Line {
  readonly channel: GrpcChannel;
  streams: number;
  idle: Timer | undefined;
}

/** A terminal needs several calls in a row. */
const IDLE_MS = 10_000;
const WINDOW_BYTES = 4 << 20;

export class TaskStreamClient {
  readonly #options: TaskStreamClientOptions;
  readonly #lines = new Map<string, Line>();
  readonly #life = new AbortController();

  constructor(options: TaskStreamClientOptions) {
    this.#options = options;
    // Each open stream has one listener, and removes it when it ends.
    setMaxListeners(0, this.#life.signal);
  }

  open({ streamId, taskId, taskName, manager }: skep.v1.TaskStreamRequest.$Properties): void {
    const task = { id: (taskId ?? "") as TaskId, name: taskName ?? "" };
    const connection = this.#connect(manager?.addr ?? "", { streamId: streamId ?? "" });
    this.#options.serve(connection, task.id === "" ? undefined : task);
  }

  /** @returns a connection for HTTP requests to the images that this manager keeps */
  toImages(address: string): Duplex {
    return this.#connect(address, { images: true });
  }

  /** The manager joins this stream with that of the transfer's other node. The signal breaks it. */
  toTransfer(address: string, transferId: string, signal: AbortSignal): Duplex {
    // A volume's data would delay a terminal on the same connection.
    return addAbortSignal(signal, this.#connect(address, { transferId }, `${address} volumes`));
  }

  #connect(address: string, first: skep.v1.TaskStreamChunk.$Properties, key = address): Duplex {
    const line = this.#lineTo(address, key);
    const stream = line.channel.open(taskStreamsService.open, { signal: this.#life.signal });
    const connection = new ByteStream(stream, "client");
    stream.onMessage((chunk) => connection.receive(chunk));
    // The server's errors end the connection; "close" follows.
    connection.on("error", () => {});
    connection.once("close", () => this.#release(key, line));
    stream.send(first);
    return connection;
  }

  #lineTo(address: string, key: string): Line {
    const line = this.#lines.get(key) ?? {
      channel: new GrpcChannel({
        address,
        credentials: this.#options.identity.channelCredentials(),
        serverName: SERVER_NAMES.manager,
        windowBytes: WINDOW_BYTES,
      }),
      streams: 0,
      idle: undefined,
    };
    this.#lines.set(key, line);
    line.idle?.cancel();
    line.streams++;
    return line;
  }

  #release(key: string, line: Line): void {
    line.streams--;
    if (line.streams > 0) return;
    line.idle = this.#options.clock.after(IDLE_MS, () => {
      this.#lines.delete(key);
      line.channel.close();
    });
  }

  /** Breaks all streams off. */
  close(): void {
    // Closed channels still finish their calls.
    this.#life.abort();
    for (const { channel, idle } of this.#lines.values()) {
      idle?.cancel();
      channel.close();
    }
    this.#lines.clear();
  }
}
