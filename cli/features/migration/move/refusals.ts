/** Says why a group must not begin to move, or to go back. */

import { imageOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { isShort } from "../../../../shared/domain/verdict/verdict.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { isJob as isJobSpec } from "../../../api/api-verdict.ts";
import { hostnameOf, isLive } from "../swarm/snapshot.ts";
import { lossesOfBack, pinOf, specDifferences } from "./differences.ts";
import {
  containersWith,
  type Facts,
  type Member,
  mayComplete,
  mayWrite,
  type NodeFacts,
  nodeOf,
  SERVICE_ID_LABEL,
  wantedTasks,
  wayOf,
} from "./facts.ts";
import { isSamePlaces, perSlotSourceOf, renumbered, survey } from "./places.ts";
import { firstOf } from "./steps.ts";
import { isNoted, specDigest } from "./swarm-spec.ts";
import { neededTasks, replicasIn, stateOf } from "./waits.ts";

/** A node that does not answer may run a task that nobody can stop. */
export function troubleOfNodes(facts: Facts): string | undefined {
  const silent = facts.nodes.filter(({ id }) => nodeOf(facts, id)?.trouble !== undefined);
  return (
    firstOf(facts.swarmNodes, (node) =>
      node.Status.State === "ready" ? undefined : `${hostnameOf(node)} is down in the Swarm`,
    ) ??
    firstOf(silent, (node) => silenceOf(facts, node)) ??
    firstOf(facts.swarmNodes, (node) =>
      nodeOf(facts, node.ID) ? undefined : `${hostnameOf(node)} has not joined Skep's cluster`,
    )
  );
}

function silenceOf({ nodes }: Facts, { id, hostname, trouble }: NodeFacts): string {
  const hasNamesake = nodes.some((one) => one.hostname === hostname && !one.trouble);
  if (!hasNamesake) return `${hostname} ${trouble}`;
  return (
    `node ${id} ${trouble}, and may be another machine than the ${hostname} that answers. ` +
    `If it is the same one, or is off for good: \`${sh`skep node rm ${id}`}\``
  );
}

export function changeInSwarm({ name, swarm, migration }: Member): string | undefined {
  if (specDigest(swarm.spec) === migration.swarmDigest) return undefined;
  return `${name} has changed in the Swarm since the import: run \`skep migrate import\` again`;
}

/** Somebody has started, or removed, what a run had left in the other cluster. */
export function whyOutOfStep({ name, swarm, migration }: Member): string | undefined {
  if (migration.heading !== undefined) return undefined;
  if (migration.stage !== "held") {
    return `${name} runs in both clusters: scale it to 0 in the Swarm, or run \`skep migrate back\``;
  }
  if (!isNoted(swarm.spec)) return undefined;
  return `an earlier move has stopped ${name} in the Swarm: deploy it there again, or remove it`;
}

/** A tag without a digest may name another image by now, such as a database's next version. */
export function changeOfImage(facts: Facts, member: Member): string | undefined {
  const { name, swarm, skep } = member;
  if (wayOf(member) !== "restart" || isNoted(swarm.spec)) return undefined;
  const theirs = containersWith(facts, SERVICE_ID_LABEL, swarm.id).filter(mayWrite);
  const other = containersWith(facts, SERVICE_ID_LABEL, skep.id)
    .filter(({ State }) => State === "created")
    .find(({ node, ImageID }) =>
      theirs.some((one) => one.node === node && one.ImageID !== ImageID),
    );
  if (other === undefined) return undefined;
  const remedy =
    pinOf(skep.spec) === pinOf(swarm.spec)
      ? "update the service in the Swarm to the image that you want"
      : "a deploy to Skep has pinned another one. Run `skep migrate import` first";
  return `on ${other.node.hostname}, ${imageOf(swarm.spec)} is no longer the image that ${name} runs: ${remedy}`;
}

/** A deploy to the held service, or `back --force`, has left another spec in Skep. */
export function otherSpecInSkep(facts: Facts, member: Member): string | undefined {
  const { name, migration } = member;
  if (migration.stage !== "held" && migration.stage !== "prepared") return undefined;
  const fields = specDifferences(facts, member, "skep");
  if (fields.length === 0) return undefined;
  const first = migration.heading === undefined ? "" : "`skep migrate back` and ";
  return (
    `${name} has another spec in Skep than the Swarm runs: ${fields.join(", ")}. ` +
    `To run the Swarm's spec, run ${first}\`skep migrate import\` first. To run Skep's, add --force`
  );
}

export function otherSpecInSwarm(facts: Facts, member: Member): string | undefined {
  const losses = lossesOfBack(facts, member).join(", ");
  if (losses === "") return undefined;
  return changeInSwarm(member) === undefined
    ? `${member.name} changed in Skep after the move, and the Swarm would run the older spec: ${losses}`
    : `${member.name} changed in the Swarm after the move, and runs with another spec in Skep: ${losses}`;
}

/** True if the service has no task to move: it has 0 replicas, fits no node, or has ended. */
export function isIdle(member: Member): boolean {
  const { swarm } = member;
  if (isNoted(swarm.spec) || swarm.tasks.some(isLive)) return false;
  if (isJob(member) || neededTasks(member, "swarm") === 0) return true;
  return mayComplete(swarm.spec) && !isShort(replicasIn(member, "swarm"));
}

export function isJob({ swarm: { spec } }: Member): boolean {
  return isJobSpec(spec);
}

/** For a member that is at rest in the Swarm. */
export function whyNotMove(facts: Facts, member: Member): string | undefined {
  const { name, swarm } = member;
  if (isIdle(member)) return undefined;
  if (isJob(member)) return `the job ${name} still runs: let it end`;
  if (swarm.isUpdating)
    return `the Swarm is updating ${name}, or has paused that: let it end, or roll it back`;
  const places = survey(facts, swarm);
  const running = wantedTasks(swarm).filter(({ Status }) => Status.State === "running");
  const needed = neededTasks(forgetPlaces(member), "swarm");
  if (running.length !== needed || places.length !== needed) {
    const state = stateOf(facts, forgetPlaces(member), "swarm");
    return `in the Swarm, ${state}: fix it, remove it or scale it to 0`;
  }
  const perSlot = perSlotSourceOf(swarm.spec);
  if (perSlot === undefined || isSamePlaces(places, renumbered(places))) return undefined;
  const slots = places.map(({ slot }) => slot).join(", ");
  return `${name} mounts ${perSlot} in the slots ${slots}, and Skep would number them from 1`;
}

/** The places of an earlier move say nothing about today's tasks. */
export function forgetPlaces(member: Member): Member {
  return { ...member, migration: { ...member.migration, places: [] } };
}
