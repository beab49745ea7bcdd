/** Checks one service. Of all that is wrong with it, the most telling becomes its one trouble. */

import type { Service, VolumeHome } from "../../../../shared/domain/objects.ts";
import { isStopped } from "../../../../shared/domain/specs/stopped.ts";
import { isHeldByCheck, isUnseen, runsWell } from "../../../../shared/domain/verdict/replicas.ts";
import { isShort } from "../../../../shared/domain/verdict/verdict.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { isJob } from "../../../orchestrator/policy.ts";
import { homedVolumesOf } from "../../../volumes/policy.ts";
import { tiedFoldersOf, tieFactsOf } from "../../../volumes/ties.ts";
import { currentRun } from "../../cron/schedule.ts";
import { taskFacts } from "../verdicts/stored-facts.ts";
import { nodesIn } from "../verdicts/verdicts.ts";
import {
  endedTrouble,
  failedWakeTrouble,
  givenUpTrouble,
  unseenExitTrouble,
} from "./ended-tasks.ts";
import { checkTrouble } from "./failing-check.ts";
import { isLoop, loopTrouble, slowRecoveryTrouble } from "./failing-tasks.ts";
import { blockingRunTrouble, scheduleTrouble } from "./scheduled-runs.ts";
import { stalledTrouble } from "./stalled.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";
import { stuckHoldTrouble, updateTrouble } from "./updates.ts";
import { awaitedHomes, lostNodeOf, waitingTrouble } from "./waiting-tasks.ts";

export interface CheckedService {
  readonly service: Service;
  readonly trouble: Trouble | undefined;
  /** The lost nodes that keep its tasks from running, and the volumes that these tasks wait for. */
  readonly lostTo: ReadonlySet<NodeId>;
  readonly homes: readonly VolumeHome[];
  /** Like "shop_db runs 0 of 1 replicas". Undefined if no replica is missing. */
  readonly shortage: string | undefined;
  /** True if the service should run, and no task does so for long. One that Skep can't see may. */
  readonly isOut: boolean;
  /** See `Subject`. */
  readonly steadyReplicas?: number;
  /** True if no task serves since a member has gone, and another one could take over. */
  readonly awaitsTakeover: boolean;
}

/** During an election, a standby may fail its standby check for a moment. */
const UNFIT_MS = 20_000;

/** Returns undefined if nothing can go wrong with the service before its next change. */
export function checkService(scene: ServiceScene): CheckedService | undefined {
  const { service, tasks, tally } = scene;
  if (isStopped(service)) return undefined;
  const backlog = tally.backlogOf(service.id);
  const lostNodes = backlog.waiting.map((task) => lostNodeOf(scene, task));
  let waiting: Trouble | undefined;
  for (const [at, task] of backlog.waiting.entries()) {
    if (lostNodes[at] === undefined) waiting ??= waitingTrouble(scene, task);
  }
  const ofTasks =
    service.schedule === undefined
      ? (unseenExitTrouble(scene) ??
        loopTrouble(scene) ??
        givenUpTrouble(scene) ??
        waiting ??
        slowRecoveryTrouble(scene) ??
        endedTrouble(scene))
      : (scheduleTrouble(scene) ?? loopTrouble(scene) ?? waiting);
  // These are asked in every pass, so that they see all of a start, also beside a trouble that comes and goes.
  const asleep = failedWakeTrouble(scene);
  const start = stalledTrouble(scene);
  const stalled = checkTrouble(scene) ?? start ?? asleep ?? blockingRunTrouble(scene);
  const trouble =
    updateTrouble(scene, ofTasks ?? stalled) ?? ofTasks ?? stuckHoldTrouble(scene) ?? stalled;
  const isWell = tasks.absent.size === 0 && tasks.streaks.size === 0 && trouble === undefined;
  // A traffic check and a scheduled run become a trouble by time alone.
  const hasRun = service.schedule !== undefined && currentRun(service.schedule) !== undefined;
  const isWatched = isWaiting(service) || scene.facts.serve !== undefined || hasRun;
  if (isWell && !isWatched && !isShort(scene.replicas)) return undefined;
  const awaited = lostNodes.filter((id) => id !== undefined);
  const lostTo =
    awaited.length === 0 ? backlog.lostNodes : new Set([...backlog.lostNodes, ...awaited]);
  const hasHomes =
    lostTo.size > 0 &&
    homedVolumesOf(service).length + tiedFoldersOf(service, tieFactsOf(scene.tx)).length > 0;
  const held = hasHomes ? [...backlog.stranded, ...backlog.waiting] : [];
  const homes = held.flatMap((task) => awaitedHomes(scene, task));
  const awaitsTakeover = hasOnlyStandbys(scene);
  const checked = { service, trouble, lostTo, homes, awaitsTakeover, ...shortageOf(scene) };
  if (trouble === undefined || !isFailedStep(scene, trouble)) return checked;
  // A step serves nobody. The services that wait for it may be out.
  return { ...checked, isOut: false, trouble: { ...trouble, says: ["has failed", "have failed"] } };
}

/** One failure of a migration pauses its update, is repeated, and uses up its restarts. */
function isFailedStep({ tx, service, verdicts }: ServiceScene, { evidence }: Trouble): boolean {
  const isBack = service.updateStatus?.state.startsWith("rollback") === true;
  return (evidence?.exitCode ?? 0) !== 0 && !isBack && verdicts.isAwaited(tx, service);
}

/** If no member is missing, there may never have been a primary. */
function hasOnlyStandbys(scene: ServiceScene): boolean {
  const { ready, gaps } = scene.replicas;
  if (scene.facts.serve !== "one") return false;
  // Each pass asks, also while the primary serves, so that a member's time counts from its start.
  const standbys = gaps
    .filter(isHeldByCheck)
    .filter(
      ({ task }) => !task.check?.isUnfit || !scene.hasLasted("failing-check", task.id, UNFIT_MS),
    );
  return ready === 0 && standbys.length > 0 && !gaps.every(isHeldByCheck);
}

/** True while the service's first start or its update waits for other services. */
export function isWaiting({ hold, waitsFor }: Service): boolean {
  return hold !== undefined || waitsFor !== undefined;
}

/** A task in a crash loop does not count while it runs, or the severity would change with each. */
function shortageOf(
  scene: ServiceScene,
): Pick<CheckedService, "shortage" | "isOut" | "steadyReplicas"> {
  const { name, tasks, tally, facts } = scene;
  const { ready, wanted } = scene.replicas;
  if (isJob(facts.mode)) return { shortage: undefined, isOut: false };
  const loops = [...tasks.streaks.values()].filter((streak) => isLoop(scene, streak));
  const doomed = loops.flatMap(({ slot }) => tasks.successors.get(slot) ?? []);
  const counted = doomed.filter((task) => tally.runs(task) && runsWell(taskFacts(task)));
  const sound = Math.max(0, ready - counted.length);
  if (sound >= wanted) return { shortage: undefined, isOut: false };
  const unseen = scene.replicas.gaps.filter((gap) => isUnseen(gap, nodesIn(scene.tx))).length;
  if (unseen > 0)
    return { shortage: `Skep can't see ${unseen} of ${wanted} replicas of ${name}`, isOut: false };
  const keepsCrashing = loops.some(({ longestMs }) => longestMs !== undefined);
  const shortage = keepsCrashing
    ? `${name} has ${sound} of ${wanted} replicas that stay up`
    : scene.replicas.gaps.some(isHeldByCheck)
      ? `${name} serves with ${sound} of ${wanted} replicas`
      : `${name} runs ${sound} of ${wanted} replicas`;
  return { shortage, isOut: sound === 0, ...(keepsCrashing && { steadyReplicas: sound }) };
}
