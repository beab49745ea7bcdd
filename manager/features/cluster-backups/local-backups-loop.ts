/** Makes this manager's local backups, and keeps them under the key of its log. Needs no quorum. */
import { BASE_LEVEL, levelOfVersion } from "../../../shared/domain/feature-level.ts";
import { isTooOld, PREVIOUS_RELEASE } from "../../../shared/domain/live-peers.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import {
  localBackupName,
  surplusOf,
} from "../../../shared/features/cluster-backups/local-backup.ts";
import { LocalBackupFiles } from "../../../shared/node/local-backups.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Consensus, StateImage } from "../../raft/consensus.ts";
import type { KeyChange } from "../../raft/options.ts";
import { takeBackup } from "../../store/backup-driver.ts";
import { theCluster } from "../../store/the-cluster.ts";
import type { ChangeBatch, Store, Subscription } from "../../store/types.ts";

export interface LocalBackupsOptions {
  readonly store: Store & { image(): StateImage };
  readonly stateDir: string;
  readonly nodeId: NodeId;
  readonly clusterId: string;
  /** Empty without autolock. */
  readonly unlockKey: Uint8Array;
  /** With 0, the manager makes a backup only before an upgrade. */
  readonly intervalMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A manager that has just started has better things to do. */
const START_MS = 10_000;
const RETRY_MS = 60_000;
/** With more entries to apply, the manager is still catching up. */
const MAX_LAG = 100;

export class LocalBackups {
  readonly #options: LocalBackupsOptions;
  readonly #files: LocalBackupFiles;
  readonly #writes = new SerialQueue();
  readonly #life = new AbortController();
  readonly #subscription: Subscription;
  /** The newest first. The earlier ones open the backups too, until the certificate has the newest. */
  #unlockKeys: readonly Uint8Array[];
  #consensus: Pick<Consensus, "status"> | undefined;
  /** This manager's version, as the state has it. */
  #version: string | undefined;
  /** Holds each of the loops whose last pass failed. */
  readonly #errors = new Map<object, string>();
  #onError: () => void = () => {};

  /** Call it before Raft starts, so that it sees each entry. */
  constructor(options: LocalBackupsOptions) {
    this.#options = options;
    this.#files = new LocalBackupFiles(options.stateDir);
    this.#unlockKeys = [options.unlockKey];
    this.#subscription = options.store.watch(
      () => undefined,
      (batch) => this.#noteVersion(batch),
    ).subscription;
    // The last process may have ended during a rotation.
    this.changeKeys({ kind: "settle" }).catch((error: unknown) => this.#warn(error));
  }

  follow(consensus: Pick<Consensus, "status">): void {
    const { store, clock, intervalMs } = this.#options;
    this.#consensus = consensus;
    if (intervalMs === 0) return;
    const delayMs = Math.min(START_MS, intervalMs);
    const reconciler = this.#loop(async () => {
      const { applied, commit } = consensus.status();
      const isBehind = applied < commit - MAX_LAG || store.view(theCluster) === undefined;
      return isBehind ? clock.now() + delayMs : this.#saveIfDue();
    });
    const timer = clock.after(delayMs, () => reconciler.wake());
    this.#life.signal.addEventListener("abort", () => timer.cancel(), { once: true });
  }

  /** Undefined unless a backup is due, and its last try has failed. */
  get error(): string | undefined {
    return [...this.#errors.values()][0];
  }

  /** The listener is called when `error` may have changed. */
  onError(listener: () => void): void {
    this.#onError = listener;
  }

  /** A rotation must be on disk here before the certificate gets the new key. */
  changeKeys(change: KeyChange): Promise<void> {
    return this.#writes.run(async () => {
      const from = this.#unlockKeys;
      let to = from.slice(0, 1);
      if (change.kind === "rotate") {
        const { sealingKey } = change;
        to = [sealingKey.kind === "local" ? new Uint8Array() : sealingKey.key, ...from];
      }
      await this.#files.reseal(from, to);
      this.#unlockKeys = to;
    });
  }

  async close(): Promise<void> {
    this.#subscription.close();
    this.#life.abort();
    await this.#writes.run(async () => {});
  }

  /**
   * Call it before this manager can write. After an upgrade that skips a release, the leader may
   * store what the old release can't restore, before any node has reported its new version.
   */
  keepTooOld(): void {
    const version = this.#version;
    if (version === undefined || !isTooOld(version)) return;
    if (this.#options.store.view((tx) => tx.level) < BASE_LEVEL)
      this.#retrying(this.#freeze(0, version));
  }

  /** Call it just before the level rises. The backup from the upgrade may be weeks old by then. */
  keepLastOfLevel(): Promise<void> {
    return this.#freeze(0, PREVIOUS_RELEASE)();
  }

  /**
   * Nothing of this release's level is stored before each manager's node has the new version. So the
   * state at that entry has all writes of the previous release, which can still restore it.
   */
  #noteVersion({ term }: ChangeBatch): void {
    const { store, nodeId } = this.#options;
    const node = store.view((tx) => tx.get("node", nodeId));
    const before = this.#version;
    this.#version = node?.description?.skepVersion || before;
    const isUpgrade = before !== undefined && before !== SKEP_VERSION && !isTooOld(before);
    if (!isUpgrade || this.#version !== SKEP_VERSION || node?.role !== "manager") return;
    // The earlier release may have been put back in vain, after the level had risen.
    if (store.view((tx) => tx.level) <= levelOfVersion(before))
      this.#retrying(this.#freeze(term, before));
  }

  /** No later state can take this one's place. */
  #retrying(write: () => Promise<void>): void {
    this.#loop(() => write().then(() => null)).wake();
  }

  #loop(work: () => Promise<Instant | null>): Reconciler {
    return new Reconciler({
      loop: null,
      clock: this.#options.clock,
      signal: this.#life.signal,
      retryMs: RETRY_MS,
      pass: async () => {
        const nextMs = await work();
        if (this.#errors.delete(work)) this.#onError();
        return nextMs;
      },
      onFailure: (error) => {
        this.#warn(error);
        this.#errors.set(work, messageOf(error));
        this.#onError();
      },
    });
  }

  async #saveIfDue(): Promise<Instant> {
    const { store, clock, clusterId, intervalMs } = this.#options;
    const newest = (await this.#files.list()).findLast(
      ({ ClusterID, UpgradeFrom }) => ClusterID === clusterId && UpgradeFrom === undefined,
    );
    const now = clock.now();
    const madeMs = newest === undefined ? Number.NEGATIVE_INFINITY : Date.parse(newest.Time);
    if (madeMs <= now && now < madeMs + intervalMs) return madeMs + intervalMs;
    if (store.view((tx) => tx.index) > (newest?.Index ?? 0)) await this.#freeze(0)();
    return clock.now() + intervalMs;
  }

  /** Returns the function that writes the present state. */
  #freeze(entryTerm: number, UpgradeFrom?: string): () => Promise<void> {
    const { store, clock, clusterId: ClusterID } = this.#options;
    const { signal } = this.#life;
    const [now, image] = [clock.now(), store.image()];
    const term = Math.max(entryTerm, this.#consensus?.status().term ?? 0);
    const source = { store, consensus: { status: () => ({ term }) }, image: () => image };
    const facts = {
      Name: localBackupName(now, UpgradeFrom && SKEP_VERSION),
      ClusterID,
      Index: image.index,
      Time: new Date(now).toISOString(),
      ...(UpgradeFrom !== undefined && { UpgradeFrom }),
    };
    return () =>
      this.#writes.run(async () => {
        signal.throwIfAborted();
        const own = async () =>
          (await this.#files.list()).filter((one) => one.ClusterID === ClusterID);
        // Each start applies the log's entries again.
        const isKnown = (await own()).some(
          (one) => one.Index === facts.Index && one.UpgradeFrom === UpgradeFrom,
        );
        if (!isKnown)
          await this.#files.add(facts, takeBackup(source, now), this.#unlockKeys, signal);
        for (const { Name } of surplusOf(await own())) await this.#files.remove(Name);
      });
  }

  #warn(error: unknown): void {
    if (this.#life.signal.aborted) return;
    this.#options.logger.warn({ error: messageOf(error) }, "cannot write a local backup");
  }
}
