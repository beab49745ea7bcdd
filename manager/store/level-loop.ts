/**
 * Raises the cluster's level when its trial is over. Every manager counts the time, so that each
 * can show it. Only the leader's count decides.
 */
import { FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { nextTick } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Consensus } from "../raft/consensus.ts";
import type { DutyView, DutyViews } from "../topics/duty-views.ts";
import { nextTrial, type Progress, remainingMs, type Trial } from "./cluster-level.ts";
import { type DutyOptions, runDuty } from "./duty.ts";
import type { ReadTx } from "./types.ts";

const LOOK_MS = 2_000;
const RETRY_MS = 10_000;

export const LEVEL_TRIAL: DutyView<() => Progress> = { name: "level trial" };
/** Writes the backup that leads back to the previous release. */
export const LAST_BACKUP: DutyView<() => Promise<void>> = { name: "last backup" };

interface LevelOptions extends DutyOptions {
  readonly consensus: Pick<Consensus, "status" | "leadership">;
  readonly views: DutyViews;
}

export function startLevelLoop(options: LevelOptions, signal: AbortSignal): void {
  const { store, consensus, clock, logger, views } = options;
  const uptimeMs = (): number => clock.uptimeMs?.() ?? clock.now();
  let trial: Trial | undefined;
  let backupError: string | undefined;
  const isOver = (tx: ReadTx): boolean => {
    trial = nextTrial(tx, trial, { term: consensus.status().term, sinceMs: uptimeMs() });
    return remainingMs(trial, uptimeMs()) === 0;
  };
  views.publish(
    LEVEL_TRIAL,
    () => ({ leftMs: remainingMs(trial, uptimeMs()), backupError }),
    signal,
  );
  const backUp = async (): Promise<void> => {
    try {
      await views.read(LAST_BACKUP)?.();
      backupError = undefined;
    } catch (error) {
      backupError = messageOf(error);
      throw error;
    }
  };
  runDuty(options, signal, {
    apply: ({ table }) => table === "node" || table === "cluster",
    plan: isOver,
    async execute(isDue) {
      if (!isDue) backupError = undefined;
      if (isDue && consensus.leadership() !== undefined) {
        await backUp();
        // A write that is queued before this one may still end the trial.
        const level = await store.update((tx) => {
          if (isOver(tx)) tx.raiseLevel();
          return tx.level;
        }, signal);
        if (level === FEATURE_LEVEL) logger.info({}, `the feature level has risen to ${level}`);
      }
      return trial === undefined ? null : nextTick(clock, LOOK_MS);
    },
    failure: "cannot raise the feature level",
    retryMs: RETRY_MS,
  });
}
