/** Reads `--publish`, and finds the ports that `--publish-rm` names. */
import { type BindAddress, parseBindAddress } from "../../shared/domain/network/bind-address.ts";
import {
  BIND_LABEL,
  formatBindings,
  mappingOf,
} from "../../shared/domain/network/port-bindings.ts";
import { DEFAULTS, type EndpointSpec, type ServiceSpec } from "../../shared/domain/spec.ts";
import { withLabels } from "../../shared/domain/specs/spec-labels.ts";
import { cached } from "../../shared/util/cached.ts";
import { type Parse, usageError } from "../base/units.ts";
import { type KeyRule, longForm, oneOf } from "./long-form.ts";

type PortConfig = NonNullable<EndpointSpec["Ports"]>[number];

const parsePort: Parse = (digits, flag) => {
  if (!/^\d{1,5}$/.test(digits) || Number(digits) > 65_535) {
    throw usageError(flag, digits, "ports of 1 to 65535");
  }
  return Number(digits);
};
const KEYS: Readonly<Record<string, KeyRule>> = {
  published: ["PublishedPort", parsePort],
  target: ["TargetPort", parsePort],
  protocol: ["Protocol", oneOf("tcp", "udp", "sctp")],
  mode: ["PublishMode", oneOf("ingress", "host")],
};
const SHORT_FORM = /^:?(?:(\d+(?:-\d+)?)?:)?(\d+(?:-\d+)?)(?:\/(tcp|udp|sctp)?)?$/;
const WITH_ADDRESS = /^(?:(\d+\.[\d.]+|localhost)|\[(.+)\]):(.*:.*)$/;
const EXPECTED = "[address:][published:]target[/protocol]";

/** Splits `127.0.0.1:8080:80` and `[::1]::80` into the address and the ports. */
function splitAddress(value: string, flag: string): readonly [BindAddress | undefined, string] {
  const [, ipv4, ipv6, ports] = WITH_ADDRESS.exec(value) ?? [];
  if (ports === undefined) return [undefined, value];
  const address = parseBindAddress(ipv6 ?? ipv4?.replace("localhost", "127.0.0.1") ?? "");
  if (address === undefined) throw usageError(flag, value, EXPECTED);
  return [address, ports];
}

/** Writes the addresses that these values of `flag` name into the label `skep.publish.bind`. */
export function withPortAddresses(
  spec: ServiceSpec,
  values: readonly string[],
  flag: string,
): ServiceSpec {
  const named = new Map<string, BindAddress[]>();
  for (const value of values) {
    const [address] = splitAddress(value, flag);
    if (address === undefined) continue;
    for (const port of parsePorts(value, flag))
      cached(named, mappingOf(port), () => []).push(address);
  }
  if (named.size === 0) return spec;
  const text = spec.Labels?.[BIND_LABEL.name];
  const entries = text === undefined ? [] : BIND_LABEL.parse(text);
  if (entries === undefined) throw usageError(BIND_LABEL.name, text ?? "", BIND_LABEL.expected);
  // A port with two addresses is one port.
  const all = spec.EndpointSpec?.Ports ?? [];
  const ports = new Map(all.map((port) => [`${mappingOf(port)} ${port.PublishMode}`, port]));
  const mappings = new Set(all.map(mappingOf));
  const bindings = [...entries, ...named].filter(([mapping]) => mappings.has(mapping));
  return {
    ...withLabels(spec, { [BIND_LABEL.name]: formatBindings(new Map(bindings)) }),
    EndpointSpec: { ...spec.EndpointSpec, Ports: [...ports.values()] },
  };
}

/** Reads `8080:80/udp`, `127.0.0.1:8080:80`, `8000-8010:8000-8010` or `published=8080,target=80,mode=host`. */
export function parsePorts(value: string, flag: string): readonly PortConfig[] {
  const usual = DEFAULTS.port;
  if (value.includes("=")) {
    const port = {
      ...usual,
      ...longForm(value, flag, KEYS, "published, target, protocol or mode"),
    };
    if (!("TargetPort" in port)) throw usageError(flag, value, "target=PORT in it");
    return [port as PortConfig];
  }
  const match = SHORT_FORM.exec(splitAddress(value, flag)[1].toLowerCase());
  if (match === null) throw usageError(flag, value, EXPECTED);
  const [, published, target = "", protocol = "tcp"] = match;
  const common = { ...usual, Protocol: protocol as typeof usual.Protocol };
  const targets = parseRange(target, flag);
  if (published === undefined) return targets.map((TargetPort) => ({ ...common, TargetPort }));
  const numbers = parseRange(published, flag);
  const [first = 0, ...more] = targets;
  if (more.length > 0 && numbers.length !== targets.length) {
    throw usageError(flag, value, "as many published ports as target ports");
  }
  return numbers.map((PublishedPort, at) => ({
    ...common,
    TargetPort: targets[at] ?? first,
    PublishedPort,
  }));
}

/** Reads `80` or `8000-8010`. */
function parseRange(range: string, flag: string): readonly number[] {
  const [first = 0, last = first] = range.split("-").map((one) => Number(parsePort(one, flag)));
  if (last < first) throw usageError(flag, range, "a range from the lower port to the higher");
  return Array.from({ length: last - first + 1 }, (_, at) => first + at);
}

function targetOf(port: PortConfig): string {
  const { TargetPort, Protocol, PublishMode } = { ...DEFAULTS.port, ...port };
  return `${TargetPort}/${Protocol}/${PublishMode}`;
}

/** An added port replaces one with the same published number. A target may have several. */
export function portKey(entry: unknown): string {
  const port = entry as PortConfig;
  const { PublishedPort = 0, Protocol = DEFAULTS.port.Protocol } = port;
  return PublishedPort === 0 ? targetOf(port) : `${PublishedPort}/${Protocol}`;
}

/** As in docker, `80` names the TCP ports of the mesh. Without one, it names every port 80. */
export function withoutPorts(entries: readonly unknown[], value: string, flag: string): unknown[] {
  const ports = entries as readonly PortConfig[];
  const named = new Set(parsePorts(value, flag).map(targetOf));
  const kept = ports.filter((port) => !named.has(targetOf(port)));
  return kept.length < ports.length ? kept : kept.filter((port) => `${port.TargetPort}` !== value);
}
