import { MessageType, newMessage } from "raft-ts";
import { afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { PROTOCOL_VERSION } from "../../../../shared/domain/version.ts";
import type { TlsIdentity } from "../../../../shared/node/tls.ts";
import type { ClusterError } from "../../../../shared/util/errors.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { type MemberList, NO_MEMBERS } from "../../membership.ts";
import { TestAuthority } from "../../testing/peer-port.ts";
import { PeerAdmission } from "../peer-admission.ts";
import { toWire } from "../raft-messages.ts";
import type { TransportEvents } from "../transport.ts";
import { MAX_CHUNK_BYTES } from "./peer-connection.ts";
import { dialPeer } from "./peer-dialer.ts";
import { PeerListener } from "./peer-listener.ts";
import type { PeerStream } from "./peer-stream.ts";

const SELF = 2;
const member = (raftId: number, nodeId: string) => ({
  ...{ raftId, nodeId, addr: "127.0.0.1:2377", raftPort: 1, learner: false },
});
const GROUP: MemberList = { ...NO_MEMBERS, members: [member(1, "m1"), member(SELF, "m2")] };

let authority: TestAuthority;
let admission: PeerAdmission;
let listener: PeerListener;
let got: number[];
let told: object[];
let nowMs: number;
let snapshot: (chunks: AsyncIterable<Uint8Array>) => Promise<void>;

beforeAll(async () => {
  authority = await TestAuthority.create();
});

beforeEach(async () => {
  [got, told, nowMs] = [[], [], 0];
  admission = new PeerAdmission({ selfId: SELF, index: 1, known: GROUP, told: [] });
  const events: TransportEvents = {
    raftId: SELF,
    admission,
    messages: (from, messages) => void got.push(from, messages.length),
    snapshot: (_, chunks) => snapshot(chunks),
    unreachable: () => {},
    gone: () => {},
    snapshotSent: () => {},
    removed: () => {},
  };
  listener = await PeerListener.open({
    ...{ host: "127.0.0.1", port: 0, identity: await authority.identify("m2"), clusterId: "c" },
    events: () => events,
    onHello: () => {},
    counters: { sent: 0, received: 0, dropped: 0 },
    now: () => nowMs,
    logger: { ...silentLogger, warn: (fields) => told.push(fields) },
  });
});

afterEach(() => listener.close());

function open(identity: TlsIdentity, raftId: number, nodeId: string): PeerStream {
  const from = member(raftId, nodeId);
  const hello = { protocolVersion: PROTOCOL_VERSION, clusterId: "c", toRaftId: SELF, from };
  const stream = dialPeer({
    ...{ address: `127.0.0.1:${listener.port}`, nodeId: "m2", identity, keepaliveMs: 60_000 },
    hello: [{ hello }],
  });
  stream.onMessage(() => {});
  return stream;
}

function closed(stream: PeerStream): Promise<ClusterError | undefined> {
  return new Promise((resolve) => stream.onClose(resolve));
}

const vote = (from: number, to = SELF) => ({
  batch: { messages: [toWire(newMessage({ type: MessageType.Vote, from, to, term: 9 }))] },
});

describe("the Raft listener", () => {
  test.each([
    ["a worker", "w1", "worker", "c", 1, "w1", "is for managers of cluster c"],
    ["a manager of another cluster", "m1", "manager", "d", 1, "m1", "is for managers of cluster c"],
    [
      "a manager that is no member",
      "m3",
      "manager",
      "c",
      3,
      "m3",
      "node m3 is not a known raft member",
    ],
    [
      "a member that poses as another",
      "m1",
      "manager",
      "c",
      2,
      "m1",
      "raft id 2 belongs to node m2",
    ],
    ["a member that names another node", "m1", "manager", "c", 1, "m2", "node_id is m2"],
  ] as const)("refuses %s", async (_what, certified, role, cluster, raftId, nodeId, reason) => {
    const identity = await authority.identify(certified, role, cluster);
    const stream = open(identity, raftId, nodeId);
    stream.send(vote(raftId));
    expect((await closed(stream))?.message).toContain(reason);
    expect(got).toEqual([]);
  });

  test("refuses a certificate of another root", async () => {
    const stranger = await (await TestAuthority.create()).certify("m1");
    const identity = await authority.identify("m1");
    identity.setIdentity(stranger);
    expect((await closed(open(identity, 1, "m1")))?.code).toBe("PERMISSION_DENIED");
  });

  test("accepts a member's own messages, but none in another member's name", async () => {
    const stream = open(await authority.identify("m1"), 1, "m1");
    stream.send(vote(1));
    await expect.poll(() => got).toEqual([1, 1]);
    stream.send(vote(7));
    expect((await closed(stream))?.message).toContain("from is 7, the sender is raft member 1");
    expect(got).toEqual([1, 1]);
  });

  test("closes a removed member's connections with the reason", async () => {
    const stream = open(await authority.identify("m1"), 1, "m1");
    stream.send(vote(1));
    await expect.poll(() => got).toEqual([1, 1]);
    const removed = [{ raftId: 1, nodeId: "m1" }];
    admission.applied(2, { members: [member(SELF, "m2")], removed });
    const over = closed(stream);
    listener.recheck();
    expect((await over)?.message).toContain("was removed from the cluster");
    const again = open(await authority.identify("m1"), 9, "m1");
    expect((await closed(again))?.message).toContain("was removed from the cluster");
  });

  test("logs each refused node once, and unknown managers only after a delay", async () => {
    const worker = await authority.identify("w1", "worker");
    for (let i = 0; i < 3; i++) await closed(open(worker, 1, "w1"));
    expect(told).toMatchObject([{ node: "w1", reason: expect.stringContaining("managers") }]);
    const early = await authority.identify("m3");
    await closed(open(early, 3, "m3"));
    expect(told.length).toBe(1);
    nowMs = 11_000;
    for (let i = 0; i < 2; i++) await closed(open(early, 3, "m3"));
    expect(told.length).toBe(2);
  });

  test("closes a node's oldest connection when the node opens too many", async () => {
    const identity = await authority.identify("m1");
    const first = open(identity, 1, "m1");
    const over = closed(first);
    await expect.poll(() => first.connected).toBe(true);
    for (let i = 0; i < 8; i++) open(identity, 1, "m1");
    expect(await over).toMatchObject({ code: "RESOURCE_EXHAUSTED" });
  });
});

test("refuses an oversized snapshot chunk and aborts the snapshot", async () => {
  let taken = 0;
  let failure: unknown;
  snapshot = async (chunks) => {
    try {
      for await (const chunk of chunks) taken += chunk.length;
    } catch (error) {
      failure = error;
      throw error;
    }
  };
  const stream = open(await authority.identify("m1"), 1, "m1");
  const over = closed(stream);
  const confState = { voters: [1], learners: [], votersOutgoing: [], learnersNext: [] };
  const meta = { index: 5, term: 1, confState: { ...confState, autoLeave: false } };
  const fields = { to: SELF, from: 1, term: 1, snapshot: { meta, data: new Uint8Array(0) } };
  stream.send({ chunk: { message: toWire(newMessage({ type: MessageType.Snap, ...fields })) } });
  stream.send({ chunk: { data: new Uint8Array(MAX_CHUNK_BYTES) } });
  stream.send({ chunk: { data: new Uint8Array(MAX_CHUNK_BYTES + 1) } });
  expect(await over).toMatchObject({
    code: "INVALID_ARGUMENT",
    message: `data of a chunk is ${MAX_CHUNK_BYTES + 1} bytes, expected at most ${MAX_CHUNK_BYTES}`,
  });
  await expect.poll(() => failure).toMatchObject({ code: "INVALID_ARGUMENT" });
  expect(taken).toBeLessThanOrEqual(MAX_CHUNK_BYTES);
});
