/** Decides the next step of a group's move to Skep. README.md lists the steps. */
import type { Migration } from "../../../../shared/domain/objects.ts";
import type { FoundHome } from "../../../../shared/features/migration/api.ts";
import {
  foundHomes,
  type Mover,
  specToMove,
  splitVolumes,
  whyNotTakeData,
} from "./data-to-skep.ts";
import { digestAtMove, pinOf, specDifferences, withImageOf } from "./differences.ts";
import { type Facts, type Member, namesOf, wantedTasks, wayOf } from "./facts.ts";
import { seenHomes, unsettledVolume } from "./homes.ts";
import { isSamePlaces, keepVolumes, releaseVolumes, renumbered, survey } from "./places.ts";
import {
  changeInSwarm,
  changeOfImage,
  forgetPlaces,
  isIdle,
  isJob,
  otherSpecInSkep,
  troubleOfNodes,
  whyNotMove,
  whyOutOfStep,
} from "./refusals.ts";
import {
  atRest,
  failing,
  firstOf,
  type Step,
  staged,
  toStage,
  updated,
  type Waited,
  type Write,
  writing,
} from "./steps.ts";
import { isStranded } from "./stranded.ts";
import { pauseAllBut } from "./swarm-slots.ts";
import { isNoted, isSameSpec, isStopped, replicasOf, stopped } from "./swarm-spec.ts";
import {
  awaitCalm,
  awaitEnd,
  awaitHealth,
  awaitPorts,
  busyOf,
  errorOf,
  hasMeshPorts,
  inWaves,
  neededTasks,
  WARM_UP_MS,
  WATCH_MS,
  withWay,
} from "./waits.ts";

export function nextToSkep(facts: Facts, waited: Waited, isForced = false): Step {
  const { members } = facts;
  const hasMoved = ({ migration }: Member): boolean =>
    migration.stage === "serving" && migration.heading === undefined;
  if (members.every(hasMoved)) return { kind: "done" };
  const busy = busyOf(facts);
  const overlapping = withWay(members, "overlap");
  const standing = overlapping.filter(({ migration }) => migration.stage === "standby");
  const step =
    begin(facts, isForced) ??
    pauseAllBut(facts, undefined) ??
    failing(firstOf(members, (member) => whyNotGoOn(facts, member))) ??
    keepVolumes(facts, "swarm") ??
    awaitPrepared(facts) ??
    inWaves(facts, "skep", waited, (wave) => start(facts, wave)) ??
    awaitHealth(facts, busy, "skep", waited) ??
    awaitCalm(standing, "skep", waited, { forMs: WARM_UP_MS, what: "the tasks' warm-up" }) ??
    staged(standing, toStage("serving"), `Skep takes over ${namesOf(standing)}`) ??
    awaitPorts(facts, busy, "skep") ??
    awaitCalm(busy, "skep", waited, { forMs: WATCH_MS, what: "late failures" }) ??
    // A service with ports may need the others until its last request has ended.
    stop(facts, overlapping.filter(hasMeshPorts)) ??
    // Also a service that somebody has started there again.
    stop(facts, busy) ??
    releaseIdle(facts) ??
    releaseVolumes(facts) ??
    staged(members, atRest);
  return step ?? { kind: "done" };
}

/** Says why the move would be refused now. Nothing has been written then. */
export function refusalOfMove(facts: Facts, isForced = false): string | undefined {
  const movers = moversOf(facts);
  const stranded = facts.members.find((member) => isStranded(member, facts.nodes));
  return (
    troubleOfNodes(facts) ??
    (stranded &&
      `a node of ${stranded.name} was removed on its way: run \`skep migrate back\` first`) ??
    firstOf(facts.members, changeInSwarm) ??
    firstOf(facts.members, whyOutOfStep) ??
    firstOf(facts.members, (member) => unsettledVolume(facts, member)) ??
    firstOf(movers, ({ member }) => whyNotMove(facts, forgetPlaces(member))) ??
    whyNotTakeData(facts, movers) ??
    (isForced ? undefined : doubtsOf(facts, movers))
  );
}

/** `--force` overrules all doubts at once, so the refusal names them all. */
function doubtsOf(facts: Facts, movers: readonly Mover[]): string | undefined {
  const specs = facts.members.flatMap((member) => otherSpecInSkep(facts, member) ?? []);
  return [...specs, ...splitVolumes(facts, movers)].join(". Also, ") || undefined;
}

function moversOf(facts: Facts): readonly Mover[] {
  return facts.members
    .filter(({ migration, swarm }) => migration.stage === "held" && !isNoted(swarm.spec))
    .map((member) => ({ member, plan: planOf(facts, member) }));
}

/** The volumes that the move gives a home, although the member has no task to move. */
export function homesFor(facts: Facts, member: Member): readonly FoundHome[] {
  return foundHomes(facts, moversOf(facts), member);
}

function begin(facts: Facts, isForced: boolean): Step | undefined {
  const { members } = facts;
  if (members.every(({ migration }) => migration.heading === "skep")) return undefined;
  const holds = members.flatMap((member): Write[] => {
    const { skep, swarm, migration } = member;
    const own = specToMove({ member, plan: planOf(facts, member) });
    // An earlier deploy to Skep has pinned the tag, which may name a newer image in the Swarm by now.
    const isSwarms = !isNoted(swarm.spec) && specDifferences(facts, member, "skep").length === 0;
    const isPinned = isSwarms && pinOf(own) !== pinOf(swarm.spec);
    const Spec = isPinned ? withImageOf(own, swarm.spec) : own;
    if (migration.stage !== "held" || isSameSpec(Spec, skep.spec)) return [];
    const service = { Spec, SwarmID: migration.swarmId, SwarmDigest: migration.swarmDigest };
    return [{ kind: "hold", service: { ...service, IsWhole: true } }];
  });
  return (
    failing(refusalOfMove(facts, isForced)) ??
    writing(holds) ??
    staged(
      members,
      (member) => planOf(facts, member),
      "pulling the images, and creating the containers",
      (member) => ({ Seen: seenHomes(facts, member), Found: homesFor(facts, member) }),
    )
  );
}

/** A member that was on its way back keeps its way, and the places that have its data. */
export function planOf(facts: Facts, member: Member): Migration {
  const { migration, swarm } = member;
  if (migration.stage !== "held") return { ...migration, heading: "skep" };
  const next = { ...migration, heading: "skep", skepDigest: digestAtMove(facts, member) } as const;
  if (isNoted(swarm.spec) && migration.way !== undefined) return { ...next, stage: "prepared" };
  if (isIdle(forgetPlaces(member))) return { ...next, way: "idle", places: [] };
  const found = renumbered(survey(facts, swarm));
  // The containers may show volumes that their image's tag no longer has.
  const hasVolumes = found.some(({ volumes }) => volumes.length > 0);
  const way = member.choice === "overlap" && !hasVolumes ? "overlap" : "restart";
  const places = way === "restart" || swarm.spec.Mode?.Global ? found : [];
  return { ...next, stage: "prepared", way, places };
}

/** Until the Swarm has stopped a member, it may change the spec, or replace a task with its data. */
function whyNotGoOn(facts: Facts, member: Member): string | undefined {
  const { name, swarm, migration } = member;
  if (isNoted(swarm.spec)) return changeInSwarm(member);
  const places = renumbered(survey(facts, swarm));
  const hasMoved = wayOf(member) === "restart" && !isSamePlaces(places, migration.places);
  const hasStarted = wayOf(member) === "idle" && wantedTasks(swarm).length > 0;
  return (
    changeInSwarm(member) ??
    (wayOf(member) === "idle" ? undefined : troubleOfNodes(facts)) ??
    (hasMoved || hasStarted ? `the Swarm has started another task of ${name} meanwhile` : undefined)
  );
}

function awaitPrepared(facts: Facts): Step | undefined {
  const prepared = facts.members.filter(({ migration }) => migration.stage === "prepared");
  return firstOf(prepared, (member): Step | undefined => {
    const tasks = member.skep.tasks.filter(({ DesiredState }) => DesiredState === "ready");
    const failed = tasks.find(({ Status }) => ["rejected", "failed"].includes(Status.State));
    if (failed) return failing(`Skep can't prepare ${member.name} ${errorOf(facts, failed)}`);
    const ready = tasks.filter(({ Status }) => Status.State === "ready").length;
    const needed = neededTasks(member, "skep");
    if (ready >= needed) return failing(changeOfImage(facts, member));
    const held = tasks.find(({ Status }) => Status.Err);
    const why = held === undefined ? "" : ` (${errorOf(facts, held)})`;
    const text = `the containers of ${member.name}: ${ready} of ${needed} are ready${why}`;
    return { kind: "wait", key: `prepare ${member.name}`, text };
  });
}

function start(facts: Facts, wave: readonly Member[]): Step | undefined {
  const waiting = wave.filter(({ migration }) => migration.stage === "prepared");
  const restarting = withWay(waiting, "restart");
  const release = (member: Member): Migration =>
    toStage(wayOf(member) === "restart" ? "serving" : "standby")(member);
  return (
    stop(facts, restarting) ??
    awaitEnd(facts, restarting, ["skep"]) ??
    staged(waiting, release, `starting ${namesOf(waiting)} in Skep`)
  );
}

function stop(facts: Facts, members: readonly Member[]): Step | undefined {
  const running = members.filter(({ swarm }) => !isStopped(swarm.spec));
  const writes = running.map((member) => updated(member, stopped(member.swarm.spec)));
  return (
    writing(writes, `stopping ${namesOf(running)} in the Swarm`) ??
    awaitEnd(facts, members, ["swarm"])
  );
}

/** The Swarm's spec stays as it is, because each update of a job runs the job again. */
function releaseIdle({ members }: Facts): Step | undefined {
  const held = members.filter(({ migration }) => migration.stage === "held");
  return staged(held, toStage("serving"), undefined, (member) => ({
    HasEnded: isJob(member) || replicasOf(member.swarm.spec) > 0 || hasCompleted(member),
  }));
}

function hasCompleted({ swarm }: Member): boolean {
  return swarm.tasks.some(({ Status }) => Status.State === "complete") && !!swarm.spec.Mode?.Global;
}
