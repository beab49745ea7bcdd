/**
 * The loop's membership: applies and proposes changes, promotes learners, and knows which members
 * are reachable.
 */

import { type ConfState, type Entry, isConfChange, type Snapshot } from "raft-ts";
import { noLeader } from "../../../shared/domain/api/refusals.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { decideChange, decodeChange, toConfChange, VOID_CHANGE } from "../log/member-entry.ts";
import { newRaftId } from "../log/raft-folders.ts";
import type { WireStatus } from "../loop-protocol.ts";
import {
  agrees,
  applyMemberChange,
  decodeMembership,
  findMember,
  isRemoved,
  type Member,
  type MemberAddress,
  type MemberChange,
  type MemberList,
  survivesRemoval,
} from "../membership.ts";
import type { JoinRequest, JoinResponse } from "../peers/transport.ts";
import { ConfQueue } from "./conf-queue.ts";
import { isLeader, type LoopContext } from "./loop-context.ts";

const CAUGHT_UP_ENTRIES = 1000;
const QUORUM_LOSS = "can't remove member from the raft: this would result in a loss of quorum";

interface ConfVersion {
  readonly index: number;
  readonly confState: ConfState;
  readonly membership: MemberList;
}

export class MembershipDriver {
  readonly #loop: LoopContext;
  readonly #selfId: number;
  readonly #queue = new ConfQueue();
  readonly #heardMs = new Map<number, number>();
  readonly #removedBy = new Set<number>();
  #membership: MemberList;
  /** Oldest first: a snapshot may need an older one than the newest. */
  #versions: ConfVersion[];
  /** Earlier entries may contain a change, so none is proposed before this index is applied. */
  #changesFrom = 0;
  #announcing = false;

  constructor(loop: LoopContext) {
    const { storage, membership, identity, applied } = loop;
    this.#loop = loop;
    this.#selfId = identity.raftId;
    this.#membership = membership;
    const { confState } = storage.initialState();
    this.#versions = [{ index: applied, confState, membership }];
    const log = storage.entries(storage.firstIndex(), storage.lastIndex() + 1, Infinity);
    this.appended(typeof log === "string" ? [] : log);
  }

  // ---- queries ----

  confAt(index: number): ConfVersion | undefined {
    return this.#versions.findLast((version) => version.index <= index);
  }

  toldRemoved(by: number): void {
    this.#removedBy.add(by);
    this.maybeLeave();
  }

  /**
   * Needs a majority, so that one lying member can't stop every manager. Waits until the main thread
   * has the state from the disk, with which it tells a removal from a new cluster.
   */
  maybeLeave(): void {
    if (this.#removedBy.size === 0 || this.#loop.applied < this.#loop.hardState.commit) return;
    const others = this.#peers();
    const agree = others.filter(({ raftId }) => this.#removedBy.has(raftId)).length;
    if (agree > others.length / 2) this.#loop.removed();
  }

  /** True if there is no other member, and no learner either. */
  isAlone(): boolean {
    return this.#membership.members.length === 1;
  }

  isOnlyVoter(): boolean {
    const { incoming, outgoing } = this.#loop.node.status().members.voters;
    return incoming.size === 1 && outgoing.size === 0 && incoming.has(this.#selfId);
  }

  /** Tells the main thread who leads, and which members are reachable. */
  report(): void {
    const { hardState, lead, lostEntry } = this.#loop.node.basicStatus();
    const members = this.#membership.members.map((member) => ({
      ...member,
      reachable: this.#reachable(member.raftId),
    }));
    const { term, commit } = hardState;
    const status = { role: this.#role(), term, leader: lead, commit, members };
    this.#loop.emit({ kind: "status", status: { ...status, hasLostEntries: !!lostEntry } });
  }

  #role(): WireStatus["role"] {
    if (this.#loop.signal.aborted) return "stopped";
    const { role, learner } = this.#loop.node.basicStatus();
    if (role === "follower" && learner) return "learner";
    return role === "pre-candidate" ? "candidate" : role;
  }

  /** The leader regularly resets Raft's own `recentActive`. */
  #reachable(raftId: number): boolean {
    if (raftId === this.#selfId) return true;
    const { clock, timing, transport } = this.#loop;
    const heardMs = this.#heardMs.get(raftId) ?? Number.NEGATIVE_INFINITY;
    const recent = clock.now() - heardMs <= 2 * timing.electionTicks * timing.tickMs;
    // A follower hears only from the leader, so it checks its connections to others.
    return recent || (!isLeader(this.#loop) && transport.connected(raftId));
  }

  heardFrom(raftId: number): void {
    this.#heardMs.set(raftId, this.#loop.clock.now());
  }

  /** The voters that this leader reaches, the least behind first. */
  successors(): readonly { readonly raftId: number; readonly match: number }[] {
    return [...this.#loop.node.status().progress]
      .filter(([id, { learner }]) => id !== this.#selfId && !learner && this.#reachable(id))
      .map(([raftId, { match }]) => ({ raftId, match }))
      .sort((a, b) => b.match - a.match);
  }

  // ---- changes in the log ----

  /** Members that these entries add may connect before the entries are committed. */
  appended(entries: readonly Entry[]): void {
    for (const entry of entries.filter(isConfChange)) {
      const change = decodeChange(entry);
      if (change !== undefined && change.kind !== "remove") {
        this.#loop.admission.appended(change.member);
      }
    }
  }

  apply(entry: Entry): void {
    const { index, term } = entry;
    if (!isConfChange(entry)) {
      this.#queue.applied(index, term, false);
      return;
    }
    const { node, logger, removed } = this.#loop;
    const decided = decideChange(this.#membership, entry);
    if ("refused" in decided) {
      const reason = decided.refused;
      const message = "an entry of the raft log changes no member: every manager skips it";
      logger.error({ index, term, reason }, message);
      node.applyConfChange(VOID_CHANGE);
      this.#queue.applied(index, term, false);
      return;
    }
    const { change } = decided;
    const confState = node.applyConfChange(toConfChange(change));
    const before = findMember(this.#membership, this.#selfId);
    this.#set(index, confState, applyMemberChange(this.#membership, change));
    this.#queue.applied(index, term, true);
    const gone = before !== undefined && findMember(this.#membership, this.#selfId) === undefined;
    if (gone) removed();
  }

  restored(snapshot: Snapshot): void {
    const { index, confState } = snapshot.meta;
    const membership = decodeMembership(snapshot.data);
    if (membership === undefined) throw new Error("installed a snapshot without members");
    this.#versions = [];
    this.#set(index, confState, membership);
  }

  #set(index: number, confState: ConfState, membership: MemberList): void {
    assertAgree(confState, membership);
    this.#changesFrom = Math.max(this.#changesFrom, index);
    this.#membership = membership;
    const { storage, admission } = this.#loop;
    const floor = this.confAt(storage.firstIndex())?.index ?? 0;
    this.#versions = this.#versions.filter((version) => version.index >= floor);
    this.#versions.push({ index, confState, membership });
    admission.applied(index, membership);
    this.connect();
    this.report();
  }

  /** The log may not name all members yet. */
  connect(): void {
    const { transport, admission } = this.#loop;
    transport.setPeers(this.#peers(), admission.members);
  }

  #peers(): readonly MemberAddress[] {
    const { members } = this.#loop.admission;
    const ids = new Set(members.map(({ raftId }) => raftId));
    const told = ids.has(this.#selfId) ? [] : this.#loop.identity.peers;
    const missing = told.filter(({ raftId }) => !ids.has(raftId));
    return [...members, ...missing].filter(({ raftId }) => raftId !== this.#selfId);
  }

  // ---- proposals ----

  maybePropose(): void {
    const { node } = this.#loop;
    if (!isLeader(this.#loop) || this.#queue.next() === undefined) return;
    const { hardState, lastIndex, applied } = node.basicStatus();
    // Raft would append an empty entry instead.
    if (applied < this.#changesFrom) return;
    const change = this.#nextChange();
    if (change === undefined) return;
    const refusal = node.proposeConfChange(toConfChange(change));
    if (refusal === undefined) this.#queue.proposed(lastIndex + 1, hardState.term);
  }

  /**
   * A node that joins again has lost its old id's promises, so that id is removed first. Earlier
   * changes are applied by now, and one of them may have added the old id.
   */
  #nextChange(): MemberChange | undefined {
    const change = this.#queue.next();
    if (change?.kind !== "add-learner") return change;
    const { nodeId, raftId } = change.member;
    const old = this.#membership.members.find(
      (member) => member.nodeId === nodeId && member.raftId !== raftId,
    );
    if (old === undefined) return change;
    if (this.#mayRemove(old.raftId)) {
      this.#queue.addFirst({ kind: "remove", raftId: old.raftId });
    } else {
      this.#queue.refuseNext(quorumLoss());
    }
    return this.#nextChange();
  }

  #mayRemove(raftId: number): boolean {
    return survivesRemoval(this.#membership, raftId, (id) => this.#reachable(id));
  }

  leadChanged(): void {
    this.#changesFrom = this.#loop.node.basicStatus().lastIndex;
    this.#queue.clear(notLeader(undefined));
  }

  maybePromote(): void {
    const { node, logger } = this.#loop;
    if (!isLeader(this.#loop)) return;
    if (!this.#membership.members.some((member) => member.learner)) return;
    const { progress, hardState } = node.status();
    for (const [raftId, one] of progress) {
      const member = findMember(this.#membership, raftId);
      if (member === undefined || !member.learner || !this.#reachable(raftId)) continue;
      if (one.match + CAUGHT_UP_ENTRIES < hardState.commit || one.match === 0) continue;
      if (this.#queue.has(raftId)) continue;
      this.#queue.add({ kind: "add-voter", member }).catch((error: unknown) => {
        logger.warn({ error, raftId }, "a learner could not be promoted");
      });
    }
  }

  /** Tells the leader after a restart at another address. */
  async maybeAnnounceAddress(): Promise<void> {
    const { advertiseAddr: addr, raftPort, identity, node, transport, logger } = this.#loop;
    const self = findMember(this.#membership, this.#selfId);
    const leader = findMember(this.#membership, node.basicStatus().lead);
    if (self === undefined || this.#announcing) return;
    if (self.addr === addr && self.raftPort === raftPort) return;
    const request = { nodeId: identity.nodeId, addr, raftPort, raftId: this.#selfId };
    this.#announcing = true;
    try {
      if (isLeader(this.#loop)) await this.join(request);
      else if (leader === undefined) await this.#announceThroughPeers(request);
      else await transport.requestJoin(leader.addr, request);
    } catch (error) {
      // Failures are expected while there is no leader.
      const level = leader === undefined ? "debug" : "warn";
      logger[level](
        { error },
        "could not tell the leader this manager's new address; trying again",
      );
    }
    this.#announcing = false;
  }

  /** If the leader has moved too, neither reaches the other, but a third manager knows where it is. */
  async #announceThroughPeers(request: JoinRequest): Promise<void> {
    const { transport } = this.#loop;
    const ask = ({ addr }: MemberAddress): Promise<unknown> =>
      transport.requestJoin(addr, request).catch((error: unknown) => {
        if (!(error instanceof ClusterError) || error.leaderAddr === undefined) throw error;
        return transport.requestJoin(error.leaderAddr, request);
      });
    await Promise.any(this.#peers().map(ask));
  }

  /** @param request from a node that has proved its id and may be a manager */
  async join(request: JoinRequest): Promise<JoinResponse> {
    this.#assertLeading();
    const { nodeId, addr, raftPort } = request;
    const before = request.raftId === 0 ? undefined : this.#memberOf(request);
    const moved = before?.addr !== addr || before.raftPort !== raftPort;
    if (moved && !(await this.#answersAt(request))) {
      const message = `could not connect to prospective new cluster member using its advertised address: ${addr}`;
      throw new ClusterError("UNAVAILABLE", message);
    }
    this.#assertLeading();
    const raftId = before?.raftId ?? this.#unusedRaftId();
    const kind = before === undefined ? "add-learner" : "update";
    if (moved) await this.#change({ kind, member: { raftId, nodeId, addr, raftPort } });
    const members = this.#membership.members.map(({ learner: _, ...member }) => member);
    return { raftId, clusterId: this.#loop.identity.clusterId, members };
  }

  #memberOf({ raftId, nodeId }: JoinRequest): Member {
    const member = findMember(this.#membership, raftId);
    if (member?.nodeId === nodeId) return member;
    throw new ClusterError("NOT_FOUND", `raft member ${raftId} of node ${nodeId} not found`);
  }

  /** The node there must show its certificate. */
  async #answersAt(request: JoinRequest): Promise<boolean> {
    const { identity, transport } = this.#loop;
    return request.nodeId === identity.nodeId || transport.probe(request);
  }

  async remove(raftId: number): Promise<void> {
    this.#assertLeading();
    if (findMember(this.#membership, raftId) === undefined) return;
    if (!this.#mayRemove(raftId)) throw quorumLoss();
    await this.#change({ kind: "remove", raftId });
  }

  #change(change: MemberChange): Promise<void> {
    const done = this.#queue.add(change);
    this.#loop.act(() => this.maybePropose());
    return done;
  }

  #unusedRaftId(): number {
    for (;;) {
      const id = newRaftId(this.#loop.rng);
      const used =
        findMember(this.#membership, id) !== undefined || isRemoved(this.#membership, id);
      if (!used) return id;
    }
  }

  #assertLeading(): void {
    if (isLeader(this.#loop)) return;
    throw notLeader(findMember(this.#membership, this.#loop.node.basicStatus().lead)?.addr);
  }
}

function quorumLoss(): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", QUORUM_LOSS);
}

function notLeader(leaderAddr: string | undefined): ClusterError {
  return noLeader("this manager is not the leader", leaderAddr);
}

function assertAgree(confState: ConfState, membership: MemberList): void {
  if (agrees(membership, confState)) return;
  const said = JSON.stringify({ confState, members: membership.members });
  throw new Error(`the list of members and Raft's configuration disagree: ${said}`);
}
