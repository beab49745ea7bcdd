/** The order in which a service's tasks are replaced. */
import type { ServiceSpec } from "./spec.ts";

/** True if updates or rollbacks ask to start a new task before the old one stops. */
export function mayStartFirst({ UpdateConfig, RollbackConfig }: ServiceSpec): boolean {
  return UpdateConfig?.Order === "start-first" || RollbackConfig?.Order === "start-first";
}
