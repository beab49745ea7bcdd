/** One call on the server (gRPC's PROTOCOL-HTTP2.md). */
import { constants, type ServerHttp2Stream } from "node:http2";
import { asClusterError, ClusterError } from "../../util/errors.ts";
import { EncodedMessage } from "./encoded-message.ts";
import type { MessageReader } from "./message-reader.ts";
import type { SendWindow } from "./send-window.ts";
import { toTrailers } from "./status.ts";
import { type MessageStream, StreamLife } from "./stream.ts";

const HEADERS = { ":status": 200, "content-type": "application/grpc+proto" };
/** Time for a client to read a refusal while it sends. */
const FAREWELL_MS = 1_000;
const FIRST_MESSAGE_MS = 10_000;
const HEAD_BYTES = 5;

export interface ServerCallOptions<In, Out> {
  readonly peer: string;
  readonly reader: MessageReader;
  readonly sendWindow: SendWindow;
  readonly decode: (bytes: Buffer) => In;
  readonly encode: (message: Out) => Buffer;
  readonly onBadRequest: (why: ClusterError) => void;
}

export function refuseCall(http: ServerHttp2Stream, error: ClusterError): void {
  if (http.destroyed || http.headersSent) return;
  http.on("error", () => {}); // "close" follows
  http.respond({ ...HEADERS, ...toTrailers(error) }, { endStream: true });
  closeSoon(http);
}

function closeSoon(http: ServerHttp2Stream): void {
  const timer = setTimeout(() => http.close(constants.NGHTTP2_NO_ERROR), FAREWELL_MS);
  http.once("close", () => clearTimeout(timer));
}

/** Returns `bytes` bytes that begin with the head of a message of that length. */
function frameFor(length: number, bytes: number): Buffer {
  const frame = Buffer.allocUnsafe(bytes);
  frame.writeUInt8(0, 0);
  frame.writeUInt32BE(length, 1);
  return frame;
}

export class ServerCall<In, Out> extends StreamLife implements MessageStream<In, Out> {
  readonly #http: ServerHttp2Stream;
  readonly #options: ServerCallOptions<In, Out>;
  readonly #timer: NodeJS.Timeout;
  #outcome: ClusterError | undefined;
  #isBulk = false;

  constructor(http: ServerHttp2Stream, options: ServerCallOptions<In, Out>) {
    super();
    this.#http = http;
    this.#options = options;
    this.#timer = setTimeout(() => {
      this.#refuse(new ClusterError("DEADLINE_EXCEEDED", "no whole request within 10 s"));
    }, FIRST_MESSAGE_MS);
    // Node keeps a stream with unread data, and what its listeners hold, until the connection ends.
    this.onClose(() => http.resume());
    http.on("drain", () => this.wake());
    http.on("error", () => {}); // "close" follows
    http.on("wantTrailers", () => {
      http.sendTrailers(toTrailers(this.#outcome));
      this.close(this.#outcome);
      closeSoon(http);
    });
    http.on("close", () => {
      clearTimeout(this.#timer);
      options.reader.close();
      this.close(new ClusterError("CANCELLED", "the peer ended the call"));
    });
  }

  /** Tells a caller who only listens that it was admitted. */
  accept(): void {
    if (!this.#http.headersSent && !this.#http.destroyed) {
      this.#http.respond(HEADERS, { waitForTrailers: true });
    }
  }

  get peer(): string {
    return this.#options.peer;
  }

  onMessage(listener: (message: In) => void): void {
    this.#http.on("data", (piece: Buffer) => {
      if (this.closed) return;
      try {
        this.#options.reader.push(piece, (bytes) => this.#deliver(bytes, listener));
      } catch (error) {
        this.#refuse(asClusterError(error));
      }
    });
  }

  #deliver(bytes: Buffer, listener: (message: In) => void): void {
    if (this.closed) return;
    clearTimeout(this.#timer);
    const message = this.#decode(bytes);
    try {
      listener(message);
    } catch (error) {
      this.fail(asClusterError(error));
    }
  }

  #decode(bytes: Buffer): In {
    try {
      return this.#options.decode(bytes);
    } catch (cause) {
      throw new ClusterError("INVALID_ARGUMENT", "the request cannot be decoded", { cause });
    }
  }

  onEnd(listener: () => void): void {
    this.#http.once("end", () => {
      if (this.closed) return;
      if (this.#options.reader.unfinished) {
        this.#refuse(new ClusterError("INVALID_ARGUMENT", "the request ends within a message"));
        return;
      }
      try {
        listener();
      } catch (error) {
        this.fail(asClusterError(error));
      }
    });
  }

  #refuse(why: ClusterError): void {
    if (this.closed) return;
    this.#options.onBadRequest(why);
    this.fail(why);
  }

  send(message: Out | EncodedMessage): boolean {
    if (this.closed || this.#http.writableEnded || this.#http.destroyed) return false;
    this.accept();
    if (message instanceof EncodedMessage) return this.#sendParts(message);
    const bytes = this.#options.encode(message);
    const frame = frameFor(bytes.length, HEAD_BYTES + bytes.length);
    frame.set(bytes, HEAD_BYTES);
    return this.#http.write(frame);
  }

  #sendParts({ parts, length }: EncodedMessage): boolean {
    const http = this.#http;
    const { sendWindow } = this.#options;
    const all = [frameFor(length, HEAD_BYTES), ...parts];
    // No "drain" would tell the sender when it may change the parts of so small a message.
    const writes = length < http.writableHighWaterMark ? [Buffer.concat(all)] : all;
    const last = writes.pop();
    this.#isBulk = true;
    http.cork();
    for (const part of writes) http.write(part);
    http.write(last, () => sendWindow.count(length));
    http.uncork();
    return !http.writableNeedDrain && !sendWindow.isFull;
  }

  async drained(): Promise<void> {
    if (!this.closed && this.#http.writableNeedDrain) await this.sleep();
    const { sendWindow } = this.#options;
    if (this.closed || !this.#isBulk || !sendWindow.isFull) return;
    sendWindow.onRoom(() => this.wake());
    await this.sleep();
  }

  end(): void {
    if (this.closed || this.#http.writableEnded || this.#http.destroyed) return;
    this.accept();
    this.#http.end();
  }

  fail(error: ClusterError): void {
    if (this.closed) return;
    if (!this.#http.headersSent) refuseCall(this.#http, error);
    else if (!this.#http.writableEnded) {
      this.#outcome = error;
      this.#http.end();
    }
    this.close(error);
  }

  pause(): void {
    if (!this.closed) this.#http.pause();
  }

  resume(): void {
    this.#http.resume();
  }
}
