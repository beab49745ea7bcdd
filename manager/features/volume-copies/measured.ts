/** Has nodes measure their copies, remembers the results, and says what they mean for the records. */

import type { VolumeCopy, VolumeHome } from "../../../shared/domain/objects.ts";
import type {
  CopyAddress,
  CopyAnswer,
} from "../../../shared/features/volume-copies/copies-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
import type { Questions } from "./questions.ts";

/** A node spends at most a twentieth of its time on a volume that somebody keeps listing. */
const REST_FACTOR = 20;
/** A measurement that took less is repeated at every request. */
const CHEAP_MS = 2_000;

export interface Target extends CopyAddress {
  /** A copy's id, or the key of a home. */
  readonly key: string;
  readonly nodeId: NodeId;
}

interface Result {
  readonly answer: CopyAnswer;
  readonly endedMs: Instant;
  readonly tookMs: number;
}

export function targetOfCopy({ id: key, nodeId, volume, name, identity }: VolumeCopy): Target {
  return { key, nodeId, volume, name, identity };
}

export function targetOfHome({ id: name, nodeId, identity }: VolumeHome): Target {
  return { key: `${name} ${nodeId} ${identity}`, nodeId, volume: name, name, identity };
}

export class Measurements {
  readonly #open = new Map<string, Target & { readonly sinceMs: Instant }>();
  readonly #results = new Map<string, Result>();

  /** @param restMs how long the last result counts at least */
  begin(target: Target, now: Instant, restMs = 0): void {
    const { endedMs = Number.NEGATIVE_INFINITY, tookMs = 0 } = this.#results.get(target.key) ?? {};
    const isResting =
      Math.abs(now - endedMs) < Math.max(restMs, tookMs < CHEAP_MS ? 0 : REST_FACTOR * tookMs);
    if (!isResting && !this.#open.has(target.key))
      this.#open.set(target.key, { ...target, sinceMs: now });
  }

  /** @param volume undefined for all */
  isBusy(volume: string | undefined): boolean {
    return [...this.#open.values()].some((one) => volume === undefined || one.volume === volume);
  }

  resultOf(key: string): CopyAnswer | undefined {
    return this.#results.get(key)?.answer;
  }

  forget(key: string): void {
    this.#results.delete(key);
  }

  keepOnly(keys: ReadonlySet<string>): void {
    for (const key of this.#results.keys()) if (!keys.has(key)) this.#results.delete(key);
  }

  /** Call it once in each round. */
  collect(tx: ReadTx, questions: Questions, now: Instant): void {
    for (const { key, nodeId, sinceMs, ...address } of this.#open.values()) {
      const request = { action: "measure", ...address } as const;
      const isAsked = canAnswer(tx.get("node", nodeId));
      const answer = isAsked ? questions.ask(nodeId, request, now) : undefined;
      if (answer !== undefined) {
        this.#results.set(key, { answer, endedMs: now, tookMs: now - sinceMs });
        questions.drop(nodeId, request);
      }
      if (!isAsked || answer !== undefined) this.#open.delete(key);
    }
  }
}

/** Returns the record itself if the measurement tells nothing new. */
export function withMeasurement(copy: VolumeCopy, answer: CopyAnswer | undefined): VolumeCopy {
  const { size, copiedMs = copy.copiedMs, swarmService } = answer ?? {};
  const { swarmService: earlier, ...rest } = copy;
  const isKnown = isSame(size, copy.size) && copiedMs === copy.copiedMs && swarmService === earlier;
  if (size === undefined || isKnown) return copy;
  return {
    ...rest,
    size,
    ...(copiedMs !== undefined && { copiedMs }),
    ...(swarmService && { swarmService }),
  };
}

/** A copy without a write since the cluster's backup is no news to the restored managers. */
export function writeMeasured(tx: WriteTx, before: VolumeCopy, after: VolumeCopy): void {
  const backupMs = [...tx.all("cluster")][0]?.restored?.backupMs ?? 0;
  const { files = 1, lastWriteMs = Number.POSITIVE_INFINITY } = after.size ?? {};
  const isSettled =
    before.isDisputed && !before.isInUse && (files === 0 || lastWriteMs <= backupMs);
  const isLeftover = after.role === "other" && tx.get("volumeHome", after.volume) === undefined;
  if (isSettled && isLeftover) tx.remove("volumeCopy", after.id);
  else tx.update("volumeCopy", isSettled ? { ...after, isDisputed: false } : after);
}
