/** Raft's Transport over the simulated network. Messages are encoded as in reality. */

import { type Message, MessageType } from "raft-ts";
import type { SnapshotReader } from "../../manager/raft/log/snapshot-store.ts";
import type { MemberAddress } from "../../manager/raft/membership.ts";
import { parseMessage, toWire } from "../../manager/raft/peers/raft-messages.ts";
import type {
  JoinRequest,
  JoinResponse,
  Transport,
  TransportCounters,
  TransportEvents,
} from "../../manager/raft/peers/transport.ts";
import { skep } from "../../proto/messages.ts";
import { isBecause } from "../../shared/util/error-reason.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { RaftWitness } from "./checkers/raft.ts";
import type { Life } from "./life.ts";
import type { Network } from "./network.ts";
import type { World } from "./world.ts";

const JOIN_TIMEOUT_MS = 10_000;
const GREET_EVERY_MS = 1_000;
const TYPE_NAMES = new Map(Object.entries(MessageType).map(([name, type]) => [type, name]));
/** Too frequent to trace. */
const QUIET: ReadonlySet<MessageType> = new Set([MessageType.Heartbeat, MessageType.HeartbeatResp]);

interface Endpoint {
  readonly life: Life;
  readonly nodeId: string;
  readonly events: TransportEvents;
  /** An accepted peer announces its address. */
  readonly hello: (peer: MemberAddress) => void;
  /** At the control port. */
  readonly join: (request: JoinRequest) => Promise<JoinResponse>;
}

export class RaftPorts {
  readonly world: World;
  readonly network: Network;
  readonly witness: RaftWitness;
  readonly #endpoints = new Map<string, Endpoint>();
  /** Notified when a process ends. */
  readonly #watchers = new Set<RaftTransport>();

  constructor(world: World, network: Network, witness: RaftWitness) {
    this.world = world;
    this.network = network;
    this.witness = witness;
  }

  at(addr: string): Endpoint | undefined {
    const endpoint = this.#endpoints.get(addr);
    return endpoint?.life.alive === true ? endpoint : undefined;
  }

  listen(addr: string, endpoint: Endpoint, transport: RaftTransport): void {
    this.#endpoints.set(addr, endpoint);
    this.#watchers.add(transport);
  }

  stop(addr: string, transport: RaftTransport): void {
    this.#endpoints.delete(addr);
    this.#watchers.delete(transport);
  }

  /** A dead process's kernel resets its connections. */
  died(addr: string): void {
    for (const watcher of this.#watchers) {
      if (!watcher.life.alive) this.#watchers.delete(watcher);
      else watcher.peerDied(addr);
    }
  }
}

export class RaftTransport implements Transport {
  readonly life: Life;
  readonly #ports: RaftPorts;
  /** Also serves as the node's id. */
  readonly #addr: string;
  readonly #join: Endpoint["join"];
  #events: TransportEvents | undefined;
  #peers = new Map<number, MemberAddress>();
  #members: readonly MemberAddress[] = [];
  /** Peers that the log may not contain yet. */
  readonly #heard = new Map<number, MemberAddress>();
  #sent = 0;
  #received = 0;

  constructor(ports: RaftPorts, life: Life, addr: string, join: Endpoint["join"]) {
    this.#ports = ports;
    this.life = life;
    this.#addr = addr;
    this.#join = join;
  }

  start(events: TransportEvents): void {
    this.#events = events;
    const hello = (peer: MemberAddress): void => void this.#heard.set(peer.raftId, peer);
    const [life, nodeId, join] = [this.life, this.#addr, this.#join];
    this.#ports.listen(this.#addr, { life, nodeId, events, hello, join }, this);
    this.#greet();
  }

  /** Reconnects as real links do, so that removed members learn of their removal. */
  #greet(): void {
    const { network } = this.#ports;
    for (const peer of this.#peers.values()) {
      network.send(this.#addr, peer.addr, () => {
        const endpoint = this.#ports.at(peer.addr);
        endpoint?.life.enter(() => this.#enter(endpoint, peer.raftId));
      });
    }
    this.life.after(GREET_EVERY_MS, () => this.#greet());
  }

  /** Whether the peer accepts this member. If so, it learns the members that this one knows. */
  #enter({ events, hello }: Endpoint, to: number): boolean {
    const raftId = this.#events?.raftId ?? 0;
    const refusal = events.admission.refuse(this.#addr, raftId);
    if (refusal === undefined) {
      hello({ raftId, nodeId: this.#addr, addr: this.#addr, raftPort: 1 });
      events.admission.named(this.#addr, this.#members);
      return true;
    }
    if (isBecause(refusal, "member-removed")) {
      const { network } = this.#ports;
      const peer = this.#peers.get(to);
      const hears = peer !== undefined && network.open(peer.addr, this.#addr);
      if (hears) this.life.after(1, () => this.#events?.removed(to));
    }
    return false;
  }

  setPeers(peers: readonly MemberAddress[], members: readonly MemberAddress[]): void {
    this.#peers = new Map(peers.map((peer) => [peer.raftId, peer]));
    this.#members = members;
  }

  send(messages: readonly Message[]): void {
    const { world, witness, network } = this.#ports;
    for (const message of messages) {
      this.#sent++;
      witness.sent(this.#addr, message);
      if (!QUIET.has(message.type)) world.note(`${this.#addr} ${describe(message)}`);
      const peer = this.#peers.get(message.to) ?? this.#heard.get(message.to);
      if (peer === undefined || this.#ports.at(peer.addr) === undefined) {
        this.life.after(1, () => this.#events?.unreachable(message.to));
        continue;
      }
      const bytes = skep.v1.RaftMessage.encode(toWire(message)).finish();
      network.send(this.#addr, peer.addr, () => this.#arrive(peer, bytes));
    }
  }

  #arrive(peer: MemberAddress, bytes: Uint8Array): void {
    const endpoint = this.#ports.at(peer.addr);
    const message = parseMessage(skep.v1.RaftMessage.decode(bytes));
    if (endpoint === undefined || message === undefined) return;
    endpoint.life.enter(() => {
      const { events } = endpoint;
      if (events.raftId !== message.to || !this.#enter(endpoint, message.to)) return;
      this.#received++;
      try {
        events.messages(message.from, [message]);
      } catch (error) {
        if (!(error instanceof ClusterError)) throw error;
        this.#ports.witness.refused(peer.nodeId, error.message);
      }
    });
  }

  sendSnapshot(message: Message, reader: SnapshotReader): void {
    const { world, network } = this.#ports;
    const to = this.#peers.get(message.to);
    world.note(`${this.#addr} ${describe(message)}`);
    const outcome = (ok: boolean): void =>
      void this.life.after(1, () => this.#events?.snapshotSent(message.to, ok));
    const send = async (): Promise<void> => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of reader.chunks()) chunks.push(Uint8Array.from(chunk));
      await reader.close();
      const breaks = network.loss > 0 && world.chance(0.3);
      const endpoint = to && this.#ports.at(to.addr);
      if (to === undefined || endpoint === undefined) return outcome(false);
      this.life.after(network.delayMs() + 5, () => {
        if (!network.openBothWays(this.#addr, to.addr)) return outcome(false);
        endpoint.life.enter(() => {
          const { events } = endpoint;
          const entered = events.raftId === message.to && this.#enter(endpoint, message.to);
          if (!entered) return outcome(false);
          events.snapshot(message, replay(chunks, breaks)).then(
            () => outcome(true),
            () => outcome(false),
          );
        });
      });
      // A dead peer never answers.
      this.life.after(10_000, () => {
        if (!endpoint.life.alive) outcome(false);
      });
    };
    send().catch(() => outcome(false));
  }

  peerDied(addr: string): void {
    for (const [raftId, peer] of this.#peers) {
      if (peer.addr !== addr || !this.#ports.network.openBothWays(this.#addr, addr)) continue;
      this.life.after(this.#ports.network.delayMs(), () => {
        if (this.#ports.at(addr) === undefined) this.#events?.gone(raftId);
      });
    }
  }

  connected(raftId: number): boolean {
    const peer = this.#peers.get(raftId);
    if (peer === undefined || this.#ports.at(peer.addr) === undefined) return false;
    return this.#ports.network.openBothWays(this.#addr, peer.addr);
  }

  async probe({ addr, nodeId }: Omit<MemberAddress, "raftId">): Promise<boolean> {
    await new Promise<void>((wake) => this.life.after(this.#ports.network.delayMs(), wake));
    if (!this.#ports.network.openBothWays(this.#addr, addr)) return false;
    // A joining manager does not serve yet, but its port shows its certificate.
    return this.#ports.at(addr) === undefined || this.#ports.at(addr)?.nodeId === nodeId;
  }

  requestJoin(addr: string, request: JoinRequest): Promise<JoinResponse> {
    const { network } = this.#ports;
    return new Promise((resolve, reject) => {
      const unavailable = (): void =>
        reject(new ClusterError("UNAVAILABLE", `no answer at ${addr}`));
      const timer = this.life.after(JOIN_TIMEOUT_MS, unavailable);
      this.life.after(network.delayMs(), () => {
        const endpoint = this.#ports.at(addr);
        if (endpoint === undefined || !network.openBothWays(this.#addr, addr)) {
          timer.cancel();
          return unavailable();
        }
        const answer = (settle: () => void): void =>
          void this.life.after(network.delayMs(), () => {
            if (!network.openBothWays(this.#addr, addr)) return;
            timer.cancel();
            settle();
          });
        endpoint.life.enter(() => {
          endpoint.join(request).then(
            (response) => answer(() => resolve(response)),
            (error: unknown) => answer(() => reject(error)),
          );
        });
      });
    });
  }

  counters(): TransportCounters {
    return { sent: this.#sent, received: this.#received, dropped: 0 };
  }

  updateTls(): void {}

  async stop(): Promise<void> {
    this.#ports.stop(this.#addr, this);
  }
}

function describe(m: Message): string {
  const last = m.entries.at(-1);
  const entries = last === undefined ? "" : ` +${m.entries.length}..${last.index}`;
  const snapshot = m.snapshot === undefined ? "" : ` snapshot ${m.snapshot.meta.index}`;
  const at = `t${m.term} i${m.index}/t${m.logTerm} c${m.commit}`;
  const rejects = m.reject ? " rejects" : "";
  return `> ${m.to.toString(36)} ${TYPE_NAMES.get(m.type)} ${at}${entries}${snapshot}${rejects}`;
}

async function* replay(
  chunks: readonly Uint8Array[],
  breaks: boolean,
): AsyncGenerator<Uint8Array, void> {
  const end = breaks ? Math.floor(chunks.length / 2) : chunks.length;
  yield* chunks.slice(0, end);
  if (breaks) throw new ClusterError("UNAVAILABLE", "the stream broke");
}
