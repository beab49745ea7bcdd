/** Judges the shown services. A service's tasks are counted again only after a change. */
import { computed, type ReadonlySignal } from "@preact/signals";
import { awaitedBy } from "../shared/domain/verdict/facts.ts";
import type { LiveService } from "../shared/features/live/protocol.ts";
import type { Problem } from "../shared/features/problems/problem.ts";
import { cached } from "../shared/util/cached.ts";
import { nodes, services, tasks } from "./cluster.ts";
import { type ServiceRow, type Standing, serviceRow, standingOf } from "./service-state.ts";

const awaitsOf = new WeakMap<LiveService, readonly string[]>();
const standings = new WeakMap<LiveService, ReadonlySignal<Standing>>();

const awaited: ReadonlySignal<ReadonlySet<string>> = computed(() => {
  const namesOf = (service: LiveService): readonly string[] =>
    cached(awaitsOf, service, () => awaitedBy({ Labels: service.labels }));
  return new Set(services.all.value.flatMap(namesOf));
});

function follow(service: LiveService): ReadonlySignal<Standing> {
  // As a signal of its own, it keeps another service's change from causing a new count.
  const isAwaited = computed(() => awaited.value.has(service.name.toLowerCase()));
  return computed(() =>
    standingOf(service, tasks.with("service", service.id), (id) => nodes.get(id), isAwaited.value),
  );
}

/** It subscribes to no signal, so the caller decides how often it is drawn again. */
export function rowOf(service: LiveService, problems: readonly Problem[]): ServiceRow {
  const standing = cached(standings, service, () => follow(service)).peek();
  return serviceRow(standing, (id) => nodes.peek(id), problems);
}
