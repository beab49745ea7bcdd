/** No sequence of HTTP/2 frames may stop the server. */
import { once } from "node:events";
import { connect, type TLSSocket } from "node:tls";
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { controlService, dispatcherService, logsService } from "../../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../domain/api/caller.ts";
import type { NodeRole } from "../../domain/objects.ts";
import { ClusterError } from "../../util/errors.ts";
import type { ClusterId, NodeId } from "../../util/ids.ts";
import { silentLogger } from "../../util/logger.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../pki.ts";
import { type KeyPair, TlsIdentity } from "../tls.ts";
import { GrpcChannel } from "./channel.ts";
import { GrpcServer } from "./server.ts";
import { requestMetadata } from "./status.ts";

const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
const END_STREAM = 1;
const END_HEADERS = 4;
/** RFC 9113 §6 */
const TYPES = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goaway: 7, window: 8 };

let root: KeyPair;
let node: KeyPair;
let server: GrpcServer;
let port: number;

async function certify(nodeId: string, role: NodeRole = "worker"): Promise<KeyPair> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: nodeId as NodeId, role, clusterId: "c" as ClusterId };
  const given = { root, csrPem, now: Date.now(), lifeMs: 3_600_000 };
  return { certPem: await issueCertificate({ ...given, ...who }), keyPem };
}

const turns = async (count: number): Promise<void> => {
  for (let i = 0; i < count; i++) await new Promise(setImmediate);
};

beforeAll(async () => {
  root = await createRoot(Date.now());
  node = await certify("n1");
  server = new GrpcServer({
    identity: new TlsIdentity(root.certPem, await certify("server", "manager")),
    authorize: (path) =>
      path.endsWith("Remove") ? new ClusterError("PERMISSION_DENIED", "no") : undefined,
    keepaliveMs: 500,
    log: silentLogger,
  });
  server.unary(controlService.create, async () => {
    await turns(3);
    return { id: "made" };
  });
  server.unary(controlService.update, async () => {
    await turns(3);
    throw new ClusterError("NOT_FOUND", "no such object");
  });
  server.stream(dispatcherService.session, (stream) => {
    stream.onMessage(() => stream.send({ heartbeatAck: { seq: 1 } }));
    stream.onEnd(() => stream.end());
  });
  server.serverStream(logsService.read, (_request, stream) => {
    void turns(2).then(() => {
      stream.send({});
      stream.end();
    });
  });
  port = await server.listen("127.0.0.1:0");
});
afterAll(() => server.stop(0));

function frame(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const head = Buffer.alloc(9);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt8(type, 3);
  head.writeUInt8(flags, 4);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/** RFC 7541 §6.2.2 */
function headerBlock(path: string): Buffer {
  const fields = { ":method": "POST", ":scheme": "https", ":path": path };
  const all = Object.entries({ ...fields, ...requestMetadata().getMap() });
  const text = (value: string): Buffer =>
    Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
  return Buffer.concat(
    all.flatMap(([name, value]) => [Buffer.from([0]), text(name), text(String(value))]),
  );
}

const streamId = fc.constantFrom(1, 3, 5, 7);
const flags = fc.constantFrom(0, END_STREAM);
const fourBytes = fc.nat(255).map((last) => Buffer.from([0, 0, 0, last]));
const path = fc.constantFrom(
  controlService.create.path,
  controlService.update.path,
  controlService.remove.path,
  dispatcherService.session.path,
  logsService.read.path,
  "/no/Such",
);
const data = fc.constantFrom(
  Buffer.alloc(5),
  Buffer.alloc(3),
  Buffer.from([0, 0, 0, 0, 9]),
  Buffer.from([1, 0, 0, 0, 0]),
  Buffer.from([0, 0, 0, 0, 2, 255, 255]),
);
const sent = fc.oneof(
  {
    weight: 4,
    arbitrary: fc
      .tuple(flags, streamId, path)
      .map(([end, id, to]) => frame(TYPES.headers, end | END_HEADERS, id, headerBlock(to))),
  },
  {
    weight: 4,
    arbitrary: fc
      .tuple(flags, streamId, data)
      .map(([end, id, bytes]) => frame(TYPES.data, end, id, bytes)),
  },
  {
    weight: 2,
    arbitrary: fc.tuple(streamId, fourBytes).map(([id, code]) => frame(TYPES.reset, 0, id, code)),
  },
  fc.constant(frame(TYPES.settings, 0, 0, Buffer.alloc(0))),
  fc.constant(frame(TYPES.ping, 0, 0, Buffer.alloc(8))),
  fc.constant(frame(TYPES.goaway, 0, 0, Buffer.alloc(8))),
  fc.tuple(streamId, fourBytes).map(([id, more]) => frame(TYPES.window, 0, id, more)),
  fc
    .tuple(fc.nat(10), fc.nat(255), streamId, fc.uint8Array({ maxLength: 20 }))
    .map(([type, flag, id, payload]) => frame(type, flag, id, payload)),
);

/** Frames, and event loop turns after each. */
const conversation = fc.array(fc.tuple(sent, fc.nat(4)), { maxLength: 12 });

async function connected(): Promise<TLSSocket> {
  const { certPem: cert, keyPem: key } = node;
  const tls = { ca: root.certPem, cert, key, servername: SERVER_NAMES.manager };
  const socket = connect({ host: "127.0.0.1", port, ALPNProtocols: ["h2"], ...tls });
  await once(socket, "secureConnect");
  socket.on("error", () => {});
  socket.resume();
  return socket;
}

test("no sequence of HTTP/2 frames stops the server", async () => {
  const other = new GrpcChannel({
    address: `127.0.0.1:${port}`,
    credentials: new TlsIdentity(root.certPem, await certify("n2")).channelCredentials(),
    serverName: SERVER_NAMES.manager,
  });
  const property = fc.property(conversation, fc.boolean(), async (frames, cuts) => {
    const socket = await connected();
    socket.write(PREFACE);
    socket.write(frame(TYPES.settings, 0, 0, Buffer.alloc(0)));
    for (const [bytes, pause] of frames) {
      socket.write(bytes);
      await turns(pause);
    }
    if (cuts) socket.destroy();
    expect(await other.call(controlService.create, {})).toMatchObject({ id: "made" });
    socket.destroy();
  });
  await fc.assert(property, { numRuns: 200 });
  other.close();
});
