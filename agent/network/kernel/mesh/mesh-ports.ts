/** Groups a service's ingress ports, and finds the long ranges among them. */
import { cached } from "../../../../shared/cached.ts";
import { rangesOf } from "../../../../shared/domain/port-ranges.ts";
import { groupBy } from "../../../../shared/group-by.ts";
import { type CommandText, cmd } from "../commands/command-text.ts";
import type { PublishedPort, Topology, TopologyService } from "../topology.ts";

export interface MeshPort extends PublishedPort {
  /** The key is the protocol and the published port in nft's syntax, such as `tcp . 80`. */
  readonly key: CommandText;
}

/** The ports of a group have the same service and the same protocol. */
export type PortGroup = readonly [MeshPort, ...MeshPort[]];

export function meshPorts({ services }: Topology): ReadonlySet<CommandText> {
  const keys = new Set<CommandText>();
  for (const group of services.flatMap(publishedBy)) for (const { key } of group) keys.add(key);
  return keys;
}

/**
 * Groups a service's ingress ports by protocol. The result is cached, because each start of a task
 * plans the mesh again, and most services are then the same objects as before.
 */
export const publishedBy: (service: TopologyService) => readonly PortGroup[] = cachedByObject(
  ({ ports }) => {
    const published = ports
      .filter((port) => port.publishMode === "ingress" && port.publishedPort > 0)
      .map((port) => ({ ...port, key: cmd`${port.protocol} . ${port.publishedPort}` }));
    return [...groupBy(published, ({ protocol }) => protocol).values()].flatMap(asGroups);
  },
);

export function asGroups([first, ...rest]: readonly MeshPort[]): readonly PortGroup[] {
  return first === undefined ? [] : [[first, ...rest]];
}

function cachedByObject<Key extends object, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const cache = new WeakMap<Key, Value>();
  return (key) => cached(cache, key, () => make(key));
}

/** Only a range of at least this many ports gets a rule, since packets pass those one by one. */
const LONG_RANGE = 256;

export interface PortLayout {
  /** Each of these long ranges, such as `16384-32768`, gets a rule. */
  readonly ranges: readonly CommandText[];
  /** The other ports, which are elements of maps. */
  readonly listed: readonly MeshPort[];
  /** In these long ranges, each target port equals the published port. */
  readonly unshifted: readonly CommandText[];
  /** Maps each port outside `unshifted` to its target port, since nft can't add to a port. */
  readonly targets: ReadonlyMap<CommandText, CommandText>;
}

export const layoutOf: (ports: PortGroup) => PortLayout = cachedByObject((ports) => {
  const all = rangesOf(ports);
  const isLong = (range: PortGroup): boolean => range.length >= LONG_RANGE;
  const isPlain = (range: PortGroup): boolean =>
    isLong(range) && range[0].publishedPort === range[0].targetPort;
  const textOf = (range: PortGroup): CommandText =>
    cmd`${range[0].publishedPort}-${range[0].publishedPort + range.length - 1}`;
  const mapped = all.filter((range) => !isPlain(range)).flat();
  return {
    ranges: all.filter(isLong).map(textOf),
    listed: all.filter((range) => !isLong(range)).flat(),
    unshifted: all.filter(isPlain).map(textOf),
    targets: new Map(mapped.map((port) => [cmd`${port.publishedPort}`, cmd`${port.targetPort}`])),
  };
});
