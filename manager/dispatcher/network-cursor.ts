/**
 * Tracks what one session must still learn of its networks. It stores ids, not changes, so that an
 * object that changed twice is sent once.
 */

import type { skep } from "../../proto/messages.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NetworkId, NodeId, ServiceId, TaskId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { Asked, Confirmation } from "./confirmation.ts";
import type {
  MemberRow,
  NetworkRow,
  PeerRow,
  PrivatePortsRow,
  ServiceRow,
} from "./network-wire.ts";

export type NetworkState = skep.v1.NetworkState.$Properties;

/** The rows that one network host needs. Returns undefined for any other row. */
export interface NetworkRows {
  readonly network: (id: NetworkId) => NetworkRow | undefined;
  readonly peer: (id: NodeId) => PeerRow | undefined;
  readonly member: (id: string) => MemberRow | undefined;
  readonly service: (id: ServiceId) => ServiceRow | undefined;
}

export type RowKind = keyof NetworkRows;

/** Rows per message, of about 200 bytes each; long names count as more. */
const MAX_ROWS = 1_000;
const ROW_BYTES = 200;
const PORT_BYTES = 24;
/** With two, the agent always has the next one. */
const MAX_UNACKED = 2;
/** Then updates continue without an answer, since an agent may hang on one network only. */
const ACK_TIMEOUT_MS = 1_000;

/** After a timeout, an agent must give this many answers before others wait for it again. */
const AMENDS = 10;

const NO_KEY = new Uint8Array();

interface Sent {
  readonly version: number;
  readonly at: Instant;
  readonly waits: readonly Confirmation[];
}

export class NetworkCursor implements Asked {
  readonly nodeId: NodeId;
  /** Empty when the node has no networks. */
  networkHost = "";
  readonly #wake: () => void;
  readonly #changed: Readonly<Record<RowKind, Set<string>>> = {
    network: new Set(),
    peer: new Set(),
    member: new Set(),
    service: new Set(),
  };
  readonly #left = new Set<NetworkId>();
  readonly #drained = new Set<TaskId>();
  /** By member or peer id. */
  readonly #awaited = new Map<string, Confirmation>();
  #knownKey: Uint8Array = NO_KEY;
  #privatePorts: PrivatePortsRow = {};
  #owesPrivatePorts = false;
  #sent: Sent[] = [];
  #parts: NetworkState[] = [];
  #complete = false;
  #version = 0;
  /** While it owes answers, nothing waits for it. */
  #owed = 0;

  constructor(nodeId: NodeId, wake: () => void) {
    this.nodeId = nodeId;
    this.#wake = wake;
  }

  /** Sends everything again, for a new session or network host. */
  restart(networkHost: string): void {
    const silent = networkHost === "" && this.networkHost === "";
    this.networkHost = networkHost;
    for (const set of [...Object.values(this.#changed), this.#left]) set.clear();
    this.#complete = !silent;
    this.#privatePorts = {};
    this.#owesPrivatePorts = false;
    if (!silent) this.#wake();
  }

  /** The agent must hear of the row again, or of its removal. */
  note(kind: RowKind, id: string): void {
    this.#changed[kind].add(id);
    this.#wake();
  }

  leave(id: NetworkId): void {
    this.#left.add(id);
    this.note("network", id);
  }

  drained(id: TaskId): void {
    if (this.networkHost === "") return;
    this.#drained.add(id);
    this.#wake();
  }

  known(key: Uint8Array): void {
    if (this.networkHost === "") return;
    this.#knownKey = key;
    this.#wake();
  }

  keepPrivate(row: PrivatePortsRow): void {
    if (this.networkHost === "" || isSame(row, this.#privatePorts)) return;
    this.#privatePorts = row;
    this.#owesPrivatePorts = true;
    this.#wake();
  }

  /** Answers `wait` once the agent has applied the row's next update. */
  await(kind: RowKind, id: string, wait: Confirmation): void {
    if (this.#owed === 0) {
      wait.expect(this);
      this.#awaited.get(id)?.answered(this);
      this.#awaited.set(id, wait);
    }
    this.note(kind, id);
  }

  letWait(): void {
    this.#owed = AMENDS;
  }

  /** Undefined when the agent is up to date or busy. */
  next(rows: () => NetworkRows, now: Instant): NetworkState | undefined {
    if (this.#parts.length === 0 && !this.#idle && this.#hasRoom(now)) this.#build(rows(), now);
    return this.#parts.shift();
  }

  /** Sends what an overdue answer held back. */
  sweep(now: Instant): void {
    if (this.#sent.length > 0 && !this.#idle && this.#hasRoom(now)) this.#wake();
  }

  ack(version: number): void {
    let count = 0;
    for (const sent of this.#sent) {
      if (sent.version > version) break;
      for (const wait of sent.waits) wait.answered(this);
      count++;
    }
    this.#sent = this.#sent.slice(count);
    this.#owed = Math.max(0, this.#owed - count);
    this.#wake();
  }

  close(): void {
    for (const { waits } of this.#sent) for (const wait of waits) wait.answered(this);
    for (const wait of this.#awaited.values()) wait.answered(this);
    this.#sent = [];
    this.#awaited.clear();
  }

  #hasRoom(now: Instant): boolean {
    const oldest = this.#sent[this.#sent.length - MAX_UNACKED];
    return oldest === undefined || now - oldest.at >= ACK_TIMEOUT_MS;
  }

  get #idle(): boolean {
    const { network, peer, member, service } = this.#changed;
    const rows = network.size + peer.size + member.size + service.size;
    if (this.#complete || this.#owesPrivatePorts) return false;
    return rows + this.#drained.size + this.#knownKey.length === 0;
  }

  #build(rows: NetworkRows, now: Instant): void {
    const state: Required<Omit<NetworkState, "$unknowns" | "privatePorts">> = {
      complete: this.#complete,
      version: ++this.#version,
      networks: [],
      removedNetworks: [],
      peers: [],
      removedPeers: [],
      members: [],
      removedMembers: [],
      services: [],
      removedServices: [],
      drainedTasks: [...this.#drained],
      more: false,
      knownWireguardKey: this.#knownKey,
    };
    const { network, peer, member, service } = this.#changed;
    sort(network, rows.network, state.networks, state.removedNetworks);
    // Left and joined again: its members may have changed.
    for (const id of this.#left)
      if (rows.network(id) !== undefined) state.removedNetworks?.push(id);
    sort(peer, rows.peer, state.peers, state.removedPeers);
    sort(member, rows.member, state.members, state.removedMembers);
    sort(service, rows.service, state.services, state.removedServices);
    this.#sent.push({ version: this.#version, at: now, waits: [...this.#awaited.values()] });
    this.#awaited.clear();
    this.#left.clear();
    this.#drained.clear();
    this.#knownKey = NO_KEY;
    this.#complete = false;
    const privatePorts = this.#owesPrivatePorts && { privatePorts: this.#privatePorts };
    this.#owesPrivatePorts = false;
    this.#parts = partsOf({ ...state, ...privatePorts });
  }
}

/** Clears `changed`. */
function sort<Id extends string, Row>(
  changed: Set<string>,
  rowOf: (id: Id) => Row | undefined,
  rows: Row[] | null,
  removed: string[] | null,
): void {
  for (const id of [...changed].sort() as Id[]) {
    const row = rowOf(id);
    if (row !== undefined) rows?.push(row);
    else removed?.push(id);
  }
  changed.clear();
}

function labelsOf({ labels }: ServiceRow): readonly string[] {
  return Object.entries(labels ?? {}).flat();
}

function partsOf(state: NetworkState): NetworkState[] {
  const { peers, members, services, ...head } = state;
  const parts: NetworkState[] = [];
  let part: NetworkState = { ...head, peers: [], members: [], services: [] };
  let count = 0;
  const place = (names: readonly string[], ports = 0): void => {
    const bytes = names.reduce((sum, { length }) => sum + length, ports * PORT_BYTES);
    const rows = 1 + bytes / ROW_BYTES;
    count += rows;
    if (count <= MAX_ROWS) return;
    parts.push({ ...part, more: true });
    part = { complete: head.complete ?? false, version: head.version ?? 0, peers: [] };
    part = { ...part, members: [], services: [] };
    count = rows;
  };
  for (const row of peers ?? []) {
    place([]);
    part.peers?.push(row);
  }
  for (const row of services ?? []) {
    place(
      [...(row.aliases ?? []).flatMap(({ names }) => names ?? []), ...labelsOf(row)],
      [row, ...(row.boundPorts ?? [])].reduce((sum, { ports }) => sum + (ports?.length ?? 0), 0),
    );
    part.services?.push(row);
  }
  for (const row of members ?? []) {
    place(row.aliases ?? []);
    part.members?.push(row);
  }
  parts.push({ ...part, more: false });
  return parts;
}
