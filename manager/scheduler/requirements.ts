/**
 * What a service's spec demands of a node, read once per version of the spec. Services with equal
 * demands share one RequirementClass, and so one pool of nodes.
 */
import type { GenericResource, Port } from "../../shared/domain/objects.ts";
import type { TaskSpec } from "../../shared/domain/spec.ts";
import {
  type Check,
  type Context,
  checksOf,
  type Demands,
  demandsOf,
  type Room,
} from "./filters.ts";

export interface RequirementClass {
  /** Equal for equal demands. */
  readonly key: string;
  readonly checks: readonly Check[];
  readonly room: Room;
}

export interface Requirements {
  readonly class: RequirementClass;
  /** 0: no limit. */
  readonly maxReplicas: number;
  /** Labels to spread over, outermost first. */
  readonly spreads: readonly string[];
  /** Of memory. 0: no limit. */
  readonly limitBytes: number;
}

const NONE: readonly never[] = [];

/** Host-mode ports, which exclude each other on a node. The engine chooses for port 0. */
export function hostPortsOf(ports: readonly Port[]): readonly string[] {
  if (ports.length === 0) return NONE;
  return ports
    .filter((port) => port.publishMode === "host" && port.publishedPort !== 0)
    .map((port) => `${port.protocol}/${port.publishedPort}`);
}

/** @param hostPorts as hostPortsOf gives them */
export function roomOf(spec: TaskSpec, hostPorts: readonly string[]): Room {
  const { NanoCPUs = 0, MemoryBytes = 0 } = spec.Resources?.Reservations ?? {};
  return { nanoCpus: NanoCPUs, memoryBytes: MemoryBytes, generic: genericOf(spec), hostPorts };
}

/** Equal requirements are one object: most services of many are alike. */
const known: Map<string, Requirements> = new Map();
const MOST_KNOWN = 10_000;

/** @param hostPorts as hostPortsOf gives them */
export function parseRequirements(
  spec: TaskSpec,
  hostPorts: readonly string[],
  context: Omit<Context, "room">,
): Requirements {
  const room = roomOf(spec, hostPorts);
  const demands = demandsOf(spec, { ...context, room });
  const key = keyOf(demands);
  const maxReplicas = spec.Placement?.MaxReplicas ?? 0;
  const spreads = spreadsOf(spec);
  const limitBytes = spec.Resources?.Limits?.MemoryBytes ?? 0;
  const own = maxReplicas > 0 || spreads.length > 0 || limitBytes > 0;
  const name = own ? `${key} ${JSON.stringify([maxReplicas, spreads, limitBytes])}` : key;
  const same = known.get(name);
  if (same !== undefined) return same;
  if (known.size >= MOST_KNOWN) known.clear();
  const checks = checksOf(demands);
  const requirements = { class: { key, checks, room }, maxReplicas, spreads, limitBytes };
  known.set(name, requirements);
  return requirements;
}

/** As unambiguous as JSON of the list, but most specs demand nothing of most filters. */
function keyOf(demands: Demands): string {
  let key = "";
  for (let at = 0; at < demands.length; at++) {
    const demand = demands[at];
    if (demand !== undefined) key += `${at}=${demand === true ? "" : JSON.stringify(demand)} `;
  }
  return key;
}

export function spreadsOf({ Placement }: TaskSpec): readonly string[] {
  if (!Placement?.Preferences) return NONE;
  const labels = Placement.Preferences.map(({ Spread }) => Spread?.SpreadDescriptor ?? "");
  return labels.filter((label) => /^(node|engine)\.labels\../i.test(label));
}

function genericOf({ Resources }: TaskSpec): readonly GenericResource[] {
  const wanted = Resources?.Reservations?.GenericResources;
  if (!wanted) return NONE;
  return wanted.flatMap(
    ({ DiscreteResourceSpec: discrete, NamedResourceSpec: named }): GenericResource[] => {
      const count = discrete?.Value ?? 0;
      return [
        ...(count > 0 ? [{ kind: discrete?.Kind ?? "", count }] : []),
        ...(named === undefined
          ? []
          : [{ kind: named.Kind ?? "", value: named.Value ?? "", count: 1 }]),
      ];
    },
  );
}
