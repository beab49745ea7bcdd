/**
 * Keeps one manager's list of problems. The leader judges, a follower copies the leader's ledger,
 * and a manager without a leader adds that to the last list that it had.
 */

import { clusterNameOf } from "../../../shared/domain/cluster-name.ts";
import { runOf } from "../../../shared/domain/labels/run-label.ts";
import {
  allProblemsOf,
  type Notice,
  type Problem,
  type ProblemList,
  QUORUM_LOST,
  type TwinWriters,
} from "../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../shared/domain/verdict/verdict.ts";
import type { NodeDisk } from "../../../shared/features/problems/disks-topic.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { type Clock, type Instant, type Timer, untilTick } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { hashOf, reasonText } from "../../checks/wording.ts";
import type { Consensus } from "../../raft/consensus.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { Change, ReadTx, Store, Subscription } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { twinWritersOf } from "../../volumes/mounts/writers.ts";
import { type BackupState, backupStateOf, changesCoverage } from "../backup-places/coverage.ts";
import { AdviceTrials, type TrialPorts } from "./advice-driver.ts";
import { CommitWatch, type WriteProgress } from "./evidence/commit-watch.ts";
import { STALLED_MS } from "./evidence/commits.ts";
import { PLANNED } from "./impact.ts";
import { Judge } from "./judge.ts";
import { EMPTY_LEDGER, type Ledger } from "./ledger.ts";
import { ElectionWatch } from "./nodes/elections.ts";
import { asLastSeen, quorumLost } from "./nodes/quorum.ts";
import { areRebooting } from "./nodes/reboots.ts";
import { Patience } from "./patience.ts";
import { type OutputPorts, TaskOutputs } from "./services/output-driver.ts";
import type { KeptProblems, LedgerCopy, ProblemKeeper } from "./source.ts";
import { Verdicts } from "./verdicts/verdicts.ts";

export interface ProblemsPorts extends OutputPorts, TrialPorts {
  readonly store: Pick<Store, "view" | "watch">;
  readonly consensus: Pick<Consensus, "status" | "leadership">;
  readonly views: ViewReader;
  readonly features: readonly ManagerFeature[];
  readonly clock: Clock;
  /** Absent without a real Raft log. */
  readonly progress?: () => WriteProgress;
  /**
   * @param known the version of this manager's ledger
   * @param isCurrent true if this manager applies the entries that it gets
   */
  readonly askLeader: (
    known: string,
    isCurrent: boolean,
    signal: AbortSignal,
  ) => Promise<LedgerCopy>;
}

interface Judging {
  readonly judge: Judge;
  readonly outputs: TaskOutputs;
  readonly trials: AdviceTrials;
  readonly over: AbortController;
}

const PASS_MS = 1_000;
/** A slow pass makes the pause longer, so that the checks take at most a fiftieth of the time. */
const PAUSE_A_WORK = 50;
const MAX_PAUSE_MS = 5_000;
const ASK_MS = 2_000;
/** An election takes a second or two. */
const LEADERLESS_MS = 8_000;
/** A follower judges by itself if the leader does not answer for this long. */
const UNANSWERED_MS = 10_000;
/** The live thread reads the stored ledger. The loop does not wait longer for that. */
const RESTORE_MS = 5_000;

export class ProblemsLoop implements ProblemKeeper {
  readonly disks: Map<NodeId, readonly NodeDisk[]> = new Map();
  readonly commits: CommitWatch = new CommitWatch();
  readonly #elections = new ElectionWatch();
  readonly #ports: ProblemsPorts;
  readonly #signal: AbortSignal;
  readonly #listeners = new Set<() => void>();
  readonly #patience = new Patience();
  readonly #verdicts = new Verdicts();
  #ledger = EMPTY_LEDGER;
  #version = "";
  #judging: Judging | undefined;
  #quorumLost: Problem | undefined;
  #coverage: BackupState | undefined;
  #twins: readonly TwinWriters[] | undefined;
  #hasLedger = false;
  #isSettled = false;
  /** What the listeners were told last. */
  #told = "";
  #timer: Timer | undefined;
  #lastError = "";

  constructor(ports: ProblemsPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
    this.#timer = ports.clock.after(0, () => void this.#tick());
    const { subscription } = ports.store.watch(
      () => undefined,
      ({ reset, changes }) => {
        if (reset) this.#verdicts.reset();
        if (reset || changes.some(changesCoverage)) this.#coverage = undefined;
        // A task that ends can only shorten the list.
        const isListed = (this.#twins?.length ?? 0) > 0;
        if (reset || isListed || changes.some(({ table }) => table !== "task"))
          this.#twins = undefined;
        for (const change of changes) this.#verdicts.apply(change);
      },
    );
    signal.addEventListener("abort", () => {
      subscription.close();
      this.#timer?.cancel();
      this.#stopJudging();
    });
  }

  list(): ProblemList {
    const isBlind = this.#quorumLost !== undefined;
    const all = this.#ledger.open.map(({ problem }) => (isBlind ? asLastSeen(problem) : problem));
    const open = all.filter(({ isOfPreview }) => !isOfPreview);
    const previewProblems = all.filter(({ isOfPreview }) => isOfPreview);
    const own = this.#ownProblem();
    const twinWriters = this.#twinWriters();
    const { needReboot = [] } = this.#ledger;
    const backups = this.#backups();
    const seen = isBlind ? [] : (this.#ledger.notices ?? []);
    const notices = [...this.#ownNotices(), ...seen, ...backups.notices];
    return {
      cluster: this.#clusterName(),
      atMs: this.#ports.clock.now(),
      problems: own === undefined ? open : [own, ...open],
      backups: backups.coverage,
      ...(twinWriters.length > 0 && { twinWriters }),
      ...(previewProblems.length > 0 && { previewProblems }),
      ...(needReboot.length > 0 && { needReboot }),
      ...(notices.length > 0 && { notices }),
      ...(this.#isInDoubt() && { settling: true }),
    };
  }

  ended(): readonly Problem[] {
    return this.#ledger.ended;
  }

  verdicts(): readonly Verdict[] {
    const problems = allProblemsOf(this.list());
    return this.#ports.store.view((tx) =>
      [...tx.all("service")]
        .filter(({ spec }) => runOf(spec) === undefined)
        .map((service) => this.#verdicts.of(tx, service, problems)),
    );
  }

  isSettled(): boolean {
    return this.#isSettled;
  }

  isStalled(): boolean {
    return this.commits.waitingMs >= STALLED_MS;
  }

  onChange(listener: () => void): Subscription {
    this.#listeners.add(listener);
    return { close: () => void this.#listeners.delete(listener) };
  }

  copy(known: string): LedgerCopy {
    const version = this.#version;
    const isNews = this.#hasLedger && (known !== version || known === "");
    const isSettled = this.#judging?.judge.isSettled === true;
    return { version, isSettled, ...(isNews && { ledger: this.#ledger }) };
  }

  /** Takes what this manager had before its restart, unless it has a newer ledger. */
  restore(kept: KeptProblems | undefined): void {
    if (this.#hasLedger) return;
    this.#take(kept?.ledger ?? EMPTY_LEDGER);
    if (this.#ports.consensus.status().leader === undefined) {
      this.#quorumLost ??= kept?.list.problems.find(({ id }) => id.startsWith(QUORUM_LOST));
    }
    this.#tell();
  }

  noteDisks(nodeId: NodeId, disks: readonly NodeDisk[]): void {
    this.disks.set(nodeId, disks);
    this.#judging?.judge.noteDisks(nodeId, disks);
  }

  /** What this manager finds without a leader. */
  #ownProblem(): Problem | undefined {
    return this.#quorumLost ?? this.#elections.problem;
  }

  /** The list is not settled while this loop fails, and no other loop can say why. */
  #ownNotices(): readonly Notice[] {
    if (this.#lastError === "") return [];
    const reason = reasonText(this.#lastError);
    const text = `This manager cannot list the problems: ${reason}`;
    return [{ kind: "failing-loop", text, services: [], nodes: [] }];
  }

  /** A manager that is behind is not green while it waits for the problem that says why. */
  #isInDoubt(): boolean {
    const isEmpty = this.#ledger.open.length === 0 && this.#ownProblem() === undefined;
    return !this.#isSettled || (isEmpty && this.commits.isBehind);
  }

  #backups(): BackupState {
    this.#coverage ??= this.#ports.store.view((tx) => backupStateOf(tx, this.#ledger.shares));
    return this.#coverage;
  }

  #twinWriters(): readonly TwinWriters[] {
    this.#twins ??= this.#ports.store.view(twinWritersOf);
    return this.#twins;
  }

  #clusterName(): string {
    return clusterNameOf(this.#ports.store.view(theCluster)?.spec);
  }

  /** An error here must not end the manager, so it costs one pass. */
  async #tick(): Promise<void> {
    const { clock, logger } = this.#ports;
    let workMs = 0;
    try {
      workMs = await this.#step(clock.now());
      if (this.#isSettled) this.#lastError = "";
    } catch (error) {
      const message = messageOf(error);
      if (message !== this.#lastError) logger.error({ error: message }, "cannot list the problems");
      this.#lastError = message;
      this.#stopJudging();
      this.#isSettled = false;
      workMs = MAX_PAUSE_MS;
    }
    if (this.#signal.aborted) return;
    this.#tell();
    const pauseMs = Math.min(MAX_PAUSE_MS, Math.max(PASS_MS, workMs * PAUSE_A_WORK));
    this.#timer = clock.after(untilTick(clock, pauseMs), () => void this.#tick());
  }

  /** Returns how long the checks took. */
  async #step(now: Instant): Promise<number> {
    const { store, consensus, progress } = this.#ports;
    this.#patience.beginPass(now);
    if (!this.#hasLedger && this.#patience.heldMs("restore") >= RESTORE_MS) this.restore(undefined);
    const status = consensus.status();
    const { leader, raftId } = status;
    if (progress !== undefined) this.commits.observe(now, status, progress());
    store.view((tx) => this.#elections.observe(tx, now, status, this.#isSettled));
    if (leader === undefined) {
      this.#goLeaderless(now);
      return 0;
    }
    // What is left of the list is as old as the loss, and the leader's answer may take seconds.
    if (this.#quorumLost !== undefined) this.#isSettled = false;
    this.#quorumLost = undefined;
    if (consensus.leadership() !== undefined) return this.#judge();
    const isCopied = leader.raftId !== raftId && (await this.#copyLeader());
    if (!isCopied && this.#patience.heldMs("unanswered") >= UNANSWERED_MS) return this.#judge();
    this.#stopJudging();
    if (!isCopied) this.#isSettled = false;
    return 0;
  }

  #goLeaderless(now: Instant): void {
    const { store, consensus } = this.#ports;
    this.#stopJudging();
    const withoutMs = this.#patience.heldMs("leaderless");
    this.#isSettled = withoutMs >= LEADERLESS_MS;
    if (!this.#isSettled) return;
    const { id, startedMs = now - withoutMs } = this.#quorumLost ?? {};
    const problem = store.view((tx) => quorumLost(tx, consensus.status(), startedMs));
    const isExpected = store.view((tx) => areRebooting(tx, problem.nodes, now));
    const outlook = isExpected ? PLANNED : "Skep can repair nothing meanwhile. You need to act.";
    const lost = { ...problem, id: id ?? problem.id, impact: { outlook } };
    this.#quorumLost = { ...lost, ...(isExpected && { isExpected }) };
  }

  async #copyLeader(): Promise<boolean> {
    const { askLeader, clock, logger } = this.#ports;
    try {
      const { ledger, isSettled } = await bounded(clock, ASK_MS, this.#signal, (signal) =>
        askLeader(this.#version, !this.commits.isBehind, signal),
      );
      this.commits.noteAnswer();
      if (ledger !== undefined) this.#take(ledger);
      this.#isSettled = isSettled;
      return true;
    } catch (error) {
      logger.debug({ error: messageOf(error) }, "the leader did not tell the problems");
      return false;
    }
  }

  async #judge(): Promise<number> {
    const { store, consensus, views, clock } = this.#ports;
    if (!this.#hasLedger || this.#signal.aborted) {
      this.#isSettled = false;
      return 0;
    }
    this.#judging ??= this.#startJudging();
    const { judge, outputs, trials, over } = this.#judging;
    // A new judge may count for a while, and the inherited ledger is not current meanwhile.
    this.#isSettled &&= judge.isSettled;
    let now = clock.now();
    let workMs = 0;
    while (store.view((tx) => judge.countAhead(tx))) {
      workMs += clock.now() - now;
      await sleep(clock, 0, over.signal);
      if (over.signal.aborted) {
        this.#isSettled = false;
        return 0;
      }
      now = clock.now();
    }
    const { members } = consensus.status();
    const seen = { now, members, commits: this.commits, views, outputs: outputs.known };
    const found = store.view((tx) => judge.pass(tx, seen));
    outputs.want(judge.witnesses);
    workMs += clock.now() - now;
    const ledger = await trials.annotate(found, this.#ports, over.signal);
    if (!over.signal.aborted) this.#take(ledger);
    this.#isSettled = judge.isSettled && !over.signal.aborted;
    return workMs;
  }

  #startJudging(): Judging {
    const { store, consensus, logger, features } = this.#ports;
    const checks = features.flatMap(({ problemChecks = [] }) => problemChecks);
    const over = new AbortController();
    // The nodes' reports end with the term, also if this manager leads again by the next pass.
    const lead = consensus.leadership()?.signal;
    lead?.addEventListener("abort", () => this.#stopJudging(), { signal: over.signal });
    const inherited = this.#ledger.open.map(({ problem }) => problem);
    const outputs = new TaskOutputs(this.#ports, inherited, over.signal);
    const trials = new AdviceTrials();
    const apply = (tx: ReadTx, changes: readonly Change[]): void => {
      for (const change of changes) judge.apply(tx, change);
      outputs.hurry(tx, changes);
      trials.note(changes, this.#ports.clock.now());
    };
    const { initial: judge, subscription } = store.watch(
      (tx) => new Judge(tx, this.#ledger, this.#verdicts, checks),
      ({ reset, changes }) => {
        try {
          if (reset) this.#stopJudging();
          else store.view((tx) => apply(tx, changes));
        } catch (error) {
          logger.error({ error: messageOf(error) }, "the list of problems missed a change");
          this.#stopJudging();
        }
      },
    );
    over.signal.addEventListener("abort", () => subscription.close());
    for (const [nodeId, disks] of this.disks) judge.noteDisks(nodeId, disks);
    return { judge, over, outputs, trials };
  }

  #stopJudging(): void {
    this.#judging?.over.abort();
    this.#judging = undefined;
  }

  #take(ledger: Ledger): void {
    const { ended, ...rest } = ledger;
    if (`${ledger.shares}` !== `${this.#ledger.shares}`) this.#coverage = undefined;
    this.#ledger = ledger;
    this.#hasLedger = true;
    this.#version = hashOf(JSON.stringify([rest, ended.at(-1)?.id]));
  }

  #tell(): void {
    const state = [
      this.#version,
      this.#isSettled,
      this.#isInDoubt(),
      this.#ownProblem(),
      this.#clusterName(),
    ];
    const text = JSON.stringify([state, this.#backups(), this.#twinWriters()]);
    if (text === this.#told) return;
    this.#told = text;
    for (const listener of [...this.#listeners]) listener();
  }
}
