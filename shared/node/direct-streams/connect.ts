/** A node's side of `TaskStreams.Connect`: it gets a ticket, connects, and gets the key. */
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { skep } from "../../../proto/messages.ts";
import { ClusterError, messageOf } from "../../util/errors.ts";
import { bareHost, portOf } from "../../util/host-port.ts";
import type { MessageStream } from "../grpc/stream.ts";
import { connect } from "../owned/net.ts";
import { otherEndClosed } from "./direct-stream.ts";
import { shakeHands, tuneSocket } from "./handshake.ts";

type Request = skep.v1.ConnectRequest.$Properties;

export type DirectAttempt =
  | { readonly kind: "open"; readonly stream: Duplex }
  /** The manager has accepted the call, but the stream's connection has failed. */
  | { readonly kind: "blocked"; readonly why: string };

/**
 * The call and the stream's connection end together.
 *
 * @param address host:port of the manager that has the call
 * @throws if the call fails
 */
export function connectDirectly(
  call: MessageStream<skep.v1.ConnectStep.$Properties, Request>,
  address: string,
  request: Request,
): Promise<DirectAttempt> {
  return new Promise((resolve, reject) => {
    let socket: Socket | undefined;
    let hasKey = false;
    const onBlocked = (why: unknown): void => resolve({ kind: "blocked", why: messageOf(why) });
    const onBreak = (why: ClusterError): void => {
      onBlocked(why);
      call.fail(why);
    };
    call.onClose((error) => {
      if (hasKey) return;
      socket?.destroy();
      // Only the manager gives up on a silent connection, because it knows that the ticket is unused.
      if (error?.code === "DEADLINE_EXCEEDED") onBlocked(error);
      else reject(error ?? otherEndClosed());
    });
    call.onMessage(({ ticket, key, isClient }) => {
      if (socket === undefined && ticket?.length) {
        socket = tuneSocket(connect({ host: bareHost(address), port: portOf(address) }));
        socket.on("error", (cause) => {
          onBreak(new ClusterError("UNAVAILABLE", `connection error: ${cause.message}`, { cause }));
        });
        socket.once("close", () => onBreak(otherEndClosed())).write(ticket);
      } else if (socket !== undefined && key && !hasKey) {
        hasKey = true;
        shakeHands(socket, { key, isClient: isClient === true }, call.signal).then(
          (stream) => resolve({ kind: "open", stream }),
          onBlocked,
        );
      }
    });
    call.send(request);
    call.end();
  });
}
