/**
 * Gives the `skep.*` labels that a request sets their clean spelling. The store then holds only
 * what every release reads alike, and a value that an earlier release stored keeps its meaning.
 */
import { refuse, show } from "../../shared/document.ts";
import type { Label } from "../../shared/domain/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { bareText } from "../../shared/typed-text.ts";

export function respellLabels(
  spec: ServiceSpec,
  known: readonly Label[],
  stored: ServiceSpec = {},
): ServiceSpec {
  if (spec.Labels === undefined) return spec;
  const labels = { ...spec.Labels };
  for (const label of known) {
    const typed = labels[label.name];
    if (typed === undefined || typed === stored.Labels?.[label.name]) continue;
    labels[label.name] = respell(label, typed);
  }
  return { ...spec, Labels: labels };
}

/** Returns an invalid value as it was typed, so that its refusal quotes the user's own text. */
function respell(label: Label, typed: string): string {
  const bare = bareText(typed);
  const clean = label.respell?.(bare) ?? bare;
  if (typeof clean !== "string") {
    const problem = `${show(typed)}: expected ${label.expected}; ${clean.problem}`;
    refuse(`Labels[${show(label.name)}]`, problem);
  }
  const isReadAsTyped = clean === typed.trim() && label.parse(typed) !== undefined;
  return isReadAsTyped || label.parse(clean) === undefined ? typed : clean;
}
