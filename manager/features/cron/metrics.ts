/** Counts the runs of scheduled jobs. */

import type { RunResult } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { counter, gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { FeatureMetrics } from "../../api/feature.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import { changedRuns } from "./schedule.ts";

type Ended = Exclude<RunResult, "running">;

const NO_RUNS: Readonly<Record<Ended, number>> = {
  complete: 0,
  failed: 0,
  lost: 0,
  "timed-out": 0,
  replaced: 0,
  stopped: 0,
  skipped: 0,
  missed: 0,
};

export class ScheduleMetrics implements FeatureMetrics {
  readonly #runs = new Map<ServiceId, Record<Ended, number>>();

  record({ table, before, after }: Change): void {
    if (table !== "service") return;
    if (after === undefined) {
      this.#runs.delete(before.id);
      return;
    }
    for (const { result } of changedRuns(before, after)) {
      if (result === "running") continue;
      const runs = this.#runs.getOrInsertComputed(after.id, () => ({ ...NO_RUNS }));
      runs[result] += 1;
    }
  }

  families(tx: ReadTx, isLeader: boolean, now: Instant): readonly MetricFamily[] {
    const jobs = [...tx.all("service")].flatMap(({ id, meta, spec, schedule }) => {
      if (schedule === undefined) return [];
      const labels = { service_id: id, service: spec.Name ?? "" };
      return [{ id, labels, successMs: schedule.lastSuccessMs ?? meta.createdMs }];
    });
    return [
      counter(
        "skep_job_runs_total",
        "Ended, skipped and missed runs of scheduled jobs, while this manager led.",
        (isLeader ? jobs : []).flatMap(({ id, labels }) =>
          Object.entries(this.#runs.get(id) ?? NO_RUNS).map(([result, value]) => ({
            labels: { ...labels, result },
            value,
          })),
        ),
      ),
      gauge(
        "skep_job_since_success_seconds",
        "Time since a scheduled job last succeeded; before that, since it was created.",
        jobs.map(({ labels, successMs }) => ({
          labels,
          value: Math.max(0, now - successMs) / 1000,
        })),
      ),
    ];
  }
}
