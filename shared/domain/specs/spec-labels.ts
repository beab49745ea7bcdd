/** Changes the labels of a spec. */
import type { Labels } from "../spec.ts";

/** Removes the labels whose value is undefined. Returns `spec` itself if it has these values. */
export function withLabels<Spec extends { readonly Labels?: Labels }>(
  spec: Spec,
  changes: Readonly<Record<string, string | undefined>>,
): Spec {
  if (Object.entries(changes).every(([name, value]) => spec.Labels?.[name] === value)) return spec;
  const labels = Object.entries({ ...spec.Labels, ...changes }).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value] as const],
  );
  return { ...spec, Labels: Object.fromEntries(labels) };
}
