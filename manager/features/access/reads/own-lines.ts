/** Narrows the live state and its lines to the stacks and the role of one limited reader. */

import { labelsWithoutValues } from "../../../../shared/domain/specs/private-fields.ts";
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
import { allGrants, type Rights, sees, seesValues } from "../rights.ts";
import { problemListFor } from "./own-problems.ts";
import { filteredError, filteredText, filteredUpdate, type Known } from "./own-reasons.ts";
import { withoutQuotes } from "./quoted-commands.ts";

type Patches = NonNullable<LiveChanges["set"]>;
type Removed = NonNullable<LiveChanges["removed"]>;

/** A service's event has the owner of its time, so a hand-over leaves the past to the admins. */
export function eventsFor(
  rights: Rights,
  events: readonly TimelineEvent[],
): readonly TimelineEvent[] {
  const own = events.filter(
    ({ kind, owner }) => kind === "node" || kind === "election" || sees(rights, owner),
  );
  return seesValues(rights) ? own : withoutQuotes(own);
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
    if (this.rights.seesAll) return false;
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
        const shown = line.shown && { shown: problemListFor(this.rights, line.shown) };
        return { kind, index, atMs, state, ...(usage && { usage: this.#usage(usage) }), ...shown };
      }
      case "changes": {
        const { kind, index, atMs } = line;
        const changes = this.#changes(line.changes);
        const events = eventsFor(this.rights, line.events ?? []);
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
    const { services, tasks } = this.rights.seesAll ? all : this.#ownOf(all);
    return {
      nodes: all.nodes,
      services: services.map((service) => this.#service(service)),
      tasks: tasks.map((task) => this.#task(task)),
    };
  }

  #ownOf(all: LiveState): Omit<LiveState, "nodes"> {
    const services = all.services.filter(({ owner }) => sees(this.rights, owner));
    this.#services = new Set(services.map(({ id }) => id));
    const tasks = all.tasks.filter(({ service }) => this.#services.has(service));
    this.#tasks = new Set(tasks.map(({ id }) => id));
    this.#names = new Map(all.services.map(({ id, name }) => [id, nameKey(name)]));
    return { services, tasks };
  }

  #idsOf(name: string): readonly string[] {
    return [...this.#names].flatMap(([id, key]) => (key === nameKey(name) ? id : []));
  }

  #service<Row extends Patch<LiveService>>(service: Row): Row {
    const { waitsFor, heldBy, update, labels } = service;
    const own = (text: string): string =>
      this.#forRole(this.rights.seesAll ? text : filteredText(text, this.#known));
    return {
      ...service,
      ...(labels && !seesValues(this.rights) && { labels: labelsWithoutValues(labels) }),
      ...(waitsFor && { waitsFor: own(waitsFor) }),
      ...(heldBy && { heldBy: own(heldBy) }),
      ...(update && {
        update: this.#forRole(this.rights.seesAll ? update : filteredUpdate(update, this.#known)),
      }),
    };
  }

  #task<Row extends Patch<LiveTask>>(task: Row): Row {
    if (!task.message) return task;
    // A patch with a message has its reason too.
    const status = { err: task.message, reason: task.reason ?? undefined };
    const error = this.rights.seesAll ? undefined : filteredError(status, this.#known);
    return this.#forRole(error ? { ...task, message: error.err, reason: error.reason } : task);
  }

  #forRole<Value>(value: Value): Value {
    return seesValues(this.rights) ? value : withoutQuotes(value);
  }

  #changes({ set: patches = {}, removed: gone = {} }: LiveChanges): LiveChanges {
    const { seesAll } = this.rights;
    const { nodes = [], services = [], tasks = [] } = seesAll ? patches : this.#ownPatches(patches);
    const set = withoutEmpty({
      nodes,
      services: services.map((one) => this.#service(one)),
      tasks: tasks.map((one) => this.#task(one)),
    });
    const removed = withoutEmpty(seesAll ? gone : this.#forget(gone));
    return { ...(set && { set }), ...(removed && { removed }) } as LiveChanges;
  }

  #ownPatches(patches: Patches): Patches {
    for (const { id, owner, name } of patches.services ?? []) {
      if (name) this.#names.set(id, nameKey(name));
      if (sees(this.rights, owner ?? undefined)) this.#services.add(id);
    }
    for (const { id, service } of patches.tasks ?? []) {
      if (this.#services.has(service ?? "")) this.#tasks.add(id);
    }
    const { nodes = [], services = [], tasks = [] } = patches;
    return {
      nodes,
      services: services.filter(({ id }) => this.#services.has(id)),
      tasks: tasks.filter(({ id }) => this.#tasks.has(id)),
    };
  }

  /** Returns those of the removed objects that the reader has got. */
  #forget({ nodes = [], services = [], tasks = [] }: Removed): Removed {
    for (const id of services) this.#names.delete(id);
    return {
      nodes,
      services: services.filter((id) => this.#services.delete(id)),
      tasks: tasks.filter((id) => this.#tasks.delete(id)),
    };
  }

  #usage({ nodes, services }: UsageTotals): UsageTotals {
    if (this.rights.seesAll) return { nodes, services };
    const own = Object.entries(services).filter(([id]) => this.#services.has(id));
    return { nodes, services: Object.fromEntries(own) };
  }
}

function withoutEmpty(
  tables: { readonly [T in keyof LiveState]?: readonly unknown[] },
): object | undefined {
  const filled = Object.entries(tables).filter(([, rows = []]) => rows.length > 0);
  return filled.length === 0 ? undefined : Object.fromEntries(filled);
}
