/**
 * Says whether the ingress network is closed: there, a task accepts only its published ports, and
 * its routed ports only from edges.
 *
 * The setting is a label of the cluster's spec. Every release stores those, so an operator can set
 * it before the upgrade that would close the network.
 */

import { refuse, show } from "../../util/document.ts";
import { isHostImage } from "../images/host-image.ts";
import type { ServiceSpec, SwarmSpec } from "../spec.ts";

export const INGRESS_LABEL = "skep.ingress";
export const INGRESS_ACCESS = ["closed", "open"] as const;
export type IngressAccess = (typeof INGRESS_ACCESS)[number];

export function ingressAccessOf(spec: SwarmSpec | undefined): IngressAccess {
  return spec?.Labels?.[INGRESS_LABEL] === "open" ? "open" : "closed";
}

/** Refuses a new value of the label that means nothing. */
export function checkIngressLabel(spec: SwarmSpec, stored: SwarmSpec): void {
  const value = spec.Labels?.[INGRESS_LABEL];
  if (value === undefined || value === stored.Labels?.[INGRESS_LABEL]) return;
  if (INGRESS_ACCESS.some((known) => known === value)) return;
  refuse(`Labels.${INGRESS_LABEL}`, `${show(value)}: expected closed or open`);
}

/**
 * Says how another task could reach the routed ports of this service, and what to do about it.
 * Returns undefined if only edges can.
 */
export function whyIngressIsOpen(
  cluster: SwarmSpec | undefined,
  spec: ServiceSpec,
): string | undefined {
  if (ingressAccessOf(cluster) === "open") {
    const close = "`skep settings set network-ingress closed`";
    return `the ingress network is open: close it with ${close}`;
  }
  if (isHostImage(spec.TaskTemplate?.ContainerSpec?.Image)) {
    return "its tasks are processes, whose ports are open on their machines: use a container's image";
  }
  return undefined;
}
