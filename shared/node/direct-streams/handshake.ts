/**
 * Starts TLS 1.3 on a stream's connection. Both ends have a key for this connection alone from the
 * manager, which has checked their certificates. The key takes the place of those (RFC 8446 §2.2).
 */
import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { asClusterError, ClusterError } from "../../util/errors.ts";
import { connect, createServer } from "../owned/tls.ts";
import { DirectStream, otherEndClosed } from "./direct-stream.ts";

export interface StreamKey {
  /** In hex. */
  readonly key: string;
  /** This end speaks first. */
  readonly isClient: boolean;
}

const KEY_BYTES = 32;
const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Keeps a silent stream in the tables of firewalls. */
const KEEPALIVE_MS = 10_000;
/** Without roots, no certificate can stand in for the key. */
const TLS = { minVersion: "TLSv1.3" as const, ciphers: "TLS_AES_128_GCM_SHA256", ca: [] };

export function newStreamKey(): string {
  return randomBytes(KEY_BYTES).toString("hex");
}

export function tuneSocket(socket: Socket): Socket {
  return socket.setNoDelay().setKeepAlive(true, KEEPALIVE_MS);
}

/**
 * `socket` closes when the handshake fails, and when the stream no longer needs it.
 *
 * @param signal cuts the stream, also after the handshake
 */
export function shakeHands(
  socket: Socket,
  { key, isClient }: StreamKey,
  signal: AbortSignal,
): Promise<DirectStream> {
  return new Promise((resolve, reject) => {
    let stream: DirectStream | undefined;
    const fail = (why: Error): void => {
      clearTimeout(timer);
      if (stream === undefined) socket.destroy();
      else stream.cut(why);
      reject(why);
    };
    const onError = (cause: Error): void =>
      fail(new ClusterError("UNAVAILABLE", `a stream's TLS failed: ${cause.message}`, { cause }));
    const timer = setTimeout(() => onError(new Error("no answer")), HANDSHAKE_TIMEOUT_MS);
    const onAbort = (): void => fail(asClusterError(signal.reason));
    if (signal.aborted) return onAbort();
    if (socket.destroyed) return fail(otherEndClosed());
    signal.addEventListener("abort", onAbort, { once: true });
    socket.once("close", () => {
      signal.removeEventListener("abort", onAbort);
      fail(otherEndClosed());
    });
    const onSecure = (secure: TLSSocket): void => {
      clearTimeout(timer);
      secure.off("error", onError);
      stream = new DirectStream(secure);
      resolve(stream);
    };
    const psk = Buffer.from(key, "hex");
    if (isClient) {
      const pskCallback = () => ({ psk, identity: "skep" });
      const secure = connect({ ...TLS, socket, pskCallback, rejectUnauthorized: true });
      secure.on("error", onError).once("secureConnect", () => onSecure(secure));
    } else {
      // A server of its own, so that no other stream's session can be resumed here.
      const server = createServer({ ...TLS, pskCallback: () => psk }, onSecure);
      server.on("tlsClientError", onError).emit("connection", socket);
    }
  });
}
