/** Finds where a service's data lie, and keeps the engines from deleting its anonymous volumes. */

import type { ApiTask } from "../../../../shared/domain/api/api-types.ts";
import type { KeptVolume, MigrationPlace } from "../../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { shortContainerId } from "../../../../shared/domain/tasks/task-name.ts";
import { PATHS_LABEL } from "../../../../shared/domain/volumes/folders.ts";
import { isScratch } from "../../../../shared/domain/volumes/image-volumes.ts";
import { isUnnamed, mountsOf, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import {
  type ClusterName,
  type Container,
  containersWith,
  type Facts,
  type Member,
  mayWrite,
  nodeOf,
  SERVICE_ID_LABEL,
  type Side,
  wantedTasks,
} from "./facts.ts";
import { wasAnonymous, withKeptVolumes, withoutKeptVolumes } from "./kept-volumes.ts";
import { type Step, type Write, writing } from "./steps.ts";

/** Its value is the service's name. */
export const KEEPER_LABEL = "skep.migrate.keeps";

/** Lists the places of the tasks that have started, with their slots as they are. */
export function survey(facts: Facts, side: Side): readonly MigrationPlace[] {
  const placeOf = ({ Slot = 0, NodeID, Status }: ApiTask): readonly MigrationPlace[] => {
    const node = nodeOf(facts, NodeID);
    const container = node?.containers.find(({ Id }) => Id === Status.ContainerStatus?.ContainerID);
    if (node === undefined || container === undefined || !mayWrite(container)) return [];
    const [volumes, hostname] = [anonymousOf(container, side.spec), shortContainerId(container.Id)];
    return [{ slot: Slot, nodeId: node.id as NodeId, volumes, ...(hostname && { hostname }) }];
  };
  return sorted(wantedTasks(side).flatMap(placeOf));
}

export function sorted(places: readonly MigrationPlace[]): readonly MigrationPlace[] {
  return places.toSorted((a, b) => a.slot - b.slot || (a.nodeId < b.nodeId ? -1 : 1));
}

/** Both clusters give a service that starts the slots from 1 on. A scale-down leaves gaps. */
export function renumbered(places: readonly MigrationPlace[]): readonly MigrationPlace[] {
  return places.map((place, index) => (place.slot === 0 ? place : { ...place, slot: index + 1 }));
}

function anonymousOf({ Mounts }: Container, spec: ServiceSpec): readonly KeptVolume[] {
  const named = mountsOf(spec)
    .filter((mount) => !isUnnamed(mount) && !wasAnonymous(mount))
    .map(targetOf);
  return Mounts.filter(({ Type }) => Type === "volume")
    .map(({ Name = "", Destination }) => ({
      target: targetOf({ Target: Destination }),
      name: Name,
    }))
    .filter(({ target }) => !named.includes(target) && !isScratch(spec, target))
    .sort((a, b) => (a.target < b.target ? -1 : 1));
}

export function isSamePlaces(a: readonly MigrationPlace[], b: readonly MigrationPlace[]): boolean {
  const textOf = (places: readonly MigrationPlace[]): string =>
    JSON.stringify(
      places.map(({ slot, nodeId, volumes }) => [
        [slot, nodeId],
        volumes.map(({ target, name }) => [target, name]),
      ]),
    );
  return textOf(a) === textOf(b);
}

/** Undefined unless all places are on one node. */
export function onlyNodeOf(places: readonly MigrationPlace[]): NodeId | undefined {
  const [first] = places;
  const isOne = first?.slot !== 0 && places.every(({ nodeId }) => nodeId === first?.nodeId);
  return isOne ? first?.nodeId : undefined;
}

/** Skep's spec with the kept volumes, and with the node as the home of the folders that it writes. */
export function withData(given: ServiceSpec, places: readonly MigrationPlace[]): ServiceSpec {
  const spec = withKeptVolumes(given, places, (id) => id);
  const Node = onlyNodeOf(places);
  const folders = foldersOf(spec);
  if (folders.length === 0 || places.length === 0) return spec;
  const { [PATHS_LABEL.name]: _earlier, ...Labels } = spec.Labels ?? {};
  if (Node === undefined) return { ...spec, Labels };
  const notes = JSON.stringify(Object.fromEntries(folders.map((path) => [path, { Node }])));
  return { ...spec, Labels: { ...Labels, [PATHS_LABEL.name]: notes } };
}

/** The paths of the bind mounts that may hold the service's data. */
export function foldersOf(spec: ServiceSpec): readonly string[] {
  return mountsOf(spec)
    .filter(({ Type = "bind", ReadOnly }) => Type === "bind" && ReadOnly !== true)
    .map(({ Source = "" }) => Source)
    .filter((path) => path.startsWith("/") && !isSystemPath(path) && !path.endsWith(".sock"));
}

/** Returns a mount's source that depends on the slot's number. */
export function perSlotSourceOf(spec: ServiceSpec): string | undefined {
  const sources = mountsOf(withoutKeptVolumes(spec)).map(({ Source = "" }) => Source);
  return sources.find((source) => source.includes(".Task.Slot"));
}

function mounts({ Mounts }: Container, volume: string): boolean {
  return Mounts.some(({ Name }) => Name === volume);
}

/** Gives a keeper to each kept volume that a task still writes in the cluster that the group leaves. */
export function keepVolumes(facts: Facts, left: ClusterName): Step | undefined {
  const writes = facts.members.flatMap((member) => {
    const { name: service } = member;
    const writers = containersWith(facts, SERVICE_ID_LABEL, member[left].id).filter(mayWrite);
    const keepers = containersWith(facts, KEEPER_LABEL, service);
    return keptBy(member).flatMap((volume): Write[] => {
      const writer = writers.find((one) => mounts(one, volume));
      if (writer === undefined || keepers.some((one) => mounts(one, volume))) return [];
      return [{ kind: "keep", nodeId: writer.node.id, service, image: writer.ImageID, volume }];
    });
  });
  return writing(writes, "keeping the anonymous volumes");
}

/** The Swarm's ended containers go first, because it would remove them later with their volumes. */
export function releaseVolumes(facts: Facts): Step | undefined {
  const owners = facts.members.flatMap((member) =>
    containersWith(facts, SERVICE_ID_LABEL, member.swarm.id).filter(
      (one) => one.State === "exited" && keptBy(member).some((name) => mounts(one, name)),
    ),
  );
  const keepers = facts.members.flatMap(({ name }) => containersWith(facts, KEEPER_LABEL, name));
  const isKeeper = owners.length === 0;
  const going = isKeeper ? keepers : owners;
  return writing(
    going.map(({ node, Id }) => ({ kind: "remove", nodeId: node.id, id: Id, isKeeper })),
  );
}

function keptBy({ migration }: Member): readonly string[] {
  return migration.places.flatMap(({ volumes }) => volumes.map(({ name }) => name));
}
