/** Marks the jobs that stand for the steps of Compose's `pre_start` (cli/project/convert/pre-start.ts). */
import type { ServiceSpec } from "../spec.ts";

/** A label of the step's container, with the full name of the service that the step belongs to. */
export const STEP_LABEL = "skep.step-of";

/** A label of the service's containers. With it, a changed step is an update of its service. */
export const STEPS_DIGEST_LABEL = "skep.steps-digest";

/** Returns undefined for a service that is no step. */
export function ownerOfStep({ TaskTemplate }: ServiceSpec): string | undefined {
  return TaskTemplate?.ContainerSpec?.Labels?.[STEP_LABEL];
}

/** @param number from 1 */
export function stepName(service: string, number: number): string {
  return `${service}-pre-start-${number}`;
}
