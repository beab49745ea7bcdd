/**
 * Decides which nodes may speak to this manager over Raft, and as which member. A certificate is
 * not enough, since removed managers keep theirs until it expires.
 *
 * It admits the members that its log names. New ones may be missing there, even the leader that has
 * to send the log. So it also admits nodes that
 * - an entry of this log adds, committed or not, or
 * - an admitted node names: it could say the same things itself.
 *
 * If all members that a manager knows were replaced while it was away, it must be removed and join
 * again.
 */
import { ClusterError } from "../../../shared/util/errors.ts";
import {
  findMember,
  isRemoved,
  type Member,
  type MemberAddress,
  type MemberList,
} from "../membership.ts";

/** Stands for the leader that admitted this manager. */
const HOST = "";

export interface AdmissionStart {
  readonly selfId: number;
  /** Committed, but perhaps not applied since the start. */
  readonly index: number;
  readonly known: MemberList;
  /** The leader named them when this manager joined. */
  readonly told: readonly MemberAddress[];
}

export class PeerAdmission {
  readonly #selfId: number;
  #index: number;
  #known: MemberList;
  #coming: readonly MemberAddress[] = [];
  readonly #named = new Map<string, readonly MemberAddress[]>();

  constructor({ selfId, index, known, told }: AdmissionStart) {
    this.#selfId = selfId;
    this.#index = index;
    this.#known = known;
    this.#named.set(HOST, told);
    this.#tidy();
  }

  get members(): readonly Member[] {
    return this.#known.members;
  }

  /** After a start, `index` may be lower than what is known. */
  applied(index: number, membership: MemberList): void {
    if (index < this.#index) return;
    this.#index = index;
    this.#known = membership;
    this.#tidy();
  }

  appended(member: MemberAddress): void {
    this.#coming = [...this.#coming.filter(({ raftId }) => raftId !== member.raftId), member];
    this.#tidy();
  }

  named(nodeId: string, members: readonly MemberAddress[]): void {
    this.#named.set(nodeId, members);
  }

  refuseNode(nodeId: string): ClusterError | undefined {
    if (this.#all().some((member) => member.nodeId === nodeId)) return undefined;
    if (this.#known.removed.some((removed) => removed.nodeId === nodeId)) return removedError();
    return new ClusterError("UNAVAILABLE", `node ${nodeId} is not a known raft member`);
  }

  /** Undefined if this node may speak as this member. */
  refuse(nodeId: string, raftId: number): ClusterError | undefined {
    if (this.#isRemoved(raftId)) return removedError();
    const owner = this.#all().find((member) => member.raftId === raftId);
    if (owner !== undefined && owner.nodeId !== nodeId) {
      const message = `raft id ${raftId} belongs to node ${owner.nodeId}, not to node ${nodeId}`;
      return new ClusterError("PERMISSION_DENIED", message);
    }
    // This log may lack the new id of a member that joined again.
    return this.refuseNode(nodeId);
  }

  #all(): readonly MemberAddress[] {
    const others = [...this.#coming, ...[...this.#named.values()].flat()];
    return [...this.#known.members, ...others.filter(({ raftId }) => !this.#isRemoved(raftId))];
  }

  #isRemoved(raftId: number): boolean {
    return isRemoved(this.#known, raftId);
  }

  #tidy(): void {
    const known = (raftId: number): boolean => findMember(this.#known, raftId) !== undefined;
    this.#coming = this.#coming.filter(({ raftId }) => !known(raftId) && !this.#isRemoved(raftId));
    // The log now names everyone that the leader named.
    if (known(this.#selfId)) this.#named.delete(HOST);
    for (const by of this.#named.keys()) {
      if (by !== HOST && this.refuseNode(by) !== undefined) this.#named.delete(by);
    }
  }
}

/** A removed member that gets this stops its Raft. */
function removedError(): ClusterError {
  return new ClusterError("FAILED_PRECONDITION", "this raft member was removed from the cluster", {
    reason: { kind: "member-removed" },
  });
}
