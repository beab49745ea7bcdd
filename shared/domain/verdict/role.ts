/** Says what a service's spec means for its verdict. The page does not load this file. */

import { HTTP_LABEL } from "../../features/sites/labels.ts";
import { labelOf } from "../labels/label-values.ts";
import { runOf } from "../labels/run-label.ts";
import { isInStack } from "../labels/service-labels.ts";
import { DEFAULTS, type ServiceSpec } from "../spec.ts";
import { type ServiceRole, SHORT_DELAY_MS } from "./facts.ts";

/**
 * Returns the role that a spec gives to a service without a schedule. A Compose file can't say that
 * a service is a one-off command, so each one is that may exit and that nobody connects to.
 *
 * @param isAwaited another service waits for this one to complete
 */
export function roleOf(spec: ServiceSpec, isAwaited = false): ServiceRole {
  const { Mode, TaskTemplate } = spec;
  if (runOf(spec) !== undefined) return "one-off";
  if (Mode?.ReplicatedJob !== undefined || Mode?.GlobalJob !== undefined) return "command";
  const { Condition = DEFAULTS.restart.Condition, Delay = DEFAULTS.restart.Delay } =
    TaskTemplate?.RestartPolicy ?? {};
  if (isAwaited && Condition !== "any") return "command";
  if (isConnectedTo(spec)) return "server";
  if (Condition === "any") return Delay / 1e6 > SHORT_DELAY_MS ? "periodic" : "server";
  return isInStack(spec) ? "command" : "server";
}

/** True if the spec publishes a port, names a site, or has a health check and may be restarted. */
export function isConnectedTo(spec: ServiceSpec): boolean {
  const { ContainerSpec, RestartPolicy } = spec.TaskTemplate ?? {};
  const [check = "NONE"] = ContainerSpec?.Healthcheck?.Test ?? [];
  // A container that sets something up may be awaited as healthy.
  const isChecked = check !== "NONE" && RestartPolicy?.Condition !== "none";
  const hasPorts = (spec.EndpointSpec?.Ports ?? []).length > 0;
  return hasPorts || isChecked || labelOf(spec, HTTP_LABEL) !== undefined;
}
