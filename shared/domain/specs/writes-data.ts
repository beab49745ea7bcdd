/** Tells whether a service's tasks may keep data outside their containers. */
import type { ServiceSpec } from "../spec.ts";

export function writesData({ TaskTemplate: template }: ServiceSpec): boolean {
  const mounts = template?.ContainerSpec?.Mounts ?? [];
  return mounts.some(({ Type, ReadOnly }) => Type !== "tmpfs" && ReadOnly !== true);
}
