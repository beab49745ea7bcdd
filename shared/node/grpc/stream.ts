/** A message stream, the same on both sides of a call. Messages wait until `onMessage` is set. */
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { asClusterError, type ClusterError } from "../../util/errors.ts";
import { EncodedMessage } from "./encoded-message.ts";

/** grpc-js would queue 16 messages of any size. */
const MAX_QUEUED_BYTES = 64 << 10;

export interface MessageStream<In, Out> {
  /** host:port, or "unknown". */
  readonly peer: string;
  /** Aborts when the stream is over. */
  readonly signal: AbortSignal;
  /** Takes one listener, whose exceptions fail the stream. */
  onMessage(listener: (message: In) => void): void;
  /** The peer has finished sending, but may still read. */
  onEnd(listener: () => void): void;
  /** Called exactly once; undefined for an orderly end. */
  onClose(listener: (error: ClusterError | undefined) => void): void;
  /**
   * Queues a message. False means that the buffer is full: wait for `drained()` before sending
   * more. After the end, messages are dropped.
   */
  send(message: Out | EncodedMessage): boolean;
  /** Also resolves when the stream is over. */
  drained(): Promise<void>;
  /** On a server, the call ends with OK. */
  end(): void;
  /** On a client, this cancels the call. */
  fail(error: ClusterError): void;
  /** Slows the sender. */
  pause(): void;
  resume(): void;
}

export abstract class StreamLife {
  readonly #over = new AbortController();
  readonly #closeListeners: ((error: ClusterError | undefined) => void)[] = [];
  #closed = false;
  #error: ClusterError | undefined;
  #wakers: (() => void)[] = [];

  get signal(): AbortSignal {
    return this.#over.signal;
  }

  get closed(): boolean {
    return this.#closed;
  }

  onClose(listener: (error: ClusterError | undefined) => void): void {
    if (this.#closed) listener(this.#error);
    else this.#closeListeners.push(listener);
  }

  close(error: ClusterError | undefined): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#error = error;
    this.wake();
    this.#over.abort(error);
    for (const listener of this.#closeListeners) listener(error);
  }

  protected sleep(): Promise<void> {
    return new Promise((resolve) => this.#wakers.push(resolve));
  }

  protected wake(): void {
    const wakers = this.#wakers;
    this.#wakers = [];
    for (const wake of wakers) wake();
  }
}

export class ClientStream<In, Out> extends StreamLife implements MessageStream<In, Out> {
  readonly peer: string;
  readonly #call: ClientDuplexStream<Out | Buffer, In>;
  /** Counts only messages that came encoded. */
  #queuedBytes = 0;

  /** The call must take a Buffer as an encoded message. */
  constructor(call: ClientDuplexStream<Out | Buffer, In>, peer: string) {
    super();
    this.#call = call;
    this.peer = peer;
    call.on("drain", () => this.wake());
  }

  onMessage(listener: (message: In) => void): void {
    this.#call.on("data", (message: In) => {
      if (this.closed) return;
      try {
        listener(message);
      } catch (error) {
        this.fail(asClusterError(error));
      }
    });
  }

  onEnd(listener: () => void): void {
    this.#call.once("end", listener);
  }

  send(message: Out | EncodedMessage): boolean {
    if (this.closed || this.#call.writableEnded) return false;
    if (!(message instanceof EncodedMessage)) return this.#call.write(message);
    const { parts, length } = message;
    this.#queuedBytes += length;
    this.#call.write(Buffer.concat(parts, length), () => {
      this.#queuedBytes -= length;
      if (!this.#isFull) this.wake();
    });
    return !this.#isFull;
  }

  get #isFull(): boolean {
    return this.#call.writableNeedDrain || this.#queuedBytes >= MAX_QUEUED_BYTES;
  }

  drained(): Promise<void> {
    return this.closed || !this.#isFull ? Promise.resolve() : this.sleep();
  }

  end(): void {
    if (!this.closed && !this.#call.writableEnded) this.#call.end();
  }

  fail(error: ClusterError): void {
    if (this.closed) return;
    this.#call.cancel();
    this.close(error);
  }

  pause(): void {
    this.#call.pause();
  }

  resume(): void {
    this.#call.resume();
  }
}
