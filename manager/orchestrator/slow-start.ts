/** Warns of nodes that do not know the label `skep.start.timeout`. */

import { levelOf, releasesWith } from "../../shared/domain/feature-level.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { START_TIMEOUT_LABEL } from "../../shared/domain/labels/start-timeout.ts";
import type { Node } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";

const LEVEL = 3;
const MAX_NAMES = 3;

/**
 * The scheduler does not avoid such nodes. Every service of a stack has the label, so a database
 * would wait for the upgrade of its volume's node.
 * @param stored the service's spec before the request
 */
export function slowStartWarnings(
  nodes: Iterable<Node>,
  spec: ServiceSpec,
  stored: ServiceSpec | undefined,
): readonly string[] {
  const hasLabel = (one: ServiceSpec): boolean => labelOf(one, START_TIMEOUT_LABEL) !== undefined;
  const isUnchecked = spec.TaskTemplate?.ContainerSpec?.Healthcheck?.Test?.[0] === "NONE";
  if (!hasLabel(spec) || isUnchecked || (stored !== undefined && hasLabel(stored))) return [];
  const older = [...nodes].flatMap((node) =>
    levelOf(node) < LEVEL ? (node.description?.hostname ?? []) : [],
  );
  if (older.length === 0) return [];
  const more = older.length > MAX_NAMES ? ` and ${older.length - MAX_NAMES} more` : "";
  return [
    `${START_TIMEOUT_LABEL.name} needs ${releasesWith(LEVEL)}: on ` +
      `${older.toSorted().slice(0, MAX_NAMES).join(", ")}${more}, ` +
      "a task that is slow to become healthy still ends when its check fails",
  ];
}
