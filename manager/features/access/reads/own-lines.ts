/** Narrows the live state and its lines to the stacks of one limited reader. */

import { isGranted } from "../../../../shared/features/access/grants.ts";
import type {
  LiveChanges,
  LiveLine,
  LiveService,
  LiveState,
  LiveTask,
  Patch,
  StateLine,
  TimelineEvent,
  UsageTotals,
} from "../../../../shared/features/live/protocol.ts";
import { nameKey } from "../../../store/schema.ts";
import { allGrants, type Rights, sees } from "../rights.ts";
import { problemListFor } from "./own-problems.ts";
import { filteredError, filteredText, type Known } from "./own-reasons.ts";

/** A service's event has the owner of its time, so a hand-over leaves the past to the admins. */
export function seesEvent(rights: Rights, { kind, owner }: TimelineEvent): boolean {
  return kind === "node" || kind === "election" || sees(rights, owner);
}

/** A patch does not say whose object it changes, so this remembers what the reader has got. */
export class OwnLines {
  readonly rights: Rights;
  #services = new Set<string>();
  #tasks = new Set<string>();
  /** The names of all services in lower case, by id. */
  #names = new Map<string, string>();
  readonly #known: Known = {
    seesTask: (id) => this.#tasks.has(id) || [...this.#tasks].some((one) => one.startsWith(id)),
    seesService: (name) => this.#idsOf(name).some((id) => this.#services.has(id)),
    isForeign: (name) =>
      this.#idsOf(name).some((id) => !this.#services.has(id)) &&
      !isGranted(allGrants(this.rights), `service=${name}`),
  };

  constructor(rights: Rights) {
    this.rights = rights;
  }

  /** True if the line hands a service over. The reader then needs a whole state first. */
  isOutdatedBy(line: LiveLine): boolean {
    const patches = line.kind === "changes" ? (line.changes.set?.services ?? []) : [];
    return patches.some(
      ({ id, owner, createdMs }) =>
        owner !== undefined &&
        createdMs === undefined &&
        sees(this.rights, owner ?? undefined) !== this.#services.has(id),
    );
  }

  /** Returns undefined if nothing of the line is left. */
  of(line: StateLine): StateLine;
  of(line: LiveLine): LiveLine | undefined;
  of(line: LiveLine): LiveLine | undefined {
    switch (line.kind) {
      case "state": {
        const { kind, index, atMs, usage } = line;
        const state = this.#state(line.state);
        return { kind, index, atMs, state, ...(usage && { usage: this.#usage(usage) }) };
      }
      case "changes": {
        const { kind, index, atMs } = line;
        const changes = this.#changes(line.changes);
        const events = line.events?.filter((event) => seesEvent(this.rights, event)) ?? [];
        if (events.length === 0 && Object.keys(changes).length === 0) return undefined;
        return { kind, index, atMs, changes, ...(events.length > 0 && { events }) };
      }
      case "problems":
        return { kind: line.kind, ...problemListFor(this.rights, line) };
      case "usage":
        return { kind: line.kind, atMs: line.atMs, ...this.#usage(line) };
      case "alive":
        return line;
    }
  }

  #state(all: LiveState): LiveState {
    const services = all.services.filter(({ owner }) => sees(this.rights, owner));
    this.#services = new Set(services.map(({ id }) => id));
    const tasks = all.tasks.filter(({ service }) => this.#services.has(service));
    this.#tasks = new Set(tasks.map(({ id }) => id));
    this.#names = new Map(all.services.map(({ id, name }) => [id, nameKey(name)]));
    return {
      nodes: all.nodes,
      services: services.map((service) => this.#service(service)),
      tasks: tasks.map((task) => this.#task(task)),
    };
  }

  #idsOf(name: string): readonly string[] {
    return [...this.#names].flatMap(([id, key]) => (key === nameKey(name) ? id : []));
  }

  #service<Row extends Patch<LiveService>>(service: Row): Row {
    const { waitsFor, heldBy, update } = service;
    const own = (text: string): string => filteredText(text, this.#known);
    return {
      ...service,
      ...(waitsFor && { waitsFor: own(waitsFor) }),
      ...(heldBy && { heldBy: own(heldBy) }),
      ...(update && { update: { ...update, message: own(update.message) } }),
    };
  }

  #task<Row extends Patch<LiveTask>>(task: Row): Row {
    if (this.rights.seesAll) return task;
    const status = { err: task.message ?? undefined, reason: task.reason ?? undefined };
    const error = filteredError(status, this.#known);
    return error === undefined ? task : { ...task, message: error.err, reason: error.reason };
  }

  #changes({ set: patches = {}, removed: gone = {} }: LiveChanges): LiveChanges {
    for (const { id, owner, name } of patches.services ?? []) {
      if (name) this.#names.set(id, nameKey(name));
      if (sees(this.rights, owner ?? undefined)) this.#services.add(id);
    }
    for (const { id, service } of patches.tasks ?? []) {
      if (this.#services.has(service ?? "")) this.#tasks.add(id);
    }
    const set = withoutEmpty({
      nodes: patches.nodes,
      services: patches.services
        ?.filter(({ id }) => this.#services.has(id))
        .map((one) => this.#service(one)),
      tasks: patches.tasks?.filter(({ id }) => this.#tasks.has(id)).map((one) => this.#task(one)),
    });
    for (const id of gone.services ?? []) this.#names.delete(id);
    const removed = withoutEmpty({
      nodes: gone.nodes,
      services: gone.services?.filter((id) => this.#services.delete(id)),
      tasks: gone.tasks?.filter((id) => this.#tasks.delete(id)),
    });
    return { ...(set && { set }), ...(removed && { removed }) } as LiveChanges;
  }

  #usage({ nodes, services }: UsageTotals): UsageTotals {
    const own = Object.entries(services).filter(([id]) => this.#services.has(id));
    return { nodes, services: Object.fromEntries(own) };
  }
}

function withoutEmpty(
  tables: Readonly<Record<keyof LiveState, readonly unknown[] | undefined>>,
): object | undefined {
  const filled = Object.entries(tables).filter(([, rows = []]) => rows.length > 0);
  return filled.length === 0 ? undefined : Object.fromEntries(filled);
}
