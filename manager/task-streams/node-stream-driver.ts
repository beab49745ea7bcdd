/** A node's stream that has reached this manager, before it is put to use. */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { skep } from "../../proto/messages.ts";
import type { StreamUse } from "../../shared/domain/nodes/manager-ipc.ts";
import { otherEndClosed } from "../../shared/node/direct-streams/direct-stream.ts";
import { newStreamKey, shakeHands } from "../../shared/node/direct-streams/handshake.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";
import type { HandOver } from "./hand-over-driver.ts";

export type ConnectCall = MessageStream<never, skep.v1.ConnectStep.$Properties>;

export interface NodeStream {
  /** Lets this process read and write the stream. */
  open(): Promise<Duplex>;
  close(): void;
  onClose(listener: () => void): void;
}

/** For a node whose bytes come in the messages of its call. */
export function inMessages(stream: Duplex): NodeStream {
  return {
    open: async () => stream,
    close: () => stream.destroy(),
    onClose: (listener) => stream.once("close", listener),
  };
}

/**
 * INVARIANT: the connection and the node's call end together, wherever the socket has gone. So all
 * that ends a call ends its stream: the node's removal, its silence, the end of its certificate.
 *
 * The node says nothing until it has the key, so no byte is lost while the socket changes hands.
 */
export class NodeConnection implements NodeStream {
  readonly #call: ConnectCall;
  readonly #socket: Socket;
  readonly #handOver: HandOver;
  readonly #dropSocket = (): void => void this.#socket.destroy();

  constructor(call: ConnectCall, socket: Socket, handOver: HandOver) {
    this.#call = call;
    this.#socket = socket;
    this.#handOver = handOver;
    socket.once("close", this.close);
    call.signal.addEventListener("abort", this.#dropSocket);
  }

  readonly close = (): void => this.#call.fail(otherEndClosed());

  onClose(listener: () => void): void {
    this.#call.onClose(listener);
  }

  open(): Promise<Duplex> {
    const key = newStreamKey();
    const { signal } = this.#call;
    signal.removeEventListener("abort", this.#dropSocket);
    this.#call.send({ key });
    return shakeHands(this.#socket, { key, isClient: true }, signal);
  }

  /** @param id under which skepd expects the stream */
  toClient(id: string): Promise<void> {
    return this.#endAtSkepd(id, (key) => ({ kind: "client", key }));
  }

  toImages(nodeId: string): Promise<void> {
    return this.#endAtSkepd(this.#handOver.newId(), (key) => ({ kind: "images", key, nodeId }));
  }

  /** The two nodes share a key, and skepd relays their bytes without decrypting them. */
  async toNode(other: NodeConnection): Promise<void> {
    const partnerId = this.#handOver.newId();
    await Promise.all([
      this.#give(partnerId, { kind: "relay" }),
      other.#give(this.#handOver.newId(), { kind: "relay", partnerId }),
    ]);
    const key = newStreamKey();
    this.#call.send({ key });
    other.#call.send({ key, isClient: true });
  }

  async #endAtSkepd(id: string, useOf: (key: string) => StreamUse): Promise<void> {
    const key = newStreamKey();
    await this.#give(id, useOf(key));
    this.#call.send({ key });
  }

  #give(id: string, use: StreamUse): Promise<void> {
    this.#socket.off("close", this.close);
    return this.#handOver.give({ kind: "stream", id, use }, this.#socket, this.#call);
  }
}
