/** The leader's duty that begins the moves of `skep.volume=follow`, or notes why it can't. */

import type { VolumeHome } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { newId } from "../../../shared/util/ids.ts";
import type { DutyPorts } from "../../api/feature.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { hasFollowingVolumes } from "../../volumes/policy.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { countBusy } from "./advance.ts";
import { awaitsDependents, departureOf, departuresOf, planDeparture } from "./follow.ts";
import { LazyView } from "./lazy-view.ts";

/** More moves at once would only share the same disks and links, and lengthen each last pass. */
const MOVES_AT_ONCE = 4;
/** While a volume can't move, the duty looks this often whether other tasks have left room. */
const RETRY_MS = 30_000;
const HELD_RETRY_MS = 1_000;

interface Round {
  /** The volume whose move begins. Each plan begins one, because it changes the room for the next. */
  readonly leaving?: string;
  readonly notes: readonly { readonly name: string; readonly note: string | undefined }[];
  readonly isBlocked: boolean;
  /** A volume leaves once the services that depend on its users have left the node. */
  readonly isHeld?: boolean;
}

const IDLE: Round = { notes: [], isBlocked: false };

export function startFollowing(ports: DutyPorts, signal: AbortSignal): void {
  const { store, clock, logger, rng } = ports;
  const lazy = new LazyView();
  const context = (): { now: Instant; newId: () => string } => ({
    now: clock.now(),
    newId: () => newId(rng),
  });
  let isNeeded = false;

  const plan = (tx: ReadTx): Round => {
    if (!isNeeded) return IDLE;
    const view = lazy.get(tx);
    const noted = [...view.homes.values()].filter(hasNote);
    if (view.followers.size === 0 && noted.length === 0) {
      isNeeded = false;
      lazy.drop();
      return IDLE;
    }
    const moves = [...tx.all("volumeMove")].filter(isUnderWay);
    if (countBusy(tx, view, moves) >= MOVES_AT_ONCE) return { ...IDLE, isBlocked: true };
    const notes = new Map<string, string | undefined>(noted.map(({ id }) => [id, undefined]));
    const all = departuresOf(tx, view);
    const departures = all.filter((one) => !awaitsDependents(tx, view, one, clock.now()));
    let scheduler: SchedulerView | undefined;
    for (const departure of departures) {
      scheduler ??= SchedulerView.of(tx, clock.now());
      const move = planDeparture(tx, scheduler, departure, context());
      if (typeof move !== "string") return { ...IDLE, leaving: departure.home.id };
      notes.set(departure.home.id, move);
    }
    const changed = [...notes].filter(
      ([name, note]) => view.homes.get(name)?.staysBecause !== note,
    );
    return {
      notes: changed.map(([name, note]) => ({ name, note })),
      isBlocked: departures.length > 0,
      isHeld: departures.length < all.length,
    };
  };

  const begin = (tx: WriteTx, name: string): void => {
    const view = SchedulerView.of(tx, clock.now());
    const departure = departureOf(view.volumes, name);
    const move = departure && planDeparture(tx, view, departure, context());
    if (typeof move === "object") tx.create("volumeMove", move);
  };

  runDuty(ports, signal, {
    load: (tx) => {
      lazy.drop();
      isNeeded =
        [...tx.all("service")].some(hasFollowingVolumes) || [...tx.all("volumeHome")].some(hasNote);
    },
    apply: (change) => {
      const isConcerned = lazy.apply(change) && change.table !== "task";
      if (change.table !== "service" || change.after === undefined) return isConcerned;
      const follows = hasFollowingVolumes(change.after);
      isNeeded ||= follows;
      return isConcerned || follows;
    },
    plan,
    execute: async ({ leaving, notes, isBlocked, isHeld }) => {
      if (leaving !== undefined) {
        await store.update((tx) => begin(tx, leaving), signal);
        return clock.now();
      }
      await updateInParts(store, notes, signal, (tx, { name, note }) => writeNote(tx, name, note));
      for (const { name, note } of notes)
        if (note !== undefined) logger.warn({ volume: name }, note);
      if (isHeld) return clock.now() + HELD_RETRY_MS;
      return isBlocked ? clock.now() + RETRY_MS : null;
    },
    failure: "cannot move the volumes of skep.volume=follow yet",
    neededBy: "cluster",
  });
}

function hasNote({ staysBecause }: VolumeHome): boolean {
  return staysBecause !== undefined;
}

function writeNote(tx: WriteTx, name: string, note: string | undefined): void {
  const stored = tx.get("volumeHome", name);
  if (stored === undefined) return;
  const { staysBecause: _, ...home } = stored;
  tx.update("volumeHome", note === undefined ? home : { ...home, staysBecause: note });
}
