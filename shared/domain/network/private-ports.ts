/**
 * A private port answers only private addresses and the cluster's nodes. A database's port becomes
 * one when a request first publishes it without an address (manager/protections/database-ports.ts).
 */
import type { Service } from "../objects.ts";
import type { ServiceSpec } from "../spec.ts";
import type { PortConfig } from "../specs/published-ports.ts";
import { statedAddresses } from "./limited-ports.ts";
import { mappingOf } from "./port-bindings.ts";

/**
 * The service's list outlasts its specs, so it also holds for an old task and after a rollback.
 * @param spec any spec of the service, which has the port
 */
export function isPrivatePort(
  { privatePorts }: Pick<Service, "privatePorts">,
  spec: ServiceSpec,
  port: PortConfig,
): boolean {
  return privatePorts?.includes(mappingOf(port)) === true && !statedAddresses(spec, port);
}
