/** Warns of what a service's list of networks asks for in vain. */
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import {
  isPredefined,
  joinsIngress,
  needsAllocation,
  networksOf,
  overlaysOf,
  publishesIngress,
} from "../../allocator/needs.ts";
import type { ReadTx } from "../../store/types.ts";

export function attachmentWarnings(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  return [...overriddenNetworks(tx, spec), ...unusedOptions(spec)];
}

function unusedOptions(spec: ServiceSpec): readonly string[] {
  const onOverlays = networksOf(spec).filter((one) => overlaysOf([one]).length > 0);
  const names = new Set(onOverlays.flatMap(({ DriverOpts = {} }) => Object.keys(DriverOpts)));
  return [...names].map((name) => `the driver option ${name} has no effect on an overlay network`);
}

function overriddenNetworks(tx: ReadTx, spec: ServiceSpec): readonly string[] {
  const targets = networksOf(spec).map(({ Target = "" }) => Target);
  const predefined = targets.find(isPredefined);
  if (predefined !== undefined && predefined !== "bridge" && needsAllocation(spec)) {
    return [`the network ${predefined} has no effect beside an overlay network or an ingress port`];
  }
  const isInternal = (id: string): boolean =>
    tx.get("network", id as NetworkId)?.spec.Internal === true;
  if (targets.length === 0 || !targets.every(isInternal) || !joinsIngress(spec)) return [];
  const cause = publishesIngress(spec) ? "ingress ports" : "routes";
  return [`its networks are internal, but its ${cause} let traffic in and out`];
}
