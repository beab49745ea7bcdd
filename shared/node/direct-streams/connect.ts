/** A node's side of `TaskStreams.Connect`: it gets a ticket, connects, and gets the key. */
import { connect, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { skep } from "../../../proto/messages.ts";
import { ClusterError } from "../../util/errors.ts";
import { bareHost, portOf } from "../../util/host-port.ts";
import type { MessageStream } from "../grpc/stream.ts";
import { otherEndClosed } from "./direct-stream.ts";
import { shakeHands, tuneSocket } from "./handshake.ts";

type Request = skep.v1.ConnectRequest.$Properties;

/**
 * The call and the stream's connection end together.
 *
 * @param address host:port of the manager that has the call
 * @returns undefined if that manager runs 0.3.0, and does not know the call
 */
export function connectDirectly(
  call: MessageStream<skep.v1.ConnectStep.$Properties, Request>,
  address: string,
  request: Request,
): Promise<Duplex | undefined> {
  return new Promise((resolve, reject) => {
    let socket: Socket | undefined;
    let hasKey = false;
    call.onClose((error) => {
      if (hasKey) return;
      socket?.destroy();
      if (error?.code === "UNIMPLEMENTED") resolve(undefined);
      else reject(error ?? otherEndClosed());
    });
    call.onMessage(({ ticket, key, isClient }) => {
      if (socket === undefined && ticket?.length) {
        socket = tuneSocket(connect({ host: bareHost(address), port: portOf(address) }));
        socket.on("error", (cause) => {
          call.fail(
            new ClusterError("UNAVAILABLE", `connection error: ${cause.message}`, { cause }),
          );
        });
        socket.once("close", () => call.fail(otherEndClosed())).write(ticket);
      } else if (socket !== undefined && key && !hasKey) {
        hasKey = true;
        shakeHands(socket, { key, isClient: isClient === true }, call.signal).then(resolve, reject);
      }
    });
    call.send(request);
    call.end();
  });
}
