import { MessageType, newMessage } from "raft-ts";
import { afterEach, beforeEach, expect, test } from "vitest";
import { systemClock, systemRng } from "../../../../shared/node/clock.ts";
import type { TlsListener } from "../../../../shared/node/listener/tls-listener.ts";
import type { TlsIdentity } from "../../../../shared/node/tls.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { freePort } from "../../../../test/lib/free-port.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { openPeerPort, TestAuthority } from "../../testing/peer-port.ts";
import type { TransportCounters } from "../transport.ts";
import { PeerLink } from "./peer-link.ts";
import type { PeerStream } from "./peer-stream.ts";

let authority: TestAuthority;
let port: TlsListener;
let link: PeerLink | undefined;
let connections: { stream: PeerStream; ended: boolean }[];
let got: number[];
let trouble: string[];
let counters: TransportCounters;
let refused: number;

async function listen(at: number): Promise<void> {
  const identity = await authority.identify("m");
  port = await openPeerPort({ identity, onStream, onRefused: () => refused++, port: at });
}

function onStream(stream: PeerStream): void {
  const connection = { stream, ended: false };
  connections.push(connection);
  stream.onMessage((frame) => {
    for (const message of frame.batch?.messages ?? []) got.push(message.index ?? 0);
  });
  stream.onEnd(() => {
    connection.ended = true;
    stream.end();
  });
}

beforeEach(async () => {
  [connections, got, trouble, refused] = [[], [], [], 0];
  counters = { sent: 0, received: 0, dropped: 0 };
  authority = await TestAuthority.create();
  await listen(await freePort());
});

afterEach(async () => {
  link?.close(0);
  await port.close();
});

function linkTo(identity: TlsIdentity, clock: Clock = systemClock): PeerLink {
  const address = `127.0.0.1:${port.port}`;
  link = new PeerLink({
    peer: { raftId: 2, nodeId: "m", addr: address, raftPort: port.port },
    address,
    hello: {},
    members: () => [],
    identity,
    clock,
    rng: systemRng(),
    logger: silentLogger,
    events: {
      unreachable: () => trouble.push("unreachable"),
      gone: () => trouble.push("gone"),
      removed: () => trouble.push("removed"),
    },
    counters,
  });
  return link;
}

test("a renewed certificate opens a new connection without losing messages", async () => {
  const identity = await authority.identify("m2");
  const to = linkTo(identity);
  await expect.poll(() => to.connected).toBe(true);
  identity.setIdentity(await authority.certify("m2"));
  to.renew();
  const sent: number[] = [];
  let next = 1;
  await expect
    .poll(() => {
      const index = next++;
      sent.push(index);
      to.send([newMessage({ type: MessageType.App, to: 2, from: 1, index })]);
      return connections.length === 2 && connections[0]?.ended;
    })
    .toBe(true);
  await expect.poll(() => [...got].sort((a, b) => a - b)).toEqual(sent);
  expect(to.connected).toBe(true);
  expect(connections[1]?.ended).toBe(false);
  expect([trouble, counters.dropped]).toEqual([[], 0]);
});

test("keeps the old connection if the peer refuses a renewed certificate", async () => {
  const identity = await authority.identify("m2");
  const to = linkTo(identity);
  await expect.poll(() => to.connected).toBe(true);
  identity.setIdentity(await (await TestAuthority.create()).certify("m2"));
  to.renew();
  await expect.poll(() => refused).toBe(1);
  to.send([newMessage({ type: MessageType.App, to: 2, from: 1, index: 7 })]);
  await expect.poll(() => got).toEqual([7]);
  expect(connections.length).toBe(1);
});

test("reports a lost peer once and reconnects when the peer returns", async () => {
  const identity = await authority.identify("m2");
  const clock = new HandClock();
  const to = linkTo(identity, clock);
  const soon = (look: () => unknown) => expect.poll(() => clock.advance(50).then(look));
  const count = (what: string): number => trouble.filter((one) => one === what).length;
  await expect.poll(() => to.connected).toBe(true);
  const at = port.port;
  await port.close();
  await soon(() => count("gone")).toBe(1);
  await soon(() => count("unreachable")).toBeGreaterThan(2);
  expect(count("gone")).toBe(1);
  await listen(at);
  await soon(() => to.connected).toBe(true);
});

test("openNow dials a disconnected peer immediately, and only once", async () => {
  const identity = await authority.identify("m2");
  const clock = new HandClock();
  const to = linkTo(identity, clock);
  await expect.poll(() => to.connected).toBe(true);
  connections[0]?.stream.destroy(new ClusterError("CANCELLED", "gone"));
  await expect.poll(() => to.connected).toBe(false);
  // The clock stands still, so the link does not retry by itself.
  const tried = connections.length;
  to.openNow();
  to.openNow();
  await expect.poll(() => to.connected).toBe(true);
  to.openNow();
  to.send([newMessage({ type: MessageType.App, to: 2, from: 1, index: 7 })]);
  await expect.poll(() => got).toEqual([7]);
  expect(connections.length).toBe(tried + 1);
});
