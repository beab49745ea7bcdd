/** Reads how a deploy under a manager of 0.2.0 tied a service to the node that has its project's paths. */
import type { ServiceSpec } from "../spec.ts";
import { PATHS_LABEL, type PathNote } from "../volumes/folders.ts";

const NODE_CONSTRAINT = "node.id==";

/**
 * That manager knew no label for paths, so the deploy added a last constraint. Only the project's
 * file tells it from the user's own, so the next deploy replaces it, and the store does not.
 *
 * @param wanted the service as the project's file has it
 */
export function noteOfConstraint(stored: ServiceSpec, wanted: ServiceSpec): PathNote | undefined {
  if (stored.Labels?.[PATHS_LABEL.name] !== undefined) return undefined;
  if (constraintsOf(wanted).some((one) => one.startsWith("node.id"))) return undefined;
  const last = constraintsOf(stored).at(-1);
  if (!last?.startsWith(NODE_CONSTRAINT)) return undefined;
  return { Node: last.slice(NODE_CONSTRAINT.length).trim() };
}

function constraintsOf({ TaskTemplate }: ServiceSpec): readonly string[] {
  return TaskTemplate?.Placement?.Constraints ?? [];
}
