import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { Readable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { Client, Metadata } from "@grpc/grpc-js";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import {
  controlService,
  dispatcherService,
  logsService,
  taskStreamsService,
} from "../../../proto/gen/services.ts";
import { type Caller, SERVER_NAMES } from "../../domain/api/caller.ts";
import type { NodeRole } from "../../domain/objects.ts";
import { ClusterError } from "../../util/errors.ts";
import type { ClusterId, NodeId } from "../../util/ids.ts";
import { silentLogger } from "../../util/logger.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../pki.ts";
import { anonymousCredentials, type KeyPair, TlsIdentity } from "../tls.ts";
import { ByteStream } from "./byte-stream.ts";
import { GrpcChannel } from "./channel.ts";
import type { CallContext } from "./served-methods.ts";
import { GrpcServer } from "./server.ts";
import { neverBegan } from "./status.ts";

let root: KeyPair;
let otherRoot: KeyPair;
let server: GrpcServer;
let serverIdentity: TlsIdentity;
let address: string;
const channels: GrpcChannel[] = [];

async function certify(nodeId: string, role: NodeRole, by: KeyPair = root): Promise<KeyPair> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId: nodeId as NodeId, role, clusterId: "c" as ClusterId };
  const certPem = await issueCertificate({
    root: by,
    csrPem,
    ...who,
    now: Date.now(),
    lifeMs: 3_600_000,
  });
  return { certPem, keyPem };
}

function channelTo(to: string, identity: TlsIdentity): GrpcChannel {
  const credentials = identity.channelCredentials();
  const channel = new GrpcChannel({ address: to, credentials, serverName: SERVER_NAMES.manager });
  channels.push(channel);
  return channel;
}

async function clientAs(nodeId: string): Promise<GrpcChannel> {
  return channelTo(address, new TlsIdentity(root.certPem, await certify(nodeId, "worker")));
}

beforeAll(async () => {
  root = await createRoot(Date.now());
  otherRoot = await createRoot(Date.now());
});

beforeEach(async () => {
  serverIdentity = new TlsIdentity(root.certPem, await certify("server", "manager"));
  const options = { identity: serverIdentity, authorize: () => undefined, log: silentLogger };
  server = new GrpcServer(options);
  address = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
});

afterEach(async () => {
  for (const channel of channels.splice(0)) channel.close();
  await server.stop(200);
});

test("a server stops though a client's packets no longer arrive", async () => {
  const options = { identity: serverIdentity, authorize: () => undefined, log: silentLogger };
  const stopping = new GrpcServer({ ...options, keepaliveMs: 3_600_000 });
  const called = Promise.withResolvers<void>();
  stopping.unary(controlService.create, () => {
    called.resolve();
    return new Promise(() => {});
  });
  const far = connect({
    host: "127.0.0.1",
    port: await stopping.listen("127.0.0.1:0"),
    allowHalfOpen: true,
  });
  const relay = createServer((near) =>
    near
      .on("error", () => {})
      .pipe(far)
      .pipe(near),
  );
  await once(relay.listen(0, "127.0.0.1"), "listening");
  const identity = new TlsIdentity(root.certPem, await certify("w", "worker"));
  const { port } = relay.address() as AddressInfo;
  const channel = channelTo(`127.0.0.1:${port}`, identity);
  channel.call(controlService.create, {}).catch(() => {});
  await called.promise;
  far.unpipe().pause();
  await expect(stopping.stop(200)).resolves.toBeUndefined();
  far.destroy();
  relay.close();
});

describe("errors", () => {
  test("carry the code, the message, the reason and the leader's address", async () => {
    const more = { leaderAddr: "10.0.0.1:2377", reason: { kind: "guarded", doubts: ["där"] } };
    server.unary(controlService.create, () => {
      throw new ClusterError("UNAVAILABLE", "not here — där", more);
    });
    const client = await clientAs("w");
    await expect(client.call(controlService.create, {})).rejects.toMatchObject({
      name: "ClusterError",
      code: "UNAVAILABLE",
      message: "not here — där",
      ...more,
    });
  });

  test("neverBegan is true only for calls that reached no handler", async () => {
    server.unary(controlService.create, () => {
      throw new ClusterError("UNAVAILABLE", "not now");
    });
    const client = await clientAs("w");
    const outcome = (): Promise<unknown> =>
      client.call(controlService.create, {}).catch((error: unknown) => error);
    expect(neverBegan(await outcome())).toBe(false);
    await server.stop(0);
    expect(neverBegan(await outcome())).toBe(true);
  });

  test("an exception in a handler becomes INTERNAL", async () => {
    server.unary(controlService.create, () => Promise.reject(new TypeError("oops")));
    const client = await clientAs("w");
    const call = client.call(controlService.create, {});
    await expect(call).rejects.toMatchObject({ code: "INTERNAL", message: "oops" });
  });

  test("a cancelled call aborts the handler's signal", async () => {
    const gone = Promise.withResolvers<unknown>();
    const called = Promise.withResolvers<void>();
    server.unary(controlService.create, (_request, { signal }) => {
      signal.addEventListener("abort", gone.resolve);
      called.resolve();
      return new Promise(() => {});
    });
    const client = await clientAs("w");
    const abort = new AbortController();
    const call = client.call(controlService.create, {}, { signal: abort.signal });
    await called.promise;
    abort.abort();
    await expect(call).rejects.toMatchObject({ code: "CANCELLED" });
    await gone.promise;
  });

  test("a call fails at its deadline", async () => {
    server.unary(controlService.create, () => new Promise(() => {}));
    const client = await clientAs("w");
    const call = client.call(controlService.create, {}, { timeoutMs: 50 });
    await expect(call).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  });

  test("an unreachable server is UNAVAILABLE, with the connection's error", async () => {
    const client = channelTo("127.0.0.1:1", serverIdentity);
    const call = client.call(controlService.create, {}, { timeoutMs: 30_000 });
    const message = "connection error: connect ECONNREFUSED 127.0.0.1:1";
    await expect(call).rejects.toMatchObject({ code: "UNAVAILABLE", message });
  });

  test("refuses an outdated peer and names both versions", async () => {
    server.unary(controlService.create, () => ({}));
    const client = new Client(address, anonymousCredentials(root.certPem), {
      "grpc.ssl_target_name_override": SERVER_NAMES.manager,
    });
    const metadata = new Metadata();
    metadata.set("skep-protocol", "1");
    metadata.set("skep-version", "0.1.0");
    const { path, requestSerialize, responseDeserialize } = controlService.create;
    const error = await new Promise((resolve) => {
      client.makeUnaryRequest(path, requestSerialize, responseDeserialize, {}, metadata, resolve);
    });
    client.close();
    expect(error).toMatchObject({
      code: 9,
      details: expect.stringMatching(/is 1 \(Skep 0\.1\.0\), expected 2 or later: this is Skep/),
    });
  });
});

describe("streams", () => {
  test("carry messages both ways and end on both sides", async () => {
    const serverClosed = Promise.withResolvers<ClusterError | undefined>();
    server.stream(dispatcherService.session, (stream) => {
      stream.onMessage(({ heartbeat }) =>
        stream.send({ heartbeatAck: { seq: Number(heartbeat?.seq) } }),
      );
      stream.onEnd(() => stream.end());
      stream.onClose(serverClosed.resolve);
    });
    const stream = (await clientAs("w")).open(dispatcherService.session);
    const seen: unknown[] = [];
    const closed = new Promise((resolve) => stream.onClose(resolve));
    stream.onMessage(({ heartbeatAck }) => {
      seen.push(heartbeatAck?.seq);
      if (seen.length === 3) stream.end();
    });
    for (const seq of [1, 2, 3]) stream.send({ heartbeat: { seq } });
    expect(await closed).toBeUndefined();
    expect(seen).toEqual([1, 2, 3]);
    expect(await serverClosed.promise).toBeUndefined();
    expect(stream.signal.aborted).toBe(true);
    expect(stream.send({ heartbeat: { seq: 4 } })).toBe(false);
  });

  test("pass the server's error to the client", async () => {
    server.stream(dispatcherService.session, (stream) => {
      stream.onMessage(() => stream.fail(new ClusterError("NOT_FOUND", "no such node")));
    });
    const stream = (await clientAs("w")).open(dispatcherService.session);
    stream.onMessage(() => {});
    stream.send({ heartbeat: { seq: 1 } });
    const error = await new Promise((resolve) => stream.onClose(resolve));
    expect(error).toMatchObject({ code: "NOT_FOUND", message: "no such node" });
  });

  test("tell the server when the client cancels or fails", async () => {
    for (const how of ["abort", "fail"] as const) {
      const opened = Promise.withResolvers<void>();
      const closed = Promise.withResolvers<ClusterError | undefined>();
      const one = new GrpcServer({
        identity: serverIdentity,
        authorize: () => undefined,
        log: silentLogger,
      });
      one.stream(dispatcherService.session, (stream) => {
        stream.onMessage(() => {});
        stream.onClose(closed.resolve);
        opened.resolve();
      });
      const port = await one.listen("127.0.0.1:0");
      const identity = new TlsIdentity(root.certPem, await certify("w", "worker"));
      const channel = channelTo(`127.0.0.1:${port}`, identity);
      const abort = new AbortController();
      const stream = channel.open(dispatcherService.session, { signal: abort.signal });
      stream.onMessage(() => {});
      await opened.promise;
      if (how === "abort") abort.abort();
      else stream.fail(new ClusterError("ABORTED", "mine"));
      expect((await closed.promise)?.code, how).toBe("CANCELLED");
      await one.stop(100);
    }
  });

  test("can carry many messages one way and one the other way", async () => {
    server.serverStream(logsService.read, (request, stream) => {
      for (const warning of request.taskIds ?? []) stream.send({ warning });
      stream.end();
    });
    server.clientStream(logsService.publish, (stream) => {
      stream.onMessage(() => {});
      return new Promise((resolve) => stream.onEnd(() => resolve({})));
    });
    const client = await clientAs("w");
    const reading = client.open(logsService.read);
    const warnings: unknown[] = [];
    reading.onMessage(({ warning }) => warnings.push(warning));
    reading.send({ taskIds: ["a", "b"] });
    reading.end();
    expect(await new Promise((resolve) => reading.onClose(resolve))).toBeUndefined();
    expect(warnings).toEqual(["a", "b"]);
    const publishing = client.open(logsService.publish);
    let answers = 0;
    publishing.onMessage(() => answers++);
    publishing.send({ subscriptionId: "s" });
    publishing.end();
    expect(await new Promise((resolve) => publishing.onClose(resolve))).toBeUndefined();
    expect(answers).toBe(1);
  });

  test("slow a sender down when the reader is slow", async () => {
    const go = Promise.withResolvers<void>();
    let received = 0;
    server.stream(dispatcherService.session, (stream) => {
      stream.onMessage(() => received++);
      stream.pause();
      void go.promise.then(() => stream.resume());
      stream.onEnd(() => stream.end());
    });
    const stream = (await clientAs("w")).open(dispatcherService.session);
    stream.onMessage(() => {});
    const output = "x".repeat(100_000);
    let sent = 0;
    while (stream.send({ health: { events: [{ output }] } })) sent++;
    sent++;
    const room = stream.drained();
    go.resolve();
    await room;
    stream.end();
    await new Promise((resolve) => stream.onClose(resolve));
    expect(received).toBe(sent);
  });

  test("give a paused client the last messages before they close", async () => {
    server.stream(dispatcherService.session, (stream) => {
      for (let seq = 1; seq <= 5; seq++) stream.send({ heartbeatAck: { seq } });
      stream.end();
    });
    const stream = (await clientAs("w")).open(dispatcherService.session);
    const received: number[] = [];
    stream.onMessage(({ heartbeatAck }) => {
      received.push(Number(heartbeatAck?.seq));
      stream.pause();
    });
    expect(await new Promise((resolve) => stream.onClose(resolve))).toBeUndefined();
    expect(received).toEqual([1, 2, 3, 4, 5]);
  });
});

describe("certificate changes with open connections", () => {
  const whoCalls = (): { callers: Caller[] } => {
    const callers: Caller[] = [];
    server.unary(controlService.create, (_request, { caller }: CallContext) => {
      callers.push(caller);
      return {};
    });
    return { callers };
  };

  test("a renewed client certificate applies only to new connections", async () => {
    const { callers } = whoCalls();
    const identity = new TlsIdentity(root.certPem, await certify("before", "worker"));
    const channel = channelTo(address, identity);
    await channel.call(controlService.create, {});
    identity.setIdentity(await certify("after", "manager"));
    await channel.call(controlService.create, {});
    server.reconnectPeers(100);
    await expect
      .poll(async () => {
        await channel.call(controlService.create, {}).catch(() => undefined);
        return callers.at(-1);
      })
      .toMatchObject({ nodeId: "after", role: "manager" });
    expect(callers.slice(0, 2)).toMatchObject([{ nodeId: "before" }, { nodeId: "before" }]);
  });

  test("clients can connect throughout a rotation of the root certificate", async () => {
    const { callers } = whoCalls();
    const old = await clientAs("old");
    await old.call(controlService.create, {});
    serverIdentity.setCa(root.certPem + otherRoot.certPem);
    const ofNewRoot = new TlsIdentity(
      root.certPem + otherRoot.certPem,
      await certify("new", "worker", otherRoot),
    );
    await channelTo(address, ofNewRoot).call(controlService.create, {});
    serverIdentity.setIdentity(await certify("server", "manager", otherRoot));
    const onlyNew = new TlsIdentity(otherRoot.certPem, await certify("new2", "worker", otherRoot));
    await channelTo(address, onlyNew).call(controlService.create, {});
    expect(callers).toMatchObject([{ nodeId: "old" }, { nodeId: "new" }, { nodeId: "new2" }]);
  });

  test("a client with a certificate of another root is anonymous", async () => {
    const { callers } = whoCalls();
    const foreign = new TlsIdentity(root.certPem, await certify("mallory", "manager", otherRoot));
    await channelTo(address, foreign).call(controlService.create, {});
    expect(callers).toEqual([{ kind: "anonymous" }]);
  });

  test("a client refuses a server with a worker's certificate", async () => {
    whoCalls();
    serverIdentity.setIdentity(await certify("worker", "worker"));
    const client = await clientAs("w");
    const call = client.call(controlService.create, {}, { timeoutMs: 30_000 });
    await expect(call).rejects.toMatchObject({ code: "UNAVAILABLE" });
  });
});

test("a handler gets its caller's address", async () => {
  const peers: unknown[] = [];
  server.unary(controlService.create, (_request, { peer, from }) => {
    peers.push(peer, from);
    return {};
  });
  await (await clientAs("w")).call(controlService.create, {});
  const port = expect.any(Number);
  expect(peers).toEqual([expect.stringMatching(/^127\.0\.0\.1:\d+$/), { host: "127.0.0.1", port }]);
});

describe("byte streams", () => {
  async function pair(): Promise<{
    readonly client: ByteStream;
    readonly server: ByteStream;
    /** Resolves when the call has ended. */
    readonly over: Promise<unknown>;
  }> {
    const accepted = Promise.withResolvers<ByteStream>();
    server.stream(taskStreamsService.open, (stream) => {
      const bytes = new ByteStream(stream, "server");
      stream.onMessage((chunk) => bytes.receive(chunk));
      accepted.resolve(bytes);
    });
    const stream = (await clientAs("w")).open(taskStreamsService.open);
    const client = new ByteStream(stream, "client");
    stream.onMessage((chunk) => client.receive(chunk));
    // Also fails when the test's channels close.
    client.on("error", () => {});
    const over = new Promise((resolve) => stream.onClose(resolve));
    return { client, server: await accepted.promise, over };
  }

  /** Unlike `buffer` of Node, leaves the other direction open. */
  function bytesOf(stream: Readable): Promise<Buffer> {
    const parts: Buffer[] = [];
    stream.on("data", (part: Buffer) => parts.push(part));
    return new Promise((resolve, reject) => {
      stream.once("end", () => resolve(Buffer.concat(parts)));
      stream.once("error", reject);
    });
  }

  test("carry all bytes both ways, although one end stops sending first", async () => {
    const { client, server } = await pair();
    const [question, answer] = [randomBytes(3_000_000), randomBytes(5_000_000)];
    client.end(question);
    expect((await bytesOf(server)).equals(question)).toBe(true);
    Readable.from([answer]).pipe(server);
    // The client reads after the server has sent everything.
    for (let i = 0; i < 100; i++) await turn();
    expect((await bytesOf(client)).equals(answer)).toBe(true);
  });

  test("keep what is unread when the call ends", async () => {
    const { client, server, over } = await pair();
    server.end();
    client.resume().end("answer");
    expect(await over).toBeUndefined();
    expect(String(await bytesOf(server))).toBe("answer");
  });

  test("free everything when a slow reader gives up", async () => {
    const { client, server: reader } = await pair();
    reader.on("error", () => {});
    client.write(randomBytes(1_000_000));
    await expect.poll(() => reader.readableLength).toBeGreaterThan(200_000);
    for (let i = 0; i < 100; i++) await turn();
    reader.destroy();
    // Waits for what is left of the call.
    await server.stop(600_000);
  });

  test("stop the sender while the reader is slow", async () => {
    const { client, server } = await pair();
    let sent = 0;
    const piece = randomBytes(100_000);
    const source = new Readable({
      read() {
        sent += piece.length;
        this.push(sent > 50_000_000 ? null : piece);
      },
    });
    source.pipe(client);
    await expect.poll(() => server.readableLength).toBeGreaterThan(0);
    for (let i = 0; i < 1_000; i++) await turn();
    expect(sent).toBeLessThan(20_000_000);
    expect((await bytesOf(server)).length).toBe(50_000_000);
  });

  test("report at one end that the other has broken off", async () => {
    const { client, server } = await pair();
    const failed = new Promise<Error>((resolve) => server.once("error", resolve));
    server.resume();
    client.destroy(new Error("lost"));
    await expect(failed).resolves.toMatchObject({ name: "ClusterError" });
  });
});
