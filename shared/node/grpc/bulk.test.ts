/** Tests how bulk bytes cross a call: messages, windows, and the memory that a caller can pin. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Readable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { connect } from "node:tls";
import { afterEach, beforeAll, beforeEach, expect, test } from "vitest";
import { taskStreamsService } from "../../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../domain/api/caller.ts";
import type { ClusterId, NodeId } from "../../util/ids.ts";
import { silentLogger } from "../../util/logger.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../pki.ts";
import { type KeyPair, TlsIdentity } from "../tls.ts";
import { ByteStream } from "./byte-stream.ts";
import { CALLER_LIMITS } from "./caller-limits.ts";
import { GrpcChannel } from "./channel.ts";
import { GrpcServer } from "./server.ts";
import { requestMetadata } from "./status.ts";
import { UnreadMemory } from "./unread-memory.ts";
import { windowFor } from "./wide-window.ts";

const { open: OPEN } = taskStreamsService;
const MIB = 1 << 20;

let root: KeyPair;
let pairs: { readonly manager: KeyPair; readonly worker: KeyPair };
let server: GrpcServer;
let port: number;
let channel: GrpcChannel;
/** The server's ends, which read nothing by themselves. */
let accepted: ByteStream[];
let messagesAtServer: number;

beforeAll(async () => {
  const now = Date.now();
  root = await createRoot(now);
  const certify = async (role: "manager" | "worker"): Promise<KeyPair> => {
    const { csrPem, keyPem } = await createSigningRequest();
    const who = { nodeId: role as NodeId, role, clusterId: "c" as ClusterId };
    const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
    return { certPem, keyPem };
  };
  pairs = { manager: await certify("manager"), worker: await certify("worker") };
});

beforeEach(async () => {
  accepted = [];
  messagesAtServer = 0;
  const identity = new TlsIdentity(root.certPem, pairs.manager);
  const keepaliveMs = 3_600_000;
  server = new GrpcServer({ identity, authorize: () => undefined, log: silentLogger, keepaliveMs });
  server.stream(OPEN, (stream, { widenWindow }) => {
    widenWindow?.();
    const bytes = new ByteStream(stream, "server").on("error", () => {});
    stream.onMessage((chunk) => {
      messagesAtServer++;
      bytes.receive(chunk);
    });
    accepted.push(bytes);
  });
  port = await server.listen("127.0.0.1:0");
  channel = new GrpcChannel({
    address: `127.0.0.1:${port}`,
    credentials: new TlsIdentity(root.certPem, pairs.worker).channelCredentials(),
    serverName: SERVER_NAMES.manager,
    windowBytes: 4 * MIB,
  });
});

afterEach(async () => {
  channel.close();
  await server.stop(0);
});

async function pair(): Promise<readonly [client: ByteStream, server: ByteStream]> {
  const stream = channel.open(OPEN);
  const client = new ByteStream(stream, "client").on("error", () => {});
  stream.onMessage((chunk) => client.receive(chunk));
  const at = accepted.length;
  while (accepted.length === at) await turn();
  return [client, accepted[at] as ByteStream];
}

async function bytesOf(stream: Readable): Promise<Buffer> {
  const parts: Buffer[] = [];
  await once(
    stream.on("data", (part: Buffer) => parts.push(part)),
    "end",
  );
  return Buffer.concat(parts);
}

const written = (stream: ByteStream, data: Buffer): Promise<unknown> =>
  new Promise((resolve) => stream.write(data, resolve));

test("the writes of one turn leave in one message, and a lone byte waits for no other", async () => {
  const [client, reader] = await pair();
  for (const word of ["one ", "two ", "three"]) client.write(word);
  expect(String(await once(reader, "data"))).toBe("one two three");
  client.write("x");
  expect(String(await once(reader, "data"))).toBe("x");
  expect(messagesAtServer).toBe(2);
});

test.each([100, 20_000, 70_000, 300_000])(
  "either end may change its buffer of %i bytes when the write is done",
  async (size) => {
    const ends = await pair();
    const whole = randomBytes(size * 20);
    for (const [writer, reader] of [ends, [ends[1], ends[0]]]) {
      const read = bytesOf(reader);
      const buffer = Buffer.alloc(size);
      for (let at = 0; at < whole.length; at += size) {
        whole.copy(buffer, 0, at);
        await written(writer, buffer);
      }
      writer.end();
      expect((await read).equals(whole)).toBe(true);
    }
  },
);

test("stalled calls lose nothing and block no other, while the window narrows", async () => {
  const data = randomBytes(5 * MIB);
  const [first, firstReader] = await pair();
  // More than HTTP/2's own window gets through to a call that does not read.
  await written(first, data.subarray(0, 2 * MIB));
  first.end(data.subarray(2 * MIB));
  const others = [];
  for (let count = 0; count < 40; count++) others.push(await pair());
  for (const [client] of others) client.end(data.subarray(0, MIB));
  for (const [, reader] of others.reverse()) {
    expect((await bytesOf(reader)).equals(data.subarray(0, MIB))).toBe(true);
  }
  expect((await bytesOf(firstReader)).equals(data)).toBe(true);
});

test("the calls that a worker may have on two connections fit into its unread bytes", () => {
  const { streams, unreadBytes } = CALLER_LIMITS.worker;
  // Each call stalls with the window that it got when it began.
  const windows = Array.from({ length: streams }, (_, older) => windowFor(older + 1));
  expect(2 * windows.reduce((sum, bytes) => sum + bytes)).toBeLessThan(unreadBytes);
});

function frame(type: number, flags: number, stream: number, payload = Buffer.alloc(0)): Buffer {
  const head = Buffer.from([0, 0, 0, type, flags, 0, 0, 0, 0]);
  head.writeUIntBE(payload.length, 0, 3);
  head.writeUInt32BE(stream, 5);
  return Buffer.concat([head, payload]);
}

/** Literals without an index (RFC 7541, 6.2.2). */
function headerBlock(headers: object): Buffer {
  const text = (value: string): number[] => [value.length, ...Buffer.from(value)];
  return Buffer.from(Object.entries(headers).flatMap(([k, v]) => [0, ...text(k), ...text(v)]));
}

test("disconnects a node that keeps the widest window for many calls that do not read", async () => {
  const [DATA, HEADERS, SETTINGS, ACK, END_HEADERS] = [0, 1, 4, 1, 4];
  const { certPem: cert, keyPem: key } = pairs.worker;
  const tls = { ca: root.certPem, cert, key, servername: SERVER_NAMES.manager };
  const socket = connect({ host: "127.0.0.1", port, ...tls, ALPNProtocols: ["h2"] });
  socket.on("error", () => {}).resume();
  const send = (bytes: Buffer) => new Promise((resolve) => socket.write(bytes, resolve));
  const pseudo = { ":method": "POST", ":scheme": "https", ":authority": "m", ":path": OPEN.path };
  const headers = headerBlock({ ...pseudo, ...requestMetadata().getMap() });
  const chunk = OPEN.requestSerialize({ data: Buffer.alloc(16_000) });
  const message = Buffer.concat([Buffer.alloc(5), chunk]);
  message.writeUInt32BE(message.length - 5, 1);
  await send(Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
  await send(Buffer.concat([frame(SETTINGS, 0, 0), frame(SETTINGS, ACK, 0)]));
  let sent = 0;
  for (let call = 0; call < 60 && !socket.destroyed; call++) {
    const id = 2 * call + 1;
    await send(frame(HEADERS, END_HEADERS, id, headers));
    while (accepted.length === call && !socket.destroyed) await turn();
    // It accepts the wide window, and no later one.
    if (call === 0) await send(frame(SETTINGS, ACK, 0));
    for (let count = 0; count < 250 && !socket.destroyed; count++) {
      await send(frame(DATA, 0, id, message));
      await turn();
      sent += message.length;
    }
  }
  const { unreadBytes } = CALLER_LIMITS.worker;
  expect(socket.destroyed).toBe(true);
  expect(sent / unreadBytes).toBeGreaterThan(1);
  expect(sent / unreadBytes).toBeLessThan(1.3);
});

test("tiny pieces that wait are gathered into blocks, and keep their order", async () => {
  const call = new Readable({ read() {} });
  new UnreadMemory(MIB).watch(call, { onArrival() {}, onTooMuch: () => call.destroy() });
  const data = randomBytes(40_000);
  for (const byte of data) call.push(Buffer.of(byte));
  const parts: Buffer[] = [];
  call.on("data", (part: Buffer) => parts.push(part));
  await turn();
  expect(parts.map(({ length }) => length)).toEqual([16_384, 16_384, 7_232]);
  expect(Buffer.concat(parts).equals(data)).toBe(true);
});

test("bytes that were read, or whose call has ended, no longer count", async () => {
  const memory = new UnreadMemory(MIB);
  let refusals = 0;
  const stalled = (): Readable => {
    const call = new Readable({ read() {} });
    memory.watch(call, { onArrival() {}, onTooMuch: () => refusals++ });
    call.push(Buffer.alloc(600_000));
    return call;
  };
  stalled().resume();
  await turn();
  await once(stalled().destroy(), "close");
  stalled();
  expect(refusals).toBe(0);
  stalled();
  expect(refusals).toBe(1);
});
