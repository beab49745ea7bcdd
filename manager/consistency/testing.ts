/** Managers in one process that share a log, and apply it when the test lets them. */

import { consistencyService } from "../../proto/gen/services.ts";
import type { Clock } from "../../shared/util/clock.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { LogIndex, NodeId, Term } from "../../shared/util/ids.ts";
import { type Logger, silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { SERVICE_LABELS } from "../process/features.ts";
import type { CommittedEntry, Consensus, RaftMember, RaftStatus } from "../raft/consensus.ts";
import { WatchedConsensus } from "../raft/host/watched-consensus.ts";
import { imageChunks, readImage } from "../store/image.ts";
import type { State } from "../store/state.ts";
import { RaftStore } from "../store/store.ts";
import { Consistency } from "./consistency-loop.ts";
import type { Answer, Question } from "./messages.ts";
import type { Managers } from "./peer-driver.ts";

export class TestManager extends WatchedConsensus implements Consensus {
  readonly nodeId: NodeId;
  readonly raftId: number;
  readonly store: RaftStore;
  readonly consistency: Consistency;
  readonly errors: object[] = [];
  /** Applies entries only for a read barrier. */
  lags = false;
  /** Sees each question from another manager, and may throw or keep it waiting. */
  onQuestion: (question: Question) => void | Promise<void> = () => {};
  readonly #group: TestGroup;

  constructor(group: TestGroup, raftId: number, clock: Clock, life: AbortSignal) {
    super();
    this.#group = group;
    this.raftId = raftId;
    this.nodeId = `m${raftId}` as NodeId;
    const store = new RaftStore({ labels: SERVICE_LABELS, clock });
    store.attach(this);
    this.store = store;
    const logger: Logger = { ...silentLogger, error: (fields) => void this.errors.push(fields) };
    const rng = seededRng(raftId);
    this.consistency = new Consistency(
      { store, consensus: this, image: () => store.image(), managers: group, clock, rng, logger },
      life,
    );
  }

  get applied(): LogIndex {
    return this.store.view((tx) => tx.index) as LogIndex;
  }

  status(): RaftStatus {
    const members = this.#group.managers.map(
      (one): RaftMember => ({
        raftId: one.raftId,
        nodeId: one.nodeId,
        addr: one.nodeId,
        learner: false,
        reachable: true,
        leader: one.leadership() !== undefined,
      }),
    );
    return {
      raftId: this.raftId,
      role: this.leadership() === undefined ? "follower" : "leader",
      term: 1 as Term,
      leader: members.find(({ leader }) => leader),
      commit: this.applied,
      applied: this.applied,
      members,
    };
  }

  async propose(data: Uint8Array): Promise<LogIndex> {
    return this.#group.commit(data);
  }

  async readBarrier(): Promise<LogIndex> {
    this.catchUp();
    return this.applied;
  }

  removeMember(): Promise<void> {
    return Promise.reject(new ClusterError("UNIMPLEMENTED", "the members are fixed"));
  }

  canRemoveMember(): boolean {
    return false;
  }

  async transferLeadership(to?: number): Promise<void> {
    this.endLead(new ClusterError("UNAVAILABLE", "this manager no longer leads"));
    this.#group.managers.find(({ raftId }) => raftId === to)?.lead();
  }

  lead(): void {
    this.lags = false;
    this.beginLead(this.#group.commit(new Uint8Array()));
  }

  catchUp(): void {
    this.store.apply(this.#group.log.slice(this.applied));
  }

  /** Replaces the state with a changed snapshot of it. */
  async alter(change: (state: State) => void): Promise<void> {
    const state = await readImage(streamOf(this.store.image().chunks()));
    change(state);
    await this.store.restore(this.applied, streamOf(imageChunks(state.freeze())));
  }
}

/** The first manager leads. Questions and answers pass through their codecs. */
export class TestGroup implements Managers {
  readonly log: CommittedEntry[] = [];
  readonly managers: readonly [TestManager, TestManager, TestManager];
  onCommit: (entry: CommittedEntry) => void = () => {};

  constructor(clock: Clock, life: AbortSignal) {
    const manager = (raftId: number): TestManager => new TestManager(this, raftId, clock, life);
    this.managers = [manager(1), manager(2), manager(3)];
    this.managers[0].lead();
  }

  commit(data: Uint8Array): LogIndex {
    const entry = { index: (this.log.length + 1) as LogIndex, term: 1 as Term, data };
    this.log.push(entry);
    for (const manager of this.managers) if (!manager.lags) manager.catchUp();
    this.onCommit(entry);
    return entry.index;
  }

  readonly examine: Managers["examine"] = (member, signal) => {
    const manager = this.#managerOf(member);
    const ask = manager.consistency.examineHere(signal);
    const method = consistencyService.examine;
    return async (sent) => {
      const question = method.requestDeserialize(method.requestSerialize(sent));
      await manager.onQuestion(question);
      return method.responseDeserialize(method.responseSerialize(await ask(question))) as Answer;
    };
  };

  readonly repair: Managers["repair"] = (member, request, signal) =>
    this.#managerOf(member).consistency.repairHere(request, signal);

  #managerOf({ raftId }: RaftMember): TestManager {
    const manager = this.managers.find((one) => one.raftId === raftId);
    if (manager === undefined) throw new Error(`no manager ${raftId}`);
    return manager;
  }
}

async function* streamOf(chunks: Iterable<Uint8Array>): AsyncIterable<Uint8Array> {
  yield* chunks;
}
