/**
 * The live thread's work: applies what the main thread sends, groups the changes into lines, and
 * gives the lines to readers and to the history.
 */

import type { ApiCaller } from "../../../shared/domain/api/api-caller.ts";
import type { ProblemList } from "../../../shared/domain/verdict/problem.ts";
import { applyChanges, emptyMaps } from "../../../shared/features/live/live-tables.ts";
import type {
  LiveChanges,
  StateLine,
  Timeline,
  TimelineEvent,
} from "../../../shared/features/live/protocol.ts";
import { type Clock, every, type Instant, type Timer } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { eventsFor } from "../access/reads/own-lines.ts";
import { type Rights, sees } from "../access/rights.ts";
import type { KeptProblems } from "../problems/source.ts";
import { ChangeGroup } from "./change-group.ts";
import { countEvents, EventLog, REPEAT_MS } from "./event-log.ts";
import type { LiveBatch, ManagersSeen, ToLive } from "./feed-messages.ts";
import type { History } from "./history-driver.ts";
import type { ChangesLine } from "./history-segments.ts";
import { LIST_MARK_MS } from "./history-segments.ts";
import { LiveCluster } from "./live-cluster.ts";
import { LiveLogins } from "./live-logins.ts";
import { encodeLine, LiveStream } from "./live-stream-server.ts";
import { ProblemLog } from "./problem-log.ts";
import { type Election, electionEvent, happeningsOf } from "./timeline-events.ts";
import { type AskUsage, LiveUsageLoop } from "./usage-loop.ts";

const GROUP_MS = 200;
const ALIVE_MS = 2_000;
const FLUSH_MS = 2_000;
const RETRY_HISTORY_MS = 60_000;
const MAX_EVENTS = 1_000;
/** A client that asks for the present may have a clock that is this far ahead. */
const AHEAD_MS = 2_000;
const NO_CHANGES: LiveChanges = {};
export const HISTORY_MS: number = 7 * 24 * 3_600_000;

export type FeedMessage = Extract<
  ToLive,
  { kind: "part" | "whole" | "batches" | "managers" | "problems" | "logins" }
>;

export interface LiveLoopOptions {
  readonly clock: Clock;
  /** Undefined: keep none. It passes on the events of the past. */
  readonly openHistory: ((onEvent: (event: TimelineEvent) => void) => History) | undefined;
  readonly askUsage: AskUsage;
  readonly log: (level: "info" | "warn", message: string) => void;
}

export class LiveLoop {
  readonly stream: LiveStream;
  readonly usage: LiveUsageLoop;
  readonly #logins = new LiveLogins();
  /** What this manager knew of the problems before its restart. */
  readonly keptProblems: KeptProblems | undefined;
  readonly #options: LiveLoopOptions;
  readonly #problems = new ProblemLog();
  #list: ProblemList | undefined;
  #unsavedProblems: KeptProblems | undefined;
  readonly #cluster = new LiveCluster();
  #arriving = emptyMaps();
  readonly #events = new EventLog(() => this.#options.clock.now() - HISTORY_MS);
  readonly #group = new ChangeGroup();
  #groupEvents: TimelineEvent[] = [];
  #groupFromMs: Instant = 0;
  /** The group's entries are in the history already. */
  #isReplayed = false;
  #sentMs: Instant = 0;
  #sending: Timer | undefined;
  #history: History | undefined;
  #failedMs: Instant | undefined;
  /** Since when the history lacks entries. */
  #gapFromMs: Instant | undefined;
  #election: Election | undefined;
  /** Since this process started. */
  #hasSeenLeader = false;
  #leaderlessMs: Instant | undefined;
  readonly #timers = new Set<Timer>();

  constructor(options: LiveLoopOptions) {
    this.#options = options;
    this.stream = new LiveStream(() => {
      this.#sendGroup();
      return this.#cluster;
    });
    try {
      this.#history = options.openHistory?.((event) => this.#events.put(event));
      this.#election = this.#history?.lastElection;
      const { ended = [], kept } = this.#history?.takeProblems() ?? {};
      for (const problem of ended) this.#problems.put(problem);
      this.#problems.follow(kept?.list.problems ?? [], [], 0);
      this.keptProblems = kept;
    } catch (error) {
      options.log("warn", `the cluster's history cannot be read: ${messageOf(error)}`);
    }
    this.usage = new LiveUsageLoop({
      clock: options.clock,
      stream: this.stream,
      maps: () => this.#cluster.maps,
      history: () => this.#history,
      record: (atMs, bytes) => this.#recordUsage(atMs, bytes),
      ask: options.askUsage,
    });
    this.#timers.add(every(options.clock, ALIVE_MS, () => this.#sayAlive()));
    this.#timers.add(every(options.clock, REPEAT_MS, () => this.#sendCounts()));
    this.#timers.add(every(options.clock, LIST_MARK_MS, () => this.#recordList()));
    this.#timers.add(every(options.clock, FLUSH_MS, () => this.#flushHistory()));
  }

  /** On the disk. */
  get historyBytes(): number {
    return this.#history?.bytes ?? 0;
  }

  handle(message: FeedMessage): void {
    switch (message.kind) {
      case "part":
        applyChanges(this.#arriving, message.changes);
        break;
      case "whole":
        this.#restore(message);
        break;
      case "batches":
        for (const batch of message.batches) this.#apply(batch);
        break;
      case "problems":
        this.#showProblems(message);
        break;
      case "logins":
        this.#logins.put(message);
        this.stream.checkReaders();
        break;
      case "managers":
        this.#see(message.seen);
    }
  }

  close(): void {
    for (const timer of this.#timers) timer.cancel();
    this.usage.close();
    this.#sendCounts();
    this.#recordList();
    this.#flushHistory();
    this.stream.close();
  }

  #restore({ index, atMs }: Extract<ToLive, { kind: "whole" }>): void {
    this.#sendGroup();
    this.#cluster.restore(index, atMs, this.#arriving);
    this.#arriving = emptyMaps();
    this.stream.reset();
    const last = this.#history?.last;
    if (index <= (last?.index ?? 0) || atMs === 0) return;
    // This manager never got the entries between them.
    this.#gapFromMs ??= last?.atMs;
    this.#keep((history) => this.#beginSegment(history, atMs));
  }

  #apply(batch: LiveBatch): void {
    const { atMs, changes, election } = batch;
    const isReplayed = batch.index <= (this.#history?.last?.index ?? 0);
    this.#openGroup(atMs, isReplayed);
    if (!isReplayed) {
      for (const happening of happeningsOf(this.#cluster.maps, changes, atMs, batch.deploys)) {
        const event = this.#events.add(happening);
        if (event !== undefined) this.#groupEvents.push(event);
      }
    }
    this.#group.add(changes);
    this.#group.add(this.#cluster.apply(batch));
    if (election !== undefined) this.#elected(election, atMs);
    this.#sendSoon();
  }

  #showProblems({ list, ledger }: KeptProblems): void {
    this.stream.send({ kind: "problems", ...list });
    const ended = this.#problems.follow(list.problems, ledger.ended, list.atMs);
    if (ended.length > 0) this.#keep((history) => history.addEndedProblems(ended));
    this.#unsavedProblems = { list, ledger };
    this.#list = list;
    this.#recordList(list.atMs);
  }

  #recordList(atMs: Instant = this.#options.clock.now()): void {
    const list = this.#list;
    // A write to an earlier segment must not pass for the end of a failure.
    if (list !== undefined && this.#failedMs === undefined)
      this.#keep((history) => history.addList(atMs, list));
  }

  #see(seen: ManagersSeen): void {
    const { index, atMs, hasLeader } = this.#cluster;
    // Among late entries, the present would look like their past.
    const now = seen.isBehind ? atMs : this.#options.clock.now();
    this.#openGroup(now, index < (this.#history?.last?.index ?? 0));
    this.#group.add(this.#cluster.see(seen, now));
    if (seen.leader !== undefined) {
      // After a start, the entries say when their leaders were elected.
      if (this.#hasSeenLeader && !seen.isBehind && !this.#isReplayed) {
        this.#elected({ term: seen.term, node: seen.leader }, now);
      }
      this.#hasSeenLeader = true;
      this.#leaderlessMs = undefined;
    } else if (this.#hasSeenLeader) {
      this.#leaderlessMs ??= now;
    }
    this.#sendSoon();
    if (this.#cluster.hasLeader !== hasLeader) this.#sayAlive();
  }

  #elected(election: Election, atMs: Instant): void {
    const before = this.#election;
    if (before !== undefined && election.term <= before.term) return;
    this.#election = election;
    if (!this.#isReplayed) this.#keep((history) => history.noteElection(election));
    // This manager may have started long after its first known election.
    if (before === undefined || this.#isReplayed) return;
    const withoutMs = atMs - (this.#leaderlessMs ?? atMs);
    const event = electionEvent(this.#cluster.maps, before, election, atMs, withoutMs);
    this.#events.put(event);
    this.#groupEvents.push(event);
  }

  /** Entries of different times don't share a line, however late they come. */
  #openGroup(atMs: Instant, isReplayed: boolean): void {
    const isNear = Math.abs(atMs - this.#groupFromMs) < GROUP_MS;
    if (isNear && this.#isReplayed === isReplayed) return;
    this.#sendGroup();
    this.#groupFromMs = atMs;
    this.#isReplayed = isReplayed;
  }

  #sendCounts(): void {
    this.#groupEvents.push(...this.#events.takeUnsent());
    this.#sendGroup();
  }

  #sendSoon(): void {
    const { clock } = this.#options;
    const waitMs = Math.max(0, this.#sentMs + GROUP_MS - clock.now());
    this.#sending ??= clock.after(Math.min(waitMs, GROUP_MS), () => this.#sendGroup());
  }

  #sendGroup(): void {
    this.#sending?.cancel();
    this.#sending = undefined;
    if (this.#group.isEmpty && this.#groupEvents.length === 0) return;
    this.#sentMs = this.#options.clock.now();
    const events = this.#groupEvents;
    this.#groupEvents = [];
    const line = this.#line(this.#group.take(), events);
    const bytes = encodeLine(line);
    this.stream.send(line, bytes);
    if (!this.#isReplayed) this.#record(line, bytes);
  }

  #line(changes: LiveChanges, events: readonly TimelineEvent[]): ChangesLine {
    const { index, atMs } = this.#cluster;
    return { kind: "changes", index, atMs, changes, ...(events.length > 0 && { events }) };
  }

  #record(line: ChangesLine, bytes: Buffer): void {
    this.#keep((history) => {
      // Only a whole state ends a gap.
      const needsState = this.#gapFromMs !== undefined || history.isFull(line.atMs);
      if (needsState) this.#beginSegment(history, line.atMs);
      else history.add(line, bytes);
      history.addEvents(line.events ?? []);
    });
  }

  #recordUsage(atMs: Instant, bytes: Buffer): void {
    this.#sendGroup();
    this.#keep((history) => {
      // Also while nothing else changes, so that the oldest segments can go.
      if (history.isFull(atMs)) this.#beginSegment(history, atMs);
      history.addUsage(atMs, bytes);
    });
  }

  /** The state takes the place of the line that led to it. */
  #beginSegment(history: History, atMs: Instant): void {
    const { index } = this.#cluster;
    const line: StateLine = { kind: "state", index, atMs, state: this.#cluster.state() };
    history.begin(line, encodeLine(line), {
      ...(this.#gapFromMs !== undefined && { gapFromMs: this.#gapFromMs }),
      ...(this.#election !== undefined && { election: this.#election }),
    });
    this.#gapFromMs = undefined;
    if (this.#list !== undefined) history.addList(this.#options.clock.now(), this.#list);
  }

  #flushHistory(): void {
    const last = this.#history?.last;
    if (last === undefined || this.#failedMs !== undefined) return;
    // Entries that change nothing here are recorded too. Otherwise they would look like a gap.
    if (this.#group.isEmpty && this.#cluster.index > last.index && this.#cluster.atMs > 0) {
      const line = this.#line(NO_CHANGES, []);
      this.#record(line, encodeLine(line));
    }
    this.#keep((history) => {
      history.flush();
      if (this.#unsavedProblems !== undefined) history.keepProblems(this.#unsavedProblems);
      this.#unsavedProblems = undefined;
    });
  }

  /** A full or broken disk costs history only. */
  #keep(write: (history: History) => void): void {
    const { clock, log } = this.#options;
    const history = this.#history;
    if (history === undefined) return;
    const failedMs = this.#failedMs;
    if (failedMs !== undefined && Math.abs(clock.now() - failedMs) < RETRY_HISTORY_MS) return;
    try {
      write(history);
      if (failedMs !== undefined) log("info", "the cluster's history is recorded again");
      this.#failedMs = undefined;
    } catch (error) {
      const message = `the cluster's history is not recorded: ${messageOf(error)}`;
      if (failedMs === undefined) log("warn", message);
      this.#failedMs = clock.now();
      this.#gapFromMs ??= history.last?.atMs;
    }
  }

  #sayAlive(): void {
    const atMs = this.#options.clock.now();
    // A login expires without a message.
    this.stream.checkReaders();
    this.stream.send({ kind: "alive", atMs, hasLeader: this.#cluster.hasLeader });
  }

  /** Returns undefined for an admin. Throws for a caller that may see nothing. */
  limitsOf(caller: ApiCaller): Rights | undefined {
    return this.#logins.limitsOf(caller, this.#options.clock.now());
  }

  /** What a login has got before a change of its rights is no base for later lines. */
  mayResume(caller: ApiCaller, index: number): boolean {
    return caller.kind !== "login" || !this.#logins.hasChangedSince(caller.accessId, index);
  }

  /** Returns the ids of a limited reader's services, also of the removed ones. */
  servicesOf(rights: Rights): ReadonlySet<string> {
    const own = [...this.#cluster.maps.services.values()].filter(({ owner }) =>
      sees(rights, owner),
    );
    return new Set([...own.map(({ id }) => id), ...this.#logins.removedServicesOf(rights)]);
  }

  /** Undefined for a time that this manager has not recorded. */
  async at(time: Instant): Promise<StateLine | undefined> {
    this.#sendGroup();
    this.#flushHistory();
    const { index, atMs } = this.#cluster;
    const isAhead = time > Math.max(atMs, this.#options.clock.now()) + AHEAD_MS;
    if (isAhead || this.#gaps().some(([from, to]) => from < time && time < to)) return undefined;
    const line: StateLine | undefined =
      time < atMs
        ? await this.#history?.at(time)
        : { kind: "state", index, atMs, state: this.#cluster.state() };
    if (line === undefined) return undefined;
    const [usage, shown] = [await this.usage.at(time), await this.#history?.listAt(time)];
    return { ...line, ...(usage && { usage }), ...(shown && { shown }) };
  }

  /** The last gap is open while the history can't be written. */
  #gaps(): Timeline["gaps"] {
    const open = { gapFromMs: this.#gapFromMs, fromMs: this.#cluster.atMs };
    return [...(this.#history?.segments ?? []), open].flatMap(({ gapFromMs, fromMs }) =>
      gapFromMs === undefined ? [] : [[gapFromMs, fromMs] as const],
    );
  }

  timeline(fromMs: Instant, toMs: Instant, buckets: number, rights?: Rights): Timeline {
    const all = this.#events.between(fromMs, toMs);
    const events = rights === undefined ? all : eventsFor(rights, all);
    return {
      recordedFromMs: this.#history?.segments[0]?.fromMs ?? this.#cluster.atMs,
      gaps: this.#gaps().filter(([gapFromMs, gapToMs]) => gapFromMs < toMs && gapToMs > fromMs),
      counts: countEvents(events, fromMs, toMs, buckets),
      events: events.slice(-MAX_EVENTS),
      problems: this.#problems.between(fromMs, toMs, rights),
    };
  }
}
