/** Finds the networks that a spec needs. */

import { isNodeLocal } from "../../shared/domain/network/node-local.ts";
import {
  DEFAULTS,
  type NetworkAttachmentConfig,
  type ServiceSpec,
} from "../../shared/domain/spec.ts";
import { hasRoutes } from "../../shared/features/sites/labels.ts";

/** Networks that every node has; they need no allocation. */
export const PREDEFINED_NETWORKS = ["bridge", "host", "none"] as const;

export function isPredefined(target: string): boolean {
  return PREDEFINED_NETWORKS.some((name) => name === target);
}

export function networksOf(spec: ServiceSpec): readonly NetworkAttachmentConfig[] {
  return spec.TaskTemplate?.Networks ?? spec.Networks ?? [];
}

export function overlaysOf(networks: readonly NetworkAttachmentConfig[]): readonly string[] {
  const targets = networks
    .map(({ Target }) => Target ?? "")
    .filter((id) => !isPredefined(id) && !isNodeLocal(id));
  return targets.length < 2 ? targets : [...new Set(targets)];
}

export function publishesIngress(spec: ServiceSpec): boolean {
  return (spec.EndpointSpec?.Ports ?? []).some(
    (port) => (port.PublishMode ?? DEFAULTS.port.PublishMode) === "ingress",
  );
}

/** Edges reach a site's tasks on the ingress network too. */
export function joinsIngress(spec: ServiceSpec): boolean {
  return publishesIngress(spec) || hasRoutes(spec);
}

export interface Needs {
  readonly networks: readonly NetworkAttachmentConfig[];
  readonly ingress: boolean;
}

export function needsOfSpec(spec: ServiceSpec): Needs {
  return { networks: networksOf(spec), ingress: joinsIngress(spec) };
}

export function needsAllocation(spec: ServiceSpec): boolean {
  return joinsIngress(spec) || overlaysOf(networksOf(spec)).length > 0;
}

export function hasVirtualIp(spec: ServiceSpec): boolean {
  return spec.EndpointSpec?.Mode !== "dnsrr";
}
