/** Reads the label `skep.publish.bind`, which limits published ports to addresses of the nodes. */
import { cached } from "../../util/cached.ts";
import { respellList } from "../../util/typed-text.ts";
import { isHostImage } from "../images/host-image.ts";
import { labelOf } from "../labels/label-values.ts";
import type { Label } from "../labels/service-labels.ts";
import type { Port, Task } from "../objects.ts";
import { DEFAULTS, type ServiceSpec } from "../spec.ts";
import { type Mapping, portTexts } from "../specs/port-ranges.ts";
import { type PortConfig, portKey, portOf } from "../specs/published-ports.ts";
import { type BindAddress, parseBindAddress, withoutCovered } from "./bind-address.ts";
import { parsePort, parseProtocol } from "./values.ts";

/** The addresses of each port that has an entry, by the port's `mappingOf`. */
export type PortBindings = ReadonlyMap<string, readonly BindAddress[]>;

export const BIND_LABEL: Label<PortBindings> = {
  name: "skep.publish.bind",
  expected: "entries ADDRESS:[PUBLISHED]:TARGET[/PROTOCOL], like 127.0.0.1:8081:8080/tcp",
  examples: ["127.0.0.1:8081:8080/tcp,[::1]::53/udp"],
  parse: parseBindings,
  respell: (text) =>
    parseBindings(text) ? text : respellList(text).replace(/\blocalhost:/gi, "127.0.0.1:"),
  misplaced: whyUnbindable,
  isProtection: true,
  otherWords: ["bind"],
  about:
    "Each of these published ports answers [only on the given " +
    "addresses](../guides/networks.md#ports-on-one-address) of a node.",
};

/** Names a port as `--publish` does, such as `8081:8080/tcp`, or `53/udp` without a number. */
export function mappingOf({ PublishedPort = 0, TargetPort = 0, Protocol }: PortConfig): string {
  const target = portKey(TargetPort, Protocol ?? DEFAULTS.port.Protocol);
  return PublishedPort === 0 ? target : `${PublishedPort}:${target}`;
}

/** Returns the addresses of one of the spec's ports, or undefined if the port has no entry. */
export function boundAddresses(
  spec: ServiceSpec,
  port: PortConfig | undefined,
): readonly BindAddress[] | undefined {
  return port && labelOf(spec, BIND_LABEL)?.get(mappingOf(port));
}

/**
 * Shows a service's ports, such as `*:80->80/tcp` and `127.0.0.1:8081->8080/tcp`.
 * @param ports the ports of the service's endpoint, which are in the spec's order
 */
export function servicePortTexts(spec: ServiceSpec, ports: readonly Mapping[]): readonly string[] {
  const byHost = new Map<string, Mapping[]>();
  for (const [at, port] of ports.entries()) {
    for (const address of boundAddresses(spec, spec.EndpointSpec?.Ports?.[at]) ?? ["*"]) {
      cached(byHost, address.includes(":") ? `[${address}]` : address, () => []).push(port);
    }
  }
  return [...byHost].flatMap(([host, some]) => portTexts(some, host));
}

/** A port with an entry in the label has one of these for each of its addresses. */
export interface BoundPort extends Port {
  readonly address?: BindAddress;
}

/** Lists the spec's host-mode ports that have an entry. */
export function boundHostPorts(spec: ServiceSpec): readonly BoundPort[] {
  if (labelOf(spec, BIND_LABEL) === undefined) return [];
  const inHostMode = (spec.EndpointSpec?.Ports ?? []).filter((one) => one.PublishMode === "host");
  return inHostMode.flatMap((port) =>
    (boundAddresses(spec, port) ?? []).map((address) => ({ ...portOf(port), address })),
  );
}

/** Leaves out the host-mode ports that have an entry in the spec's label. */
export function withoutBoundHostPorts(spec: ServiceSpec, ports: readonly Port[]): readonly Port[] {
  const bindings = labelOf(spec, BIND_LABEL);
  if (bindings === undefined) return ports;
  return ports.filter(({ publishMode, publishedPort, targetPort, protocol }) => {
    const port = { PublishedPort: publishedPort, TargetPort: targetPort, Protocol: protocol };
    return publishMode !== "host" || !bindings.has(mappingOf(port));
  });
}

/** Lists the ports that a task's own node opens for it, each with its address if it has one. */
export function hostPortsOfTask(task: Task, spec: ServiceSpec): readonly BoundPort[] {
  const inHostMode = task.endpointPorts.filter(({ publishMode }) => publishMode === "host");
  return [...withoutBoundHostPorts(spec, inHostMode), ...boundHostPorts(spec)];
}

/** Writes one entry of the label, which is also a port of a Compose file or of `--publish`. */
export function entryOf(address: string, mapping: string): string {
  const host = address.includes(":") ? `[${address}]` : address;
  return `${host}:${mapping.includes(":") ? "" : ":"}${mapping}`;
}

/** Writes the label's value. Consecutive ports become a range, which keeps the label short. */
export function formatBindings(bindings: PortBindings): string {
  const runs = new Map<string, { address: string; first: string; last: string }[]>();
  for (const [mapping, addresses] of bindings) {
    const previous = mapping.replace(/\d+/g, (number) => `${Number(number) - 1}`);
    for (const address of addresses) {
      const ofAddress = cached(runs, address, () => []);
      const run = ofAddress.at(-1);
      if (run?.last === previous) run.last = mapping;
      else ofAddress.push({ address, first: mapping, last: mapping });
    }
  }
  const entries = [...runs.values()].flat().map(({ address, first, last }) => {
    const ends = last.match(/\d+/g) ?? [];
    const range = first.replace(/\d+/g, (number) => `${number}-${ends.shift()}`);
    return entryOf(address, first === last ? first : range);
  });
  return entries.join(",");
}

const ENTRY = /^(?:\[([^\]]+)\]|([^:]+)):([\d-]*):([\d-]+)(?:\/(\w+))?$/;
/** Ranges make a short label expensive, so the ports of all entries together have this limit. */
const MAX_BOUND_PORTS = 2 ** 17;
/** Each address of a port takes a rule on every node. */
const MAX_ADDRESSES = 64;

function parseBindings(text: string): PortBindings | undefined {
  const bindings = new Map<string, BindAddress[]>();
  let count = 0;
  for (const entry of text.split(/[\s,]+/).filter((one) => one !== "")) {
    const [, ipv6, ipv4, published = "", target = "", given = "tcp"] = ENTRY.exec(entry) ?? [];
    const address = parseBindAddress(ipv6 ?? ipv4 ?? "");
    const Protocol = parseProtocol(given.toLowerCase());
    const targets = parseRange(target);
    const numbers = published === "" ? undefined : parseRange(published);
    if (address === undefined || Protocol === undefined || targets === undefined) return undefined;
    if (published !== "" && numbers?.length !== targets.length) return undefined;
    count += targets.length;
    if (count > MAX_BOUND_PORTS) return undefined;
    for (let at = 0; at < targets.length; at++) {
      const PublishedPort = numbers === undefined ? 0 : numbers.first + at;
      const mapping = mappingOf({ PublishedPort, TargetPort: targets.first + at, Protocol });
      const addresses = bindings.get(mapping) ?? [];
      if (addresses.push(address) > MAX_ADDRESSES) return undefined;
      bindings.set(mapping, addresses);
    }
  }
  if (bindings.size === 0) return undefined;
  return new Map([...bindings].map(([mapping, addresses]) => [mapping, withoutCovered(addresses)]));
}

/** Reads `80` or `8000-8009`. */
function parseRange(text: string): { first: number; length: number } | undefined {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  const [first, last] = [parsePort(Number(from)), parsePort(Number(to))];
  if (first === undefined || last === undefined || last < first) return undefined;
  return { first, length: last - first + 1 };
}

/** An entry without its port is refused, since the port that it meant would be open to all. */
function whyUnbindable(spec: ServiceSpec): string | undefined {
  const { TaskTemplate: task, EndpointSpec: endpoint, Labels: labels } = spec;
  if (isHostImage(task?.ContainerSpec?.Image)) {
    return "a process of the image host chooses its own addresses: expected a container's image";
  }
  if ((task?.Networks ?? spec.Networks ?? []).some(({ Target }) => Target === "host")) {
    return "a container on the network host chooses its own addresses: expected another network";
  }
  const ports = new Set((endpoint?.Ports ?? []).map(mappingOf));
  const bindings = parseBindings(labels?.[BIND_LABEL.name] ?? "");
  const unmatched = [...(bindings?.keys() ?? [])].find((mapping) => !ports.has(mapping));
  if (unmatched === undefined) return undefined;
  return `the service publishes no port ${unmatched}: change the port and its entry together`;
}
