/** Derives the nodes' orders from a stored move. */

import { utf8Text } from "../../../shared/domain/api/json-bytes.ts";
import { deviceNeedsOf } from "../../../shared/domain/devices/node-devices.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { TaskNeed } from "../../../shared/domain/needs-topic.ts";
import type { MovedVolume, MoveStep, VolumeMove } from "../../../shared/domain/objects.ts";
import { isSystemPath } from "../../../shared/domain/volumes/system-paths.ts";
import { isMarked } from "../../../shared/domain/volumes/volume-identity.ts";
import {
  type FillSource,
  type TransferOrder,
  type TransferRole,
  transferKey,
} from "../../../shared/features/volume-moves/transfer-topic.ts";
import { type NodeId, specRevisionId } from "../../../shared/util/ids.ts";
import type { ReadTx } from "../../store/types.ts";
import { copiesOf, hasNamesake, hasOtherData, transferIdOf } from "../../volumes/copies.ts";
import { binds, isAt } from "../../volumes/home.ts";
import { hasOutdatedCopy } from "../../volumes/moving.ts";
import { volumeOwnerOn } from "../../volumes/owner.ts";
import { clusterWaits, waitsFor } from "../../volumes/policy.ts";
import { accessOf } from "../../volumes/repository-access.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { recordsCopiesOn } from "./aftermath.ts";
import { firstTaskOf, sharersOf } from "./group.ts";
import { versionsToRun } from "./target.ts";
import { namesOf } from "./transfers.ts";

export interface Addressed<Order> {
  readonly nodeId: NodeId;
  readonly hostname: string;
  readonly key: string;
  readonly order: Order;
}

interface Input {
  readonly tx: ReadTx;
  readonly view: VolumeView;
  readonly move: VolumeMove;
  readonly volume: MovedVolume;
  readonly transfer: { readonly transferId: string; readonly volume: string };
}

type Pair = { readonly [Role in TransferRole]?: TransferOrder | false };

/** It throws a ClusterError if a secret of the snapshot's repository is missing or faulty. */
function fillSourceOf({ tx, volume: { name, snapshot, copy } }: Input): FillSource {
  if (copy !== undefined) return { kind: "copy", ...copy };
  if (snapshot === undefined) return { kind: "node" };
  const access = accessOf(tx, snapshot.secrets, snapshot.fromVolume ?? name);
  return { kind: "snapshot", snapshot: { id: snapshot.id, bytes: snapshot.bytes, access } };
}

/**
 * A person who asks for other data gets them, so whatever has their name on the target is set
 * aside. A known copy also yields to a volume that joins the rest of its task's data.
 */
function isReplacing({ tx, view, move, volume }: Input): boolean {
  const { sourceId, targetId } = move;
  if (sourceId === targetId || volume.copy !== undefined) return true;
  if (move.volumes.some(hasOtherData)) return recordsCopiesOn(tx, targetId);
  if (isLeftByFailover(tx, view, volume.name, targetId)) return true;
  const isOnTarget = (name: string): boolean => {
    const home = view.homeOf(name);
    return binds(home) && isAt(home, targetId, view.nodeOf);
  };
  return (
    hasNamesake(view, volume.name, targetId) && view.namesBeside([volume.name]).some(isOnTarget)
  );
}

/**
 * True if the node has a copy that Skep has made for services that fail over without their data.
 * They leave one on each node where they have run, so it must not keep their volume from returning.
 */
function isLeftByFailover(tx: ReadTx, view: VolumeView, name: string, nodeId: NodeId): boolean {
  const users = view.usersOf(name);
  return (
    users.length > 0 &&
    users.every(({ service, volume }) => !waitsFor(service.spec, volume, clusterWaits(tx))) &&
    copiesOf(view, name).some(
      (copy) => copy.role === "other" && isMarked(copy.identity) && isAt(copy, nodeId, view.nodeOf),
    )
  );
}

function probe(input: Input): Pair {
  const { view, move, volume, transfer } = input;
  const { name, identity } = volume;
  const replaces = isReplacing(input);
  // The copy of an earlier move would look like somebody else's volume.
  const isClear = !hasOutdatedCopy(view, name, move.targetId);
  const isAtSource = !hasOtherData(volume) && firstTaskOf(view, name) === undefined;
  return {
    source: isAtSource && { ...transfer, action: "measure", identity },
    target: isClear && { ...transfer, action: "probe", from: fillSourceOf(input), replaces },
  };
}

function copy(input: Input): Pair {
  const { move, volume, transfer } = input;
  const { identity } = volume;
  const replaces = isReplacing(input);
  const pass = hasOtherData(volume)
    ? { pass: 1, isLast: true }
    : { pass: move.pass, isLast: move.step === "finishing" };
  return {
    source: !hasOtherData(volume) && { ...transfer, action: "send", identity, ...pass },
    target: { ...transfer, action: "fill", from: fillSourceOf(input), replaces, ...pass },
  };
}

function adopt(input: Input): Pair {
  const { view, transfer } = input;
  const { name, copy } = input.volume;
  const mounts = view
    .usersOf(name)
    .flatMap(({ service, volume }) =>
      (service.spec.TaskTemplate?.ContainerSpec?.Mounts ?? []).filter(
        ({ Source = "" }) => Source === name || (volume.perSlot && Source.includes("{{")),
      ),
    );
  const all = mounts[0]?.VolumeOptions?.Labels ?? {};
  // The stack's label says who made the volume, so a move brings it only from the source.
  const { [STACK_LABEL]: _, ...others } = all;
  const labels = input.volume.snapshot === undefined ? others : all;
  const replaces = isReplacing(input);
  return { target: { ...transfer, action: "adopt", replaces, labels, ...(copy && { copy }) } };
}

function setAside({ volume: { identity, oldCopy }, transfer }: Input): Pair {
  return { source: oldCopy === undefined && { ...transfer, action: "set-aside", identity } };
}

const ORDERS: Readonly<Record<MoveStep, (input: Input) => Pair>> = {
  probing: probe,
  copying: copy,
  stopping: copy,
  finishing: copy,
  adopting: adopt,
  starting: setAside,
  keeping: setAside,
  undoing: ({ tx, move, transfer }) => ({
    target: !move.hasRecordedCopies && {
      ...transfer,
      action: "abandon",
      keeps: recordsCopiesOn(tx, move.targetId),
    },
  }),
  failed: () => ({}),
  probed: () => ({}),
};

/** Leaves out nodes that were removed. */
export function transferOrders(
  tx: ReadTx,
  view: VolumeView,
  move: VolumeMove,
): readonly Addressed<TransferOrder>[] {
  return move.volumes.flatMap((volume, index) => {
    const transfer = { transferId: transferIdOf(move, index), volume: volume.name };
    const pair = ORDERS[move.step]({ tx, view, move, volume, transfer });
    return (["source", "target"] as const).flatMap((role) => {
      const [order, nodeId] = [pair[role], move[`${role}Id`]];
      if (!order || tx.get("node", nodeId) === undefined) return [];
      const key = transferKey(transfer.transferId, role);
      // An identity or the last pass has told which volume the old home had, and its owner has another by now.
      const isKnown =
        order.action === "set-aside" && (volume.identity !== "" || !hasOtherData(volume));
      const team = !isKnown && volumeOwnerOn(tx, volume.name, nodeId);
      const hostname = move[`${role}Hostname`];
      return [{ nodeId, hostname, key, order: { ...order, ...(team && { team }) } }];
    });
  });
}

/** The probe looks for the paths too. Images are pulled during the copy, beside the data. */
export function needOrders(
  tx: ReadTx,
  view: VolumeView,
  move: VolumeMove,
): readonly Addressed<TaskNeed>[] {
  const { step, sourceId, targetId: nodeId, targetHostname: hostname } = move;
  if ((step !== "probing" && step !== "copying") || sourceId === nodeId) return [];
  // No task runs that a missing path or image could stop, so the data come back all the same.
  if (namesOf(move).every((name) => view.awaited.has(name))) return [];
  return sharersOf(view, namesOf(move)).flatMap((sharer) =>
    versionsToRun(sharer).flatMap((version) => {
      const { service, isActive } = sharer;
      const id = specRevisionId(service.id, version);
      const {
        Image: image,
        Mounts = [],
        FromLabels,
      } = tx.get("specRevision", id)?.spec.TaskTemplate?.ContainerSpec ?? {};
      const needs = Mounts.flatMap(({ Type, Source: path = "", BindOptions }): TaskNeed[] => {
        const isGiven = Type === "bind" && BindOptions?.CreateMountpoint !== true;
        return isGiven && !path.includes("{{") && !isSystemPath(path)
          ? [{ kind: "path", path }]
          : [];
      });
      for (const path of deviceNeedsOf(FromLabels)?.paths ?? []) {
        needs.push({ kind: "path", path, isDevice: true });
      }
      const isCurrent = version === service.specVersion;
      const auth = isCurrent ? service.registryAuth : service.previousRegistryAuth;
      if (step === "copying" && image && (isActive || service.schedule !== undefined)) {
        needs.push({ kind: "image", image, ...(auth && { registryAuth: utf8Text(auth) }) });
      }
      return needs.map((order, at) => ({ nodeId, hostname, key: `${move.id}/${id}/${at}`, order }));
    }),
  );
}
