/** Applies the core's protections of ports and sockets to a stack's services. */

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
