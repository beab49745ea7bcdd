import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { type Duplex, duplexPair, Readable } from "node:stream";
import { buffer, text } from "node:stream/consumers";
import { createServer as createTlsServer } from "node:tls";
import * as fc from "fast-check";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { ClusterError } from "../../util/errors.ts";
import { createRoot } from "../pki.ts";
import { DirectStream } from "./direct-stream.ts";
import { newStreamKey, shakeHands } from "./handshake.ts";
import { pipeBytes } from "./pipe-bytes.ts";
import { ReadBuffers, readInto } from "./read-buffers.ts";

const { signal: never } = new AbortController();
const closed = (stream: Duplex) => new Promise((resolve) => stream.once("close", resolve));

async function socketPair(): Promise<[Socket, Socket]> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const near = connect(server.address().port, "127.0.0.1");
  const [[far]] = await Promise.all([once(server, "connection"), once(near, "connect")]);
  server.close();
  for (const socket of [near, far]) {
    socket.on("error", () => {});
    onTestFinished(() => void socket.destroy());
  }
  return [near, far];
}

async function streamPair(signal = never) {
  const sockets = await socketPair();
  const key = newStreamKey();
  const [a, b] = await Promise.all([
    shakeHands(sockets[0], { key, isClient: true }, signal),
    shakeHands(sockets[1], { key, isClient: false }, never),
  ]);
  return { a, b, sockets };
}

function framed(data: Uint8Array): Buffer {
  const head = Buffer.alloc(4);
  head.writeUInt32BE(data.length);
  return Buffer.concat([head, data]);
}

describe("a direct stream", () => {
  test("lets one end answer after the other has ended, and then closes its connection", async () => {
    const { a, b, sockets } = await streamPair();
    const over = Promise.all(sockets.map(closed));
    a.write("");
    a.end("question");
    let question = "";
    await once(
      b.on("data", (part) => (question += part)),
      "end",
    );
    b.end(`answer to ${question}`);
    await over;
    expect(await text(a)).toBe("answer to question");
  });

  test("gives a slow reader all data, although the writer is long done", async () => {
    const { a, b } = await streamPair();
    const data = randomBytes(700_000);
    b.end();
    const done = closed(a.resume().end(data));
    // The kernel may not take all of it before the reader begins.
    await Promise.race([done, once(b, "readable")]);
    expect((await buffer(b)).equals(data)).toBe(true);
  });

  test.each([
    ["its peer is destroyed", ({ a }) => a.destroy()],
    ["its connection ends in order", ({ sockets }) => sockets[0].end()],
  ])("fails when %s before the end", async (_how, cut) => {
    const pair = await streamPair();
    pair.a.write("half");
    await once(pair.b, "data");
    cut(pair);
    await expect(text(pair.b)).rejects.toThrow("the other end has closed");
  });

  test("keeps an idle connection busy for a proxy until its end, and no reader sees that", async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const [near, far] = await socketPair();
    const [a, b] = [new DirectStream(near), new DirectStream(far)];
    vi.advanceTimersByTime(10_000);
    expect([near.bytesWritten, far.bytesWritten]).toEqual([4, 4]);
    await once(a.end("question"), "finish");
    const sent = near.bytesWritten;
    vi.advanceTimersByTime(10_000);
    expect([near.bytesWritten, far.bytesWritten]).toEqual([sent, 8]);
    b.end("answer");
    expect(await Promise.all([text(a), text(b)])).toEqual(["answer", "question"]);
    expect(vi.getTimerCount()).toBe(0);
  });

  test("fails with the signal's reason, and closes its connection", async () => {
    const life = new AbortController();
    const { a, b } = await streamPair(life.signal);
    life.abort(new ClusterError("PERMISSION_DENIED", "removed"));
    await expect(text(a)).rejects.toThrow("removed");
    await expect(text(b)).rejects.toThrow("the other end has closed");
  });

  test("yields the frames' data however they are split, and fails for every shorter input", () =>
    fc.assert(
      fc.property(
        fc.array(fc.uint8Array({ minLength: 1, maxLength: 300 })),
        fc.integer({ min: 1, max: 40 }),
        fc.nat(5),
        async (parts, pieceBytes, lostBytes) => {
          const whole = Buffer.concat([...parts, Buffer.alloc(0)].map(framed));
          const wire = whole.subarray(0, Math.max(0, whole.length - lostBytes));
          const [near, far] = duplexPair();
          const read = buffer(new DirectStream(near).end());
          far.resume();
          for (let at = 0; at < wire.length; at += pieceBytes) {
            far.write(wire.subarray(at, at + pieceBytes));
          }
          far.end();
          if (lostBytes > 0) await expect(read).rejects.toThrow("the other end has closed");
          else expect(await read).toEqual(Buffer.concat(parts));
        },
      ),
    ));
});

describe("the handshake", () => {
  test("fails at both ends with different keys", async () => {
    const ends = (await socketPair()).map((socket, at) =>
      shakeHands(socket, { key: newStreamKey(), isClient: at === 0 }, never),
    );
    const outcomes = await Promise.allSettled(ends);
    expect(outcomes.map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  });

  test("refuses a server that has a certificate instead of the key", async () => {
    const [near, far] = await socketPair();
    const { certPem: cert, keyPem: key } = await createRoot(Date.now());
    createTlsServer({ cert, key }).emit("connection", far);
    await expect(shakeHands(near, { key: newStreamKey(), isClient: true }, never)).rejects.toThrow(
      /TLS failed: .*certificate/,
    );
  });
});

describe("reused buffers", () => {
  test("this Node.js lets an open socket read into them", async () => {
    const [near, far] = await socketPair();
    const read = new Promise((resolve) => {
      const onRead = (bytes: number, room: Buffer) => {
        resolve(room.toString("latin1", 0, bytes));
        return true;
      };
      expect(readInto(near, new ReadBuffers(), onRead)).toBe(true);
    });
    far.write("hello");
    expect(await read).toBe("hello");
  });

  test("a buffer is used again only when its reader is done with it", () => {
    const buffers = new ReadBuffers();
    let heldBytes = 0;
    buffers.reuse(() => heldBytes);
    const fill = () => {
      buffers.keep(buffers.room().length);
      const chunk = buffers.take();
      heldBytes += chunk.length;
      return chunk.buffer;
    };
    const used = [fill(), fill(), fill()];
    expect(new Set(used).size).toBe(3);
    // The reader still needs one byte of the second buffer, and has never promised to return the first.
    heldBytes = used[2].byteLength + 1;
    expect(used.includes(fill())).toBe(false);
    heldBytes--;
    expect(fill() === used[1]).toBe(true);
  });

  test("carry every byte to a reader that stalls, and hold the writer back meanwhile", async () => {
    const [[input, source], [sink, output], { a, b }] = await Promise.all([
      socketPair(),
      socketPair(),
      streamPair(),
    ]);
    pipeBytes(source, a);
    pipeBytes(b, sink);
    const [sent, received] = [createHash("md5"), createHash("md5")];
    function* parts() {
      for (let count = 0; count < 600; count++) {
        const part = randomBytes(1 + ((count * 7919) % 200_000));
        sent.update(part);
        yield part;
      }
    }
    Readable.from(parts()).pipe(input);
    await expect
      .poll(() => sink.writableNeedDrain && source.isPaused(), { timeout: 20_000 })
      .toBe(true);
    let mostHeld = 0;
    for await (const part of output) {
      received.update(part);
      const held =
        source.readableLength + a.writableLength + b.readableLength + sink.writableLength;
      mostHeld = Math.max(mostHeld, held);
    }
    expect(received.digest("hex")).toBe(sent.digest("hex"));
    expect(mostHeld).toBeLessThan(3 << 20);
  }, 60_000);
});

describe("a pipe from a socket", () => {
  async function pipe() {
    const [[writer, from], { a, b }] = await Promise.all([socketPair(), streamPair()]);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    pipeBytes(from, a);
    const seen = { bytes: 0 };
    b.on("data", ({ length }) => (seen.bytes += length));
    const arrival = async (bytes: number) => {
      while (seen.bytes < bytes) await once(b, "data");
    };
    // A push makes one chunk, which a socket's read need not.
    const feed = async (bytes: number) => {
      from.push(Buffer.alloc(bytes));
      await new Promise(setImmediate);
    };
    return { writer, a, b, seen, feed, arrival };
  }

  test("sends small chunks without a wait", async () => {
    const { feed, arrival, seen } = await pipe();
    for (const total of [1, 2, 3]) await feed(1).then(() => arrival(total));
    expect([seen.bytes, vi.getTimerCount()]).toEqual([3, 0]);
  });

  test.each([
    ["a batch is full", ({ feed }) => feed(160 << 10), 224 << 10],
    ["the source pauses", () => vi.advanceTimersByTime(3), 64 << 10],
    ["the source ends", ({ writer }) => writer.end(), 64 << 10],
  ])("holds large chunks back until %s", async (_name, release, bytes) => {
    const piped = await pipe();
    await piped.feed(32 << 10).then(() => piped.arrival(32 << 10));
    await piped.feed(32 << 10);
    expect(piped.a.writableLength).toBe(32 << 10);
    await release(piped);
    await piped.arrival(bytes);
    expect(piped.seen.bytes).toBe(bytes);
  });
});
