/** skepd's side of the connections that its manager hands over, so that their bytes bypass it. */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { HandedStream, StreamClosed } from "../../domain/nodes/manager-ipc.ts";
import { joinStreams } from "../join-streams.ts";
import { otherEndClosed } from "./direct-stream.ts";
import { shakeHands } from "./handshake.ts";

export interface ExpectedStream {
  /** The manager must hand the stream over under this id. */
  readonly id: string;
  readonly stream: Promise<Duplex>;
  /** Closes the stream, now or when it comes. */
  cancel(): void;
}

interface Client {
  readonly resolve: (stream: Duplex) => void;
  readonly reject: (why: unknown) => void;
}

export class HandedStreams {
  /** Answers a node's requests for the images that this manager keeps. */
  serveImages: (stream: Duplex, nodeId: string) => void = (stream) => stream.destroy();
  readonly #tell: (message: StreamClosed) => void;
  readonly #expected = new Map<string, Client>();
  readonly #open = new Map<string, { readonly socket: Socket; readonly cut: () => void }>();

  /** @param tell sends a message to the manager */
  constructor(tell: (message: StreamClosed) => void) {
    this.#tell = tell;
  }

  expect(): ExpectedStream {
    const id = randomUUID();
    const stream = new Promise<Duplex>((resolve, reject) => {
      this.#expected.set(id, { resolve, reject });
    });
    // A caller who cancels does not wait for the stream.
    stream.catch(() => {});
    return { id, stream, cancel: () => this.#close(id) };
  }

  /** @param socket comes with a `HandedStream`, unless it has closed on its way */
  hear(message: HandedStream | StreamClosed, socket?: Socket): void {
    if (message.kind === "stream" && socket !== undefined) this.#take(message, socket);
    else this.#close(message.id);
  }

  /** The manager has ended, and nobody would cut the streams of a node that is removed. */
  closeAll(): void {
    for (const id of [...this.#expected.keys(), ...this.#open.keys()]) this.#close(id);
  }

  #take({ id, use }: HandedStream, socket: Socket): void {
    socket.on("error", () => socket.destroy());
    socket.once("close", () => {
      this.#open.delete(id);
      this.#tell({ kind: "stream-closed", id });
    });
    if (use.kind === "relay") {
      this.#open.set(id, { socket, cut: () => socket.destroy() });
      socket.allowHalfOpen = true;
      if (use.partnerId === undefined) return;
      const partner = this.#open.get(use.partnerId);
      if (partner === undefined) socket.destroy();
      else joinStreams(partner.socket, socket);
      return;
    }
    const life = new AbortController();
    this.#open.set(id, { socket, cut: () => life.abort(otherEndClosed()) });
    const client = this.#expected.get(id);
    this.#expected.delete(id);
    if (use.kind === "client" && client === undefined) return void socket.destroy();
    shakeHands(socket, { key: use.key, isClient: true }, life.signal).then(
      (stream) =>
        use.kind === "images" ? this.serveImages(stream, use.nodeId) : client?.resolve(stream),
      // A node that has asked for images sees the failure at its own end.
      (error: unknown) => client?.reject(error),
    );
  }

  #close(id: string): void {
    this.#expected.get(id)?.reject(otherEndClosed());
    this.#expected.delete(id);
    this.#open.get(id)?.cut();
  }
}
