/** Finds what a preview has made. It goes by the owner, because anybody can choose a name or a label. */
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { PreviewStack } from "../../store/previews.ts";
import type { ReadTx, Tables } from "../../store/types.ts";
import { canAnswer } from "../../volumes/copies.ts";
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

/** A node that was down before the preview began can have none of its volumes. */
export function absentNodes(tx: ReadTx, { owner, meta }: PreviewStack): readonly Node[] {
  if (ownedBy(tx, "ownedVolume", owner).length === 0) return [];
  const wasDown = ({ downSinceMs }: Node): boolean =>
    downSinceMs !== undefined && downSinceMs < meta.createdMs;
  return [...tx.all("node")].filter((node) => !wasDown(node) && !canAnswer(node));
}
