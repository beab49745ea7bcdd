/** Orders services as Compose stops them: a service ends before those that it depends on. */
import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";

/** Returns groups of services that may stop together, in their order. A circle stops at once. */
export function stopOrder<Service extends { readonly Spec: ServiceSpec }>(
  services: readonly Service[],
): readonly (readonly Service[])[] {
  const groups: (readonly Service[])[] = [];
  for (let left = services; left.length > 0;) {
    const needed = new Set(
      left.flatMap(({ Spec }) => dependenciesOf(Spec).map(({ service }) => service.toLowerCase())),
    );
    const free = left.filter(({ Spec }) => !needed.has(Spec.Name?.toLowerCase() ?? ""));
    const group = new Set(free.length > 0 ? free : left);
    groups.push([...group]);
    left = left.filter((one) => !group.has(one));
  }
  return groups;
}
