import { once } from "node:events";
import { connect } from "node:tls";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { skep } from "../../../../proto/messages.ts";
import type { TlsListener } from "../../../../shared/node/listener/tls-listener.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { openPeerPort, TestAuthority } from "../../testing/peer-port.ts";
import { dialPeer, provePeer, RAFT_ALPN } from "./peer-dialer.ts";
import type { PeerStream } from "./peer-stream.ts";

const KEEPALIVE_MS = 60_000;
let authority: TestAuthority;
let port: TlsListener;
let accepted: PeerStream[];

beforeAll(async () => {
  authority = await TestAuthority.create();
});

beforeEach(async () => {
  accepted = [];
  const identity = await authority.identify("m1");
  port = await openPeerPort({ identity, onStream: (stream) => accepted.push(stream) });
});

afterEach(() => port.close());

async function dial(keepaliveMs = KEEPALIVE_MS): Promise<PeerStream> {
  const identity = await authority.identify("m2");
  const address = `127.0.0.1:${port.port}`;
  const dialed = dialPeer({ address, nodeId: "m1", identity, hello: [], keepaliveMs });
  dialed.onMessage(() => {});
  return dialed;
}

function closed(stream: PeerStream): Promise<ClusterError | undefined> {
  return new Promise((resolve) => stream.onClose(resolve));
}

async function peer(): Promise<PeerStream> {
  await expect.poll(() => accepted.length).toBe(1);
  const [first] = accepted;
  if (first === undefined) throw new Error("no peer connected");
  return first;
}

describe("a peer stream", () => {
  test("carries small and large frames in order", async () => {
    const stream = await dial();
    const there = await peer();
    const got: number[] = [];
    there.onMessage((frame) => got.push(frame.chunk?.data?.length ?? -1));
    const sizes = [1, 3 << 20, 0, 70_000, 5];
    for (const size of sizes) stream.send({ chunk: { data: new Uint8Array(size) } });
    await expect.poll(() => got).toEqual(sizes);
    const over = closed(stream);
    there.onEnd(() => there.end());
    stream.end();
    expect(await over).toBeUndefined();
  });

  test("tells the dialer the reason for a refusal", async () => {
    const stream = await dial();
    const over = closed(stream);
    (await peer()).fail(new ClusterError("FAILED_PRECONDITION", "no\n\u001b[31mlonger"));
    expect(await over).toMatchObject({ code: "FAILED_PRECONDITION", message: "no ?[31mlonger" });
  });

  test("tells a removed member by its tag", async () => {
    const message = "in other words";
    const reason = { kind: "member-removed" };
    const over = closed(await dial());
    (await peer()).fail(new ClusterError("FAILED_PRECONDITION", message, { reason }));
    const removed = { code: "FAILED_PRECONDITION", message, reason };
    expect(await over).toMatchObject(removed);
  });

  test("fails with the error that the message handler throws", async () => {
    const stream = await dial();
    const over = closed(stream);
    (await peer()).onMessage(() => {
      throw new ClusterError("INVALID_ARGUMENT", "not that");
    });
    stream.send({ chunk: { last: true } });
    expect(await over).toMatchObject({ code: "INVALID_ARGUMENT", message: "not that" });
  });

  test("refuses frames that are malformed, too long or have too many parts", async () => {
    const entries = Array.from({ length: 300_000 }, () => ({}));
    const many = skep.v1.RaftFrame.encode({ batch: { messages: [{ entries }] } }).finish();
    const head = (length: number): number[] => [
      0,
      0,
      length >> 16,
      (length >> 8) & 255,
      length & 255,
    ];
    const { pair, rootPem: ca } = await authority.identify("m2");
    const to = { host: "127.0.0.1", port: port.port, ca, servername: "raft.skep" };
    for (const [bytes, reason] of [
      [[0, 0xff, 0, 0, 0], "a frame of 4278190080 bytes, expected at most"],
      [[...head(many.length), ...many], "a frame of more than 200000 parts"],
      [[...head(3), 0x0a, 9, 9], "a frame can't be read"],
      [[7, 0, 0, 0, 0], "kind of a frame is 7"],
    ] as const) {
      const socket = connect({
        ...to,
        ALPNProtocols: [RAFT_ALPN],
        cert: pair?.certPem,
        key: pair?.keyPem,
      });
      socket.write(Uint8Array.from(bytes));
      let answer = "";
      socket.on("data", (data) => {
        answer += data;
      });
      (await peer()).onMessage(() => {});
      await once(socket, "close");
      expect(answer).toContain(reason);
      accepted = [];
    }
  });

  test("closes when the peer does not answer", async () => {
    const dialed = await dial(20);
    const over = closed(dialed);
    const there = await peer();
    there.onMessage(() => {});
    await expect.poll(() => dialed.connected).toBe(true);
    there.pause();
    expect(await over).toMatchObject({ code: "UNAVAILABLE", message: "the peer does not answer" });
  });

  test("stays open without traffic while the peer answers", async () => {
    const stream = await dial(250);
    const there = await peer();
    there.onMessage(() => {});
    let over = false;
    stream.onClose(() => {
      over = true;
    });
    let ticks = 0;
    const timer = setInterval(() => ticks++, 250);
    await expect.poll(() => ticks).toBeGreaterThan(4);
    clearInterval(timer);
    expect(over).toBe(false);
    stream.end();
    there.end();
  });
});

test("a dialer accepts only the manager that it expects", async () => {
  const identity = await authority.identify("m2");
  const target = { address: `127.0.0.1:${port.port}`, identity };
  await expect(provePeer({ ...target, nodeId: "m1" })).resolves.toBeUndefined();
  await expect(provePeer({ ...target, nodeId: "m3" })).rejects.toThrow(
    "manager m1, expected manager m3",
  );
  const posing = await authority.identify("w1", "worker");
  const worker = await openPeerPort({ identity: posing, onStream: () => {} });
  const address = `127.0.0.1:${worker.port}`;
  await expect(provePeer({ identity, address, nodeId: "w1" })).rejects.toThrow("worker w1");
  await worker.close();
  await expect(provePeer({ identity, address, nodeId: "w1" })).rejects.toThrow("ECONNREFUSED");
});
