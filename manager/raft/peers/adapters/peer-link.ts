/**
 * Keeps a connection to one peer open, with a bounded queue. Each snapshot has its own connection,
 * so that messages don't wait.
 */

import type { Message } from "raft-ts";
import type { skep } from "../../../../proto/messages.ts";
import type { TlsKeys } from "../../../../shared/node/tls-keys.ts";
import { type Backoff, backoffMs } from "../../../../shared/util/backoff.ts";
import type { Clock, Timer } from "../../../../shared/util/clock.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { Rng } from "../../../../shared/util/rng.ts";
import type { SnapshotReader } from "../../log/snapshot-store.ts";
import type { MemberAddress } from "../../membership.ts";
import { toWire } from "../raft-messages.ts";
import type { TransportCounters, TransportEvents } from "../transport.ts";
import { dialPeer } from "./peer-dialer.ts";
import type { PeerStream } from "./peer-stream.ts";

const CHUNK_BYTES = 1 << 20;
const KEEPALIVE_MS = 1_000;
const RECONNECT: Backoff = { firstMs: 20, mostMs: 1_000 };
/**
 * A broken connection is retried at once, but not more often than this: if the port refuses it, the
 * peer's process has ended.
 */
const AT_ONCE_EVERY_MS = 200;
/** A slower dial has lost its first packet, and waits for the kernel to resend it. */
const STALE_DIAL_MS = 200;
const MAX_QUEUED_MESSAGES = 8192;
const MAX_QUEUED_BYTES = 64 << 20;
const MAX_FRAME_BYTES = 1 << 20;
const RENEW_AGAIN_MS = 5_000;
const SNAPSHOT_STALL_MS = 30_000;

const CLOSED = new ClusterError("CANCELLED", "the link was closed");

export interface PeerLinkOptions {
  readonly peer: MemberAddress;
  readonly address: string;
  readonly hello: skep.v1.RaftHello.$Properties;
  readonly members: () => readonly MemberAddress[];
  readonly identity: TlsKeys;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
  readonly events: Pick<TransportEvents, "unreachable" | "gone" | "removed">;
  readonly counters: TransportCounters;
}

export class PeerLink {
  readonly peer: MemberAddress;
  readonly #options: PeerLinkOptions;
  #connection: PeerStream | undefined;
  /** Has a newer certificate, and takes over when it is connected. */
  #next: PeerStream | undefined;
  #queue: Message[] = [];
  #queuedBytes = 0;
  #blocked = false;
  #failures = 0;
  #wasConnected = false;
  #atOnceMs = Number.NEGATIVE_INFINITY;
  #openedMs = 0;
  #timer: Timer | undefined;
  #renewal: Timer | undefined;
  #closed = false;
  #told = false;
  /** A refused link retries often, but logs each reason once. */
  #loggedReason = "";
  readonly #snapshots = new Set<PeerStream>();

  constructor(options: PeerLinkOptions) {
    this.#options = options;
    this.peer = options.peer;
    this.#open();
  }

  get address(): string {
    return this.#options.address;
  }

  get connected(): boolean {
    return this.#connection?.connected === true;
  }

  send(messages: readonly Message[]): void {
    if (this.#closed) return;
    for (const message of messages) {
      const bytes = sizeOf(message);
      const full = this.#queue.length >= MAX_QUEUED_MESSAGES;
      if (full || this.#queuedBytes + bytes > MAX_QUEUED_BYTES) {
        this.#options.counters.dropped++;
        this.#unreachable();
        continue;
      }
      this.#queue.push(message);
      this.#queuedBytes += bytes;
    }
    this.#flush();
  }

  /** The peer was heard from, so a retry need not wait. */
  openNow(): void {
    if (this.#closed || this.#connection?.connected === true) return;
    const { clock } = this.#options;
    // A recent attempt may still be answered.
    if (this.#connection !== undefined && clock.now() - this.#openedMs < STALE_DIAL_MS) return;
    const stale = this.#connection;
    this.#connection = undefined;
    stale?.destroy(CLOSED);
    this.#failures = 0;
    this.#timer?.cancel();
    this.#open();
  }

  /** Resolves when the peer has stored it. Closes the reader. */
  async sendSnapshot(message: Message, reader: SnapshotReader): Promise<void> {
    const stream = this.#dial();
    this.#snapshots.add(stream);
    const over = new Promise<void>((resolve, reject) => {
      let taken = false;
      stream.onMessage(() => {
        taken = true;
      });
      stream.onClose((error) => {
        this.#snapshots.delete(stream);
        if (taken) resolve();
        else reject(error ?? new ClusterError("UNAVAILABLE", "the connection was ended"));
      });
    });
    over.catch(() => {});
    try {
      stream.send({ chunk: { message: toWire(message) } });
      for await (const data of reader.chunks()) {
        for (let at = 0; at < data.length && !stream.signal.aborted; at += CHUNK_BYTES) {
          stream.send({ chunk: { data: data.subarray(at, at + CHUNK_BYTES) } });
          await this.#drained(stream);
        }
        if (stream.signal.aborted) break;
      }
      stream.send({ chunk: { last: true } });
      await over;
    } catch (error) {
      stream.fail(new ClusterError("CANCELLED", "the snapshot could not be read"));
      throw error;
    } finally {
      await reader.close();
    }
  }

  close(graceMs: number): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#renewal?.cancel();
    const streams = [this.#connection, this.#next];
    for (const stream of streams) stream?.end();
    this.#options.clock.after(graceMs, () => {
      for (const stream of [...streams, ...this.#snapshots]) stream?.destroy(CLOSED);
    });
  }

  nameMembers(): void {
    if (this.#connection?.connected === true) this.#connection.send(this.#members());
  }

  /** The old connection stays until the new certificate is accepted, so that no message is lost. */
  renew(): void {
    if (this.#closed || this.#connection === undefined) return;
    this.#renewal?.cancel();
    this.#next?.destroy(CLOSED);
    const next: PeerStream = this.#dialForMessages(() => this.#goOver(next));
    this.#next = next;
    next.onClose((error) => this.#onClose(next, error));
  }

  #goOver(next: PeerStream): void {
    if (this.#next !== next || this.#closed) return;
    this.#next = undefined;
    this.#connection?.end();
    this.#wasConnected = true;
    this.#use(next);
    this.#flush();
  }

  async #drained(stream: PeerStream): Promise<void> {
    const timer = this.#options.clock.after(SNAPSHOT_STALL_MS, () => {
      stream.fail(new ClusterError("DEADLINE_EXCEEDED", "the peer stopped reading the snapshot"));
    });
    await stream.drained();
    timer.cancel();
  }

  #hello(): skep.v1.RaftHello.$Properties {
    return { ...this.#options.hello, toRaftId: this.peer.raftId };
  }

  #members() {
    return { members: { members: [...this.#options.members()] } };
  }

  #dial(onConnected: () => void = () => {}): PeerStream {
    const { address, identity } = this.#options;
    return dialPeer({
      ...{ address, identity, nodeId: this.peer.nodeId, keepaliveMs: KEEPALIVE_MS, onConnected },
      hello: [{ hello: this.#hello() }, this.#members()],
    });
  }

  #dialForMessages(onConnected: () => void): PeerStream {
    const dialed = this.#dial(onConnected);
    dialed.onMessage(() => {});
    return dialed;
  }

  #open(): void {
    this.#openedMs = this.#options.clock.now();
    const dialed = this.#dialForMessages(() => {
      this.#told = false;
      this.#loggedReason = "";
      this.#wasConnected = true;
    });
    this.#use(dialed);
    dialed.onClose((error) => this.#onClose(dialed, error));
  }

  #use(dialed: PeerStream): void {
    this.#connection = dialed;
    this.#blocked = false;
    this.#timer?.cancel();
    // The connection has lasted, so the next retry is quick again.
    this.#timer = this.#options.clock.after(RECONNECT.mostMs, () => {
      this.#failures = 0;
      this.#told = false;
    });
  }

  #onClose(dialed: PeerStream, error: ClusterError | undefined): void {
    if (this.#next === dialed) this.#renewLater(error);
    if (this.#connection !== dialed) return;
    this.#connection = undefined;
    this.#timer?.cancel();
    if (this.#closed) return;
    const { events, counters, clock, rng, logger } = this.#options;
    counters.dropped += this.#queue.length;
    this.#queue = [];
    this.#queuedBytes = 0;
    const reason = error?.message ?? "the connection was ended";
    if (reason !== this.#loggedReason) {
      logger.info({ peer: this.peer, reason }, "the connection to a manager failed");
      this.#loggedReason = reason;
    }
    if (isBecause(error, "member-removed")) events.removed(this.peer.raftId);
    this.#unreachable();
    if (Object(error?.cause).code === "ECONNREFUSED" && !this.#told) {
      this.#told = true;
      events.gone(this.peer.raftId);
    }
    const retryMs = this.#nextRetryMs(clock.now());
    this.#timer = clock.after(retryMs * (0.5 + rng.fraction()), () => {
      if (!this.#closed) this.#open();
    });
  }

  #nextRetryMs(nowMs: number): number {
    const wasConnected = this.#wasConnected;
    this.#wasConnected = false;
    if (wasConnected && nowMs - this.#atOnceMs >= AT_ONCE_EVERY_MS) {
      this.#atOnceMs = nowMs;
      return RECONNECT.firstMs;
    }
    return backoffMs(RECONNECT, ++this.#failures);
  }

  #renewLater(error: ClusterError | undefined): void {
    this.#next = undefined;
    const { clock, logger } = this.#options;
    logger.info({ peer: this.peer, error }, "a connection with the new certificate was refused");
    this.#renewal = clock.after(RENEW_AGAIN_MS, () => this.renew());
  }

  #unreachable(): void {
    this.#options.events.unreachable(this.peer.raftId);
  }

  #flush(): void {
    const stream = this.#connection;
    while (stream !== undefined && !this.#blocked && this.#queue.length > 0) {
      let bytes = 0;
      let count = 0;
      for (const message of this.#queue) {
        const size = sizeOf(message);
        if (count > 0 && bytes + size > MAX_FRAME_BYTES) break;
        bytes += size;
        count++;
      }
      const messages = this.#queue.splice(0, count).map(toWire);
      this.#queuedBytes -= bytes;
      if (stream.send({ batch: { messages } })) continue;
      this.#blocked = true;
      stream.drained().then(
        () => {
          if (this.#connection !== stream) return;
          this.#blocked = false;
          this.#flush();
        },
        () => {},
      );
    }
  }
}

function sizeOf(message: Message): number {
  let bytes = 64;
  for (const entry of message.entries) bytes += entry.data.length + 24;
  return bytes;
}
