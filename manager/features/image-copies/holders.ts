/** Says which nodes have a service's image, and whose copy another node may run. */

import { BUILDER_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { Node, Service } from "../../../shared/domain/objects.ts";
import { nodeMeets } from "../../../shared/domain/specs/constraint.ts";
import { normalizeArchitecture, platformFits } from "../../../shared/domain/specs/platform.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import {
  type HeldImage,
  imageKey,
  isSameImage,
} from "../../../shared/features/image-copies/topics.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { isReachable } from "../../volumes/home.ts";
import { reachesNode } from "../access/needs/entry.ts";
import { needsOfService } from "../access/needs/needs.ts";

/** What the nodes have last reported, by the image's key. It includes nodes that are down. */
export type Holdings = ReadonlyMap<string, ReadonlyMap<NodeId, HeldImage>>;

/** A service with one of its specs. */
export type ImageUser = Pick<Service, "id" | "spec">;

export interface Holder {
  readonly node: Node;
  readonly held: HeldImage;
}

const HARMLESS = ["path=/etc/localtime:ro", "path=/etc/timezone:ro", "allow=shared-names"];

export function keyOfUser({ spec }: ImageUser): string {
  return imageKey(imageOf(spec));
}

export function isTrusted({ role, spec }: Node): boolean {
  return role === "manager" || spec.Labels?.[BUILDER_LABEL] === "on";
}

/** Free memory and ports are left out, because they change until the copy is needed. */
export function couldRun({ spec }: ImageUser, node: Node): boolean {
  const { Constraints, Platforms = [] } = spec.TaskTemplate?.Placement ?? {};
  return (
    isReachable(node) &&
    (node.spec.Availability ?? "active") === "active" &&
    node.description?.runtime !== "process" &&
    nodeMeets(Constraints, node) &&
    (Platforms.length === 0 || platformFits(Platforms, node.description))
  );
}

/** Docker and Podman name the same architecture differently. */
function architectureOf({ description }: Node): string {
  return normalizeArchitecture(description?.architecture ?? "");
}

/** A worker that the service's constraints keep out has no say in its image. */
function hasSay(tx: ReadTx, { id, spec }: ImageUser, node: Node): boolean {
  return (
    isTrusted(node) ||
    nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node) ||
    tx.by("task", "service", id).some(({ nodeId }) => nodeId === node.id)
  );
}

/** For a tag without a digest, only the newest image that has run counts. Its holder comes first. */
export function holdersOf(tx: ReadTx, holdings: Holdings, user: ImageUser): readonly Holder[] {
  const image = keyOfUser(user);
  const all = [...(holdings.get(image) ?? [])].flatMap(([id, held]) => {
    const node = tx.get("node", id);
    return node !== undefined && hasSay(tx, user, node) ? { node, held } : [];
  });
  if (image.includes("@")) return all;
  const [newest] = all.sort((a, b) => b.held.namedMs - a.held.namedMs);
  if (newest === undefined || newest.held.isLocal) return [];
  return all.filter(({ held }) => isSameImage(held, newest.held));
}

/**
 * True if the service may run the holder's image on the target. Most engines drop the manifest
 * that ties an image's id to the registry's digest, so that tie is the word of each node that the
 * image has passed. A worker's lie must not give it another machine.
 */
export function canSupply(tx: ReadTx, user: ImageUser, holder: Holder, target: Node): boolean {
  if (!isReachable(holder.node)) return false;
  if (architectureOf(holder.node) !== architectureOf(target)) return false;
  return [holder.node.id, ...holder.held.via].every((id) => {
    const node = tx.get("node", id);
    if (id === target.id || (node !== undefined && isTrusted(node))) return true;
    // A copy must outlast the removal of the lost node that it came from.
    return (node === undefined || hasSay(tx, user, node)) && !reachesHost(tx, user);
  });
}

/** Of the needs that no grant covers, only mounts concern the host: a path with a template, for example. */
function reachesHost(tx: ReadTx, { spec }: ImageUser): boolean {
  return needsOfService({ tx, spec, stack: "", isOwn: () => true }).some((need) =>
    need.grant === undefined
      ? need.field.includes("Mounts")
      : reachesNode(need) && !HARMLESS.includes(need.grant),
  );
}
