/** Finds the node that has each slot's newest data, so that the Swarm starts the slot there. */

import type { KeptVolume, MigrationPlace } from "../../../../shared/domain/objects.ts";
import { nodeFrom } from "../../../../shared/domain/specs/api-node.ts";
import { nodeMeets } from "../../../../shared/domain/specs/constraint.ts";
import { shownName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import {
  isUnnamed,
  mountsOf,
  targetOf,
  withMounts,
} from "../../../../shared/domain/volumes/kept-mounts.ts";
import { localVolumesOf } from "../../../../shared/domain/volumes/local-volumes.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { type Facts, type Member, nodeOf, wantedTasks } from "./facts.ts";
import {
  faultOfHome,
  holdersOf,
  homeOf,
  hostnamesOf,
  lastNodeOf,
  type Store,
  slotsUpTo,
  storesOf,
} from "./homes.ts";
import { wasAnonymous, withKeptVolumes } from "./kept-volumes.ts";
import { perSlotSourceOf, sorted, survey } from "./places.ts";
import { firstOf } from "./steps.ts";
import { isOpen } from "./swarm-slots.ts";
import { replicasOf, settled } from "./swarm-spec.ts";

export interface WayBack {
  readonly places: readonly MigrationPlace[];
  /** Why the Swarm can't start a slot on its data. */
  readonly obstacle?: string | undefined;
}

/** Where one of a slot's volumes is, or why nobody can tell. */
interface Finding {
  readonly title: string;
  readonly nodeId?: string | undefined;
  readonly obstacle?: string | undefined;
}

/** It asks about the volumes of the Swarm's spec, which Skep's may no longer mount. */
export function wayBackOf(facts: Facts, member: Member): WayBack {
  const { swarm, skep, migration } = member;
  const running = survey(facts, skep);
  if (swarm.spec.Mode?.Global !== undefined) {
    const resting = migration.places.filter(
      ({ nodeId, volumes }) =>
        volumes.length > 0 &&
        nodeOf(facts, nodeId) &&
        !running.some((one) => one.nodeId === nodeId),
    );
    return { places: sorted([...running, ...resting]) };
  }
  const spec = settled(swarm.spec);
  const replicas = replicasOf(spec);
  // A scale-down leaves gaps, which the tasks of the later slots fill.
  const spare = running.filter(({ slot }) => slot > replicas && !perSlotSourceOf(spec));
  const slots = slotsUpTo(replicas).map((slot) => {
    const isGap = !wantedTasks(skep).some(({ Slot }) => Slot === slot);
    const live = isGap ? spare.shift() : running.find((one) => one.slot === slot);
    return wayOfSlot(facts, member, slot, live);
  });
  const places = slots.flatMap((slot) => slot.places);
  const closed = firstOf(places, (place) => whyClosed(facts, member, place));
  if (closed !== undefined && !hasData(facts, member)) return { places: [] };
  const unfound = firstOf(slots, ({ obstacle }) => obstacle);
  return { places, obstacle: unfound ?? faultOfPlaces(facts, member, places) ?? closed };
}

/** Asked before the way begins, and again before the Swarm starts, which may be days later. */
export function faultOfPlaces(
  facts: Facts,
  member: Member,
  places: readonly MigrationPlace[],
): string | undefined {
  return firstOf(places, (place) => {
    const spec = withKeptVolumes(settled(member.swarm.spec), [place], (id) => id);
    const stores = storesOf(member, spec, place.slot).filter(({ isSingle }) => isSingle);
    const isOutside = nodeOf(facts, place.nodeId)?.swarmId === undefined;
    return (
      firstOf(stores, ({ name }) => faultOfHome(facts, name, place.nodeId)) ??
      (isOutside ? whyClosed(facts, member, place) : undefined)
    );
  });
}

/** True if the Swarm's tasks would get data that lie on one node. */
export function hasData(facts: Facts, member: Member): boolean {
  const { swarm, skep, migration } = member;
  return (
    storesOf(member, swarm.spec, 1).length > 0 ||
    mountsOf(skep.spec).some(wasAnonymous) ||
    [...survey(facts, skep), ...migration.places].some(({ volumes }) => volumes.length > 0)
  );
}

/** @param live the place of the task that runs for the slot in Skep */
export function wayOfSlot(
  facts: Facts,
  member: Member,
  slot: number,
  live: MigrationPlace | undefined,
): WayBack {
  const { name, swarm, skep, migration } = member;
  const recorded = migration.places.find((place) => place.slot === slot);
  const last =
    live?.nodeId ?? lastNodeOf(facts, skep.tasks, slot)?.id ?? nodeOf(facts, recorded?.nodeId)?.id;
  const volumes = keptVolumesOf(member, slot, live, recorded);
  const place = { slot, nodeId: (last ?? "") as NodeId, volumes };
  const spec = withKeptVolumes(settled(swarm.spec), [place], (id) => id);
  const findings = storesOf(member, spec, slot).map((one) => find(facts, member, one, live, last));
  const nodeIds = [...new Set(findings.flatMap(({ nodeId }) => nodeId ?? []))];
  const [nodeId = last] = nodeIds;
  const each = findings.flatMap(({ title, nodeId: id }) =>
    id === undefined ? [] : `${title} on ${nodeOf(facts, id)?.hostname ?? id}`,
  );
  const remedy = "bring them to one node with `skep volume move`";
  const apart = `${name}.${slot} needs ${each.join(" and ")}: ${remedy}`;
  return {
    places: nodeId === undefined ? [] : [{ ...place, nodeId: nodeId as NodeId }],
    obstacle: firstOf(findings, (one) => one.obstacle) ?? (nodeIds.length > 1 ? apart : undefined),
  };
}

/** For each path that the Swarm's spec leaves without a name, the volume that Skep mounts there. */
function keptVolumesOf(
  { swarm, skep }: Member,
  slot: number,
  live: MigrationPlace | undefined,
  recorded: MigrationPlace | undefined,
): readonly KeptVolume[] {
  const earlier = recorded?.volumes ?? [];
  const open = [
    ...earlier.map(({ target }) => target),
    ...mountsOf(swarm.spec).filter(isUnnamed).map(targetOf),
  ];
  const named = mountsOf(skep.spec)
    .filter((mount) => wasAnonymous(mount) || open.includes(targetOf(mount)))
    .flatMap((mount) =>
      localVolumesOf(withMounts(skep.spec, [mount]), skep.id, live?.slot ?? slot)
        .filter(({ folder }) => folder === undefined)
        .map(({ name }) => ({ target: targetOf(mount), name })),
    );
  const byTarget = [...earlier, ...named, ...(live?.volumes ?? [])].map(
    (volume) => [volume.target, volume] as const,
  );
  return [...new Map(byTarget).values()].sort((a, b) => (a.target < b.target ? -1 : 1));
}

/**
 * The first of these has the newest data: the task that runs with the volume, the volume's home,
 * the node where the slot last ran, and the only node that has the volume.
 */
function find(
  facts: Facts,
  member: Member,
  { name, isFolder, isSingle }: Store,
  live: MigrationPlace | undefined,
  last: string | undefined,
): Finding {
  const title = titleOf(name);
  const home = homeOf(facts, name);
  // Of several replicas on one name, the one at the home has the data that the service had alone.
  const isBound = home?.Services.includes(member.name) === true;
  if (live !== undefined && (isBound || !isSingle || home === undefined)) {
    const isMounted =
      live.volumes.some((volume) => volume.name === name) ||
      storesOf(member, member.skep.spec, live.slot).some((store) => store.name === name);
    if (isMounted) return { title, nodeId: live.nodeId };
  }
  const holders = holdersOf(facts, name);
  const isAtLast = holders.some(({ id }) => id === last);
  if (home !== undefined && (isSingle || (isFolder ? isBound : !isAtLast))) {
    return { title, nodeId: home.NodeID, obstacle: faultOfHome(facts, name) };
  }
  if (isAtLast) return { title, nodeId: last };
  if (holders.length <= 1) return { title, nodeId: holders[0]?.id };
  const use = sh`skep volume use ${shownName(name)} NODE`;
  const unknown = `${title} has no home, and ${hostnamesOf(holders)} each have one: choose with \`${use}\``;
  return { title, obstacle: isSingle ? unknown : undefined };
}

/** Says why the Swarm would leave the slot's task pending, after Skep's has stopped. */
export function whyClosed(
  facts: Facts,
  { name, swarm }: Member,
  { slot, nodeId }: MigrationPlace,
): string | undefined {
  const own = nodeOf(facts, nodeId);
  const node = facts.swarmNodes.find(({ ID }) => ID === own?.swarmId);
  const data = `the data of ${name}.${slot} are on ${own?.hostname ?? "a node that was removed"}`;
  const remedy = "Change that, or bring the data to another node with `skep volume move`";
  if (node === undefined) return `${data}, which is not in the Swarm. ${remedy}`;
  if (!isOpen(node)) {
    const fact = `${data}, whose availability in the Swarm is ${node.Spec.Availability}`;
    return `${fact}. ${remedy}`;
  }
  const constraints = settled(swarm.spec).TaskTemplate?.Placement?.Constraints ?? [];
  const unmet = constraints.find((one) => !nodeMeets([one], nodeFrom(node)));
  return unmet && `${data}, which does not meet the Swarm's constraint ${unmet}. ${remedy}`;
}

/** Says how the Swarm, or a scale-down in Skep, has left data that the way back would not use. */
export function otherDataOf(facts: Facts, member: Member): string | undefined {
  const { places } = wayBackOf(facts, member);
  const { name, swarm, skep } = member;
  const spec = settled(swarm.spec);
  const perSlot = perSlotSourceOf(spec);
  const later = survey(facts, skep).find(({ slot }) => slot > replicasOf(spec));
  if (perSlot !== undefined && later !== undefined) {
    return `${name} mounts ${perSlot} in slot ${later.slot}, which the Swarm would not start`;
  }
  return firstOf(survey(facts, swarm), ({ slot, nodeId }) => {
    const place = places.find((one) => slot > 0 && one.slot === slot);
    if (place === undefined || place.nodeId === nodeId || !hasData(facts, member)) return undefined;
    const [there, here] = [nodeId, place.nodeId].map((id) => nodeOf(facts, id)?.hostname);
    return `the Swarm runs ${name}.${slot} again on ${there}, and would leave what it wrote there for Skep's data on ${here}`;
  });
}
