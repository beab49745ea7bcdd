/** Holds the nodes where the Swarm has a group's data against the homes that Skep has recorded. */

import type { Migration } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { isPerNode } from "../../../../shared/domain/specs/service-mode.ts";
import { shownName, titleOf } from "../../../../shared/domain/volumes/folders.ts";
import { isKept, mountsOf, withKeptMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import type { FoundHome } from "../../../../shared/features/migration/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { type Facts, type Member, type NodeFacts, nodeOf } from "./facts.ts";
import { faultOfHome, holdersOf, homeOf, hostnamesOf, lastNodeOf, storesOf } from "./homes.ts";
import { withoutKeptVolumes } from "./kept-volumes.ts";
import { onlyNodeOf, withData } from "./places.ts";
import { firstOf } from "./steps.ts";

/** A member that has not begun to move, with the way and the places that it would get. */
export interface Mover {
  readonly member: Member;
  readonly plan: Migration;
}

interface VolumePlaces {
  readonly name: string;
  readonly nodes: readonly NodeFacts[];
  /** Like `db on b, other on c`. */
  readonly where: string;
}

interface Use {
  readonly member: Member;
  readonly name: string;
  /** Several if no task says which node's volume is the newest. */
  readonly nodes: readonly NodeFacts[];
}

/**
 * Skep's spec with the names of the volumes that were anonymous. Without tasks, only the Swarm's
 * spec knows them, from an earlier way back.
 */
export function specToMove({ member: { swarm, skep }, plan: { way, places } }: Mover): ServiceSpec {
  if (way !== "idle") return withData(skep.spec, way === "restart" ? places : []);
  const hasNames = mountsOf(swarm.spec).some(isKept) && !isPerNode(swarm.spec);
  return hasNames ? withKeptMounts(withoutKeptVolumes(skep.spec), swarm.spec) : skep.spec;
}

function runningUses(facts: Facts, { member, plan: { way, places } }: Mover): readonly Use[] {
  if (way !== "restart") return [];
  const spec = withData(member.skep.spec, places);
  return places.flatMap(({ slot, nodeId }) =>
    storesOf(member, spec, slot)
      .filter(({ isFolder, isSingle }) => (isFolder ? onlyNodeOf(places) : isSingle))
      .map(({ name }) => ({ member, name, nodes: [nodeOf(facts, nodeId) ?? []].flat() })),
  );
}

/** A service with 0 replicas does not say how many slots it had, but their volumes do. */
function idleUses(facts: Facts, mover: Mover): readonly Use[] {
  const { member, plan } = mover;
  const uses: Use[] = [];
  for (let slot = 1, before = -1; plan.way === "idle" && uses.length > before; slot++) {
    before = uses.length;
    const last = lastNodeOf(facts, member.swarm.tasks, slot);
    for (const { name, isSingle } of storesOf(member, specToMove(mover), slot)) {
      const holders = holdersOf(facts, name);
      if (!isSingle || holders.length === 0 || uses.some((use) => use.name === name)) continue;
      uses.push({ member, name, nodes: last && holders.includes(last) ? [last] : holders });
    }
  }
  return uses;
}

/** A task that runs says better where a volume is than a service that has none. */
function usesOf(facts: Facts, movers: readonly Mover[]): readonly Use[] {
  const running = movers.flatMap((mover) => runningUses(facts, mover));
  const idle = movers.flatMap((mover) => idleUses(facts, mover));
  return [...running, ...idle.filter(({ name }) => !running.some((use) => use.name === name))];
}

/** For each volume, the nodes on which the Swarm uses it. */
function placesOf(facts: Facts, movers: readonly Mover[]): readonly VolumePlaces[] {
  return [...Map.groupBy(usesOf(facts, movers), ({ name }) => name)].map(([name, own]) => {
    const places = own.map((use) => `${use.member.name} on ${hostnamesOf(use.nodes)}`);
    const nodes = [...new Set(own.flatMap((use) => use.nodes))];
    return { name, nodes, where: [...new Set(places)].join(", ") };
  });
}

/** Says why Skep's tasks would get other data than the Swarm's have, now or at their next start. */
export function whyNotTakeData(facts: Facts, movers: readonly Mover[]): string | undefined {
  return firstOf(placesOf(facts, movers), ({ name, nodes, where }) => {
    const home = homeOf(facts, name);
    if (home === undefined || nodes.some(({ id }) => id === home.NodeID))
      return faultOfHome(facts, name);
    return (
      `the Swarm has ${titleOf(name)} for ${where}, but Skep last had its data on ${home.Node}. ` +
      `If those are the right data, give the service a constraint for ${home.Node} in the Swarm, and import again. ` +
      `To continue with the Swarm's: \`${sh`skep volume forget ${shownName(name)}`}\``
    );
  });
}

/** Names each volume of which a forced move keeps only one node's data. */
export function splitVolumes(facts: Facts, movers: readonly Mover[]): readonly string[] {
  return placesOf(facts, movers)
    .filter(({ nodes }) => nodes.length !== 1)
    .map(
      ({ name, where }) =>
        `several nodes have a ${titleOf(name)} (${where}), and Skep keeps only one as its home. ` +
        "Run its services on the node with the right data, or give their volumes different names. To move anyway, add --force",
    );
}

/** No placement gives these volumes a home, so their first task in Skep might start on any node. */
export function foundHomes(
  facts: Facts,
  movers: readonly Mover[],
  member: Member,
): readonly FoundHome[] {
  if (!movers.some((mover) => mover.member === member && mover.plan.way === "idle")) return [];
  return usesOf(facts, movers).flatMap(({ member: user, name: Name, nodes: [node, ...others] }) =>
    user === member && node && others.length === 0 ? [{ Name, NodeID: node.id }] : [],
  );
}
