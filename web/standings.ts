/** Judges the shown services. A service's tasks are counted again only after a change. */
import { computed, type ReadonlySignal } from "@preact/signals";
import { nodeFrom } from "../shared/domain/specs/api-node.ts";
import { awaitedBy, type NodeFacts } from "../shared/domain/verdict/facts.ts";
import type { Problem } from "../shared/domain/verdict/problem.ts";
import { countOwedNodes } from "../shared/domain/verdict/replicas.ts";
import type { LiveNode, LiveService, LiveTask } from "../shared/features/live/protocol.ts";
import { cached } from "../shared/util/cached.ts";
import { nodes, services, tasks } from "./cluster.ts";
import { type ServiceRow, type Standing, serviceRow, standingOf } from "./service-state.ts";

const awaitsOf = new WeakMap<LiveService, readonly string[]>();
const factsOfNodes = new WeakMap<LiveNode, NodeFacts>();
const standings = new WeakMap<LiveService, ReadonlySignal<Standing>>();

const awaited: ReadonlySignal<ReadonlySet<string>> = computed(() => {
  const namesOf = (service: LiveService): readonly string[] =>
    cached(awaitsOf, service, () => awaitedBy({ Labels: service.labels }));
  return new Set(services.all.value.flatMap(namesOf));
});

function nodeOf(id: string): NodeFacts | undefined {
  const node = nodes.get(id);
  if (node === undefined) return undefined;
  return cached(factsOfNodes, node, () => {
    const {
      hostname = node.name,
      os = "",
      architecture = "",
      engineLabels = {},
    } = node.description ?? {};
    const Spec = { Role: node.role, Labels: node.labels };
    const Description = {
      Hostname: hostname,
      Platform: { OS: os, Architecture: architecture },
      Engine: { Labels: engineLabels },
    };
    return {
      ...node,
      traits: nodeFrom({ ID: id, Spec, Description, Status: { Addr: node.addr } }),
    };
  });
}

/** Gives a global service the number of replicas that the managers expect of it. */
function withOwedNodes(service: LiveService, own: readonly LiveTask[]): LiveService {
  if (!service.mode.startsWith("global")) return service;
  // Without its description, a node could seem to meet a constraint that it does not.
  const ids = nodes.all.value.flatMap(({ id, description }) =>
    description === undefined ? [] : id,
  );
  return { ...service, replicas: countOwedNodes(service, own, ids, nodeOf) };
}

function follow(service: LiveService): ReadonlySignal<Standing> {
  // As a signal of its own, it keeps another service's change from causing a new count.
  const isAwaited = computed(() => awaited.value.has(service.name.toLowerCase()));
  return computed(() => {
    const own = tasks.with("service", service.id);
    return { ...standingOf(withOwedNodes(service, own), own, nodeOf, isAwaited.value), service };
  });
}

/** It subscribes to no signal, so the caller decides how often it is drawn again. */
export function rowOf(service: LiveService, problems: readonly Problem[]): ServiceRow {
  const standing = cached(standings, service, () => follow(service)).peek();
  return serviceRow(standing, (id) => nodes.peek(id), problems);
}
