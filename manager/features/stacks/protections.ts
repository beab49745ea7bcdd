/** Applies the core's protections of ports, sockets and images to a stack's services. */

import type { StackResult } from "../../../shared/domain/api/stack.ts";
import { lastImageOf } from "../../control/moved-tag.ts";
import { earlierIn } from "../../protections/earlier.ts";
import { protectSpec } from "../../protections/protect.ts";
import { nameOf } from "./members.ts";
import type { StackWrite } from "./outcome.ts";
import type { WantedService } from "./service-writes.ts";

/** Call it after the removals, and before any service has its new spec. */
export function withProtections(
  { tx, review, outcome }: StackWrite,
  wanted: readonly WantedService[],
): readonly WantedService[] {
  const earlier = earlierIn(tx, tx.changes());
  return wanted.map((one) => {
    const { spec, notes } = protectSpec(earlier, one.spec, one.stored, review);
    outcome.warn("service", nameOf(one), notes);
    return { ...one, spec };
  });
}

/** Returns `LastImages` of a `Check`, whose services have been written. */
export function lastImages(
  { tx, views }: StackWrite,
  wanted: readonly WantedService[],
): Pick<StackResult, "LastImages"> {
  const entries = wanted
    .flatMap(({ spec, stored }) => (stored ? [] : tx.by("service", "name", spec.Name ?? "")))
    .flatMap((service) => {
      const image = lastImageOf(tx, service, views, true);
      return image === undefined ? [] : [[nameOf(service), image] as const];
    });
  return entries.length > 0 ? { LastImages: Object.fromEntries(entries) } : {};
}
