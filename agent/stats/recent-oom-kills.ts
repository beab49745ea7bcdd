/** Follows the tasks' counts of OOM kills, and reports those that have risen within a day. */
import type { OomKills } from "../../shared/domain/tasks/oom-topic.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import type { UsageSample } from "../runtime/runtime.ts";

/** A kill during a nightly job must still be visible on the next day. */
const RECENT_MS = 24 * 3_600_000;

export class RecentOomKills {
  /** The kernel keeps no time of a kill, so a new skepd takes each count as recent. */
  #known = new Map<TaskId, OomKills & { readonly risenMs: Instant }>();

  /** Returns the reports to set. Undefined withdraws a task's report. */
  update(samples: readonly UsageSample[], now: Instant): ReadonlyMap<TaskId, OomKills | undefined> {
    const before = this.#known;
    this.#known = new Map();
    const reports = new Map<TaskId, OomKills | undefined>();
    for (const taskId of before.keys()) reports.set(taskId, undefined);
    for (const { taskId, oomKills: count = 0 } of samples) {
      if (count === 0) continue;
      const last = before.get(taskId);
      const risenMs = last?.count === count ? last.risenMs : now;
      this.#known.set(taskId, { count, risenMs });
      if (now - risenMs < RECENT_MS) reports.set(taskId, { count });
    }
    return reports;
  }
}
