/** Tells the modes of services apart. */
import type { ServiceSpec } from "../spec.ts";

export function isPerNode({ Mode }: ServiceSpec): boolean {
  return Mode?.Global !== undefined || Mode?.GlobalJob !== undefined;
}
