/** Hands nodes' connections to skepd, so that their bytes never pass this process. */
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import type { HandedStream, StreamClosed } from "../../shared/domain/nodes/manager-ipc.ts";
import { otherEndClosed } from "../../shared/node/direct-streams/direct-stream.ts";
import type { MessageStream } from "../../shared/node/grpc/stream.ts";

/** Sends a message to skepd. Resolves when this process has closed its copy of the socket. */
export type TellSkepd = (message: HandedStream | StreamClosed, socket?: Socket) => Promise<void>;

type Call = Pick<MessageStream<never, never>, "fail" | "onClose">;

export class HandOver {
  readonly #tell: TellSkepd;
  readonly #calls = new Map<string, Call>();

  constructor(tell: TellSkepd) {
    this.#tell = tell;
  }

  newId(): string {
    return randomUUID();
  }

  /** From now on the end of the call closes the socket in skepd, and the other way round. */
  give(message: HandedStream, socket: Socket, call: Call): Promise<void> {
    const { id } = message;
    this.#calls.set(id, call);
    const sent = this.#tell(message, socket);
    call.onClose(() => {
      if (this.#calls.delete(id)) void this.#tell({ kind: "stream-closed", id });
    });
    return sent;
  }

  hear({ id }: StreamClosed): void {
    const call = this.#calls.get(id);
    this.#calls.delete(id);
    call?.fail(otherEndClosed());
  }
}

/** A `TellSkepd` over the IPC channel. If that fails, skepd is gone and this process ends too. */
export const tellParent: TellSkepd = (message, socket) =>
  new Promise((resolve) => {
    const sent = (): void => {
      socket?.destroy();
      resolve();
    };
    if (!process.connected) return sent();
    // Otherwise the listener could not close before skepd has answered for its sockets.
    if (socket !== undefined) Reflect.set(socket, "server", undefined);
    // Without `keepOpen`, Node would go on reading the socket for a while, and drop what it reads.
    process.send?.(message, socket, { keepOpen: true }, sent);
  });
