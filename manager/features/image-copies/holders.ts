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
import type { Witnesses } from "./witnesses.ts";

export interface HoldersView {
  /** What the nodes have last reported, by the image's key. It includes nodes that are down. */
  readonly holdings: ReadonlyMap<string, ReadonlyMap<NodeId, HeldImage>>;
  readonly witnesses: Witnesses;
}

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
function hasSay(tx: ReadTx, view: HoldersView, user: ImageUser, node: Node): boolean {
  return (
    isTrusted(node) ||
    nodeMeets(user.spec.TaskTemplate?.Placement?.Constraints, node) ||
    view.witnesses.hadTask(tx, node.id, user.id, keyOfUser(user))
  );
}

/** For a tag without a digest, only the newest image that has run counts. Its holder comes first. */
export function holdersOf(tx: ReadTx, view: HoldersView, user: ImageUser): readonly Holder[] {
  const image = keyOfUser(user);
  const all = [...(view.holdings.get(image) ?? [])].flatMap(([id, held]) => {
    const node = tx.get("node", id);
    return node !== undefined && hasSay(tx, view, user, node) ? { node, held } : [];
  });
  if (image.includes("@")) return all;
  const [newest] = all.sort((a, b) => b.held.namedMs - a.held.namedMs);
  if (newest === undefined || newest.held.isLocal) return [];
  return all.filter(({ held }) => isSameImage(held, newest.held));
}

export interface Supply {
  readonly user: ImageUser;
  readonly holder: Holder;
  readonly target: Node;
  /** Also takes the word of a worker that has the image as a copy, or for the same stack. */
  readonly isLastResort: boolean;
}

/**
 * Returns the nodes on whose word the service may run the holder's image on the target, or
 * undefined if it may not. The target checks the image against its id, but most engines drop the
 * manifest that ties the id to the registry's digest. A worker that had a task has had the
 * service's secrets already, but its lie must not give it another machine.
 */
export function vouchersOf(
  tx: ReadTx,
  { holdings, witnesses }: HoldersView,
  { user, holder, target, isLastResort }: Supply,
): readonly NodeId[] | undefined {
  if (!isReachable(holder.node)) return undefined;
  if (holder.held.isPartial && holder.node.id !== target.id) return undefined;
  if (architectureOf(holder.node) !== architectureOf(target)) return undefined;
  const image = keyOfUser(user);
  if (image.endsWith(`@${holder.held.id}`)) return [];
  const isSafe = (id: NodeId): boolean => {
    const node = tx.get("node", id);
    return id === target.id || (node !== undefined && isTrusted(node));
  };
  const wasGiven = (id: NodeId): boolean => {
    const node = tx.get("node", id);
    if (!node || !nodeMeets(user.spec.TaskTemplate?.Placement?.Constraints, node)) return false;
    return witnesses.keepsCopy(id, image) || witnesses.ranInStack(tx, id, user.id, image);
  };
  const isWitness = (id: NodeId): boolean =>
    isSafe(id) || witnesses.hadTask(tx, id, user.id, image) || (isLastResort && wasGiven(id));
  const wordOf = (id: NodeId, { via, services }: HeldImage): readonly NodeId[] | undefined => {
    const nodes = [...via, id];
    if (nodes.every(isSafe)) return nodes;
    // A copy must outlast the node that it came from, and the history of that node's tasks.
    const counts = isWitness(id) && (services.includes(user.id) || via.every(isWitness));
    return counts && !reachesHost(tx, user) ? nodes : undefined;
  };
  let vouchers = wordOf(holder.node.id, holder.held);
  for (const [id, held] of holdings.get(image) ?? []) {
    if (vouchers !== undefined) break;
    if (held.id === holder.held.id) vouchers = wordOf(id, held);
  }
  return vouchers;
}

/** Of the needs that no grant covers, only mounts concern the host: a path with a template, for example. */
function reachesHost(tx: ReadTx, { spec }: ImageUser): boolean {
  return needsOfService({ tx, spec, stack: "", isOwn: () => true }).some((need) =>
    need.grant === undefined
      ? need.field.includes("Mounts")
      : reachesNode(need) && !HARMLESS.includes(need.grant),
  );
}
