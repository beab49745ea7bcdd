/** Opens connections to the Raft ports of other managers. */
import type { TLSSocket } from "node:tls";
import { SERVER_NAMES } from "../../../../shared/domain/api/caller.ts";
import { limitConnect } from "../../../../shared/node/limit-connect.ts";
import { connect } from "../../../../shared/node/owned/tls.ts";
import { callerOfPeer, type TlsKeys } from "../../../../shared/node/tls-keys.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { type Frame, PeerStream } from "./peer-stream.ts";

/** The Raft port's ALPN protocol (RFC 7301). */
export const RAFT_ALPN = "skep-raft/2";
const CONNECT_MS = 2_000;
const HANDSHAKE_MS = 5_000;
const MAX_ANSWER_BYTES = 4 << 10;

export interface Target {
  readonly address: string;
  /** The peer must show this node's certificate. */
  readonly nodeId: string;
  readonly identity: TlsKeys;
}

export interface DialOptions extends Target {
  readonly hello: readonly Frame[];
  readonly keepaliveMs: number;
  readonly onConnected?: () => void;
}

export function dialPeer(options: DialOptions): PeerStream {
  const { address, hello, keepaliveMs, onConnected } = options;
  const socket = connectTo(options);
  const stream = new PeerStream(socket, address, MAX_ANSWER_BYTES);
  const late = (what: string): void =>
    stream.destroy(new ClusterError("UNAVAILABLE", `${what} in time`));
  limitConnect(socket, CONNECT_MS, () => late("no connection"));
  let timer: NodeJS.Timeout | undefined;
  socket.once("connect", () => {
    timer = setTimeout(() => late("no answer"), HANDSHAKE_MS);
  });
  for (const frame of hello) stream.send(frame);
  // A TLS 1.3 client finishes its handshake before the server has checked its certificate.
  stream.connect(() => {
    clearTimeout(timer);
    stream.keepAlive(keepaliveMs);
    onConnected?.();
  });
  socket.once("close", () => clearTimeout(timer));
  return stream;
}

export async function provePeer(target: Target): Promise<void> {
  const socket = connectTo(target);
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once("secureConnect", resolve);
      socket.once("error", reject);
      socket.setTimeout(HANDSHAKE_MS, () => reject(new Error("no answer in time")));
    });
  } finally {
    socket.destroy();
  }
}

function connectTo({ address, nodeId, identity }: Target): TLSSocket {
  const { rootPem, pair } = identity;
  if (rootPem === undefined || pair === undefined) {
    throw new ClusterError("FAILED_PRECONDITION", "a manager without a certificate has no peers");
  }
  const colon = address.lastIndexOf(":");
  return connect({
    host: address.slice(0, colon).replace(/^\[|\]$/g, ""),
    port: Number(address.slice(colon + 1)),
    servername: SERVER_NAMES.raft,
    ALPNProtocols: [RAFT_ALPN],
    minVersion: "TLSv1.3",
    ca: rootPem,
    cert: pair.certPem,
    key: pair.keyPem,
    checkServerIdentity: (_, certificate) => {
      const peer = callerOfPeer(certificate);
      if (peer.kind === "node" && peer.role === "manager" && peer.nodeId === nodeId)
        return undefined;
      const who = peer.kind === "node" ? `${peer.role} ${peer.nodeId}` : "no node";
      return new Error(`the certificate belongs to ${who}, expected manager ${nodeId}`);
    },
  });
}
