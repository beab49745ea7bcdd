import { connect as connectTcp } from "node:net";
import { connect, type TLSSocket } from "node:tls";
import { afterEach, beforeAll, expect, test, vi } from "vitest";
import { captureHello } from "../../../test/lib/siege.ts";
import type { Caller } from "../../domain/api/caller.ts";
import { ClusterError } from "../../util/errors.ts";
import type { ClusterId, NodeId } from "../../util/ids.ts";
import { silentLogger } from "../../util/logger.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../pki.ts";
import { type KeyPair, TlsIdentity } from "../tls.ts";
import { type TlsConnection, TlsListener, type TlsListenerOptions } from "./tls-listener.ts";

const ALPN = "test/1";
const HOUR_MS = 3_600_000;

let root: KeyPair;
let otherRoot: KeyPair;
let identity: TlsIdentity;
const cleanups: (() => unknown)[] = [];

async function certify(nodeId: string, by = root, now = Date.now()): Promise<KeyPair> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: nodeId as NodeId, role: "manager", clusterId: "c" as ClusterId } as const;
  const certPem = await issueCertificate({ root: by, csrPem, ...who, now, lifeMs: HOUR_MS });
  return { certPem, keyPem };
}

beforeAll(async () => {
  root = await createRoot(Date.now());
  otherRoot = await createRoot(Date.now());
});

afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});

async function open(options: Partial<TlsListenerOptions> = {}) {
  identity = new TlsIdentity(root.certPem, await certify("server"));
  const connections: TlsConnection[] = [];
  const listener = await TlsListener.open({
    host: "127.0.0.1",
    port: 0,
    identity,
    alpn: [ALPN],
    admit: () => undefined,
    onConnection: (connection) => {
      connections.push(connection);
      connection.socket.write("welcome");
    },
    logger: silentLogger,
    ...options,
  });
  cleanups.push(() => listener.close());
  return { listener, connections, callers: () => connections.map(({ caller }) => caller) };
}

interface Dialed {
  readonly socket: TLSSocket;
  readonly heard: Promise<string>;
}

async function dial(port: number, pair?: KeyPair, alpn = ALPN): Promise<Dialed> {
  const socket = connect({
    host: "127.0.0.1",
    port,
    ca: root.certPem,
    servername: "manager.skep",
    ...(alpn !== "" && { ALPNProtocols: [alpn] }),
    ...(pair && { cert: pair.certPem, key: pair.keyPem }),
  });
  cleanups.push(() => socket.destroy());
  const heard = new Promise<string>((resolve) => {
    let text = "";
    socket.on("data", (bytes) => {
      text += bytes;
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve(text));
  });
  await Promise.race([new Promise((resolve) => socket.once("data", resolve)), heard]);
  return { socket, heard };
}

async function knock(port: number, localAddress = "127.0.0.1") {
  const socket = connectTcp({ host: "127.0.0.1", port, localAddress });
  cleanups.push(() => socket.destroy());
  socket.on("error", () => {});
  socket.resume();
  const closed = new Promise<void>((resolve) => socket.on("close", () => resolve()));
  await new Promise((resolve) => socket.once("connect", resolve));
  return { socket, closed };
}

test("refuses new connections once it stops accepting, and keeps the open ones", async () => {
  const { listener, connections } = await open();
  const { port } = listener;
  const { heard } = await dial(port);
  listener.stopAccepting();
  expect(await (await dial(port)).heard).toBe("");
  connections[0]?.socket.end(", goodbye");
  expect(await heard).toBe("welcome, goodbye");
});

test("reports the caller, its address and the protocol", async () => {
  const { listener, connections } = await open();
  const { socket } = await dial(listener.port, await certify("w1"));
  expect(connections).toMatchObject([
    {
      caller: { kind: "node", nodeId: "w1", role: "manager", clusterId: "c" },
      from: { host: "127.0.0.1", port: socket.localPort },
      protocol: ALPN,
    },
  ]);
});

test("a missing, foreign or expired certificate makes the caller anonymous", async () => {
  const { listener, callers } = await open();
  await dial(listener.port);
  await dial(listener.port, await certify("w1", otherRoot));
  await dial(listener.port, await certify("w1", root, Date.now() - 3 * HOUR_MS));
  const stranger: Caller = { kind: "anonymous" };
  expect(callers()).toEqual([stranger, stranger, stranger]);
});

test.each([
  [[ALPN, ""], [{ protocol: "" }]],
  [[ALPN], []],
])("admits a client that names no protocol only if asked to: %j", async (alpn, admitted) => {
  const { listener, connections } = await open({ alpn });
  await dial(listener.port, undefined, "");
  expect(connections).toMatchObject(admitted);
});

test("closes a connection with an unknown protocol", async () => {
  const { listener, connections } = await open();
  expect(await (await dial(listener.port, undefined, "other/1")).heard).toBe("");
  expect(connections).toEqual([]);
});

test("tells a refused client the reason and does not report the connection", async () => {
  const { listener, connections } = await open({
    admit: (caller) =>
      caller.kind === "node" ? undefined : new ClusterError("PERMISSION_DENIED", "who are you?"),
    onRefused: ({ socket }, why) => void socket.end(why.message),
  });
  expect(await (await dial(listener.port)).heard).toBe("who are you?");
  expect(connections).toEqual([]);
});

test("recheck closes only connections that are no longer admitted", async () => {
  const removed = new Set<string>();
  const { listener } = await open({
    admit: (caller) =>
      caller.kind === "node" && removed.has(caller.nodeId)
        ? new ClusterError("PERMISSION_DENIED", "removed")
        : undefined,
  });
  const w1 = await dial(listener.port, await certify("w1"));
  const w2 = await dial(listener.port, await certify("w2"));
  removed.add("w1");
  listener.recheck();
  expect(await w1.heard).toBe("welcome");
  expect(w2.socket.destroyed).toBe(false);
});

test("never resumes a TLS session, so every connection shows its certificate", async () => {
  const { listener, callers } = await open();
  const sessions: Buffer[] = [];
  const pair = await certify("w1");
  const first = await dial(listener.port, pair);
  first.socket.on("session", (session) => sessions.push(session));
  await new Promise((resolve) => setTimeout(resolve, 50));
  const session = sessions.at(-1) ?? first.socket.getSession();
  const again = connect({
    host: "127.0.0.1",
    port: listener.port,
    ca: root.certPem,
    servername: "manager.skep",
    ALPNProtocols: [ALPN],
    ...(session && { session }),
  });
  cleanups.push(() => again.destroy());
  await new Promise((resolve) => again.once("data", resolve));
  expect(again.isSessionReused()).toBe(false);
  expect(callers().at(-1)).toEqual({ kind: "anonymous" });
});

test("uses the newest certificate and roots for new connections", async () => {
  const { listener, callers } = await open();
  const ofOther = await certify("w1", otherRoot);
  await dial(listener.port, ofOther);
  identity.setCa(root.certPem + otherRoot.certPem);
  await dial(listener.port, ofOther);
  expect(callers()).toMatchObject([{ kind: "anonymous" }, { nodeId: "w1" }]);
});

test("closes a connection when its certificate expires or its root is replaced", async () => {
  const { listener } = await open();
  const expiring = await dial(listener.port, await certify("w1", root, Date.now() - HOUR_MS / 2));
  const ofOldRoot = await dial(listener.port, await certify("w2"));
  identity.setCa(root.certPem + otherRoot.certPem);
  const ofNewRoot = await dial(listener.port, await certify("w3", otherRoot));
  const stranger = await dial(listener.port);
  vi.setSystemTime(Date.now() + 0.75 * HOUR_MS);
  cleanups.push(() => vi.useRealTimers());
  await expiring.heard;
  expect(ofOldRoot.socket.destroyed).toBe(false);
  identity.setCa(otherRoot.certPem);
  await ofOldRoot.heard;
  expect([ofNewRoot.socket.destroyed, stranger.socket.destroyed]).toEqual([false, false]);
});

test("accepts a ClientHello in two pieces, but not byte by byte", async () => {
  const { listener } = await open();
  const hello = await captureHello(ALPN);
  const split = await knock(listener.port);
  const answer = new Promise<Buffer>((resolve) => split.socket.once("data", resolve));
  split.socket.write(hello.subarray(0, 3));
  await new Promise((resolve) => setTimeout(resolve, 50));
  split.socket.write(hello.subarray(3));
  expect((await answer)[0]).toBe(22);
  const crumbs = await knock(listener.port);
  for (const byte of hello) {
    crumbs.socket.write(Buffer.of(byte));
    await new Promise((resolve) => setTimeout(resolve, 5));
    if (crumbs.socket.destroyed) break;
  }
  await crumbs.closed;
  expect(crumbs.socket.bytesWritten).toBeLessThan(hello.length);
});

test("closes a connection that does not speak TLS", async () => {
  const { listener } = await open();
  const { socket, closed } = await knock(listener.port);
  socket.write("GET / HTTP/1.1\r\n\r\n");
  await closed;
});

test("a flood from one address closes only that address's connections", async () => {
  const limits = { connections: 4, handshakes: 2 };
  const { listener } = await open({ limits });
  // No connection ends for its silence, however long this takes.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  cleanups.push(() => vi.useRealTimers());
  const quiet = await knock(listener.port, "127.0.0.2");
  const flood = [];
  for (let i = 0; i < 8; i++) flood.push(await knock(listener.port, "127.0.0.3"));
  await Promise.all(flood.slice(0, 5).map(({ closed }) => closed));
  const hello = await captureHello(ALPN);
  for (const { socket } of flood.slice(5)) socket.write(hello);
  await Promise.race(flood.slice(5).map(({ closed }) => closed));
  expect(quiet.socket.destroyed).toBe(false);
  quiet.socket.write(hello);
  const [first] = await new Promise<Buffer>((resolve) => quiet.socket.once("data", resolve));
  expect(first).toBe(22);
  await dial(listener.port, await certify("w1"));
});

test("begins a handshake in each turn of an event loop whose turns are long", async () => {
  const { listener, connections } = await open();
  const never = new Int32Array(new SharedArrayBuffer(4));
  const dialed = Promise.all(Array.from({ length: 10 }, () => dial(listener.port)));
  let turns = 0;
  while (connections.length < 10) {
    Atomics.wait(never, 0, 0, 30);
    await new Promise((resolve) => setImmediate(resolve));
    turns++;
  }
  await dialed;
  expect(turns).toBeLessThan(30);
});

test("an error names the address that is already in use", async () => {
  const { listener } = await open();
  const taken = open({ port: listener.port });
  await expect(taken).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: expect.stringContaining(`cannot listen on 127.0.0.1:${listener.port}: `),
  });
});
