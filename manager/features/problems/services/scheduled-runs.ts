/** The troubles of a scheduled job's runs. */

import { sh } from "../../../../shared/util/command-line.ts";
import { formatDuration } from "../../../../shared/util/duration.ts";
import { TIMEOUT_LABEL } from "../../cron/labels.ts";
import { blockingRun } from "../../cron/schedule.ts";
import { causeOf, readLogs } from "./failure-cause.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

const ENDS = ["complete", "failed", "lost", "missed", "timed-out"];

/** The last run of a scheduled job did not succeed. A good run or a pause ends that. */
export function scheduleTrouble(scene: ServiceScene): Trouble | undefined {
  const { service, tasks, name } = scene;
  if (service.schedule === undefined || service.schedule.paused) return undefined;
  const runs = service.schedule.runs.filter(({ result }) => ENDS.includes(result));
  const bad = runs.slice(runs.findLastIndex(({ result }) => result === "complete") + 1);
  const [first, last] = [bad[0], bad.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  const command = sh`skep cron run ${name}`;
  const base = { kind: "failed-job", sinceMs: first.endedMs ?? first.tickMs ?? scene.now } as const;
  if (last.result === "missed") {
    const cause = "The cluster had no leader when the run was due, or its clock jumped.";
    const next = { text: "Run it now, if it can't wait for its next time.", command };
    return { ...base, says: ["has missed a run"], cause, next };
  }
  if (last.result === "lost") {
    const cause = "The machine went away during the run, so the result is unknown.";
    const next = { text: "Check what the run has done. If it is safe, run it again.", command };
    return { ...base, says: ["has lost its last run"], cause, next };
  }
  if (last.result === "timed-out") {
    const cause = `The run took longer than ${TIMEOUT_LABEL.name} allows, so Skep stopped it.`;
    const next = readLogs(scene, "See where the run hung. If it needs more time, raise the limit.");
    return { ...base, says: ["has timed out in its last run"], cause, next };
  }
  const says = ["has failed its last run"] as const;
  if (tasks.lastFailure === undefined) {
    return { ...base, says, cause: "Its task failed.", next: readLogs(scene, "Read its log.") };
  }
  const { sharedKey: _, ...cause } = causeOf(scene, tasks.lastFailure);
  const next = { text: "Fix the cause, then run it again.", command };
  return { ...cause, ...base, says, next };
}

/** The current run lasts much longer than it should, and the next ones don't start because of it. */
export function blockingRunTrouble(scene: ServiceScene): Trouble | undefined {
  const run = blockingRun(scene.service, scene.now);
  if (run === undefined) return undefined;
  // The cause names no running time, which would change the problem in every second.
  const cause =
    run.longestMs === undefined
      ? "Several runs were due meanwhile, and no earlier run shows how long one may take."
      : "It lasts much longer than the earlier runs, which took up to " +
        `${formatDuration(Math.max(1_000, run.longestMs))}.`;
  const advice =
    `See whether the run hangs. The label ${TIMEOUT_LABEL.name}=1h stops each run that takes ` +
    "longer than an hour, also this one.";
  const says = ["has a run that blocks the next ones"] as const;
  return { kind: "failed-job", says, cause, sinceMs: run.startedMs, next: readLogs(scene, advice) };
}
