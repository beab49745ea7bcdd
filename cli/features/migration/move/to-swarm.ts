/** Decides the next step of a group's way back to the Swarm, from any point of its move. */
import type { Migration } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Way } from "../swarm/choice.ts";
import { faultOfPlaces, hasData, otherDataOf, wayBackOf } from "./data-to-swarm.ts";
import { leftInSkep, lossesOfBack } from "./differences.ts";
import { type Facts, type Member, namesOf, nodeOf, wayOf } from "./facts.ts";
import { seenHomes, unsettledVolume } from "./homes.ts";
import { keepVolumes, releaseVolumes } from "./places.ts";
import { isIdle, isJob, otherSpecInSwarm, troubleOfNodes } from "./refusals.ts";
import {
  atRest,
  failing,
  firstOf,
  type Step,
  staged,
  toStage,
  updated,
  type Waited,
  writing,
} from "./steps.ts";
import { isStranded, newPlacesOf } from "./stranded.ts";
import {
  awaitsStart,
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

export function nextToSwarm(facts: Facts, waited: Waited, isForced = false): Step {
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
    begin(facts, isForced) ??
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

/** Says why the way back would be refused now. Nothing has been written then. */
export function refusalOfBack(facts: Facts, isForced: boolean): string | undefined {
  const moved = facts.members.filter(
    (member) => member.migration.heading === undefined && !isInSwarm(member),
  );
  // A node that does not answer keeps no group from turning round.
  const trouble = troubleOfNodes(facts);
  const stranded = facts.members.filter((member) => isStranded(member, facts.nodes));
  const restarting = facts.members
    .filter((member) => member.migration.stage === "serving" && !stranded.includes(member))
    .filter((member) => wayBack(facts, member) === "restart");
  const placed = [...moved, ...stranded];
  const found = stranded.map((member) => newPlacesOf(facts, member));
  const obstacle =
    (placed.length === 0 ? undefined : trouble) ??
    firstOf(placed, (member) => unsettledVolume(facts, member)) ??
    firstOf(found, (one) => one.obstacle) ??
    firstOf(trouble ? [] : restarting, (member) => wayBackOf(facts, member).obstacle);
  if (obstacle !== undefined || isForced) return obstacle;
  const left = moved.length === 0 ? [] : leftInSkep(facts);
  const losses = [
    ...(left.length === 0 ? [] : [whyLeft(left)]),
    ...found.flatMap(({ doubt }) => doubt ?? []),
    ...facts.members.flatMap((member) => otherSpecInSwarm(facts, member) ?? []),
    ...restarting.flatMap((member) => otherDataOf(facts, member) ?? []),
  ];
  if (losses.length === 0) return undefined;
  const starts = restarting.flatMap((member) => startOfResting(facts, member) ?? []);
  const anyway = "To go back anyway, add --force";
  return [losses.join("; "), anyway, ...starts].join(". ");
}

/** A service that is created in the Swarm first would run beside Skep's, or on other data. */
function whyLeft(names: readonly string[]): string {
  return (
    `the Swarm can't take back ${names.join(", ")}, which would stay in Skep without this group: ` +
    `run \`${sh`skep service rm ${names}`}\` first, and deploy to the Swarm afterwards, ` +
    "with a constraint for the node of any data"
  );
}

/** The Swarm knows no homes, so a service that went back with 0 replicas could start anywhere later. */
function startOfResting(facts: Facts, member: Member): string | undefined {
  const { places } = wayBackOf(facts, member);
  const isResting = member.skep.spec.Mode?.Replicated?.Replicas === 0;
  if (!isResting || places.length === 0 || !hasData(facts, member)) return undefined;
  const hosts = new Set(places.map(({ nodeId }) => nodeOf(facts, nodeId)?.hostname ?? nodeId));
  return `The Swarm then starts ${member.name} on ${[...hosts].join(" and ")}, where its data are`;
}

function begin(facts: Facts, isForced: boolean): Step | undefined {
  const isOnItsWay = (member: Member): boolean =>
    member.migration.heading === "swarm" && !isStranded(member, facts.nodes);
  if (facts.members.every(isOnItsWay)) return undefined;
  const homes = (member: Member) => ({ Seen: seenHomes(facts, member) });
  return (
    failing(refusalOfBack(facts, isForced)) ??
    staged(facts.members, (member) => planBack(facts, member), undefined, homes)
  );
}

/** While a member is on its way, its tasks keep to its places, and its volumes don't move. */
export function planBack(facts: Facts, member: Member): Migration {
  const { migration, swarm } = member;
  const next = { ...migration, heading: "swarm" } as const;
  if (migration.heading !== undefined)
    return { ...next, places: newPlacesOf(facts, member).places };
  if (isInSwarm(member)) return next;
  const way = wayBack(facts, member);
  if (way === "idle" || (way === "overlap" && !swarm.spec.Mode?.Global)) return next;
  return { ...next, way, places: wayBackOf(facts, member).places };
}

/** A new spec may have brought data, and the Swarm may have got tasks for an idle service. */
function wayBack(facts: Facts, member: Member): Way {
  if (member.migration.heading !== undefined) return wayOf(member);
  if (wayOf(member) === "idle") return isJob(member) || isIdle(member) ? "idle" : "restart";
  return lossesOfBack(facts, member).length > 0 || hasData(facts, member)
    ? "restart"
    : wayOf(member);
}

function start(facts: Facts, wave: readonly Member[]): Step | undefined {
  const restarting = withWay(wave, "restart");
  const starting = wave.filter((member) => isStopped(member.swarm.spec) && !isSpread(member));
  const write = (member: Member) => updated(member, startedSpec(facts, member));
  const unstarted = restarting.filter(({ swarm }) => isStopped(swarm.spec));
  const faultOf = (member: Member) => faultOfPlaces(facts, member, member.migration.places);
  return (
    stop(facts, restarting) ??
    awaitEnd(facts, unstarted, ["swarm"]) ??
    failing(firstOf(wave.filter(awaitsStart), faultOf)) ??
    firstOf(wave.filter(isGrowing), (member) => growBySlot(facts, member)) ??
    (starting.length > 0 ? pauseAllBut(facts, undefined) : undefined) ??
    writing(starting.map(write), `starting ${namesOf(starting)} in the Swarm`)
  );
}

function stop(facts: Facts, members: readonly Member[]): Step | undefined {
  const running = members.filter(({ migration }) => migration.stage !== "held");
  const busy = running.filter((member) => wayOf(member) !== "idle");
  const text = busy.length === 0 ? undefined : `stopping ${namesOf(busy)} in Skep`;
  return staged(running, toStage("held"), text) ?? awaitEnd(facts, members, ["skep"]);
}

/** The service then starts again at its places. */
function stopStray(facts: Facts, member: Member): Step | undefined {
  const stray = strayOf(facts, member);
  if (stray === undefined || isStopped(member.swarm.spec)) return undefined;
  return writing([updated(member, stopped(member.swarm.spec))], `${stray}: stopping it`);
}
