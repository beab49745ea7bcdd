/** Reads a node of Docker's API for the constraints of a service. */

import type { Labels } from "../spec.ts";
import type { ConstrainedNode } from "./constraint.ts";

export interface DescribedNode {
  readonly ID: string;
  readonly Spec: { readonly Role?: string };
  readonly Status: { readonly State?: string; readonly Addr?: string };
  readonly Description?: {
    readonly Hostname?: string;
    readonly Platform?: { readonly OS?: string; readonly Architecture?: string };
    readonly Engine?: { readonly EngineVersion?: string; readonly Labels?: Labels };
  };
}

/** The result has only the fields that constraints read. */
export function nodeFrom({ ID, Spec, Status, Description }: DescribedNode): ConstrainedNode {
  const description = {
    hostname: Description?.Hostname ?? ID,
    os: Description?.Platform?.OS ?? "",
    architecture: Description?.Platform?.Architecture ?? "",
    engineLabels: Description?.Engine?.Labels ?? {},
  };
  const status = { addr: Status.Addr ?? "" };
  return { id: ID, spec: Spec, role: Spec.Role, status, description } as ConstrainedNode;
}
