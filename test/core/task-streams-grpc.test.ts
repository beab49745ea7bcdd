/** Nodes' streams through a manager and its skepd, over real connections, in one process. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { TaskStreamClient } from "../../agent/session/task-streams.ts";
import { accessRules } from "../../manager/ca/authorization.ts";
import { NodeConnection } from "../../manager/task-streams/node-stream-driver.ts";
import { TaskStreams } from "../../manager/task-streams/task-streams-server.ts";
import { taskStreamsService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/api/caller.ts";
import { systemClock, systemRng } from "../../shared/node/clock.ts";
import { CALLER_LIMITS } from "../../shared/node/grpc/caller-limits.ts";
import { GrpcChannel } from "../../shared/node/grpc/channel.ts";
import { GrpcServer } from "../../shared/node/grpc/server.ts";
import { createRoot, createSigningRequest, issueCertificate } from "../../shared/node/pki.ts";
import { TlsIdentity } from "../../shared/node/tls.ts";
import { silentLogger as logger } from "../../shared/util/logger.ts";
import { skepdStreams } from "../lib/skepd-streams.ts";

const { signal } = new AbortController();
const DATA = randomBytes(3_000_000);
const now = Date.now();
const root = await createRoot(now);

async function identityOf(nodeId: string, role: string): Promise<TlsIdentity> {
  const { csrPem, keyPem } = await createSigningRequest();
  const who = { nodeId, role, clusterId: "c" };
  const certPem = await issueCertificate({ root, csrPem, ...who, now, lifeMs: 3_600_000 });
  return new TlsIdentity(root.certPem, { certPem, keyPem });
}

/** What a proxy does with a connection that does not begin with a TLS hello. */
const PROXIES = {
  passes: (_near: Socket, pass: () => Socket) => pass(),
  closes: (near: Socket) => near.destroy(),
  resets: (near: Socket) => near.resetAndDestroy(),
  "hangs on": () => {},
  "answers as a web server": (near: Socket) => near.end("HTTP/1.1 400 Bad Request\r\n\r\n"),
  "cuts the handshake of": (near: Socket, pass: () => Socket) =>
    pass().once("data", () => near.destroy()),
};

async function startProxy(port: number, habit: string) {
  const sockets: Socket[] = [];
  const proxy = { habit, addr: "" };
  const server = createServer({ allowHalfOpen: true }, (near) => {
    sockets.push(near.on("error", () => {}));
    near.once("data", (first) => {
      const pass = () => {
        const far = connect(port, "127.0.0.1").on("error", () => near.destroy());
        near.once("close", () => far.destroy());
        far.write(first);
        return near
          .pipe(far)
          .on("end", () => near.end())
          .on("data", (data) => near.write(data));
      };
      PROXIES[first[0] === 22 ? "passes" : proxy.habit](near, pass);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  proxy.addr = `127.0.0.1:${server.address().port}`;
  return proxy;
}

/**
 * Workers a and b are the ends of every transfer. Both echo what they get on a task's stream.
 *
 * @param proxies by node: the habit of a proxy between that node and the manager
 */
async function start({ isFollower = false, proxies = {} } = {}) {
  const removed = new Set<string>();
  const facts = {
    clusterId: () => "c",
    isRemoved: (nodeId: string) => removed.has(nodeId),
    wantedRole: () => "worker",
    leader: () => "this",
  };
  const identity = await identityOf("m", "manager");
  const server = new GrpcServer({ identity, ...accessRules(facts), log: logger });
  const { handOver, handed } = skepdStreams();
  handed.serveImages = (stream, nodeId) => stream.resume().end(`images for ${nodeId}`);
  const streams = new TaskStreams({
    control: {
      reachTask: async (request) =>
        nodes[request.nodeId].open({ ...request, manager: { addr: addrOf(request.nodeId) } }),
    },
    rng: systemRng(),
    serveImages: (nodeId) => (_request, response) => response.end(`relayed to ${nodeId}`),
    handOver,
    transferEnds: () => ({ source: "a", target: "b" }),
    isFollower: () => isFollower,
  });
  streams.register(server);
  const port = await server.listen("127.0.0.1:0");
  const addr = `127.0.0.1:${port}`;
  const proxyOf = {};
  for (const name in proxies) proxyOf[name] = await startProxy(port, proxies[name]);
  const addrOf = (name: string): string => proxyOf[name]?.addr ?? addr;
  const logged: string[] = [];
  const note = (_fields: object, message: string) => logged.push(message);
  const served: Duplex[] = [];
  const serve = (stream: Duplex) => served.push(stream.pipe(stream));
  const nodes = {};
  const channels = {};
  for (const name of ["a", "b", "c"]) {
    const identity = await identityOf(name, "worker");
    nodes[name] = new TaskStreamClient({
      identity,
      clock: systemClock,
      logger: { ...logger, warn: note, info: note },
      serve,
    });
    const credentials = identity.channelCredentials();
    channels[name] = new GrpcChannel({
      address: addr,
      credentials,
      serverName: SERVER_NAMES.manager,
    });
  }
  onTestFinished(async () => {
    for (const one of [...Object.values(nodes), ...Object.values(channels)]) one.close();
    await server.stop(0);
  });
  return {
    ...{ streams, handed, nodes, channels, served, addr, port, proxyOf, logged },
    remove(nodeId: string) {
      removed.add(nodeId);
      server.recheck();
    },
    /** As skepd does it for `docker exec`. */
    async toTask(nodeId: string): Promise<Duplex> {
      const expected = handed.expect();
      await (await streams.reach({ nodeId, taskId: "t" }, signal)).toClient(expected.id);
      return expected.stream;
    },
    move: () =>
      Promise.all(["a", "b"].map((name) => nodes[name].toTransfer(addrOf(name), "x", signal))),
  };
}

const isEchoed = async (stream: Duplex) => (await buffer(stream.end(DATA))).equals(DATA);

describe("a stream carries data both ways, and ends,", () => {
  test.each([
    ["between skepd and a task", (cluster) => cluster.toTask("a")],
    ["between the manager and a node", ({ streams }) => streams.open({ nodeId: "a" }, signal)],
  ])("%s", async (_between, open) => {
    const cluster = await start();
    expect(await isEchoed(await open(cluster))).toBe(true);
    await expect.poll(() => cluster.streams.counts).toEqual({ open: 0, opened: 1 });
  });

  test("between two nodes", async () => {
    const cluster = await start();
    const [a, b] = await cluster.move();
    b.pipe(b);
    expect(await isEchoed(a)).toBe(true);
    await expect.poll(() => cluster.streams.counts).toEqual({ open: 0, opened: 2 });
  });
});

describe("behind a proxy that passes only TLS", () => {
  const SLOWER = expect.stringContaining("slower path over gRPC");
  const reach = ({ streams }) => streams.reach({ nodeId: "a", taskId: "t" }, signal);

  test.each(Object.keys(PROXIES).slice(1, -1))(
    "and %s other connections, a task's streams work, and the log says so once",
    async (habit) => {
      const cluster = await start({ proxies: { a: habit } });
      for (const _ of [1, 2]) {
        const streams = await Promise.all([reach(cluster), reach(cluster)]);
        for (const stream of streams) expect(await isEchoed(await stream.open())).toBe(true);
        await expect.poll(() => cluster.logged).toEqual([SLOWER]);
      }
      await expect.poll(() => cluster.streams.counts).toEqual({ open: 0, opened: 4 });
    },
  );

  test.each(["closes", "hangs on", "cuts the handshake of"])(
    "and %s other connections, a node reads images",
    async (habit) => {
      const { nodes, proxyOf } = await start({ proxies: { a: habit } });
      const stream = await nodes.a.toImages(proxyOf.a.addr, signal);
      stream.write("GET / HTTP/1.0\r\n\r\n");
      expect(await text(stream)).toContain("relayed to a");
    },
  );

  test.each([{ a: "closes" }, { b: "hangs on" }, { a: "hangs on", b: "closes" }])(
    "a volume moves: %o",
    async (proxies) => {
      const cluster = await start({ proxies });
      const [a, b] = await cluster.move();
      b.pipe(b);
      expect(await isEchoed(a)).toBe(true);
      await expect.poll(() => cluster.streams.counts).toEqual({ open: 0, opened: 2 });
    },
  );

  test("later streams try no connection of their own, until a probe has got through", async () => {
    const cluster = await start({ proxies: { a: "hangs on" } });
    await reach(cluster);
    await expect.poll(() => cluster.logged).toEqual([SLOWER]);
    cluster.proxyOf.a.habit = "passes";
    expect(await reach(cluster)).not.toBeInstanceOf(NodeConnection);
    await expect.poll(() => cluster.logged).toEqual([SLOWER, "streams connect directly again"]);
    expect(await isEchoed(await cluster.toTask("a"))).toBe(true);
  });

  test("a direct stream is whole for a reader that is slower than its node", async () => {
    const cluster = await start({ proxies: { a: "passes" } });
    const data = DATA.subarray(0, 100_000);
    const stream = (await cluster.toTask("a")).end(data);
    await expect.poll(() => cluster.served[0]?.closed).toBe(true);
    await sleep(200);
    expect((await buffer(stream)).equals(data)).toBe(true);
  });

  test("a follower still refuses a move", async () => {
    const { nodes, proxyOf, logged } = await start({ isFollower: true, proxies: { a: "closes" } });
    await nodes.a.toImages(proxyOf.a.addr, signal);
    await expect.poll(() => logged).toEqual([SLOWER]);
    const stream = await nodes.a.toTransfer(proxyOf.a.addr, "x", signal);
    await expect(text(stream)).rejects.toThrow("must reach the leader's advertised address");
  });
});

test("one broken connection neither warns nor keeps a node from the direct path", async () => {
  const cluster = await start({ proxies: { a: "closes" } });
  const proxy = cluster.proxyOf.a;
  const habits = ["closes"];
  Object.defineProperty(proxy, "habit", { get: () => habits.pop() ?? "passes" });
  const reach = () => cluster.streams.reach({ nodeId: "a" }, signal);
  expect(await reach()).not.toBeInstanceOf(NodeConnection);
  await expect.poll(reach).toBeInstanceOf(NodeConnection);
  expect(cluster.logged).toEqual([]);
});

describe("a stream fails at both ends", () => {
  test.each([
    ["when its node is removed", (cluster) => cluster.remove("a")],
    ["when its node stops", ({ nodes }) => nodes.a.close()],
    ["when the manager ends", ({ handed }) => handed.closeAll()],
  ])("%s", async (_when, cut) => {
    const cluster = await start();
    const ends = [await cluster.toTask("a"), ...(await cluster.move())];
    await expect.poll(() => cluster.served.length).toBe(1);
    ends.push(...cluster.served);
    cut(cluster);
    await expect.poll(() => ends.every((end) => end.errored !== null)).toBe(true);
    expect(ends.some((end) => end.readableEnded)).toBe(false);
    await expect.poll(() => cluster.streams.counts.open).toBe(0);
  });

  test("when the client leaves, although the node reads nothing", async () => {
    const cluster = await start();
    const client = await cluster.toTask("a");
    for (let count = 0; count < 20; count++) client.write(DATA);
    await expect.poll(() => cluster.served[0]?.isPaused()).toBe(true);
    client.destroy();
    await expect.poll(() => cluster.served[0].errored).not.toBe(null);
  });
});

describe("the manager refuses", () => {
  test("a node that is no end of the transfer, and a removed one", async () => {
    const { nodes, addr, remove } = await start();
    await expect(nodes.c.toTransfer(addr, "x", signal)).rejects.toThrow("no move of a volume");
    expect(await text(await nodes.c.toImages(addr, signal))).toBe("images for c");
    remove("b");
    await expect(nodes.b.toImages(addr, signal)).rejects.toThrow("node b was removed");
  });

  test("a move at a follower", async () => {
    const { move } = await start({ isFollower: true });
    await expect(move()).rejects.toThrow("must reach the leader's advertised address");
  });

  test("a ticket that is wrong, and one that was used", async () => {
    const { channels, port, streams } = await start();
    const call = channels.a.open(taskStreamsService.connect);
    call.send({ transferId: "x" });
    call.end();
    const { ticket } = await new Promise((resolve) => call.onMessage(resolve));
    const show = (bytes: Buffer) => {
      const socket = connect(port, "127.0.0.1");
      socket.write(bytes);
      return socket.resume();
    };
    await once(show(Buffer.concat([ticket.subarray(0, 8), randomBytes(16)])), "close");
    expect(streams.counts.opened).toBe(0);
    const first = show(ticket);
    await expect.poll(() => streams.counts.opened).toBe(1);
    await once(show(ticket), "close");
    expect(streams.counts).toEqual({ open: 1, opened: 1 });
    // The connection does not outlast its call.
    call.fail(new Error("over"));
    await once(first, "close");
  });

  test("more streams to its images than one connection of a node may have calls", async () => {
    const { nodes, channels, addr } = await start();
    const count = CALLER_LIMITS.worker.streams;
    for (let opened = 0; opened < count; opened++) await nodes.a.toImages(addr, signal);
    const call = channels.a.open(taskStreamsService.connect);
    call.onMessage(() => {});
    call.send({ images: true });
    call.end();
    const refusal = await new Promise((resolve) => call.onClose(resolve));
    expect(refusal).toMatchObject({ code: "RESOURCE_EXHAUSTED" });
  }, 120_000);
});

test("a client that leaves during a stream's handshake leaves nothing behind", async () => {
  const { streams } = await start();
  const leave = new AbortController();
  const reach = streams.reach.bind(streams);
  let isClosed = false;
  streams.reach = async (...args) => {
    const stream = await reach(...args);
    stream.onClose(() => {
      isClosed = true;
    });
    leave.abort(new Error("the client has left"));
    return stream;
  };
  await expect(streams.open({ nodeId: "a" }, leave.signal)).rejects.toThrow("has left");
  await expect.poll(() => isClosed).toBe(true);
});

test("a node that gives up waiting for its partner leaves nothing behind", async () => {
  const { nodes, addr, streams } = await start();
  const end = new AbortController();
  const waiting = nodes.a.toTransfer(addr, "x", end.signal);
  await expect.poll(() => streams.counts.open).toBe(1);
  end.abort(new Error("the leader has changed"));
  await expect(waiting).rejects.toThrow("the leader has changed");
  await expect.poll(() => streams.counts.open).toBe(0);
});

test("a node waits only once for a silent address, and notices when it answers", async () => {
  const { nodes, port } = await start();
  const held = [];
  const gate = createServer((socket) => held.push(socket.on("error", () => {})));
  await once(gate.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    gate.close();
    for (const socket of held) socket.destroy();
  });
  const address = `127.0.0.1:${gate.address().port}`;
  expect(await nodes.a.reaches(address)).toBe(false);
  const answers = ["b", "a"].map(async (name) => [name, await nodes[name].reaches(address)]);
  expect(await Promise.race(answers)).toEqual(["a", false]);
  await Promise.all(answers);
  for (const socket of held) {
    socket.pipe(connect(port, "127.0.0.1").on("error", () => {})).pipe(socket);
  }
  await expect.poll(() => nodes.a.reaches(address)).toBe(true);
});
