/** Reads `--publish`, and finds the ports that `--publish-rm` names. */
import { DEFAULTS, type EndpointSpec } from "../../shared/domain/spec.ts";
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
const WITH_ADDRESS = /^(?:\d+\.[\d.]+|\[.+\]|localhost):/;

/** Reads `8080:80/udp`, `8000-8010:8000-8010` or `published=8080,target=80,mode=host`. */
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
  const match = SHORT_FORM.exec(value.toLowerCase());
  if (match === null) {
    const hint = WITH_ADDRESS.test(value) ? "; the label skep.publish.bind sets an address" : "";
    throw usageError(flag, value, `[published:]target[/protocol]${hint}`);
  }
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
