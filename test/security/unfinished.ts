/** Sends large requests that never end. */
import { type ClientHttp2Session, connect as connectHttp2 } from "node:http2";
import { connect } from "node:tls";
import { dispatcherService, nodeCaService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import type { TlsIdentity } from "../../shared/node/tls.ts";
import type { TestNode } from "../lib/cluster.ts";

const ANNOUNCED_BYTES = 16 * 1024 * 1024;
const SENT_BYTES = ANNOUNCED_BYTES - 1;
const STALLED_MS = 2_000;

export interface UnfinishedOptions {
  readonly target: TestNode;
  readonly identity: TlsIdentity | undefined;
  readonly connections: number;
  readonly streams: number;
}

/** Resolves when the manager accepts no more data. */
export async function sendUnfinished(options: UnfinishedOptions): Promise<{ end(): void }> {
  const sessions = Array.from({ length: options.connections }, () => dial(options));
  const { path } = options.identity
    ? dispatcherService.session
    : nodeCaService.issueNodeCertificate;
  let movedAt = performance.now();
  let open = options.connections * options.streams;
  for (const session of sessions) {
    for (let i = 0; i < options.streams; i++) {
      const moved = (): void => {
        movedAt = performance.now();
      };
      sendMost(session, path, moved, () => open--);
    }
  }
  // Streams share a window, so one may wait for others.
  while (open > 0 && performance.now() - movedAt < STALLED_MS) {
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  return {
    end: () => {
      for (const session of sessions) session.destroy();
    },
  };
}

function dial({ target, identity }: UnfinishedOptions): ClientHttp2Session {
  const [host = "", port] = target.controlAddr.split(":");
  const socket = connect({
    host,
    port: Number(port),
    servername: SERVER_NAMES.manager,
    rejectUnauthorized: false,
    ALPNProtocols: ["h2"],
    ...(identity?.pair && { cert: identity.pair.certPem, key: identity.pair.keyPem }),
  });
  socket.on("error", () => {});
  const session = connectHttp2("https://manager.skep", { createConnection: () => socket });
  session.on("error", () => {});
  return session;
}

/** Sends all but a message's last byte. */
function sendMost(
  session: ClientHttp2Session,
  path: string,
  moved: () => void,
  over: () => void,
): void {
  if (session.destroyed || session.closed) {
    over();
    return;
  }
  const stream = session.request({
    ":method": "POST",
    ":path": path,
    "content-type": "application/grpc",
    te: "trailers",
    "skep-protocol": "1",
  });
  const head = Buffer.alloc(5);
  head.writeUInt32BE(ANNOUNCED_BYTES, 1);
  let left = SENT_BYTES;
  let isOver = false;
  const end = (): void => {
    if (!isOver) over();
    isOver = true;
  };
  const more = (): void => {
    moved();
    const piece = Buffer.alloc(Math.min(left, 256 << 10));
    left -= piece.length;
    if (piece.length > 0) stream.write(piece, more);
    else end();
  };
  stream.on("error", () => {});
  stream.once("close", end);
  stream.write(head, more);
}
