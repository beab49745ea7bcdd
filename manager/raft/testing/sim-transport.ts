/** The Transport port over a simulated network. */

import type { Message } from "raft-ts";
import { isBecause } from "../../../shared/util/error-reason.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { SnapshotReader } from "../log/snapshot-store.ts";
import type { MemberAddress } from "../membership.ts";
import type {
  JoinRequest,
  JoinResponse,
  Transport,
  TransportCounters,
  TransportEvents,
} from "../peers/transport.ts";
import type { VirtualClock } from "./virtual-clock.ts";

export class SimNetwork {
  readonly clock: VirtualClock;
  readonly rng: Rng;
  readonly raftPorts: Map<string, TransportEvents> = new Map();
  readonly controlPorts: Map<string, (request: JoinRequest) => Promise<JoinResponse>> = new Map();
  loss = 0;
  readonly #cut = new Set<string>();

  constructor(clock: VirtualClock, rng: Rng) {
    this.clock = clock;
    this.rng = rng;
  }

  cut(addr: string, off: boolean): void {
    if (off) this.#cut.add(addr);
    else this.#cut.delete(addr);
  }

  passes(from: string, to: string): boolean {
    return !this.#cut.has(from) && !this.#cut.has(to) && this.rng.fraction() >= this.loss;
  }

  delayMs(): number {
    return 0.2 + this.rng.fraction() * 2;
  }
}

export class SimTransport implements Transport {
  readonly #network: SimNetwork;
  readonly #addr: string;
  readonly #nodeId: string;
  #events: TransportEvents | undefined;
  #peers = new Map<number, MemberAddress>();
  #members: readonly MemberAddress[] = [];
  #sent = 0;
  /** A stream keeps its messages in order. */
  readonly #lastArrival = new Map<number, number>();

  constructor(network: SimNetwork, addr: string, nodeId: string) {
    this.#network = network;
    this.#addr = addr;
    this.#nodeId = nodeId;
  }

  start(events: TransportEvents): void {
    this.#events = events;
    this.#network.raftPorts.set(this.#addr, events);
  }

  setPeers(peers: readonly MemberAddress[], members: readonly MemberAddress[]): void {
    this.#peers = new Map(peers.map((peer) => [peer.raftId, peer]));
    this.#members = members;
  }

  send(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#sent++;
      this.#deliver(message.to, (events) => {
        if (this.#enter(events)) events.messages(message.from, [message]);
      });
    }
  }

  #enter(there: TransportEvents): boolean {
    const refusal = there.admission.refuse(this.#nodeId, this.#events?.raftId ?? 0);
    if (refusal === undefined) there.admission.named(this.#nodeId, this.#members);
    else if (isBecause(refusal, "member-removed")) this.#events?.removed(there.raftId);
    return refusal === undefined;
  }

  sendSnapshot(message: Message, reader: SnapshotReader): void {
    const sent = async (): Promise<void> => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of reader.chunks()) chunks.push(Uint8Array.from(chunk));
      await reader.close();
      const arrived = this.#deliver(message.to, (events) => {
        if (!this.#enter(events)) {
          this.#events?.snapshotSent(message.to, false);
          return;
        }
        events.snapshot(message, replay(chunks)).then(
          () => this.#events?.snapshotSent(message.to, true),
          () => this.#events?.snapshotSent(message.to, false),
        );
      });
      if (!arrived) this.#events?.snapshotSent(message.to, false);
    };
    sent().catch(() => this.#events?.snapshotSent(message.to, false));
  }

  connected(raftId: number): boolean {
    const peer = this.#peers.get(raftId);
    return peer !== undefined && this.#network.raftPorts.has(peer.addr);
  }

  async probe({ addr, nodeId }: Omit<MemberAddress, "raftId">): Promise<boolean> {
    return addr !== "" && nodeId !== "";
  }

  requestJoin(addr: string, request: JoinRequest): Promise<JoinResponse> {
    const { clock } = this.#network;
    return new Promise((resolve, reject) => {
      clock.after(this.#network.delayMs(), () => {
        const join = this.#network.controlPorts.get(addr);
        if (join === undefined || !this.#network.passes(this.#addr, addr)) {
          reject(new ClusterError("UNAVAILABLE", `no answer at ${addr}`));
        } else {
          join(request).then(resolve, reject);
        }
      });
    });
  }

  counters(): TransportCounters {
    return { sent: this.#sent, received: 0, dropped: 0 };
  }

  updateTls(): void {}

  async stop(): Promise<void> {
    this.#network.raftPorts.delete(this.#addr);
  }

  #deliver(to: number, arrive: (events: TransportEvents) => void): boolean {
    const peer = this.#peers.get(to);
    const { clock } = this.#network;
    if (peer === undefined || !this.#network.passes(this.#addr, peer.addr)) {
      clock.after(1, () => this.#events?.unreachable(to));
      return false;
    }
    const at = Math.max(this.#lastArrival.get(to) ?? 0, clock.now() + this.#network.delayMs());
    this.#lastArrival.set(to, at);
    clock.after(at - clock.now(), () => {
      const events = this.#network.raftPorts.get(peer.addr);
      if (events?.raftId === to) arrive(events);
    });
    return true;
  }
}

async function* replay(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* chunks;
}
