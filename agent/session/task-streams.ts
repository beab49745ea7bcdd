/**
 * Opens streams to managers: those on which they reach this node's tasks and images, those on
 * which this node reads the images that they keep, and those that carry a volume to another node.
 */
import { setMaxListeners } from "node:events";
import type { Duplex } from "node:stream";
import { taskStreamsService } from "../../proto/gen/services.ts";
import type { skep } from "../../proto/messages.ts";
import type { Method } from "../../proto/method.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { connectDirectly } from "../../shared/node/direct-streams/connect.ts";
import { ByteStream, type ChunkStream } from "../../shared/node/grpc/byte-stream.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { asClusterError, type ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { Logger } from "../../shared/util/logger.ts";

/** The task that a stream of a manager asks for. */
export interface ServedTask {
  readonly id: TaskId;
  /** The name has the form SERVICE.SLOT.TASK. */
  readonly name: string;
}

export interface TaskStreamClientOptions {
  readonly identity: TlsIdentity;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Answers HTTP requests on the connection. Without a task, they are about images. */
  readonly serve: (connection: Duplex, task: ServedTask | undefined) => void;
}

/** Managers limit a node's connections, so the calls to one manager share one. */
interface Line {
  readonly channel: GrpcChannel;
  calls: number;
  /** `reaches` has waited in vain. The channel goes on trying, so only a new line waits again. */
  isSilent: boolean;
  idle: Timer | undefined;
}

/** Streams go to this manager in gRPC's messages, because a stream's own connection has failed. */
interface Detour {
  isProbing: boolean;
  /** A probe has failed too. One failure may have other causes, such as a client that has left. */
  isConfirmed: boolean;
}

type Purpose = skep.v1.ConnectRequest.$Properties;

/** A terminal needs several calls in a row. */
const IDLE_MS = 10_000;
const REACH_TIMEOUT_MS = 1_000;
const WINDOW_BYTES = 4 << 20;

const BLOCKED =
  "streams of exec, cp, images and volumes take the slower path over gRPC, because their own " +
  "connections do not reach the manager. Let the proxy or firewall in front of it pass plain TCP";

/** In gRPC's messages, a volume's data would delay a terminal on the same connection. */
const volumesKey = (address: string): string => `${address} volumes`;

export class TaskStreamClient {
  readonly #options: TaskStreamClientOptions;
  readonly #lines = new Map<string, Line>();
  /** By the manager's address. A detour outlasts its line, so that only one stream waits in vain. */
  readonly #detours = new Map<string, Detour>();
  readonly #life = new AbortController();

  constructor(options: TaskStreamClientOptions) {
    this.#options = options;
    // Each open stream has one listener, and removes it when it ends.
    setMaxListeners(0, this.#life.signal);
  }

  open({ streamId, taskId, taskName, manager }: skep.v1.TaskStreamRequest.$Properties): void {
    const task = { id: (taskId ?? "") as TaskId, name: taskName ?? "" };
    const { serve, logger } = this.#options;
    this.#connect(manager?.addr ?? "", { streamId: streamId ?? "" }).then(
      (connection) => serve(connection, task.id === "" ? undefined : task),
      // The manager tells its client.
      (error: unknown) => logger.debug({ err: messageOf(error) }, "cannot open a stream"),
    );
  }

  /** Opens a connection for HTTP requests to the images that this manager keeps. */
  toImages(address: string, signal: AbortSignal): Promise<Duplex> {
    return this.#connect(address, { images: true }, signal);
  }

  /** The manager joins this stream with that of the transfer's other node, and may wait for it. */
  toTransfer(address: string, transferId: string, signal: AbortSignal): Promise<Duplex> {
    return this.#connect(address, { transferId }, signal);
  }

  /** True if a manager answers at the address soon. `toTransfer` would wait minutes for a silent one. */
  async reaches(address: string): Promise<boolean> {
    this.#life.signal.throwIfAborted();
    const key = volumesKey(address);
    const line = this.#lineTo(address, key);
    try {
      line.isSilent = !(await line.channel.connect(line.isSilent ? 0 : REACH_TIMEOUT_MS));
      return !line.isSilent;
    } finally {
      this.#release(key, line);
    }
  }

  /** @param signal breaks the stream, also when it is open */
  async #connect(address: string, purpose: Purpose, signal?: AbortSignal): Promise<Duplex> {
    signal?.throwIfAborted();
    this.#life.signal.throwIfAborted();
    let breakOff = (_why: ClusterError): void => {};
    const onAbort = (): void => breakOff(asClusterError(signal?.reason));
    const forget = (): void => signal?.removeEventListener("abort", onAbort);
    signal?.addEventListener("abort", onAbort);
    const key = purpose.transferId ? volumesKey(address) : address;
    const line = this.#lineTo(address, key);
    try {
      let stream: Duplex | undefined;
      let isBlocked = this.#detours.has(address);
      if (!isBlocked) {
        const call = this.#call(address, key, taskStreamsService.connect);
        breakOff = (why) => call.fail(why);
        const attempt = await connectDirectly(call, address, purpose);
        if (attempt.kind === "open") stream = attempt.stream;
        else if (signal?.aborted) throw asClusterError(signal.reason);
        isBlocked = attempt.kind === "blocked";
      }
      if (isBlocked) void this.#probe(address);
      const open = stream ?? inMessages(this.#call(address, key, taskStreamsService.open), purpose);
      breakOff = (why) => open.destroy(why);
      if (signal?.aborted) onAbort();
      return open.once("close", forget);
    } catch (error) {
      forget();
      throw error;
    } finally {
      this.#release(key, line);
    }
  }

  /** Begins a detour, and ends it if a connection to the manager's images opens. No user waits for that. */
  async #probe(address: string): Promise<void> {
    const { logger } = this.#options;
    const detour = this.#detours.get(address) ?? { isProbing: false, isConfirmed: false };
    if (detour.isProbing) return;
    this.#detours.set(address, detour);
    detour.isProbing = true;
    try {
      const call = this.#call(address, address, taskStreamsService.connect);
      const attempt = await connectDirectly(call, address, { images: true });
      if (attempt.kind === "blocked") {
        if (!detour.isConfirmed) logger.warn({ manager: address, err: attempt.why }, BLOCKED);
        detour.isConfirmed = true;
        return;
      }
      this.#detours.delete(address);
      attempt.stream.destroy();
      if (detour.isConfirmed) logger.info({ manager: address }, "streams connect directly again");
    } catch (error) {
      logger.debug({ manager: address, err: messageOf(error) }, "cannot probe the path of streams");
      if (!detour.isConfirmed) this.#detours.delete(address);
    } finally {
      detour.isProbing = false;
    }
  }

  #call<Request extends object, Response extends object>(
    address: string,
    key: string,
    method: Method<Request, Response>,
  ): MessageStream<Response, Request> {
    this.#life.signal.throwIfAborted();
    const line = this.#lineTo(address, key);
    const call = line.channel.open(method, { signal: this.#life.signal });
    call.onClose(() => this.#release(key, line));
    return call;
  }

  #lineTo(address: string, key: string): Line {
    const line = this.#lines.getOrInsertComputed(key, () => ({
      channel: new GrpcChannel({
        address,
        credentials: this.#options.identity.channelCredentials(),
        serverName: SERVER_NAMES.manager,
        windowBytes: WINDOW_BYTES,
      }),
      calls: 0,
      isSilent: false,
      idle: undefined,
    }));
    line.idle?.cancel();
    line.calls++;
    return line;
  }

  #release(key: string, line: Line): void {
    line.calls--;
    if (line.calls > 0 || this.#life.signal.aborted) return;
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

function inMessages(call: ChunkStream, purpose: Purpose): Duplex {
  const stream = new ByteStream(call, "client");
  call.onMessage((chunk) => stream.receive(chunk));
  call.send(purpose);
  return stream;
}
