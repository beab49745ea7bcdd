/** Removes a preview step by step. Each step follows from the store, so any leader goes on. */
import type { Done } from "../../../shared/contract/common.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import { isOnNode } from "../../../shared/domain/task-state.ts";
import { isForeign } from "../../../shared/domain/volumes/volume-identity.ts";
import type { FoundCopy } from "../../../shared/features/volume-copies/copies-topic.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { conform, object, string } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { AnsweringAction } from "../../api/action.ts";
import { claimsIn, storeClaims } from "../../protections/claims.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import { isPreview, type PreviewStack, refuseUnknownPreview } from "../../store/previews.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { canAnswer, newCopy, shortCopyId } from "../../volumes/copies.ts";
import { volumeOwnerOn } from "../../volumes/owner.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { rememberRemoved } from "../access/reads/removed-services.ts";
import { releaseStack } from "../access/writes/owned-stacks.ts";
import { forgetVersions } from "../stacks/version-writes.ts";
import type { Holdings } from "../volume-copies/reconcile.ts";
import { canGiveUp, givenUp } from "../volume-moves/steps.ts";
import { writeFailure } from "../volume-moves/writes.ts";
import { movesOf, nodesToSpare, otherUsers, ownedBy } from "./belongings.ts";
import { claimSnapshotVolumes } from "./data.ts";

export const beginRemoval: AnsweringAction<Done> = (document) => {
  const { Unused } = conform(document, object({ Unused: string }), "");
  return (tx, now, { subject }) => {
    const stack = tx.get("ownedStack", subject);
    if (!isPreview(stack)) refuseUnknownPreview(subject);
    const isUnused =
      Unused === stack.owner &&
      !stack.preview.isReset &&
      ownedBy(tx, "service", stack.owner).length === 0;
    if (Unused === undefined || isUnused) markRemoved(tx, stack, now);
    return { answer: {} };
  };
};

/**
 * From here on, ../access/writes refuses whatever would add to the preview. A removal overrules a reset.
 * @param isReset keeps the name, the variables and the uploads for the next deploy
 */
export function markRemoved(tx: WriteTx, stack: PreviewStack, now: Instant, isReset = false): void {
  const { isReset: wasReset, ...before } = stack.preview;
  if (before.removedMs !== undefined && !wasReset) return;
  const begun = before.removedMs === undefined && {
    removedMs: now,
    sparedNodeIds: nodesToSpare(tx, stack),
  };
  tx.update("ownedStack", {
    ...stack,
    preview: { ...before, ...begun, ...(isReset && { isReset }) },
  });
}

/**
 * Removes the services and the variables, and gives up the moves of the volumes. A service's usual
 * removal would record its data as left behind.
 */
export function stopPreview(tx: WriteTx, stack: PreviewStack, now: Instant): void {
  for (const service of ownedBy(tx, "service", stack.owner)) {
    rememberRemoved(tx, service);
    tx.remove("service", service.id);
  }
  if (!stack.preview.isReset && tx.get("stackVariables", stack.id) !== undefined)
    tx.remove("stackVariables", stack.id);
  for (const move of movesOf(tx, stack).filter(canGiveUp)) {
    const cancelled = { ...givenUp(move, "the preview was removed", now), isCancelled: true };
    writeFailure(tx, VolumeView.of(tx), cancelled);
  }
}

/** True once nothing uses the preview's objects, and no node that answers can make a volume of it. */
export function isAtRest(tx: ReadTx, stack: PreviewStack): boolean {
  const { removedServices = [], removedRuns = [] } = stack;
  const tasks = [...removedServices, ...removedRuns].flatMap((id) =>
    tx.by("task", "service", id as ServiceId),
  );
  return (
    ownedBy(tx, "service", stack.owner).length === 0 &&
    !tasks.some((task) => isOnNode(task) && canAnswer(tx.get("node", task.nodeId))) &&
    !movesOf(tx, stack).some((move) => canGiveUp(move) || move.step === "undoing") &&
    otherUsers(tx, stack).length === 0
  );
}

/** Call it when the preview is at rest. */
export function removeObjects(tx: WriteTx, stack: PreviewStack): void {
  for (const kind of ["network", "secret", "config"] as const) {
    for (const { id } of ownedBy(tx, kind, stack.owner)) tx.remove(kind, id);
  }
  for (const { id } of movesOf(tx, stack)) tx.remove("volumeMove", id);
}

export interface HeldCopy extends FoundCopy {
  readonly volume: string;
  readonly node: Node;
}

/** A node may have somebody else's volume of the same name, which its identity tells. */
export function copiesOn(
  tx: ReadTx,
  { id, owner }: PreviewStack,
  node: Node,
  holdings: Holdings,
): readonly HeldCopy[] {
  return [...holdings].flatMap(([volume, { copies }]) => {
    if (ownerOfVolume(tx, volume) !== owner) return [];
    const team = volumeOwnerOn(tx, volume, node.id);
    const isOwn = ({ role, identity, stack }: FoundCopy): boolean =>
      role !== "other" || (team === undefined ? stack === id : !isForeign(team, identity));
    return copies.filter(isOwn).map((copy) => ({ ...copy, volume, node }));
  });
}

/** ../volume-copies gives the order to the node. */
export function doomCopy(tx: WriteTx, copy: HeldCopy, newId: () => string): void {
  const { volume, name, role, identity, node } = copy;
  const stored = tx
    .by("volumeCopy", "volume", volume)
    .find((one) => one.nodeId === node.id && one.name === name && one.identity === identity);
  if (stored?.fate === "delete") return;
  const place = { id: shortCopyId(newId()), nodeId: node.id, hostname: hostnameOf(node) };
  const record =
    stored ?? newCopy({ volume, name, role, identity, ...place }, (id) => tx.get("node", id));
  tx[stored ? "update" : "create"]("volumeCopy", { ...record, fate: "delete", isDisputed: false });
}

/** Frees the name, or ends a reset. Call it when no node has a copy of the preview's volumes. */
export function forgetPreview(tx: WriteTx, stack: PreviewStack): void {
  const { id, owner } = stack;
  const isOwn = (volume: string): boolean => ownerOfVolume(tx, volume) === owner;
  for (const one of [...tx.all("volumeHome")]) if (isOwn(one.id)) tx.remove("volumeHome", one.id);
  for (const one of [...tx.all("volumeCopy")])
    if (isOwn(one.volume)) tx.remove("volumeCopy", one.id);
  for (const one of [...tx.all("lastingVolume")])
    if (isOwn(one.name)) tx.remove("lastingVolume", one.id);
  for (const table of ["mountRecord", "stackCommand"] as const) {
    for (const one of tx.by(table, "stack", id)) tx.remove(table, one.id);
  }
  for (const one of ownedBy(tx, "ownedVolume", owner)) tx.remove("ownedVolume", one.id);
  if (tx.get("stackOrigin", id) !== undefined) tx.remove("stackOrigin", id);
  const claims = claimsIn(tx);
  storeClaims(tx, { ...claims, routes: claims.routes.filter((claim) => claim.owner !== owner) });
  forgetVersions(tx, id);
  const { isReset, removedMs: _, sparedNodeIds: __, ...preview } = stack.preview;
  if (isReset) {
    tx.update("ownedStack", { ...stack, preview });
    claimSnapshotVolumes(tx, stack);
  } else releaseStack(tx, stack);
}
