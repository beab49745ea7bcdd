/** One manager's part in comparing states: its timer, the last report, and users' requests. */

import { abortWith } from "../../shared/node/abort-with.ts";
import { backoffMs } from "../../shared/util/backoff.ts";
import type { Timer } from "../../shared/util/clock.ts";
import { asClusterError, ClusterError, messageOf } from "../../shared/util/errors.ts";
import type { Rng } from "../../shared/util/rng.ts";
import type { Consensus, RaftMember, StateImage } from "../raft/consensus.ts";
import { takeBackup } from "../store/backup-driver.ts";
import type { DutyOptions } from "../store/duty.ts";
import { compareStates } from "./compare-driver.ts";
import { Examination } from "./examination-driver.ts";
import { findManager, managerName } from "./managers.ts";
import type { LastComparison, RepairRequest, RepairResult, StateReport } from "./messages.ts";
import { type Ask, inTime, type Managers, partsOf } from "./peer-driver.ts";
import { type RepairPorts, refused, repairFromHere } from "./repair-driver.ts";
import type { RangeCache } from "./state-hash.ts";

export interface ConsistencyOptions extends DutyOptions {
  readonly consensus: Consensus;
  readonly image: () => StateImage;
  readonly managers: Managers;
  readonly rng: Rng;
}

export const PERIOD_MS = 300_000;
/** After a start, a snapshot or a change of members. Doubles while a manager is left out. */
export const SOON_MS = 5_000;
/** The first manager whose time comes compares for all, and its report restarts their timers. */
const SPREAD = 0.2;
const LOGGED_DIFFERENCES = 10;

export class Consistency {
  readonly #options: ConsistencyOptions;
  readonly #life: AbortSignal;
  readonly #ports: RepairPorts;
  #cache: RangeCache = new Map();
  #last: LastComparison | undefined;
  #timer: Timer | undefined;
  #retries = 0;
  #repairing = false;

  /** Runs until the signal aborts. */
  constructor(options: ConsistencyOptions, life: AbortSignal) {
    const { store, consensus } = options;
    this.#options = options;
    this.#life = life;
    this.#ports = { ...options, examine: (member, signal) => this.#examine(member, signal) };
    const { subscription } = store.watch(
      () => {},
      ({ reset }) => {
        if (!reset) return;
        this.#cache = new Map();
        this.#compareSoon();
      },
    );
    let known = "";
    const following = consensus.onStatus(({ members }) => {
      const ids = members.map(({ raftId }) => raftId).join();
      if (ids !== known) this.#compareSoon();
      known = ids;
    });
    const stop = (): void => {
      subscription.close();
      following.close();
      this.#timer?.cancel();
    };
    life.addEventListener("abort", stop, { once: true });
    this.#compareSoon();
  }

  get last(): LastComparison | undefined {
    return this.#last;
  }

  async check(signal: AbortSignal): Promise<LastComparison> {
    const { report } = await compareStates(this.#ports, true, signal);
    return { report, atMs: this.#options.clock.now() };
  }

  /** Rejects before the first chunk if the manager is unknown or does not answer. */
  async backupOf(manager: string, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const member = this.#find(manager);
    const over = new AbortController();
    abortWith(over, [signal]);
    const parts = partsOf(this.#examine(member, over.signal), { backup: true });
    const first = await parts.next().catch((cause: unknown) => {
      over.abort();
      const message = `${this.#nameOf(member.nodeId)} sent no backup: ${messageOf(cause)}`;
      throw new ClusterError("UNAVAILABLE", message, { cause });
    });
    return (async function* (): AsyncGenerator<Uint8Array> {
      try {
        for (let part = first; !part.done; part = await parts.next()) yield part.value.backup;
      } finally {
        over.abort();
      }
    })();
  }

  async repair(from: string, request: RepairRequest, signal: AbortSignal): Promise<RepairResult> {
    const member = this.#find(from);
    if (this.#isSelf(member)) return this.repairHere(request, signal);
    return this.#options.managers.repair(member, request, signal).catch((cause: unknown) => {
      const name = this.#nameOf(member.nodeId);
      const { code, message } = asClusterError(cause);
      if (code === "FAILED_PRECONDITION") throw cause;
      const outcome = request.dryRun ? "nothing was repaired" : "the repair may be unfinished";
      throw new ClusterError("UNAVAILABLE", `${outcome}: ${name}: ${message}`, { cause });
    });
  }

  async repairHere(request: RepairRequest, signal: AbortSignal): Promise<RepairResult> {
    if (this.#repairing) throw refused("another repair is running");
    this.#repairing = true;
    try {
      return await repairFromHere(this.#ports, request, signal, this.#life);
    } finally {
      this.#repairing = false;
    }
  }

  /** The caller must abort the signal when it is done. */
  examineHere(signal: AbortSignal): Ask {
    const { store, consensus, clock } = this.#options;
    const examination = new Examination(
      {
        store,
        consensus,
        cache: () => this.#cache,
        backup: () => takeBackup(this.#options, clock.now()),
        onReport: (report) => this.#adopt(report),
        handOver: async (raftId) => {
          if (this.#repairing) throw new ClusterError("UNAVAILABLE", "another repair is running");
          await consensus.transferLeadership(raftId);
        },
      },
      signal,
    );
    return (question) => examination.answer(question);
  }

  #examine(member: RaftMember, signal: AbortSignal): Ask {
    const { managers, clock } = this.#options;
    const ask = this.#isSelf(member) ? this.examineHere(signal) : managers.examine(member, signal);
    return inTime(ask, clock, signal);
  }

  #adopt(report: StateReport): void {
    const { clock, logger } = this.#options;
    const before = this.#last?.report;
    // Two managers may compare at the same time.
    if (before !== undefined && report.index < before.index) return;
    this.#last = { report, atMs: clock.now() };
    const { index, differenceCount: count, differences } = report;
    if (count > 0) {
      const objects = differences
        .slice(0, LOGGED_DIFFERENCES)
        .map(({ kind, name, id, variants }) => {
          const groups = variants.map(({ nodeIds }) => nodeIds.map((one) => this.#nameOf(one)));
          return { kind, name, id, variants: groups };
        });
      logger.error(
        { index, count, objects },
        "the managers' states differ: see `skep raft status`",
      );
    } else if (before?.differenceCount && report.skipped.length === 0) {
      logger.info({ index }, "the managers' states are equal again");
    }
    if (report.skipped.length > 0) {
      this.#retry();
      return;
    }
    this.#retries = 0;
    this.#compareIn(PERIOD_MS);
  }

  #compareSoon(): void {
    this.#retries = 0;
    this.#retry();
  }

  #retry(): void {
    this.#compareIn(backoffMs({ firstMs: SOON_MS, mostMs: PERIOD_MS }, ++this.#retries));
  }

  #compareIn(ms: number): void {
    const { clock, rng, logger } = this.#options;
    this.#timer?.cancel();
    if (this.#life.aborted) return;
    this.#timer = clock.after(ms * (1 + SPREAD * rng.fraction()), () => {
      compareStates(this.#ports, false, this.#life).catch((error: unknown) => {
        if (this.#life.aborted) return;
        logger.info({ err: messageOf(error) }, "could not compare the managers' states");
        this.#retry();
      });
    });
  }

  #find(input: string): RaftMember {
    const { store, consensus } = this.#options;
    return store.view((tx) => findManager(tx, consensus.status().members, input));
  }

  #isSelf({ raftId }: RaftMember): boolean {
    return raftId === this.#options.consensus.status().raftId;
  }

  #nameOf(nodeId: string): string {
    return this.#options.store.view((tx) => managerName(tx, nodeId));
  }
}
