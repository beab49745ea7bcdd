/** Warns where a signal may look for a queue's jobs in the wrong keys, or in the wrong server. */

import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { keysIn, queueOfKey } from "../../../shared/features/autoscale/queues.ts";
import { show } from "../../../shared/util/document.ts";
import { QUEUE_LABEL, QUEUE_PREFIX_LABEL, REDIS_LABEL, REDIS_URL_LABEL } from "./labels.ts";
import { impliedServerOf } from "./policy.ts";

export function queueHint(spec: ServiceSpec): string | undefined {
  for (const key of keysIn(labelOf(spec, REDIS_LABEL) ?? "")) {
    const { library, name, prefix } = queueOfKey(key) ?? {};
    if (library === undefined) continue;
    const labels = [
      `${QUEUE_LABEL.name}=${library}:${name}`,
      ...(prefix === undefined ? [] : [`${QUEUE_PREFIX_LABEL.name}=${prefix}`]),
    ];
    return (
      `${show(key)} looks like a key of ${library}, which keeps some jobs in other keys. ` +
      `To count them all, replace it with ${labels.join(" and ")}`
    );
  }
  return undefined;
}

/** The key may be the user's own after all, so only a request that sets it gets the warning. */
export function checkKeys(spec: ServiceSpec, stored: ServiceSpec | undefined): readonly string[] {
  const { name } = REDIS_LABEL;
  const hint = spec.Labels?.[name] === stored?.Labels?.[name] ? undefined : queueHint(spec);
  return hint === undefined ? [] : [`Labels[${show(name)}]: ${hint}`];
}

/** The variable may name a cache, where the queues would look empty for ever. So say it once. */
export function checkImpliedServer(spec: ServiceSpec, stored: ServiceSpec = {}): readonly string[] {
  const { variable } = impliedServerOf(spec) ?? {};
  if (variable === undefined || variable === impliedServerOf(stored)?.variable) return [];
  return [
    `Labels[${show(QUEUE_LABEL.name)}]: Skep counts the jobs in the Redis of the variable ` +
      `${show(variable)}. If they are elsewhere, add the label ${REDIS_URL_LABEL.name}`,
  ];
}
