/**
 * Finds new places for a service on its way, after the node of a place was removed. A volume's name
 * or identity on another node proves nothing, because a cloned machine has both with older data. So
 * only a home counts, which the operator can change in this state, or else `--force`.
 */
import type { MigrationPlace } from "../../../../shared/domain/objects.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { hasData, type WayBack, wayOfSlot, whyClosed } from "./data-to-swarm.ts";
import { type Facts, type Member, type NodeFacts, nodeOf } from "./facts.ts";
import { holdersOf, homeOf, storesOf } from "./homes.ts";
import { withKeptVolumes } from "./kept-volumes.ts";
import { survey } from "./places.ts";
import { firstOf } from "./steps.ts";
import { isSpread } from "./swarm-slots.ts";
import { isNoted, isStopped, settled } from "./swarm-spec.ts";

interface NewPlaces extends WayBack {
  /** Says what `--force` would accept. */
  readonly doubt?: string | undefined;
}

export function isStranded({ migration }: Member, nodes: readonly { id: string }[]): boolean {
  const isLost = ({ nodeId }: MigrationPlace): boolean => !nodes.some(({ id }) => id === nodeId);
  return migration.heading !== undefined && migration.places.some(isLost);
}

/** The places on nodes that still exist stay as they are. */
export function newPlacesOf(facts: Facts, member: Member): NewPlaces {
  const found = member.migration.places.map((place): NewPlaces => {
    if (nodeOf(facts, place.nodeId) !== undefined) return { places: [place] };
    return place.slot === 0 ? ofGlobalTask(facts, member, place) : ofSlot(facts, member, place);
  });
  return {
    places: found.flatMap(({ places }) => places),
    obstacle: firstOf(found, ({ obstacle }) => obstacle),
    doubt: firstOf(found, ({ doubt }) => doubt),
  };
}

function at(place: MigrationPlace, node: NodeFacts | undefined): readonly MigrationPlace[] {
  return node === undefined ? [] : [{ ...place, nodeId: node.id as NodeId }];
}

/** Its place matters only for its anonymous volumes, which have no homes. */
function ofGlobalTask(facts: Facts, member: Member, place: MigrationPlace): NewPlaces {
  const [volume] = place.volumes;
  if (volume === undefined || !isStopped(member.swarm.spec)) return { places: [] };
  const node = holdersOf(facts, volume.name).find((one) => isFree(member, one));
  const fate = node ? `take the one on ${node.hostname}` : "go on without it";
  const doubt = `${member.name} had a volume at ${volume.target} on a node that was removed, and would ${fate}`;
  return { places: at(place, node), doubt };
}

function isFree({ migration }: Member, { id }: NodeFacts): boolean {
  return !migration.places.some(({ nodeId }) => nodeId === id);
}

function ofSlot(facts: Facts, member: Member, place: MigrationPlace): NewPlaces {
  const { name, swarm } = member;
  const { slot } = place;
  const spec = withKeptVolumes(settled(swarm.spec), [place], (id) => id);
  const stores = storesOf(member, spec, slot);
  const { places, obstacle } = wayOfSlot(facts, member, slot, undefined);
  const homeless = stores.filter((store) => homeOf(facts, store.name) === undefined);
  const isHomed = stores.length > 0 && homeless.length === 0 && obstacle === undefined;
  const running = isHomed ? undefined : survey(facts, swarm).find((one) => one.slot === slot);
  const lost = `${name}.${slot} had its data on a node that was removed`;
  if (running !== undefined && !isStopped(swarm.spec)) {
    const node = nodeOf(facts, running.nodeId);
    // Only a constraint keeps the Swarm from replacing a task on any node.
    const isSure = !isNoted(swarm.spec) || !isSpread(member) || !hasData(facts, member);
    const doubt = `${lost}, and would stay on ${node?.hostname}, where the Swarm runs it now`;
    return { places: at(place, node), doubt: isSure ? undefined : doubt };
  }
  const holders = stores.flatMap((store) => holdersOf(facts, store.name));
  const closed = (node: NodeFacts): string | undefined =>
    whyClosed(facts, member, { ...place, nodeId: node.id as NodeId });
  const open = [...holders, ...facts.nodes].filter((one) => closed(one) === undefined);
  const node = nodeOf(facts, places[0]?.nodeId) ?? open.find((n) => isFree(member, n)) ?? open[0];
  if (node === undefined) {
    return { places: [], obstacle: obstacle ?? `no node of the Swarm can take ${name}.${slot}` };
  }
  const uses = homeless
    .filter(({ isSingle }) => isSingle)
    .filter((store) => holdersOf(facts, store.name).length > 0)
    .map((store) => store.name);
  const choice = ` (to choose a copy: \`${sh`skep volume use ${uses} NODE`}\`)`;
  const doubt = `${lost}, and would start on ${node.hostname} with what that has, if anything`;
  return {
    places: at(place, node),
    obstacle: obstacle ?? closed(node),
    doubt: homeless.length === 0 ? undefined : `${doubt}${uses.length > 0 ? choice : ""}`,
  };
}
