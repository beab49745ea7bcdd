/** The order in which a service's tasks are replaced. */

import { hasRoutes } from "../../features/sites/labels.ts";
import { serveOf } from "../labels/check-labels.ts";
import { hasFixedAddress } from "../network/fixed-addresses.ts";
import { DEFAULTS, type ServiceSpec, type UpdateConfig } from "../spec.ts";

type Order = NonNullable<UpdateConfig["Order"]>;

/**
 * A site starts its new task first unless its spec says otherwise, so that no request waits.
 * So does a service whose tasks must all pass a traffic check.
 */
export function defaultOrderOf(spec: ServiceSpec): Order {
  const isServed = hasRoutes(spec) || serveOf(spec) === "all";
  return isServed && mayRunTwice(spec) ? "start-first" : DEFAULTS.update.Order;
}

export function orderOf(spec: ServiceSpec, field: "UpdateConfig" | "RollbackConfig"): Order {
  return spec[field]?.Order ?? defaultOrderOf(spec);
}

/** True if updates or rollbacks start a new task before the old one stops, where they can. */
export function mayStartFirst(spec: ServiceSpec): boolean {
  return [orderOf(spec, "UpdateConfig"), orderOf(spec, "RollbackConfig")].includes("start-first");
}

/** True if the spec itself names start-first. Only then is stop-first worth a warning. */
export function asksToStartFirst({ UpdateConfig, RollbackConfig }: ServiceSpec): boolean {
  return UpdateConfig?.Order === "start-first" || RollbackConfig?.Order === "start-first";
}

/** True if the tasks may write to a volume or a folder that outlasts them. */
export function writesLastingData(spec: ServiceSpec): boolean {
  const { Mounts = [] } = spec.TaskTemplate?.ContainerSpec ?? {};
  return Mounts.some(({ Source, ReadOnly }) => Boolean(Source) && ReadOnly !== true);
}

/** False if two tasks of one slot could write the same files, or would need the same thing. */
export function mayRunTwice(spec: ServiceSpec): boolean {
  const { FromLabels } = spec.TaskTemplate?.ContainerSpec ?? {};
  const { Devices = [], Gpus = [], EngineOptions } = FromLabels ?? {};
  return (
    !writesLastingData(spec) &&
    !spec.EndpointSpec?.Ports?.some((port) => port.PublishMode === "host" && port.PublishedPort) &&
    Devices.length + Gpus.length === 0 &&
    EngineOptions === undefined &&
    !hasFixedAddress(spec)
  );
}
