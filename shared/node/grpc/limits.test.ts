/** Tests the limits for each kind of caller. */
import { connect as connectHttp2, type IncomingHttpHeaders } from "node:http2";
import { connect, type TLSSocket } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { controlService, dispatcherService, logsService } from "../../../proto/gen/services.ts";
import { ANONYMOUS, type Caller, SERVER_NAMES } from "../../domain/api/caller.ts";
import type { NodeRole } from "../../domain/objects.ts";
import { ClusterError } from "../../util/errors.ts";
import type { ClusterId, NodeId } from "../../util/ids.ts";
import { silentLogger } from "../../util/logger.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../pki.ts";
import { type KeyPair, TlsIdentity } from "../tls.ts";
import { CALLER_LIMITS } from "./caller-limits.ts";
import { GrpcChannel } from "./channel.ts";
import { GrpcServer } from "./server.ts";
import { requestMetadata } from "./status.ts";
import type { MessageStream } from "./stream.ts";

let root: KeyPair;
let server: GrpcServer;
let port: number;
/** Changed roles; undefined for removed nodes. */
const now = new Map<string, NodeRole | undefined>();
const cleanups: (() => unknown)[] = [];

async function certify(nodeId: string, role: NodeRole): Promise<KeyPair> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: nodeId as NodeId, role, clusterId: "c" as ClusterId };
  const given = { root, csrPem, now: Date.now(), lifeMs: 3_600_000 };
  return { certPem: await issueCertificate({ ...given, ...who }), keyPem };
}

function identify(caller: Caller): Caller {
  if (caller.kind === "anonymous" || !now.has(caller.nodeId)) return caller;
  const role = now.get(caller.nodeId);
  return role === undefined ? ANONYMOUS : { ...caller, role };
}

beforeAll(async () => {
  root = await createRoot(Date.now());
});

beforeEach(async () => {
  now.clear();
  server = new GrpcServer({
    identity: new TlsIdentity(root.certPem, await certify("server", "manager")),
    identify,
    authorize: (path, caller) => {
      const who = identify(caller);
      const may = who.kind === "node" && (who.role === "manager" || /Session/.test(path));
      return may ? undefined : new ClusterError("PERMISSION_DENIED", "no");
    },
    maxRequestBytes: () => 1_000,
    log: silentLogger,
  });
  server.unary(controlService.create, () => ({ id: "made" }));
  server.stream(dispatcherService.session, (stream) => {
    stream.onMessage(({ heartbeat }) => {
      stream.send({ heartbeatAck: { seq: heartbeat?.seq ?? 0 } });
    });
    stream.onEnd(() => stream.end());
  });
  port = await server.listen("127.0.0.1:0");
});

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
  await server.stop(100);
});

async function channelAs(nodeId: string, role: NodeRole): Promise<GrpcChannel> {
  const identity = new TlsIdentity(root.certPem, await certify(nodeId, role));
  return open(new GrpcChannel({ ...where(), credentials: identity.channelCredentials() }));
}

function open(channel: GrpcChannel): GrpcChannel {
  cleanups.push(() => channel.close());
  return channel;
}

const where = () => ({ address: `127.0.0.1:${port}`, serverName: SERVER_NAMES.manager });

async function strangersSocket(
  more: { readonly allowHalfOpen?: boolean } = {},
): Promise<{ socket: TLSSocket; closed: Promise<void> }> {
  const options = { ca: root.certPem, servername: SERVER_NAMES.manager, ALPNProtocols: ["h2"] };
  const socket = connect({ host: "127.0.0.1", port, ...options, ...more });
  cleanups.push(() => socket.destroy());
  socket.on("error", () => {});
  const closed = new Promise<void>((resolve) => socket.once("close", () => resolve()));
  await new Promise((resolve) => socket.once("secureConnect", resolve));
  return { socket, closed };
}

test("refuses a request above its method's size limit", async () => {
  const manager = await channelAs("m1", "manager");
  expect(await manager.call(controlService.create, { id: "small" } as object)).toMatchObject({});
  const specJson = new Uint8Array(1_000);
  await expect(manager.call(controlService.create, { specJson })).rejects.toMatchObject({
    code: "RESOURCE_EXHAUSTED",
    message: "the request has 1003 bytes, expected at most 1000",
  });
});

test("disconnects an anonymous client after a few kilobytes of any frames", async () => {
  const { socket, closed } = await strangersSocket();
  const session = connectHttp2("https://x", { createConnection: () => socket });
  session.on("error", () => {});
  let pongs = 0;
  const ping = (): void => {
    if (session.destroyed) return;
    session.ping((error) => {
      if (error === null) pongs++;
      ping();
    });
  };
  for (let i = 0; i < 10; i++) ping();
  await closed;
  expect(pongs).toBeLessThan((CALLER_LIMITS.stranger.connection?.bytes ?? 0) / 17);
});

test("an unauthorized call gets PERMISSION_DENIED, however large the request is", async () => {
  const worker = await channelAs("w1", "worker");
  const call = worker.call(controlService.create, { specJson: new Uint8Array(1 << 20) });
  await expect(call).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
});

test("keeps a client whose answer to a ping is unread because the server stood still", async () => {
  const identity = new TlsIdentity(root.certPem, await certify("server", "manager"));
  const log = silentLogger;
  const strict = new GrpcServer({ identity, authorize: () => undefined, log, keepaliveMs: 100 });
  port = await strict.listen("127.0.0.1:0");
  cleanups.push(() => strict.stop(0));
  const { socket } = await strangersSocket();
  const session = connectHttp2("https://x", { createConnection: () => socket });
  session.on("error", () => {});
  session.once("ping", () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150));
  let pings = 0;
  await new Promise((resolve) => {
    session.on("close", resolve).on("ping", () => ++pings === 2 && resolve(undefined));
  });
  expect(pings).toBe(2);
  session.destroy();
});

test("disconnects an anonymous client that stays after its GOAWAY", async () => {
  const identity = new TlsIdentity(root.certPem, await certify("server", "manager"));
  const log = silentLogger;
  const strict = new GrpcServer({ identity, authorize: () => undefined, log, keepaliveMs: 100 });
  port = await strict.listen("127.0.0.1:0");
  cleanups.push(() => strict.stop(0));
  const { socket } = await strangersSocket({ allowHalfOpen: true });
  const preface = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  const settings = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
  const goaway = Buffer.from([0, 0, 8, 7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  socket.write(Buffer.concat([preface, settings, goaway]));
  socket.resume();
  const isClosed = (): boolean => {
    socket.write("anybody there?");
    return socket.destroyed;
  };
  await expect.poll(isClosed).toBe(true);
});

test("closes a node's oldest connection when the node has too many", async () => {
  const pair = await certify("w1", "worker");
  const identity = new TlsIdentity(root.certPem, pair);
  const streams: MessageStream<object, object>[] = [];
  for (let i = 0; i <= CALLER_LIMITS.worker.connections; i++) {
    const options = { ...where(), credentials: identity.channelCredentials() };
    const stream = open(new GrpcChannel(options)).open(dispatcherService.session);
    const heard = new Promise((resolve) => stream.onMessage(resolve));
    stream.send({ heartbeat: { seq: i } });
    await heard;
    streams.push(stream);
  }
  await new Promise((resolve) => streams[0]?.onClose(resolve));
  expect(streams.slice(1).map(({ signal }) => signal.aborted)).not.toContain(true);
});

test("a demoted manager loses its rights at once, also on open connections", async () => {
  const manager = await channelAs("m1", "manager");
  await manager.call(controlService.create, {});
  now.set("m1", "worker");
  const refused = { code: "PERMISSION_DENIED" };
  await expect(manager.call(controlService.create, {})).rejects.toMatchObject(refused);
  server.recheck();
  // The old connection may first ask for a retry.
  const outcome = (): Promise<unknown> => manager.call(controlService.create, {}).catch((e) => e);
  await expect.poll(outcome).toMatchObject(refused);
});

test("refuses a manager that is demoted while sending a request", async () => {
  const { certPem: cert, keyPem: key } = await certify("m1", "manager");
  const tls = { ca: root.certPem, cert, key, servername: SERVER_NAMES.manager };
  const session = connectHttp2(`https://127.0.0.1:${port}`, tls);
  cleanups.push(() => session.destroy());
  const call = session.request({
    ":method": "POST",
    ":path": controlService.create.path,
    ...requestMetadata().getMap(),
  });
  const emptyMessage = Buffer.alloc(5);
  call.write(emptyMessage);
  await new Promise((resolve) => session.ping(resolve));
  now.set("m1", "worker");
  call.end();
  const headers = await new Promise<IncomingHttpHeaders>((resolve) => call.on("response", resolve));
  const { grpcStatus } = new ClusterError("PERMISSION_DENIED", "");
  expect(headers["grpc-status"]).toBe(String(grpcStatus));
});

test("ends a removed node's streams at once, with the reason", async () => {
  const removed = (await channelAs("w1", "worker")).open(dispatcherService.session);
  const other = (await channelAs("w2", "worker")).open(dispatcherService.session);
  for (const stream of [removed, other]) {
    const heard = new Promise((resolve) => stream.onMessage(resolve));
    stream.send({ heartbeat: { seq: 1 } });
    await heard;
  }
  now.set("w1", undefined);
  server.recheck();
  const error = await new Promise((resolve) => removed.onClose(resolve));
  expect(error).toMatchObject({ code: "PERMISSION_DENIED" });
  expect(other.signal.aborted).toBe(false);
});

test("keeps nothing of a call that fails while it is paused", async () => {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  let served: WeakRef<object> | undefined;
  server.clientStream(logsService.publish, (stream) => {
    served = new WeakRef(stream);
    return new Promise(() => {
      stream.onMessage(() => {
        stream.pause();
        setTimeout(() => stream.fail(new ClusterError("CANCELLED", "the reader has left")), 100);
      });
    });
  });
  const stream = (await channelAs("m1", "manager")).open(logsService.publish);
  stream.onMessage(() => {});
  for (let sent = 0; sent < 500; sent++) stream.send({ subscriptionId: "x".repeat(900) });
  await new Promise((resolve) => stream.onClose(resolve));
  expect(served).toBeDefined();
  const isKept = (): boolean => {
    collectGarbage();
    return served?.deref() !== undefined;
  };
  await expect.poll(isKept).toBe(false);
});
