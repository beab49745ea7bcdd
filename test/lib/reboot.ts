/** The label that `skep node reboot` writes. */
import { type Reboot, withReboot } from "../../shared/domain/nodes/node-reboot.ts";
import type { NodeSpec } from "../../shared/domain/spec.ts";

export function rebootAt(step: Reboot["step"], more: Partial<Reboot> = {}): Reboot {
  const request = { named: [], upgrade: false, ifNeeded: false };
  const lists = { waits: [], keeps: [], enough: {} };
  return {
    ...request,
    ...lists,
    step,
    runMs: 1,
    untilMs: 2 ** 50,
    availability: "active",
    ...more,
  };
}

export function drainedFor(spec: NodeSpec, reboot: Reboot): NodeSpec {
  return withReboot({ ...spec, Availability: "drain" }, reboot);
}
