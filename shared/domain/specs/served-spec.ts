/** Says which spec a service serves while its update waits for other services. */
import type { Service } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";

/** True if an update waits. A first start has a hold too, but the scheduler keeps its tasks back. */
export function isHeld({ hold, waitsFor }: Service): boolean {
  return hold !== undefined && waitsFor === undefined;
}

/** The spec that decides the service's new tasks and its networks. */
export function servedSpec(service: Service): ServiceSpec {
  return isHeld(service) ? (service.previousSpec ?? service.spec) : service.spec;
}

/** The spec whose ports the service's endpoint lists. */
export function publishedSpec(service: Service): ServiceSpec {
  return service.hold?.hasNewPorts ? service.spec : servedSpec(service);
}
