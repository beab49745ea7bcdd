/** Decides the next step of a group's way back to the Swarm, from any point of its move. */
import type { Migration } from "../../../shared/domain/objects.ts";
import { type Facts, type Member, namesOf, wayOf } from "./facts.ts";
import { keepVolumes, releaseVolumes, renumbered, sorted, survey } from "./places.ts";
import { hasChangedInSkep, troubleOfNodes } from "./refusals.ts";
import {
  atRest,
  firstOf,
  type Step,
  staged,
  toStage,
  updated,
  type Waited,
  writing,
} from "./steps.ts";
import {
  growBySlot,
  isGrowing,
  isSpread,
  pauseAllBut,
  startedSpec,
  strayOf,
} from "./swarm-slots.ts";
import { isNoted, isStopped, settled, stopped } from "./swarm-spec.ts";
import {
  awaitCalm,
  awaitEnd,
  awaitHealth,
  awaitPorts,
  busyOf,
  hasMeshPorts,
  inWaves,
  silentNodeOf,
  WARM_UP_MS,
  WATCH_MS,
  withWay,
} from "./waits.ts";

export function nextToSwarm(facts: Facts, waited: Waited): Step {
  const { members } = facts;
  if (members.every(isInSwarm)) return { kind: "done" };
  const inStage = (some: readonly Member[], stage: Migration["stage"]): readonly Member[] =>
    some.filter(({ migration }) => migration.stage === stage);
  const overlapping = withWay(members, "overlap");
  const serving = inStage(overlapping, "serving");
  // The others have never stopped in the Swarm, or have recovered.
  const returning = busyOf(facts).filter(({ swarm }) => isNoted(swarm.spec));
  const warming = serving.filter((member) => returning.includes(member));
  // A node that does not answer holds up only the services that have data there.
  const free = members.filter((member) => silentNodeOf(facts, member) === undefined);
  const step =
    begin(facts) ??
    staged(inStage(members, "prepared"), toStage("held")) ??
    keepVolumes(facts, "skep") ??
    firstOf(members, (member) => stopStray(facts, member)) ??
    inWaves({ ...facts, members: free }, "swarm", waited, (wave) => start(facts, wave)) ??
    pauseAllBut(facts, undefined) ??
    stop(facts, withWay(members, "restart")) ??
    awaitHealth(facts, returning, "swarm", waited) ??
    awaitCalm(warming, "swarm", waited, { forMs: WARM_UP_MS, what: "the tasks' warm-up" }) ??
    staged(serving, toStage("standby"), `the Swarm takes over ${namesOf(serving)}`) ??
    awaitPorts(facts, members, "swarm") ??
    awaitCalm(returning, "swarm", waited, { forMs: WATCH_MS, what: "late failures" }) ??
    stop(facts, overlapping.filter(hasMeshPorts)) ??
    stop(facts, members) ??
    writing(returning.map((member) => updated(member, settled(member.swarm.spec)))) ??
    releaseVolumes(facts) ??
    staged(members, atRest);
  return step ?? { kind: "done" };
}

function isInSwarm({ migration }: Pick<Member, "migration">): boolean {
  return migration.stage === "held" && migration.heading === undefined;
}

/** For a group at rest in Skep. One that is on its way can always turn round. */
export function refusalOfBack(facts: Facts, isForced: boolean): string | undefined {
  const moved = facts.members.filter(
    (member) => member.migration.heading === undefined && !isInSwarm(member),
  );
  if (moved.length === 0) return undefined;
  const changed = isForced ? [] : moved.filter(hasChangedInSkep);
  if (changed.length === 0) return troubleOfNodes(facts);
  return `${namesOf(changed)} changed in Skep after the move, and the Swarm would run the older spec. To go back anyway, add --force`;
}

function begin(facts: Facts): Step | undefined {
  if (facts.members.every(({ migration }) => migration.heading === "swarm")) return undefined;
  return staged(facts.members, (member) => planBack(facts, member));
}

/** Since the move, a volume may have moved on, and a new spec may have brought data. */
export function planBack(facts: Facts, member: Member): Migration {
  const { migration, skep } = member;
  const next = { ...migration, heading: "swarm" } as const;
  if (migration.heading !== undefined || wayOf(member) === "idle") return next;
  const found = survey(facts, skep);
  // A slot whose task does not run at this moment still has its data where they were.
  const others = migration.places.filter(
    (place) => place.slot > 0 && !found.some(({ slot }) => slot === place.slot),
  );
  const isGlobal = skep.spec.Mode?.Global !== undefined;
  const resting = migration.places.filter(
    (place) =>
      isGlobal && place.volumes.length > 0 && !found.some((one) => one.nodeId === place.nodeId),
  );
  const way = hasChangedInSkep(member) ? "restart" : wayOf(member);
  if (way === "overlap" && !isGlobal) return next;
  return { ...next, way, places: renumbered(sorted([...found, ...others, ...resting])) };
}

function start(facts: Facts, wave: readonly Member[]): Step | undefined {
  const restarting = withWay(wave, "restart");
  const starting = wave.filter((member) => isStopped(member.swarm.spec) && !isSpread(member));
  const writes = starting.map((member) => updated(member, startedSpec(facts, member)));
  const unstarted = restarting.filter(({ swarm }) => isStopped(swarm.spec));
  return (
    stop(facts, restarting) ??
    awaitEnd(facts, unstarted, ["swarm"]) ??
    firstOf(wave.filter(isGrowing), (member) => growBySlot(facts, member)) ??
    (writes.length > 0 ? pauseAllBut(facts, undefined) : undefined) ??
    writing(writes, `starting ${namesOf(starting)} in the Swarm`)
  );
}

function stop(facts: Facts, members: readonly Member[]): Step | undefined {
  const running = members.filter(({ migration }) => migration.stage !== "held");
  const busy = running.filter((member) => wayOf(member) !== "idle");
  const text = busy.length === 0 ? undefined : `stopping ${namesOf(busy)} in Skep`;
  return staged(running, toStage("held"), text) ?? awaitEnd(facts, members, ["skep"]);
}

/** The service then starts again, slot by slot. */
function stopStray(facts: Facts, member: Member): Step | undefined {
  const stray = strayOf(facts, member);
  if (stray === undefined || isStopped(member.swarm.spec)) return undefined;
  return writing([updated(member, stopped(member.swarm.spec))], `${stray}: stopping it`);
}
