/** The events and metrics of moves. */
import { counter, gauge } from "../../../shared/util/metrics.ts";
import type { FeatureEvent } from "../../api/event.ts";
import type { FeatureMetrics } from "../../api/feature.ts";
import type { Change } from "../../store/types.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { namesOf } from "./transfers.ts";

/** Tells `docker events` of each step. */
export function moveEvent({ table, before, after }: Change): FeatureEvent | undefined {
  if (table !== "volumeMove" || after === undefined || after.isDryRun) return undefined;
  if (before?.step === after.step) return undefined;
  const { step, cause, sourceHostname: from, targetHostname: to, error } = after;
  const [name = "", ...others] = namesOf(after);
  const attributes = {
    name,
    move: step,
    cause,
    ...(from !== "" && { from }),
    to,
    ...(others.length > 0 && { with: others.join(",") }),
    ...(error !== undefined && { error }),
  };
  return { type: "volume", action: "update", attributes };
}

export function moveMetrics(): FeatureMetrics {
  const ended = { moved: 0, failed: 0, cancelled: 0 };
  let movedBytes = 0;
  return {
    record({ table, before, after }) {
      if (table !== "volumeMove" || before === undefined || after === undefined) return;
      if (!isUnderWay(before) || isUnderWay(after)) return;
      if (after.error !== undefined) ended[after.isCancelled ? "cancelled" : "failed"]++;
      else {
        ended.moved++;
        for (const { bytes } of after.volumes) movedBytes += bytes;
      }
    },
    families(tx) {
      const moves = [...tx.all("volumeMove")];
      const copies = [
        ...[...tx.all("volumeCopy")].filter(({ role }) => role === "old"),
        ...moves
          .filter(({ hasRecordedCopies }) => !hasRecordedCopies)
          .flatMap(({ volumes }) => volumes.filter(({ oldCopy }) => oldCopy)),
      ];
      const stuck = [...tx.all("volumeHome")].filter(({ staysBecause }) => staysBecause);
      const results = Object.entries(ended).map(([result, value]) => ({
        labels: { result },
        value,
      }));
      return [
        gauge(
          "skep_volume_moves",
          "Moves and restores under way.",
          moves.filter(isUnderWay).length,
        ),
        counter("skep_volume_moves_total", "Moves and restores that have ended.", results),
        counter("skep_volume_moved_bytes_total", "The size of the volumes that moved.", movedBytes),
        gauge("skep_volume_old_copies", "Old copies that nodes keep after a move.", copies.length),
        gauge("skep_volumes_stuck", "Volumes that should follow but can't move.", stuck.length),
      ];
    },
  };
}
