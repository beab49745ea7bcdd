/** The Transport port over TLS: this manager's Raft port, and links to those of others. */
import type { Message } from "raft-ts";
import { PROTOCOL_VERSION } from "../../../../shared/domain/version.ts";
import { TlsKeys } from "../../../../shared/node/tls-keys.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { Rng } from "../../../../shared/util/rng.ts";
import type { SnapshotReader } from "../../log/snapshot-store.ts";
import { type MemberAddress, raftAddress } from "../../membership.ts";
import type { TlsMaterial } from "../../options.ts";
import type {
  JoinRequest,
  JoinResponse,
  Transport,
  TransportCounters,
  TransportEvents,
} from "../transport.ts";
import type { CallJoin } from "./join-client.ts";
import { provePeer } from "./peer-dialer.ts";
import { PeerLink } from "./peer-link.ts";
import { PeerListener } from "./peer-listener.ts";

const CLOSE_GRACE_MS = 500;

export interface TlsTransportOptions {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly listenHost: string;
  readonly advertiseAddr: string;
  readonly raftPort: number;
  readonly tls: TlsMaterial;
  readonly callJoin: CallJoin;
  readonly clock: Clock;
  readonly rng: Rng;
  readonly logger: Logger;
}

export class TlsTransport implements Transport {
  readonly #options: TlsTransportOptions;
  readonly #identity: TlsKeys;
  readonly #links = new Map<number, PeerLink>();
  /** Members sent these addresses themselves: they are newer than the log's. */
  readonly #heard = new Map<number, MemberAddress>();
  #tls: TlsMaterial;
  #peers: readonly MemberAddress[] = [];
  #members: readonly MemberAddress[] = [];
  #events: TransportEvents | undefined;
  #listener: PeerListener | undefined;
  readonly #counters: TransportCounters = { sent: 0, received: 0, dropped: 0 };

  private constructor(options: TlsTransportOptions) {
    this.#options = options;
    this.#tls = options.tls;
    this.#identity = new TlsKeys(options.tls.caPem, options.tls);
  }

  /** Serves no peer before `start`. */
  static async open(options: TlsTransportOptions): Promise<TlsTransport> {
    const transport = new TlsTransport(options);
    const { clusterId, listenHost, raftPort, clock, logger } = options;
    transport.#listener = await PeerListener.open({
      ...{ host: listenHost, port: raftPort, identity: transport.#identity, clusterId, logger },
      events: () => transport.#events,
      onHello: (member) => transport.#onHello(member),
      counters: transport.#counters,
      now: () => clock.now(),
    });
    return transport;
  }

  start(events: TransportEvents): void {
    this.#events = events;
  }

  setPeers(peers: readonly MemberAddress[], members: readonly MemberAddress[]): void {
    this.#peers = peers;
    this.#members = members;
    this.#listener?.recheck();
    this.#link();
    for (const link of this.#links.values()) link.nameMembers();
  }

  #link(): void {
    const events = this.#events;
    if (events === undefined) return;
    const wanted = new Map(this.#peers.map((peer) => [peer.raftId, peer]));
    // A leader may be missing from this log. Without answers it would never send the entries that
    // name it.
    for (const [raftId, member] of this.#heard) {
      if (events.admission.refuse(member.nodeId, raftId)) this.#heard.delete(raftId);
      else wanted.set(raftId, member);
    }
    for (const [raftId, link] of this.#links) {
      const peer = wanted.get(raftId);
      if (peer !== undefined && this.#addressOf(peer) === link.address) continue;
      this.#links.delete(raftId);
      link.close(CLOSE_GRACE_MS);
    }
    for (const [raftId, peer] of wanted) {
      if (!this.#links.has(raftId)) this.#links.set(raftId, this.#connect(peer, events));
    }
  }

  #addressOf(member: Omit<MemberAddress, "raftId">): string {
    return raftAddress(member, this.#options.raftPort);
  }

  /** The peer is up, so a retry need not wait. */
  #onHello(member: MemberAddress): void {
    this.#heard.set(member.raftId, member);
    this.#link();
    this.#links.get(member.raftId)?.openNow();
  }

  #connect(peer: MemberAddress, events: TransportEvents): PeerLink {
    const { clusterId, nodeId, advertiseAddr: addr, raftPort } = this.#options;
    const { clock, rng, logger } = this.#options;
    const from = { raftId: events.raftId, nodeId, addr, raftPort };
    return new PeerLink({
      ...{ clock, rng, logger, peer, events, counters: this.#counters, identity: this.#identity },
      address: this.#addressOf(peer),
      hello: { protocolVersion: PROTOCOL_VERSION, clusterId, from },
      members: () => this.#members,
    });
  }

  send(messages: readonly Message[]): void {
    const byPeer = Map.groupBy(messages, ({ to }) => to);
    for (const [raftId, list] of byPeer) {
      const link = this.#links.get(raftId);
      if (link === undefined) this.#counters.dropped += list.length;
      else link.send(list);
      this.#counters.sent += list.length;
    }
  }

  sendSnapshot(message: Message, reader: SnapshotReader): void {
    const link = this.#links.get(message.to);
    const sent = link === undefined ? reader.close() : link.sendSnapshot(message, reader);
    sent.then(
      () => this.#events?.snapshotSent(message.to, link !== undefined),
      (error: unknown) => {
        this.#options.logger.warn({ error, to: message.to }, "a snapshot could not be sent");
        this.#events?.snapshotSent(message.to, false);
      },
    );
  }

  connected(raftId: number): boolean {
    return this.#links.get(raftId)?.connected === true;
  }

  async probe(member: Omit<MemberAddress, "raftId">): Promise<boolean> {
    const { nodeId } = member;
    const address = this.#addressOf(member);
    try {
      await provePeer({ address, nodeId, identity: this.#identity });
      return true;
    } catch (error) {
      this.#options.logger.info({ error, address, nodeId }, "a joining manager does not answer");
      return false;
    }
  }

  requestJoin(address: string, request: JoinRequest): Promise<JoinResponse> {
    return this.#options.callJoin({ address, request, tls: this.#tls });
  }

  counters(): TransportCounters {
    return this.#counters;
  }

  updateTls(tls: TlsMaterial): void {
    this.#tls = tls;
    this.#identity.setCa(tls.caPem);
    this.#identity.setIdentity(tls);
    for (const link of this.#links.values()) link.renew();
  }

  async stop(): Promise<void> {
    for (const link of this.#links.values()) link.close(0);
    this.#links.clear();
    this.#events = undefined;
    const listener = this.#listener;
    this.#listener = undefined;
    await listener?.close();
  }
}
