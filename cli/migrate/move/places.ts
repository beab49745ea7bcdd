/** Finds where a service's data lie, and keeps the engines from deleting its anonymous volumes. */
import { isSystemPath, PATHS_LABEL } from "../../../shared/domain/folders.ts";
import type { KeptVolume, MigrationPlace } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { NodeId } from "../../../shared/ids.ts";
import { isKept, isUnnamed, mountsOf, targetOf } from "../../../shared/migration/kept-mounts.ts";
import type { ApiTask } from "../../commands/api-types.ts";
import {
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
import { withKeptVolumes } from "./kept-volumes.ts";
import { type Step, type Write, writing } from "./steps.ts";

/** Its value is the service's name. */
export const KEEPER_LABEL = "skep.migrate.keeps";

/** Lists the places of the tasks that have started, with their slots as they are. */
export function survey(facts: Facts, side: Side): readonly MigrationPlace[] {
  const placeOf = ({ Slot = 0, NodeID, Status }: ApiTask): readonly MigrationPlace[] => {
    const node = nodeOf(facts, NodeID);
    const container = node?.containers.find(({ Id }) => Id === Status.ContainerStatus?.ContainerID);
    if (node === undefined || container === undefined || !mayWrite(container)) return [];
    return [{ slot: Slot, nodeId: node.id as NodeId, volumes: anonymousOf(container, side.spec) }];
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
    .filter((mount) => !isUnnamed(mount) && !isKept(mount))
    .map(targetOf);
  return Mounts.filter(({ Type }) => Type === "volume")
    .map(({ Name = "", Destination }) => ({
      target: targetOf({ Target: Destination }),
      name: Name,
    }))
    .filter(({ target }) => !named.includes(target))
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
  const folders = mountsOf(spec)
    .filter(({ Type = "bind", ReadOnly }) => Type === "bind" && ReadOnly !== true)
    .map(({ Source = "" }) => Source)
    .filter((path) => path.startsWith("/") && !isSystemPath(path) && !path.endsWith(".sock"));
  if (folders.length === 0 || places.length === 0) return spec;
  const { [PATHS_LABEL.name]: _earlier, ...Labels } = spec.Labels ?? {};
  if (Node === undefined) return { ...spec, Labels };
  const notes = JSON.stringify(Object.fromEntries(folders.map((path) => [path, { Node }])));
  return { ...spec, Labels: { ...Labels, [PATHS_LABEL.name]: notes } };
}

function mounts({ Mounts }: Container, volume: string): boolean {
  return Mounts.some(({ Name }) => Name === volume);
}

export function keepVolumes(facts: Facts): Step | undefined {
  const writes = facts.members.flatMap(({ name: service, migration }) =>
    migration.places.flatMap(({ nodeId, volumes }) =>
      volumes.flatMap(({ name: volume }): Write[] => {
        const users = nodeOf(facts, nodeId)?.containers.filter((one) => mounts(one, volume)) ?? [];
        const image = users[0]?.ImageID;
        if (image === undefined || users.some(({ Labels }) => KEEPER_LABEL in Labels)) return [];
        return [{ kind: "keep", nodeId, service, image, volume }];
      }),
    ),
  );
  return writing(writes, "keeping the anonymous volumes");
}

/** A stopped task's container goes first, because its cluster would remove it with its volumes. */
export function releaseVolumes(facts: Facts, left: (member: Member) => Side): Step | undefined {
  const owners = facts.members.flatMap((member) => {
    const kept = member.migration.places.flatMap(({ volumes }) => volumes);
    return containersWith(facts, SERVICE_ID_LABEL, left(member).id).filter(
      (one) => !mayWrite(one) && kept.some(({ name }) => mounts(one, name)),
    );
  });
  const keepers = facts.members.flatMap(({ name }) => containersWith(facts, KEEPER_LABEL, name));
  const isKeeper = owners.length === 0;
  return writing(
    (isKeeper ? keepers : owners).map(({ node, Id }) => ({
      kind: "remove",
      nodeId: node.id,
      id: Id,
      isKeeper,
    })),
  );
}
