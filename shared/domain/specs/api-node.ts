/** Reads a node of Docker's API for the constraints of a service. */

import type { ApiNode } from "../api/api-types.ts";
import type { ConstrainedNode } from "./constraint.ts";

type Described = Pick<ApiNode, "ID" | "Spec" | "Description"> & {
  readonly Status: Pick<ApiNode["Status"], "Addr">;
};

/** The result has only the fields that constraints read. */
export function nodeFrom({ ID, Spec, Status, Description }: Described): ConstrainedNode {
  const description = {
    hostname: Description?.Hostname ?? ID,
    os: Description?.Platform?.OS ?? "",
    architecture: Description?.Platform?.Architecture ?? "",
    engineLabels: Description?.Engine?.Labels ?? {},
  };
  const status = { addr: Status.Addr ?? "" };
  return { id: ID, spec: Spec, role: Spec.Role, status, description } as ConstrainedNode;
}
