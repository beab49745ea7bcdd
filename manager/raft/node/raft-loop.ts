/**
 * The raft thread's loop: owns the RawNode, its storage and its ticks. It handles the node's output
 * once per turn, in batches.
 *
 * The node goes on while a batch is synced, and sends its promises when they are durable (raft-ts's
 * asynchronous storage writes).
 */
import {
  isConfChange,
  LOCAL_APPEND_THREAD,
  LOCAL_APPLY_THREAD,
  type Message,
  MessageType,
  type Ready,
} from "raft-ts";
import { LogWriter } from "../log/log-writer.ts";
import {
  type Handlers,
  handleWith,
  type Operation,
  type ToLoop,
  toWireError,
} from "../loop-protocol.ts";
import { SendQueue } from "../peers/send-queue.ts";
import { ElectionBackoff } from "./election-backoff.ts";
import { FastFailover } from "./fast-failover.ts";
import { KeyRotation } from "./key-rotation.ts";
import { transferLead } from "./lead-transfer.ts";
import type { LoopContext, LoopOptions } from "./loop-context.ts";
import { LoopCounters } from "./loop-counters.ts";
import { MembershipDriver } from "./loop-membership.ts";
import { peerInbox } from "./loop-peers.ts";
import { ProposalDriver } from "./loop-proposals.ts";
import { RestoreFeed, SnapshotTaker } from "./loop-snapshots.ts";
import { PendingReads } from "./pending-reads.ts";
import { newNode } from "./raft-config.ts";
import { SnapshotSender } from "./snapshot-sender.ts";
import { StallWatch } from "./stall-watch.ts";
import { type Pace, Ticker } from "./ticker.ts";

const REPORT_MS = 1_000;
const STOP_TRANSFER_MS = 2_000;
const PROMOTE_EVERY_MS = 200;
const SLOW_SYNC_MS = 500;

export class RaftLoop {
  readonly #over = new AbortController();
  readonly #loop: LoopContext;
  readonly #proposals: ProposalDriver;
  readonly #reads: PendingReads;
  readonly #members: MembershipDriver;
  readonly #writer: LogWriter;
  readonly #sendQueue: SendQueue;
  readonly #keyRotation: KeyRotation;
  readonly #failover: FastFailover;
  readonly #taker: SnapshotTaker;
  readonly #feed: RestoreFeed;
  readonly #snapshotSender: SnapshotSender;
  readonly #stalls: StallWatch;
  readonly #ticker: Ticker;
  /** Raft gets the responses when the main thread has applied the entries up to `last`. */
  #applying: { readonly last: number; readonly responses: readonly Message[] }[] = [];
  #draining = false;
  /** The term in which this manager leads, and the term that the main thread knows of. */
  #leadTerm = 0;
  #toldTerm = 0;
  #lastReportMs = 0;
  #lastPromotionMs = 0;

  constructor(options: LoopOptions) {
    const { clock, rng, storage, transport, wal } = options;
    const firstRead = rng.next();
    const loop: LoopContext = {
      ...options,
      node: newNode(options),
      counters: new LoopCounters(),
      backoff: new ElectionBackoff(),
      signal: this.#over.signal,
      applied: options.snapshot?.index ?? 0,
      diskFull: false,
      act: (run) => this.#act(run),
      fail: (error) => this.#fail(error),
      removed: () => this.#onRemoved(),
    };
    this.#loop = loop;
    this.#writer = new LogWriter(wal, storage.initialState().hardState, options.levelMark);
    this.#sendQueue = new SendQueue(clock, transport);
    this.#members = new MembershipDriver(loop);
    this.#proposals = new ProposalDriver(loop);
    this.#reads = new PendingReads(loop, firstRead);
    this.#keyRotation = new KeyRotation(loop);
    this.#failover = new FastFailover(loop);
    this.#taker = new SnapshotTaker(loop, this.#members, this.#writer, this.#keyRotation);
    this.#feed = new RestoreFeed(loop);
    this.#snapshotSender = new SnapshotSender(loop, this.#members, this.#taker);
    this.#stalls = new StallWatch(loop, this.#members);
    const tick = (count: number): void => this.#act(() => this.#onTicks(count));
    this.#ticker = new Ticker(loop, () => this.#pace(), tick);
  }

  async run(): Promise<void> {
    const { wal, transport, snapshots, snapshot, identity, emit } = this.#loop;
    wal.observe({
      onSync: (durationMs) => this.#onSync(durationMs),
      onFull: (full) => this.#onDiskFull(full),
    });
    emit({ kind: "started", raftId: identity.raftId });
    if (snapshot !== undefined) {
      const reader = await snapshots.read(snapshot);
      this.#feed.add(snapshot.index, Promise.resolve(reader));
    }
    const heardLeader = (): void => {
      this.#ticker.heardLeader();
      this.#doChores();
    };
    transport.start(
      peerInbox(
        this.#loop,
        this.#members,
        this.#failover,
        this.#snapshotSender,
        this.#stalls,
        heardLeader,
      ),
    );
    this.#members.connect();
    this.#ticker.start();
    this.#keyRotation.retireOldKeys();
    this.#members.report();
    this.#act(() => this.#maybeLeadAlone());
  }

  #maybeLeadAlone(): void {
    const { node } = this.#loop;
    const { role, lead } = node.basicStatus();
    if (role === "follower" && lead === 0 && this.#members.isOnlyVoter()) node.campaign();
  }

  // ---- from the main thread ----

  handle(message: ToLoop): void {
    this.#stalls.heardMainThread();
    this.#act(() => handleWith(this.#handlers, message));
  }

  readonly #handlers: Handlers<ToLoop> = {
    propose: ({ id, data }) => this.#proposals.propose(id, data),
    read: ({ id }) => this.#reads.add(id),
    operation: ({ id, operation }) => this.#answer(id, this.#operate(operation)),
    applied: ({ index }) => this.#onApplied(index),
    image: ({ index }) => this.#spawn(this.#taker.onImage(index)),
    "image-chunk": ({ chunk }) => this.#spawn(this.#taker.onChunk(chunk)),
    "restore-pull": () => this.#spawn(this.#feed.onPull()),
    "log-policy": ({ policy }) => this.#taker.setPolicy(policy),
    pong: () => {},
    "host-failed": ({ message }) => this.#fail(new Error(message)),
  };

  async #operate(operation: Operation): Promise<unknown> {
    const { transport, timing } = this.#loop;
    switch (operation.kind) {
      case "join":
        return this.#members.join(operation.request);
      case "remove-member":
        return this.#members.remove(operation.raftId);
      case "change-keys":
        return this.#keyRotation.change(operation.change);
      case "update-tls":
        return transport.updateTls(operation.tls);
      case "transfer-leadership":
        return this.#transferLead(2 * timing.electionTicks * timing.tickMs, operation.to);
      case "stop":
        await this.#transferLead(STOP_TRANSFER_MS).catch(() => {});
        return this.#close("stopped");
    }
  }

  #answer(id: number, work: Promise<unknown>): void {
    const { emit } = this.#loop;
    work.then(
      (result) => emit({ kind: "done", id, result }),
      (error: unknown) => emit({ kind: "refused", ids: [id], error: toWireError(error) }),
    );
  }

  #transferLead(forMs: number, to?: number): Promise<void> {
    return transferLead(this.#loop, this.#members, forMs, to);
  }

  #onApplied(index: number): void {
    this.#loop.applied = Math.max(this.#loop.applied, index);
    const due = this.#applying.filter(({ last }) => last <= index);
    this.#applying = this.#applying.slice(due.length);
    for (const response of due.flatMap(({ responses }) => responses))
      this.#loop.node.step(response);
    this.#maybeLeadAlone();
    this.#members.maybeLeave();
    this.#taker.maybeStart();
  }

  #pace(): Pace {
    if (this.#leadTerm === 0) return "other";
    return this.#members.isAlone() ? "alone" : "leader";
  }

  #onTicks(count: number): void {
    const { node, backoff, clock } = this.#loop;
    if (!backoff.isWaiting(clock.now())) for (let done = 0; done < count; done++) node.tick();
    this.#doChores();
  }

  /** Runs with the ticks, or in their place with the leader's messages. */
  #doChores(): void {
    const { clock, timing } = this.#loop;
    this.#reads.onTick();
    const now = clock.now();
    if (now - this.#lastPromotionMs >= PROMOTE_EVERY_MS) {
      this.#lastPromotionMs = now;
      this.#members.maybePromote();
    }
    // A timer may be a little later than the next one. A lone leader has one timer for each report.
    if (this.#pace() === "alone" || now - this.#lastReportMs > REPORT_MS - timing.tickMs) {
      this.#lastReportMs = now;
      void this.#members.maybeAnnounceAddress();
      this.#taker.maybeStart();
      this.#members.report();
      this.#stalls.check();
      this.#reportDetails();
    }
  }

  #reportDetails(): void {
    const { counters, emit } = this.#loop;
    emit({ kind: "details", details: counters.details(this.#loop, this.#stalls.diskHangs) });
  }

  // ---- the node's output ----

  #schedule(): void {
    if (this.#draining || this.#stopped) return;
    this.#draining = true;
    this.#loop.defer(() => {
      this.#draining = false;
      if (!this.#stopped) this.#guard(() => this.#drain());
    });
  }

  #drain(): void {
    const { node, backoff, clock } = this.#loop;
    this.#reads.ask();
    this.#members.maybePropose();
    while (!this.#stopped && node.hasReady()) this.#perform(node.ready());
    const { hardState, lead } = node.basicStatus();
    backoff.observe(hardState.term, lead, clock.now());
  }

  #perform(ready: Ready): void {
    if (ready.softState !== undefined) this.#onSoftState();
    this.#reads.answer(ready.readStates);
    // The others write while this manager does.
    this.#sendQueue.send(ready.messages);
    for (const message of ready.messages) {
      if (message.to === LOCAL_APPEND_THREAD) this.#write(message, ready.mustSync);
      else if (message.to === LOCAL_APPLY_THREAD) this.#apply(message);
      else if (message.type === MessageType.Snap) this.#snapshotSender.send(message);
    }
  }

  #onSoftState(): void {
    const { node, counters } = this.#loop;
    const { role, hardState, lead } = node.basicStatus();
    if (role === "candidate") counters.elections++;
    if (role === "candidate" || role === "pre-candidate") this.#failover.onStanding();
    if (lead !== 0) counters.onLeader(lead, hardState.term);
    const leadsAs = role === "leader" ? hardState.term : 0;
    if (leadsAs !== this.#leadTerm) {
      this.#leadTerm = leadsAs;
      this.#loseLead();
    }
    this.#ticker.repace();
    this.#reads.onLeader(lead);
    this.#members.report();
  }

  /** Also called when a leader begins a new term. */
  #loseLead(): void {
    if (this.#toldTerm !== 0) this.#loop.emit({ kind: "lead-lost" });
    this.#toldTerm = 0;
    this.#proposals.leadLost();
    this.#members.leadChanged();
  }

  #write(message: Message, mustSync: boolean): void {
    this.#members.appended(message.entries);
    const done = (): void => this.#act(() => this.#appended(message));
    const { node, lostMark, fail } = this.#loop;
    const mark = lostMark.before(node.basicStatus().lostEntry);
    this.#writer.append(message, mustSync, done, fail, mark);
  }

  #appended(message: Message): void {
    const { storage, identity, snapshots, node, transport } = this.#loop;
    const { snapshot, entries } = message;
    if (snapshot !== undefined) {
      storage.applySnapshot(snapshot);
      this.#members.restored(snapshot);
      this.#feed.add(snapshot.meta.index, snapshots.read(snapshot.meta));
      this.#keyRotation.retireOldKeys();
    }
    storage.append(entries);
    if (message.term !== 0) {
      storage.setHardState({ term: message.term, vote: message.vote, commit: message.commit });
    }
    const outgoing: Message[] = [];
    for (const response of message.responses) {
      if (response.to === identity.raftId) node.step(response);
      else outgoing.push(response);
    }
    if (outgoing.length > 0) transport.send(outgoing);
  }

  #apply({ entries, responses }: Message): void {
    const last = entries.at(-1);
    if (last === undefined) return;
    this.#applying.push({ last: last.index, responses });
    const change = entries.findLast(isConfChange);
    if (change !== undefined) {
      // A member that this removes gets no later messages.
      this.#sendQueue.flush();
      this.#writer.keepCommit(change.index).catch(this.#loop.fail);
    }
    for (const entry of entries) {
      this.#members.apply(entry);
      if (this.#stopped) break;
    }
    if (change !== undefined && this.#leadTerm !== 0) this.#ticker.repace();
    this.#proposals.hand(entries);
    this.#taker.committed(entries);
    const { hardState } = this.#loop.node.basicStatus();
    if (this.#leadTerm === hardState.term && last.term === this.#leadTerm && this.#toldTerm === 0) {
      this.#toldTerm = this.#leadTerm;
      this.#loop.emit({ kind: "lead", term: this.#leadTerm });
    }
  }

  // ---- the disk ----

  #onSync(durationMs: number): void {
    const { counters, logger } = this.#loop;
    this.#stalls.onSync();
    counters.fsync.recordMs(durationMs);
    if (durationMs < SLOW_SYNC_MS) return;
    logger.warn({ ms: Math.round(durationMs) }, "the disk took long to sync the raft log");
  }

  #onDiskFull(full: boolean): void {
    this.#loop.diskFull = full;
    const { logger } = this.#loop;
    this.#reportDetails();
    if (!full) {
      logger.info({}, "there is room for the raft log again");
      return;
    }
    logger.error({}, "no space left for the raft log: proposals are refused until there is");
    this.#transferLead(0).catch(() => {});
  }

  // ---- stopping ----

  get #stopped(): boolean {
    return this.#over.signal.aborted;
  }

  #onRemoved(): void {
    if (this.#stopped) return;
    this.#loop.logger.warn({}, "this manager is no longer a member of the raft group");
    this.#spawn(this.#close("removed"));
  }

  #fail(error: unknown): void {
    if (this.#stopped) return;
    this.#loop.logger.error({ error }, "raft stops after an error that it can't recover from");
    this.#close("failed", error).catch(() => {
      // A broken disk may not even close its files, and the process must end all the same.
      this.#loop.emit({ kind: "stopped", cause: "failed", error: toWireError(error) });
    });
  }

  async #close(cause: "stopped" | "removed" | "failed", error?: unknown): Promise<void> {
    if (this.#stopped) return;
    this.#over.abort();
    this.#loseLead();
    this.#reads.refuseAll();
    this.#sendQueue.flush();
    const { wal, snapshots, transport, storage, emit } = this.#loop;
    await transport.stop();
    // `close` waits for this record, but not for space on a full disk.
    if (cause !== "failed") this.#writer.finish(storage.lastIndex()).catch(() => {});
    await wal.close();
    await snapshots.close();
    this.#members.report();
    emit({ kind: "stopped", cause, ...(error === undefined ? {} : { error: toWireError(error) }) });
  }

  /** Runs the callback, then handles the node's output. */
  #act(run: () => void): void {
    if (this.#stopped) return;
    this.#guard(run);
    this.#schedule();
  }

  #guard(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#fail(error);
    }
  }

  #spawn(work: Promise<void>): void {
    work.then(() => this.#schedule(), this.#loop.fail);
  }
}
