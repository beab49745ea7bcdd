import { sh } from "../../../../shared/util/command-line.ts";
import { isJob, modeOf } from "../../../orchestrator/policy.ts";
import { wasLockedOut } from "../../volumes/checks/lost-access.ts";
import { causeOf, readLogs } from "./failure-cause.ts";
import type { Streak } from "./streak.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

/** After a single failure, the replacement has this long to run. */
const REPLACEMENT_MS = 20_000;

/** A job may need a second try, and a command may end twice by chance. */
export function isLoop({ service }: ServiceScene, { count, last, isQuiet }: Streak): boolean {
  const isForgiving = last.state === "complete" || isJob(modeOf(service.spec));
  return !isQuiet && count >= (isForgiving ? 3 : 2);
}

export function loopTrouble(scene: ServiceScene): Trouble | undefined {
  const loops = [...scene.tasks.streaks.values()].filter((streak) => isLoop(scene, streak));
  if (loops.length === 0) return undefined;
  const { last } = loops.reduce((a, b) => (b.last.atMs > a.last.atMs ? b : a));
  const sinceMs = loops.reduce((first, one) => Math.min(first, one.sinceMs), last.atMs);
  const cause = causeOf(scene, last);
  if (!isJob(modeOf(scene.service.spec))) return { ...cause, sinceMs };
  return { ...cause, sinceMs, kind: "failed-job", says: ["keeps failing", "keep failing"] };
}

/** A task has failed once, and its replacement takes long. */
export function slowRecoveryTrouble(scene: ServiceScene): Trouble | undefined {
  const { service, tasks, tally } = scene;
  if (isJob(modeOf(service.spec))) return undefined;
  for (const { slot, isQuiet, last, sinceMs } of tasks.streaks.values()) {
    const next = tasks.successors.get(slot);
    if (isQuiet || last.state === "complete" || next === undefined) continue;
    // The checks of waiting tasks and of lost nodes know better why these don't run.
    const isWaiting = next.nodeId === "" && next.status.err !== undefined;
    if (isWaiting || tally.down.has(next.nodeId)) continue;
    const cause = causeOf(scene, last);
    // The report of a lock-out ends with its task, but the harm goes on.
    const graceMs = wasLockedOut(scene, service) ? 0 : REPLACEMENT_MS;
    if (!scene.hasLasted(cause.kind, service.id, graceMs, slot)) return undefined;
    const hasCrashed = cause.needsSameOutput === true;
    return { ...cause, sinceMs, ...(hasCrashed && { says: ["has crashed", "have crashed"] }) };
  }
  return undefined;
}

const ENDS = ["complete", "failed", "lost", "missed"];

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
  const says = ["has failed its last run"] as const;
  if (tasks.lastFailure === undefined) {
    return { ...base, says, cause: "Its task failed.", next: readLogs(scene, "Read its log.") };
  }
  const { sharedKey: _, ...cause } = causeOf(scene, tasks.lastFailure);
  const next = { text: "Fix the cause, then run it again.", command };
  return { ...cause, ...base, says, next };
}
