import { isJob, modeOf } from "../../../orchestrator/policy.ts";
import { wasLockedOut } from "../../volumes/checks/lost-access.ts";
import { causeOf } from "./failure-cause.ts";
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
