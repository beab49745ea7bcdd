/** Collects what decide.ts needs to know about a group, from the store and the nodes' probes. */

import { FAILOVER_LABEL } from "../../../shared/domain/labels/failover-label.ts";
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import { witnessOf } from "../../../shared/domain/nodes/node-absence.ts";
import { isHoldingTasksOff, rebootOf } from "../../../shared/domain/nodes/node-reboot.ts";
import type { MoveLoss, Node, VolumeHome, VolumeMove } from "../../../shared/domain/objects.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { localVolumesOf } from "../../../shared/domain/volumes/local-volumes.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { neverFailsOver } from "../../orchestrator/failover.ts";
import type { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { shown } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";
import { hasNamesake, isDisputed } from "../../volumes/copies.ts";
import { isAt, isReachable } from "../../volumes/home.ts";
import { RESTORE_LABEL } from "../../volumes/labels.ts";
import { predatesRestore } from "../../volumes/last-backup.ts";
import { restoresOnLoss } from "../../volumes/policy.ts";
import { isTheVolume } from "../../volumes/recovery.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { isBack } from "../volume-moves/automatic-restore.ts";
import { planMove } from "../volume-moves/begin.ts";
import { chooseTarget } from "../volume-moves/target.ts";
import { unfitReasons } from "./check.ts";
import { decideRestore, type LossFacts, type LossVerdict } from "./decide.ts";
import { type GuardedGroup, type GuardedVolume, namesIn } from "./groups.ts";
import { whyStoredThere } from "./storage.ts";
import { DEFAULT_WAIT_MS, endOfWait, type Wait } from "./wait.ts";

/** What only the leader knows about a machine that is down. */
export interface Reach extends Pick<Wait, "leadingSince" | "reachedMs" | "answersDueMs"> {
  readonly reachedBy: readonly string[];
}

export interface Assessment {
  readonly group: GuardedGroup;
  readonly facts: LossFacts;
  readonly verdict: LossVerdict;
  /** The node that would get the volumes, or why there is none. */
  readonly target: Node | string;
  readonly waitMs: number;
  /** What a restore would lose. */
  readonly loss: MoveLoss;
  /** The restores that have failed since the loss, oldest first. */
  readonly failures: readonly VolumeMove[];
}

export interface Scene {
  readonly tx: ReadTx;
  readonly view: VolumeView;
  readonly now: Instant;
}

export function assess(
  { tx, view, now }: Scene,
  group: GuardedGroup,
  target: Node | string,
  reach: Reach,
): Assessment {
  const { volumes, services, node } = group;
  const isLost = !isReachable(node);
  const failures = failuresOf(group);
  const laterMs = volumes.flatMap(({ home }) => laterLossesMs(view, home));
  const isRemoved = node === undefined && laterMs.length === 0;
  const waitMs = isRemoved ? 0 : Math.max(...services.map(waitMsOf));
  // A node that was removed while it was up may have written until now.
  const downMs = (node === undefined ? volumes[0].record?.homeDownMs : node.downSinceMs) ?? now;
  const silentMs = Math.max(downMs, ...laterMs);
  const failedMs = failures.map(({ releasedMs = 0 }) => releasedMs);
  const namesWhere = (is: (volume: GuardedVolume) => boolean): readonly string[] =>
    volumes.filter(is).map(({ home }) => home.id);
  // The stored witness goes in the entry that moves `downSinceMs` to the machine's last answer.
  const witness = node && witnessOf(node);
  const facts: LossFacts = {
    isMoving: isLost && group.moves.some(isUnderWay),
    neverFailsOver: services.some(({ spec }) => neverFailsOver(spec)),
    isRebooting: isInReboot(node, downMs),
    hasRejoined: isLost && volumes.some(({ home }) => isBack(view, home)),
    isCancelled: failures.some(({ isCancelled }) => isCancelled),
    unfit: whyUnfit(tx, group),
    predatesClusterRestore: volumes.some(
      ({ home: { id }, record }) =>
        (record && predatesRestore(view, record)) || isDisputed(view, id) || view.awaited.has(id),
    ),
    withoutBackup: namesWhere(({ backup }) => backup === undefined),
    shrunk: namesWhere(({ record }) => record?.drop !== undefined),
    hasMixedRuns: hasMixedRuns(group),
    storedThere: volumes.map((volume) => whyStoredThere(tx, volume, node)).find(Boolean),
    currentMs: Math.min(...volumes.map((volume) => currentMsOf(group, volume))),
    heardMs: downMs,
    maxAgeMs: Math.min(...services.flatMap(({ spec }) => labelOf(spec, RESTORE_LABEL) ?? [])),
    holdsQuorum: !isLost && node.role === "manager" && tx.by("node", "role", "manager").length < 3,
    noTarget: typeof target === "string" ? target : undefined,
    isLost,
    isNeeded: group.sharers.some(({ isActive }) => isActive),
    reachedBy: [...new Set([...reach.reachedBy, ...(witness === undefined ? [] : [witness])])],
    dueMs: endOfWait({ ...reach, waitMs, downMs: silentMs, failedMs }, now),
  };
  const { reachedMs } = reach;
  const loss = { fromMs: facts.currentMs, untilMs: downMs, ...(reachedMs && { reachedMs }) };
  return { group, facts, verdict: decideRestore(facts, now), target, waitMs, loss, failures };
}

/** When the home's machine went down again, each time that it had joined as a new node. */
function laterLossesMs(view: VolumeView, { id }: VolumeHome): readonly Instant[] {
  return view
    .recordedCopiesOf(id)
    .filter((copy) => isTheVolume(view, copy))
    .flatMap(({ nodeId }) => view.nodeOf(nodeId)?.downSinceMs ?? []);
}

/** A command that has died leaves its label on a node that has its tasks back, maybe for weeks. */
function isInReboot(node: Node | undefined, downMs: Instant): boolean {
  const reboot = rebootOf(node?.spec);
  return reboot !== undefined && (isHoldingTasksOff(reboot) || downMs < reboot.untilMs);
}

function waitMsOf({ spec }: GuardedGroup["services"][number]): number {
  const chosen = labelOf(spec, FAILOVER_LABEL);
  return typeof chosen === "number" ? chosen : DEFAULT_WAIT_MS;
}

/** A removed node may have had several losses. Only those after its last backup count. */
function failuresOf({ volumes: [first], node, moves }: GuardedGroup): readonly VolumeMove[] {
  const isOfThisLoss = ({ untilMs }: MoveLoss): boolean =>
    node === undefined ? untilMs >= (first.backup?.takenMs ?? 0) : untilMs === node.downSinceMs;
  return moves
    .filter(({ error, sourceId }) => error !== undefined && sourceId === first.home.nodeId)
    .filter(({ loss }) => loss !== undefined && isOfThisLoss(loss))
    .sort((a, b) => a.meta.createdMs - b.meta.createdMs);
}

function whyUnfit(tx: ReadTx, { services, folders: [folder] }: GuardedGroup): string | undefined {
  for (const service of services) {
    const name = shown(tx, "service", service.spec.Name);
    if (!restoresOnLoss(service.spec))
      return `${name} shares the data, and lacks the label ${RESTORE_LABEL.name}`;
    const [reason] = unfitReasons(service);
    if (reason !== undefined) return `${name} can't be restored, because ${reason}`;
  }
  return folder && `the tasks also need the folder ${shownName(folder.id)} on ${folder.hostname}`;
}

function hasMixedRuns({ volumes, sharers }: GuardedGroup): boolean {
  const runOf = new Map(volumes.map(({ home, backup }) => [home.id, backup?.stillRun]));
  return sharers.some(({ service: { id, spec }, slot }) => {
    const runs = localVolumesOf(spec, id, slot).flatMap(({ name }) => runOf.get(name) ?? []);
    return new Set(runs).size > 1;
  });
}

/** The snapshot that filled the home had all of its data at that time, so a second loss counts from then. */
function currentMsOf({ moves }: GuardedGroup, { home, backup }: GuardedVolume): Instant {
  const filled = moves.filter(
    ({ loss, error, targetId, volumes }) =>
      loss !== undefined &&
      error === undefined &&
      targetId === home.nodeId &&
      volumes.some(({ name, snapshot }) => name === home.id && snapshot?.id === backup?.snapshot),
  );
  return Math.max(backup?.takenMs ?? 0, ...filled.map(({ releasedMs = 0 }) => releasedMs));
}

/** Prefers the nodes where the fewest restores have failed, and that have no volume of these names. */
export function targetOf(tx: ReadTx, view: SchedulerView, group: GuardedGroup): Node | string {
  const { volumes } = view;
  const [{ home }] = group.volumes;
  const failed = failuresOf(group).map(({ targetId }) => targetId);
  const isOther = ({ id }: Node): boolean => !isAt(home, id, volumes.nodeOf);
  const isUntried = (node: Node): boolean => isOther(node) && !failed.includes(node.id);
  const isFree = (node: Node): boolean =>
    isUntried(node) && !namesIn(group).some((name) => hasNamesake(volumes, name, node.id));
  const isNotLast = (node: Node): boolean => isOther(node) && node.id !== failed.at(-1);
  let refusal = "";
  for (const isAllowed of [isFree, isUntried, isNotLast, isOther]) {
    const choice = chooseTarget(tx, view, group.sharers, isAllowed);
    if (choice.node !== undefined) return choice.node;
    refusal = choice.refusal;
  }
  return refusal;
}

/** Returns the restore's record, or why there can be none. */
export function planRestore(
  tx: ReadTx,
  view: SchedulerView,
  group: GuardedGroup,
  target: Node,
  context: { readonly now: Instant; readonly newId: () => string },
): VolumeMove | string {
  const given = new Map(
    group.volumes.map(({ home, secrets, backup }) => {
      const { snapshot: id = "", takenMs = 0, bytes = 0 } = backup ?? {};
      return [home.id, { snapshot: { id, takenMs, bytes, secrets } }];
    }),
  );
  const [{ home }] = group.volumes;
  const request = { name: home.id, target, given, causers: [group.services] };
  return planMove(tx, view, { ...request, cause: "restore" }, context);
}
