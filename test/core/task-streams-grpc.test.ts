/** Nodes' streams through a manager and its skepd, over real connections, in one process. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import type { Duplex } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { describe, expect, onTestFinished, test } from "vitest";
import { TaskStreamClient } from "../../agent/session/task-streams.ts";
import { accessRules } from "../../manager/ca/authorization.ts";
import { TaskStreams } from "../../manager/task-streams/task-streams-server.ts";
import { taskStreamsService } from "../../proto/gen/services.ts";
import { SERVER_NAMES } from "../../shared/domain/caller.ts";
import { systemClock, systemRng } from "../../shared/node/clock.ts";
import { ByteStream } from "../../shared/node/grpc/byte-stream.ts";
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

/** Workers a and b are the ends of every transfer. Both echo what they get on a task's stream. */
async function start({ isOldManager = false, isFollower = false } = {}) {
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
      reachTask: async (request) => nodes[request.nodeId].open({ ...request, manager: { addr } }),
    },
    rng: systemRng(),
    serveImages: () => () => {},
    handOver,
    transferEnds: () => ({ source: "a", target: "b" }),
    isFollower: () => isFollower,
  });
  streams.register(
    isOldManager ? { stream: server.stream.bind(server), serverStream: () => {} } : server,
  );
  const port = await server.listen("127.0.0.1:0");
  const addr = `127.0.0.1:${port}`;
  const served: Duplex[] = [];
  const serve = (stream: Duplex) => served.push(stream.pipe(stream));
  const nodes = {};
  const channels = {};
  for (const name of ["a", "b", "c"]) {
    const identity = await identityOf(name, "worker");
    nodes[name] = new TaskStreamClient({ identity, clock: systemClock, logger, serve });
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
    ...{ streams, handed, nodes, channels, served, addr, port },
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
    move: () => Promise.all(["a", "b"].map((name) => nodes[name].toTransfer(addr, "x", signal))),
    /** As a node of 0.3.0 does it. */
    oldTransfer(nodeId: string): Duplex {
      const call = channels[nodeId].open(taskStreamsService.open);
      const stream = new ByteStream(call, "client").on("error", () => {});
      call.onMessage((chunk) => stream.receive(chunk));
      call.send({ transferId: "x" });
      return stream;
    },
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

  test("between a manager of 0.3.0 and a node", async () => {
    const { streams } = await start({ isOldManager: true });
    for (const _ of [1, 2]) {
      expect(await isEchoed(await streams.open({ nodeId: "a" }, signal))).toBe(true);
    }
    await expect.poll(() => streams.counts).toEqual({ open: 0, opened: 2 });
  });

  test.each([
    ["between two nodes", {}, false],
    ["between two nodes, through a manager of 0.3.0", { isOldManager: true }, false],
    ["between a node of 0.3.0 and a newer one", {}, true],
  ])("%s", async (_between, options, hasOldNode) => {
    const cluster = await start(options);
    const [a, b] = hasOldNode
      ? [cluster.oldTransfer("a"), await cluster.nodes.b.toTransfer(cluster.addr, "x", signal)]
      : await cluster.move();
    b.pipe(b);
    expect(await isEchoed(a)).toBe(true);
    await expect.poll(() => cluster.streams.counts).toEqual({ open: 0, opened: 2 });
  });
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

  test("a move at a follower, except for nodes of 0.3.0", async () => {
    const { move, oldTransfer } = await start({ isFollower: true });
    await expect(move()).rejects.toThrow("must reach the leader's advertised address");
    const [a, b] = ["a", "b"].map(oldTransfer);
    b.pipe(b);
    expect(await isEchoed(a)).toBe(true);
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
