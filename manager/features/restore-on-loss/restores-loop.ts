/** The leader's duty: it assesses the volumes with the label, and begins the restores that are due. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../../shared/domain/nodes/node-absence.ts";
import type { Node, VolumeMove } from "../../../shared/domain/objects.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { newId, type ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { isReachable } from "../../volumes/home.ts";
import { restoresOnLoss } from "../../volumes/policy.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { VolumeView } from "../../volumes/volume-view.ts";
import { LazyView } from "../volume-moves/lazy-view.ts";
import { givenUp } from "../volume-moves/steps.ts";
import { namesOf } from "../volume-moves/transfers.ts";
import { writeFailure } from "../volume-moves/writes.ts";
import { type Assessment, assess, planRestore, targetOf } from "./facts.ts";
import { type GuardedGroup, type GuardedVolume, guardedGroupOf, guardedGroups } from "./groups.ts";
import { Probes, type ProbeTopic } from "./probes.ts";
import { snapshotFileOf } from "./storage.ts";

export const ASSESSMENTS: DutyView<() => readonly Assessment[]> = { name: "restore-on-loss" };

/** Backups grow old without any change of the store. */
const ROUND_MS = 5_000;
/** The choice of a target reads all tasks, so that for a home which is up lasts this long. */
const TARGETS_MS = 60_000;
/** A longer gap between two rounds is a jump of the clock, or a process that stood still. */
const JUMP_MS = 60_000;

/** What the record of a volume's backups must say now. */
interface Sighting {
  readonly name: string;
  readonly missingOn: string | undefined;
  readonly homeDownMs: Instant | undefined;
}

export class RestoresLoop {
  readonly #ports: ActingPorts;
  readonly #probes: Probes;
  readonly #view = new LazyView();
  readonly #labelled = new Set<ServiceId>();
  readonly #targets = new Map<string, Node | string>();
  #targetsMs: Instant = 0;
  #roundMs: Instant | undefined;
  #assessments: readonly Assessment[] = [];
  #wake: () => void = () => {};

  constructor(ports: ActingPorts, topic: ProbeTopic) {
    this.#ports = ports;
    const onChange = (): void => {
      if (this.#assessments.some(({ facts }) => facts.isLost)) this.#wake();
    };
    this.#probes = new Probes(topic, onChange, ports.clock.now());
  }

  start(signal: AbortSignal): void {
    const { store, clock, logger, views } = this.#ports;
    views.publish(ASSESSMENTS, () => this.#assessments, signal);
    this.#wake = runDuty(this.#ports, signal, {
      load: (tx) => {
        this.#view.drop();
        this.#labelled.clear();
        tx.each("service", ({ id, spec }) => restoresOnLoss(spec) && this.#labelled.add(id));
      },
      apply: (change) => this.#apply(change),
      plan: (tx) => this.#plan(tx),
      execute: async (sightings) => {
        await updateInParts(store, sightings, signal, writeSighting);
        const reached = this.#assessments.filter(
          ({ facts }) => facts.isMoving && facts.reachedBy.length > 0,
        );
        await updateInParts(store, reached, signal, (tx, one) =>
          giveUpIfReached(tx, one, clock.now()),
        );
        // Each round begins one restore, because it changes the room for the next.
        const due = this.#assessments.find(({ verdict }) => verdict === "restore");
        const name = due?.group.volumes[0].home.id;
        const move = name && (await store.update((tx) => this.#begin(tx, name), signal));
        if (move) {
          const fields = {
            volumes: namesOf(move),
            from: move.sourceHostname,
            to: move.targetHostname,
          };
          logger.warn(fields, "restoring the volumes of a lost node");
        }
        return this.#nextRound(clock.now());
      },
      failure: "cannot restore the volumes of lost nodes yet",
      neededBy: "cluster",
    });
  }

  #nextRound(now: Instant): Instant | null {
    if (this.#labelled.size === 0) return null;
    const waiting = this.#assessments.filter(({ verdict }) => verdict === "waiting");
    return Math.min(now + ROUND_MS, ...waiting.map(({ facts }) => facts.dueMs));
  }

  #apply(change: Change): boolean {
    this.#view.apply(change);
    const { table, before, after } = change;
    if (table === "service") {
      const { id } = after ?? before;
      const had = this.#labelled.delete(id);
      if (after !== undefined && restoresOnLoss(after.spec)) this.#labelled.add(id);
      if (!had && !this.#labelled.has(id)) return false;
      this.#targets.clear();
      return true;
    }
    if (this.#labelled.size === 0) return false;
    if (table === "volumeMove") return before?.step !== after?.step;
    if (table !== "node") return false;
    this.#targets.clear();
    const isHome = this.#assessments.some(({ group }) => group.node?.id === before?.id);
    return isHome && before?.status !== after?.status;
  }

  #plan(tx: ReadTx): readonly Sighting[] {
    const now = this.#ports.clock.now();
    const gapMs = now - (this.#roundMs ?? now);
    if (gapMs < 0 || gapMs > JUMP_MS) this.#probes.restart(now);
    this.#roundMs = now;
    if (Math.abs(now - this.#targetsMs) > TARGETS_MS) {
      this.#targets.clear();
      this.#targetsMs = now;
    }
    if (this.#labelled.size === 0) this.#view.drop();
    this.#assessments = this.#labelled.size === 0 ? [] : this.#assessAll(tx, now);
    const sightings = this.#assessments.flatMap((one) => this.#newSightings(tx, one));
    this.#probes.send();
    return sightings;
  }

  #assessAll(tx: ReadTx, now: Instant): readonly Assessment[] {
    const view = this.#view.get(tx);
    let scheduler: SchedulerView | undefined;
    const choose = (group: GuardedGroup): Node | string => {
      scheduler ??= SchedulerView.of(tx, now);
      const target = targetOf(tx, scheduler, group);
      if (typeof target === "string" || isReachable(group.node)) return target;
      const move = planRestore(tx, scheduler, group, target, { now, newId: () => "" });
      return typeof move === "string" ? move : target;
    };
    return guardedGroups(tx, view).map((group) => {
      const { id, nodeId } = group.volumes[0].home;
      const target = isReachable(group.node)
        ? cached(this.#targets, `${nodeId} ${id}`, () => choose(group))
        : choose(group);
      return assess({ tx, view, now }, group, target, this.#probes.reachOf(tx, group.node, now));
    });
  }

  #newSightings(tx: ReadTx, { group: { volumes, node }, target }: Assessment): readonly Sighting[] {
    return volumes.flatMap((volume) => {
      const { record, home } = volume;
      if (record === undefined) return [];
      const missingOn =
        typeof target === "string" ? record.missingOn : this.#missingOn(tx, volume, target);
      // A machine that still answers when its node is removed may have written until then.
      const downMs = isAnswering(node) ? undefined : node?.downSinceMs;
      const homeDownMs = node === undefined ? record.homeDownMs : downMs;
      const isKnown = missingOn === record.missingOn && homeDownMs === record.homeDownMs;
      return isKnown ? [] : { name: home.id, missingOn, homeDownMs };
    });
  }

  /** A folder may be a share that all nodes have, so the target is asked whether it sees the snapshot. */
  #missingOn(tx: ReadTx, volume: GuardedVolume, target: Node): string | undefined {
    const path = snapshotFileOf(tx, volume);
    if (path === undefined) return undefined;
    const isSeen = this.#probes.seesFile(target, volume.backup?.snapshot ?? "", path);
    if (isSeen === undefined) return volume.record?.missingOn;
    return isSeen ? undefined : hostnameOf(target);
  }

  /** Decides again, because this transaction may see writes that the plan did not. */
  #begin(tx: WriteTx, name: string): VolumeMove | undefined {
    const { clock, rng } = this.#ports;
    const now = clock.now();
    const scheduler = SchedulerView.of(tx, now);
    const view = scheduler.volumes;
    const group = guardedGroupOf(tx, view, name);
    const target = group && targetOf(tx, scheduler, group);
    if (group === undefined || typeof target !== "object") return undefined;
    const reach = this.#probes.reachOf(tx, group.node, now);
    const { verdict, loss } = assess({ tx, view, now }, group, target, reach);
    if (verdict !== "restore") return undefined;
    const move = planRestore(tx, scheduler, group, target, { now, newId: () => newId(rng) });
    if (typeof move === "string") return undefined;
    tx.create("volumeMove", { ...move, loss });
    return move;
  }
}

/** A machine that answers again may still serve, or is about to return. */
function giveUpIfReached(tx: WriteTx, { group, facts }: Assessment, now: Instant): void {
  const move = tx.get("volumeMove", group.moves.find(isUnderWay)?.id ?? "");
  if (move?.loss === undefined || !isUnderWay(move)) return;
  const error = `${move.sourceHostname} answers ${facts.reachedBy[0]} again`;
  writeFailure(tx, VolumeView.of(tx), givenUp(move, error, now));
}

function writeSighting(tx: WriteTx, { name, missingOn, homeDownMs }: Sighting): void {
  const stored = tx.get("volumeBackup", name);
  if (stored === undefined) return;
  const { missingOn: _missingOn, homeDownMs: _homeDownMs, ...record } = stored;
  tx.update("volumeBackup", {
    ...record,
    ...(missingOn !== undefined && { missingOn }),
    ...(homeDownMs !== undefined && { homeDownMs }),
  });
}
