/**
 * Feeds the live thread from the manager's main thread: each Raft entry becomes a small patch, and
 * some patches together a message.
 */

import { notRunning } from "../../../shared/domain/api/refusals.ts";
import type { Label } from "../../../shared/domain/labels/service-labels.ts";
import type { LiveChanges } from "../../../shared/features/live/protocol.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";
import { asClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { LiveUsageRequest } from "../../api/requests.ts";
import type { Consensus, RaftStatus } from "../../raft/consensus.ts";
import type { KeyChange } from "../../raft/options.ts";
import type { Change, ChangeBatch, Origin, Store } from "../../store/types.ts";
import type { ProblemsLoop } from "../problems/problems-loop.ts";
import { ChangeGroup } from "./change-group.ts";
import { deployNotes } from "./deploy-notes.ts";
import type {
  FromLive,
  LiveBatch,
  LiveThreadOptions,
  ManagersSeen,
  ToLive,
} from "./feed-messages.ts";
import { LiveThread } from "./live-thread-driver.ts";
import { allCreated, projectChanges } from "./projection.ts";
import type { Election } from "./timeline-events.ts";

export interface LiveFeedOptions extends LiveThreadOptions {
  readonly store: Pick<Store, "view" | "watch" | "freeze">;
  /** The page marks those of these labels whose value is invalid. */
  readonly labels: readonly Label[];
  readonly clock: Clock;
  readonly logger: Logger;
}

type FollowedProblems = Pick<ProblemsLoop, "list" | "copy" | "restore" | "onChange">;

const COLLECT_MS = 100;
const MAX_COLLECTED = 256;
/** Takes some milliseconds. */
const PART_OBJECTS = 1_000;

export class LiveFeed {
  readonly #options: LiveFeedOptions;
  readonly #thread: LiveThread;
  #batches: LiveBatch[] = [];
  #flush: Timer | undefined;
  /** The rest of a state that is being sent. */
  #objects: Generator<Change> | undefined;
  #term = 0;
  /** Of the last entry. */
  #atMs: Instant = 0;
  #status: RaftStatus | undefined;
  /** The last `ManagersSeen` as JSON, unless the thread has got anything else since. */
  #toldSeen = "";
  #problems: FollowedProblems | undefined;
  #ask: ((request: LiveUsageRequest) => Promise<Uint8Array>) | undefined;

  /** Before Raft starts, so that the thread gets what is replayed from the log. */
  constructor(options: LiveFeedOptions) {
    this.#options = options;
    const { store, clock, logger } = options;
    const { socket, stateDir, sealingKey, historyBytes } = options;
    // The thread gets a copy of its options, which therefore may hold no functions.
    const threadOptions = { socket, stateDir, sealingKey, historyBytes };
    this.#thread = new LiveThread(threadOptions, {
      ...{ clock, logger },
      onUsageAsked: (message) => void this.#answer(message),
      onKeptProblems: (kept) => this.#problems?.restore(kept),
      onRestart: () => {
        this.#toldSeen = "";
        this.#sendState();
        this.#sendProblems();
        if (this.#status !== undefined) this.#onStatus(this.#status);
      },
    });
    store.watch(
      () => undefined,
      (batch) => this.#onBatch(batch),
    );
    this.#sendState();
  }

  /** When the manager has started, which the thread would delay. */
  start(): void {
    this.#thread.start();
  }

  follow(consensus: Pick<Consensus, "status" | "onStatus">): void {
    this.#onStatus(consensus.status());
    consensus.onStatus((status) => this.#onStatus(status));
  }

  #onStatus(status: RaftStatus): void {
    this.#status = status;
    // Before, so that the thread has what this manager has applied.
    this.#send();
    // Raft repeats its status every second, which need not wake the thread.
    const seen = managersSeen(status);
    const text = JSON.stringify(seen);
    if (text !== this.#toldSeen) this.#post({ kind: "managers", seen });
    this.#toldSeen = text;
  }

  /** Call it before `start`. */
  followProblems(problems: FollowedProblems): void {
    this.#problems = problems;
    problems.onChange(() => this.#sendProblems());
  }

  #sendProblems(): void {
    if (this.#problems === undefined) return;
    const { ledger } = this.#problems.copy("");
    if (ledger !== undefined) this.#post({ kind: "problems", list: this.#problems.list(), ledger });
  }

  #sendLogins(): void {
    const logins = this.#options.store.view((tx) => ({
      access: [...tx.all("access")],
      ownedStack: [...tx.all("ownedStack")],
    }));
    this.#post({ kind: "logins", ...logins });
  }

  answerUsage(ask: (request: LiveUsageRequest) => Promise<Uint8Array>): void {
    this.#ask = ask;
  }

  async #answer({ seq, request }: Extract<FromLive, { kind: "ask-usage" }>): Promise<void> {
    try {
      if (this.#ask === undefined) throw notRunning("the manager is starting");
      this.#post({ kind: "usage", seq, json: await this.#ask(request) });
    } catch (error) {
      const { code, message } = asClusterError(error);
      this.#post({ kind: "no-usage", seq, code, error: message });
    }
  }

  changeKeys(change: KeyChange): void {
    this.#thread.changeKeys(change);
  }

  #post(message: ToLive): void {
    this.#toldSeen = "";
    this.#thread.post(message);
  }

  #onBatch({ index, term, origin, changes, reset }: ChangeBatch): void {
    if (reset) {
      this.#sendState();
      return;
    }
    // At once, so that a new login finds its rights here.
    if (changes.some(({ table }) => table === "access" || table === "ownedStack"))
      this.#sendLogins();
    const election = term === this.#term ? undefined : this.#electionOf(term, origin);
    // An entry without a time that only removes objects counts as written with the last one.
    this.#atMs = origin.writtenMs || newestWrite(changes) || this.#atMs;
    this.#batches.push({
      index,
      atMs: this.#atMs,
      changes: this.#project(changes),
      ...this.#noteDeploys(changes),
      ...(election !== undefined && { election }),
    });
    if (this.#batches.length >= MAX_COLLECTED) this.#send();
    else this.#flush ??= this.#options.clock.after(COLLECT_MS, () => this.#send());
  }

  /** An error here would end every manager. */
  #project(changes: readonly Change[]): LiveChanges {
    try {
      return projectChanges(changes, this.#options.labels);
    } catch (error) {
      const [first] = changes;
      if (first === undefined || changes.length > 1) {
        const group = new ChangeGroup();
        for (const change of changes) group.add(this.#project([change]));
        return group.take();
      }
      const { table, before, after } = first;
      const fields = { error: messageOf(error), table, id: (after ?? before).id };
      this.#options.logger.error(fields, "the live state missed a change");
      return {};
    }
  }

  /** An error here would end every manager, too. */
  #noteDeploys(changes: readonly Change[]): Pick<LiveBatch, "deploys"> {
    if (!changes.some(({ table }) => table === "service")) return {};
    try {
      return { deploys: deployNotes(changes) };
    } catch (error) {
      this.#options.logger.error({ error: messageOf(error) }, "the timeline missed a deploy");
      return {};
    }
  }

  #electionOf(term: number, { raftId }: Origin): Election | undefined {
    const managers = this.#options.store.view((tx) => tx.by("node", "role", "manager"));
    const leader = managers.find(({ manager }) => manager?.raftId === raftId);
    // The first manager's node is written a little later than its first entry.
    if (leader === undefined) return undefined;
    this.#term = term;
    return { term, node: leader.id };
  }

  #send(): void {
    if (this.#objects !== undefined) return;
    this.#flush?.cancel();
    this.#flush = undefined;
    if (this.#batches.length > 0) this.#post({ kind: "batches", batches: this.#batches });
    this.#batches = [];
  }

  /** Sends a part at a time. New changes wait until the end. */
  #sendState(): void {
    this.#send();
    this.#sendLogins();
    const { store, clock } = this.#options;
    const objects = allCreated(store.freeze());
    const index = store.view((tx) => tx.index);
    this.#objects = objects;
    this.#batches = [];
    let atMs = 0;
    const sendPart = (): void => {
      // A newer state is on its way.
      if (this.#objects !== objects) return;
      const part = [...take(objects, PART_OBJECTS)];
      atMs = Math.max(atMs, newestWrite(part));
      this.#post({ kind: "part", changes: this.#project(part) });
      if (part.length === PART_OBJECTS) {
        clock.after(0, sendPart);
        return;
      }
      this.#atMs = atMs;
      this.#post({ kind: "whole", index, atMs });
      this.#objects = undefined;
      this.#send();
    };
    sendPart();
  }

  async close(): Promise<void> {
    this.#send();
    await this.#thread.close();
  }
}

function* take<T>(all: Iterator<T>, count: number): Generator<T> {
  for (let taken = 0; taken < count; taken++) {
    const next = all.next();
    if (next.done === true) return;
    yield next.value;
  }
}

function newestWrite(changes: readonly Change[]): Instant {
  return changes.reduce((newest, { after }) => Math.max(newest, after?.meta.updatedMs ?? 0), 0);
}

function managersSeen({ leader, members, term, applied, commit }: RaftStatus): ManagersSeen {
  const reachable = Object.fromEntries(members.map((one) => [one.nodeId, one.reachable]));
  return { leader: leader?.nodeId, term, reachable, isBehind: applied < commit };
}
