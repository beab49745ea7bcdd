/**
 * Sets room aside for the replicas that are between two tasks (`places.ts`), so that a task which
 * waits does not take it. It follows from the stored tasks, so a new leader keeps the same, except
 * for `restore-stops.ts`.
 *
 * INVARIANT: a place is kept only in room that is free. Of two places in the same room, the one
 * that was left last is kept: the other one had been lost before, as after a stop.
 */

import type { Dependencies } from "../../shared/domain/labels/start-condition.ts";
import type { Service, Task } from "../../shared/domain/objects.ts";
import { isOnNode } from "../../shared/domain/task-state.ts";
import { cached } from "../../shared/util/cached.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { nameKey } from "../store/schema.ts";
import { lacksRoom, type Room } from "./filters.ts";
import { byLatestEnd, hasLeftRoom, isOfUse, type Place, placesOf, roomBeyond } from "./places.ts";
import type { SchedulerView } from "./scheduler-view.ts";

interface Slot {
  readonly serviceId: ServiceId;
  tasks: readonly Task[];
}

export interface KeptPlace extends Place {
  readonly room: Room;
}

const keyOf = ({ slot, nodeId }: Task): number | string => slot || nodeId;

export class KeptRoom {
  readonly #view: SchedulerView;
  /** Only of the services that `follow` has named. */
  readonly #slots = new Map<ServiceId, Map<number | string, Slot>>();
  /** The few slots that may have a place. */
  readonly #open = new Set<Slot>();
  readonly #kept = new Map<Slot, readonly KeptPlace[]>();
  /** What each service waits for before it starts or updates its tasks. */
  readonly #unmet = new Map<ServiceId, Dependencies>();
  /** The names in `#unmet` as of `refresh`; empty unless a service that waits has a place. */
  #awaited: ReadonlySet<string> = new Set();

  constructor(view: SchedulerView) {
    this.#view = view;
  }

  get places(): readonly KeptPlace[] {
    return [...this.#kept.values()].flat();
  }

  /** Returns true if the service is new here. The caller must then put its tasks. */
  follow(id: ServiceId): boolean {
    if (this.#slots.has(id)) return false;
    this.#slots.set(id, new Map());
    return true;
  }

  putService({ id, unmet, hold }: Service): void {
    const dependencies = unmet ?? hold?.unmet;
    if (dependencies === undefined) this.#unmet.delete(id);
    else this.#unmet.set(id, dependencies);
  }

  removeService(id: ServiceId): void {
    for (const slot of this.#slots.get(id)?.values() ?? []) this.#open.delete(slot);
    this.#slots.delete(id);
    this.#unmet.delete(id);
  }

  putTask(task: Task): void {
    this.#change(task, task);
  }

  removeTask(task: Task): void {
    this.#change(task, undefined);
  }

  #change(task: Task, after: Task | undefined): void {
    const { serviceId } = task;
    const slots = this.#slots.get(serviceId);
    if (slots === undefined) return;
    const slot = cached(slots, keyOf(task), () => ({ serviceId, tasks: [] }));
    slot.tasks = slot.tasks.filter(({ id }) => id !== task.id).concat(after ?? []);
    const mayKeep = !slot.tasks.some(isOnNode) || this.#view.volumes.follows(serviceId);
    if (mayKeep && slot.tasks.some(hasLeftRoom)) this.#open.add(slot);
    else this.#open.delete(slot);
    if (slot.tasks.length === 0) slots.delete(keyOf(task));
  }

  /** Call it between the view's changes and the decisions on them. */
  refresh(): void {
    const before = this.#free([...this.#kept.keys()]);
    this.#keep([...this.#open]);
    const after = new Set(this.places.map(({ ended }) => ended.id));
    for (const { ended, node } of before) {
      if (!after.has(ended.id)) this.#view.journal.note(node.slot);
    }
    const unmet = this.#slotsThatWait().length > 0 ? [...this.#unmet.values()].flat() : [];
    this.#awaited = new Set(unmet.map(({ service }) => nameKey(service)));
  }

  /** False if no task of the service may use a place. */
  mayServe(id: ServiceId): boolean {
    return this.#kept.size > 0 && (this.#slots.has(id) || this.#awaited.size > 0);
  }

  /** The places that the task may use. */
  placesFor(task: Task): readonly KeptPlace[] {
    return this.#slotsFor(task).flatMap((slot) => this.#kept.get(slot) ?? []);
  }

  /** Calls `decide` while the room that the task may use counts as free. */
  without<R>(task: Task, decide: () => R): R {
    const slots = this.#slotsFor(task);
    if (slots.length === 0) return decide();
    for (const { node } of this.#free(slots)) this.#view.journal.note(node.slot);
    try {
      return decide();
    } finally {
      this.#keep(slots);
    }
  }

  /** A service that waits for its migration must not keep that migration from running. */
  #slotsFor(task: Task): readonly Slot[] {
    if (this.#kept.size === 0) return [];
    const own = this.#slots.get(task.serviceId)?.get(keyOf(task));
    const isAwaited = this.#awaited.size > 0 && this.#awaited.has(nameKey(task.serviceName));
    const others = isAwaited ? this.#slotsThatWait().filter((slot) => slot !== own) : [];
    return own !== undefined && this.#kept.has(own) ? [own, ...others] : others;
  }

  #slotsThatWait(): readonly Slot[] {
    return [...this.#kept.keys()].filter(({ serviceId }) => this.#unmet.has(serviceId));
  }

  #free(slots: readonly Slot[]): readonly KeptPlace[] {
    const places = slots.flatMap((slot) => this.#kept.get(slot) ?? []);
    for (const { node, ended, room } of places) node.giveBack(ended.id, room);
    for (const slot of slots) this.#kept.delete(slot);
    return places;
  }

  #keep(slots: readonly Slot[]): void {
    const view = this.#view;
    const wanted = slots.flatMap((slot) => {
      const service = view.service(slot.serviceId);
      const places = service === undefined ? [] : placesOf(view, service, slot.tasks);
      return places.map((place) => ({ slot, place }));
    });
    wanted.sort((a, b) => byLatestEnd(a.place.ended, b.place.ended));
    const roomOf = (task: Task): Room | undefined => view.requirementsOf(task)?.class.room;
    for (const { slot, place } of wanted) {
      const kept = this.#kept.get(slot) ?? [];
      const holders = [...slot.tasks.filter(isOnNode), ...kept.map(({ ended }) => ended)];
      const whole = roomOf(place.ended);
      const room = whole && holders.flatMap((one) => roomOf(one) ?? []).reduce(roomBeyond, whole);
      if (room === undefined || lacksRoom(room, place.node) || !isOfUse(view, place)) continue;
      place.node.take(place.ended.id, room);
      this.#kept.set(slot, [...kept, { ...place, room }]);
    }
  }
}
