/** Follows a port that answers only on some addresses from one spec of a service to the next. */
import { formatIp, isLoopback } from "../../util/ip.ts";
import { labelOf } from "../labels/label-values.ts";
import { OFF } from "../labels/service-labels.ts";
import type { ServiceSpec } from "../spec.ts";
import type { PortConfig } from "../specs/published-ports.ts";
import { withLabels } from "../specs/spec-labels.ts";
import { type BindAddress, isWildcard, parseBindAddress } from "./bind-address.ts";
import { ADDRESS_LABEL } from "./labels.ts";
import { BIND_LABEL, boundAddresses, formatBindings, mappingOf } from "./port-bindings.ts";

/** The addresses of ports that do not answer everywhere, by the port's `mappingOf`. */
export type LimitedPorts = ReadonlyMap<string, readonly BindAddress[]>;

const portsOf = (spec: ServiceSpec): readonly PortConfig[] => spec.EndpointSpec?.Ports ?? [];

/** Returns `80/tcp` for `8080:80/tcp`. */
export const targetOf = (mapping: string): string => mapping.replace(/^\d+:/, "");

/** Returns `8080/tcp` for `8080:80/tcp`, and undefined if the cluster chooses the number. */
export const numberOf = (mapping: string): string | undefined =>
  mapping.includes(":") ? mapping.replace(/:\d+/, "") : undefined;

/** Returns undefined if no label says where the port answers. */
export function statedAddresses(
  spec: ServiceSpec,
  port: PortConfig,
): readonly BindAddress[] | undefined {
  const ofService = port.PublishMode === "host" ? undefined : labelOf(spec, ADDRESS_LABEL);
  const address = ofService && parseBindAddress(formatIp(ofService));
  return boundAddresses(spec, port) ?? (address && [address]);
}

export function limitedPortsOf(spec: ServiceSpec): LimitedPorts {
  return new Map(
    portsOf(spec).flatMap((port) => {
      const addresses = statedAddresses(spec, port);
      return addresses && !addresses.some(isWildcard) ? [[mappingOf(port), addresses]] : [];
    }),
  );
}

/**
 * Gives each port of `spec` the addresses of the earlier port that it continues: the same one, or
 * else one that `spec` lacks and that had its target or its number. A port that `before` has
 * published to all continues none.
 */
export function inheritedPorts(
  spec: ServiceSpec,
  before: ServiceSpec,
  earlier: LimitedPorts = limitedPortsOf(before),
): LimitedPorts {
  if (earlier.size === 0) return earlier;
  const mappings = new Set(portsOf(spec).map(mappingOf));
  const known = new Set(portsOf(before).map(mappingOf));
  const gone = [...earlier].filter(([mapping]) => !mappings.has(mapping));
  const byTarget = new Map(gone.map(([mapping, addresses]) => [targetOf(mapping), addresses]));
  const byNumber = new Map(gone.map(([mapping, addresses]) => [numberOf(mapping), addresses]));
  byNumber.delete(undefined);
  return new Map(
    [...mappings].flatMap((mapping) => {
      const moved = byTarget.get(targetOf(mapping)) ?? byNumber.get(numberOf(mapping));
      const addresses = earlier.get(mapping) ?? (known.has(mapping) ? undefined : moved);
      return addresses === undefined ? [] : [[mapping, addresses]];
    }),
  );
}

/** If a limited port goes without a successor, gives its addresses to each port that is new. */
export function replacedPorts(spec: ServiceSpec, before: ServiceSpec): LimitedPorts {
  const mappings = portsOf(spec).map(mappingOf);
  const targets = new Set(mappings.map(targetOf));
  const numbers = new Set(mappings.flatMap((one) => numberOf(one) ?? []));
  const [, addresses] =
    [...limitedPortsOf(before)].find(
      ([one]) => !targets.has(targetOf(one)) && !numbers.has(numberOf(one) ?? ""),
    ) ?? [];
  if (addresses === undefined) return new Map();
  const known = new Set(portsOf(before).map(mappingOf));
  return new Map(mappings.flatMap((one) => (known.has(one) ? [] : [[one, addresses]])));
}

/**
 * Keeps those inherited ports for which the request names no address. An unchanged
 * `skep.publish.address` names none for a port that has lost its own entry.
 */
export function unstatedPorts(
  spec: ServiceSpec,
  before: ServiceSpec,
  inherited: LimitedPorts,
): LimitedPorts {
  const address = spec.Labels?.[ADDRESS_LABEL.name];
  const isAddressNew = address !== before.Labels?.[ADDRESS_LABEL.name];
  return portsWhere(spec, inherited, (port, addresses) => {
    if (boundAddresses(spec, port) !== undefined) return false;
    if (address === OFF && boundAddresses(before, port) === undefined) return false;
    const stated = statedAddresses(spec, port);
    return stated === undefined || (!isAddressNew && isWider(stated, addresses));
  });
}

/** Lists the ports that going back to `earlier` would open to more clients than `present` does. */
export function widenedPorts(earlier: ServiceSpec, inherited: LimitedPorts): LimitedPorts {
  return portsWhere(earlier, inherited, (port, addresses) => {
    const stated = statedAddresses(earlier, port);
    return stated === undefined || isWider(stated, addresses);
  });
}

function portsWhere(
  spec: ServiceSpec,
  inherited: LimitedPorts,
  isChosen: (port: PortConfig, addresses: readonly BindAddress[]) => boolean,
): LimitedPorts {
  return new Map(
    portsOf(spec).flatMap((port) => {
      const addresses = inherited.get(mappingOf(port));
      return addresses && isChosen(port, addresses) ? [[mappingOf(port), addresses]] : [];
    }),
  );
}

function isWider(addresses: readonly BindAddress[], than: readonly BindAddress[]): boolean {
  return addresses.some((one) => !than.includes(one) && (isWildcard(one) || !isLoopback(one)));
}

/** Limits these ports of `spec`, in the words of `before` as far as those fit. */
export function withLimitedPorts(
  spec: ServiceSpec,
  before: ServiceSpec,
  ports: LimitedPorts,
): ServiceSpec {
  if (ports.size === 0) return spec;
  const hadEntry = (mapping: string): boolean => labelOf(before, BIND_LABEL)?.has(mapping) === true;
  const address = labelOf(before, ADDRESS_LABEL) && before.Labels?.[ADDRESS_LABEL.name];
  const addressed =
    address === undefined || [...ports.keys()].every(hadEntry)
      ? spec
      : withLabels(spec, { [ADDRESS_LABEL.name]: address });
  const entries = new Map([
    ...(labelOf(spec, BIND_LABEL) ?? []),
    ...widenedPorts(addressed, ports),
  ]);
  return withEntries(addressed, before, entries);
}

/** Another spelling of the same entries would be a change of the spec. */
function withEntries(spec: ServiceSpec, before: ServiceSpec, entries: LimitedPorts): ServiceSpec {
  const text = formatBindings(entries);
  const isSame = text === formatBindings(labelOf(before, BIND_LABEL) ?? new Map());
  const value = isSame ? before.Labels?.[BIND_LABEL.name] : text;
  return withLabels(spec, { [BIND_LABEL.name]: text === "" ? undefined : value });
}

/**
 * For an update that changes ports, but not their label. The entry of a removed port goes, and that
 * of a port with one new number follows it. A port with two new numbers may be another one.
 */
export function withFollowingEntries(spec: ServiceSpec, stored: ServiceSpec): ServiceSpec {
  const entries = labelOf(stored, BIND_LABEL);
  const isSame = spec.Labels?.[BIND_LABEL.name] === stored.Labels?.[BIND_LABEL.name];
  if (entries === undefined || !isSame || replacedPorts(spec, stored).size > 0) return spec;
  return withEntries(spec, stored, inheritedPorts(spec, stored, entries));
}

/** Ports that answer everywhere, each with the addresses that its user may expect. */
export type OpenPorts = readonly (readonly [mapping: string, addresses: readonly BindAddress[]])[];

/** Finds the ports that an update adds without an address, although another port limits their target. */
export function openedPorts(spec: ServiceSpec, before: ServiceSpec): OpenPorts {
  const targets = new Map([...limitedPortsOf(spec)].map(([one, at]) => [targetOf(one), at]));
  const known = new Set(portsOf(before).map(mappingOf));
  if (known.size === 0) return [];
  return portsOf(spec).flatMap((port) => {
    const mapping = mappingOf(port);
    const addresses = targets.get(targetOf(mapping));
    const isOpened = !known.has(mapping) && statedAddresses(spec, port) === undefined;
    return addresses && isOpened ? [[mapping, addresses]] : [];
  });
}

/** Finds the ports that `skep.publish.address` seems to limit, and does not. */
export function unlimitedHostPorts(spec: ServiceSpec): OpenPorts {
  const ofService = labelOf(spec, ADDRESS_LABEL);
  const address = ofService && parseBindAddress(formatIp(ofService));
  if (address === undefined || isWildcard(address)) return [];
  return portsOf(spec)
    .filter((port) => statedAddresses(spec, port) === undefined)
    .map((port) => [mappingOf(port), [address]]);
}
