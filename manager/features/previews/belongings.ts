/** Finds what a preview has made. It goes by the owner, because anybody can choose a name or a label. */
import type { Node, Service, VolumeMove } from "../../../shared/domain/objects.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { PreviewStack } from "../../store/previews.ts";
import type { ReadTx, Tables } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
import { binds } from "../../volumes/home.ts";
import { volumesOf } from "../access/needs/volumes.ts";

type OwnedKind = "service" | "network" | "secret" | "config" | "ownedVolume";

export function ownedBy<Kind extends OwnedKind>(
  tx: ReadTx,
  kind: Kind,
  owner: string,
): readonly Tables[Kind][] {
  return [...tx.all(kind)].filter((object) => object.owner === owner);
}

/** Lists the services of other stacks that use a network, a secret, a config or a volume of it. */
export function otherUsers(tx: ReadTx, { owner }: PreviewStack): readonly Service[] {
  const users = (["network", "secret", "config"] as const).flatMap((kind) =>
    ownedBy(tx, kind, owner).flatMap(({ id }) => tx.by("service", kind, id)),
  );
  const mounters = [...tx.all("service")].filter(({ spec }) =>
    volumesOf(spec).some(({ name }) => ownerOfVolume(tx, name) === owner),
  );
  return [...new Set([...users, ...mounters])].filter((service) => service.owner !== owner);
}

/** Returns undefined if any node may have some: a volume without a home leaves no record of its nodes. */
function nodesWithData(
  tx: ReadTx,
  stack: PreviewStack,
): ReadonlySet<string | undefined> | undefined {
  const names = ownedBy(tx, "ownedVolume", stack.owner).map(({ id }) => id);
  const homes = names.map((name) => tx.get("volumeHome", name));
  if (!homes.every(binds)) return undefined;
  const copies = names.flatMap((name) => tx.by("volumeCopy", "volume", name));
  const tasks = ownedBy(tx, "service", stack.owner)
    .filter(({ spec }) => volumesOf(spec).length > 0)
    .flatMap(({ id }) => tx.by("task", "service", id));
  return new Set([
    ...homes.flatMap(({ nodeId, former }) => [nodeId, former?.nodeId]),
    ...movesOf(tx, stack).flatMap(({ sourceId, targetId }) => [sourceId, targetId]),
    ...[...copies, ...tasks].map(({ nodeId }) => nodeId),
  ]);
}

export function movesOf(tx: ReadTx, { owner }: PreviewStack): readonly VolumeMove[] {
  return [...tx.all("volumeMove")].filter(({ volumes }) =>
    volumes.some(({ name }) => ownerOfVolume(tx, name) === owner),
  );
}

/** Lists the nodes that are down and have none of its data. Call it before the removal deletes the records that tell. */
export function nodesToSpare(tx: ReadTx, stack: PreviewStack): readonly NodeId[] {
  const holders = nodesWithData(tx, stack);
  const wasDown = ({ downSinceMs }: Node): boolean =>
    downSinceMs !== undefined && downSinceMs < stack.meta.createdMs;
  const isUnrelated = ({ id, status }: Node): boolean =>
    status.state === "down" && holders?.has(id) === false;
  return [...tx.all("node")].flatMap((node) => (wasDown(node) || isUnrelated(node) ? node.id : []));
}

/** Lists the nodes that may have one of its volumes, and can't be asked. */
export function absentNodes(tx: ReadTx, stack: PreviewStack): readonly Node[] {
  const { owner, preview } = stack;
  if (ownedBy(tx, "ownedVolume", owner).length === 0) return [];
  const spared = preview.removedMs === undefined ? nodesToSpare(tx, stack) : preview.sparedNodeIds;
  return [...tx.all("node")].filter((node) => !spared?.includes(node.id) && !canAnswer(node));
}
