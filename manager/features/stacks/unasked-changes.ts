/** Guards a stack's services against the changes that no edit of the file has asked for. */

import type { StackResult } from "../../../shared/domain/api/stack.ts";
import { emptiedCredentialDoubts } from "../../control/emptied-credentials.ts";
import { lastImageOf, movedSinceRemovalDoubts, movedTagDoubts } from "../../control/moved-tag.ts";
import { earlierIn } from "../../protections/earlier.ts";
import type { protectSpec } from "../../protections/protect.ts";
import { nameOf } from "./members.ts";
import { raiseDoubt, type StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import type { WantedService } from "./service-writes.ts";

export function guardUnaskedChanges(
  write: StackWrite,
  wanted: readonly WantedService[],
  { guardedTags }: Deploy,
): void {
  const { guard } = write;
  for (const { spec, stored, login } of wanted) {
    const { Name = "" } = spec;
    const doubts = [
      ...(guardedTags.has(Name) ? tagDoubts(write, { spec, stored, login }) : []),
      // `skep` knows which variables are not set, and so tells a mistake from an empty value.
      ...(stored && guard === undefined ? emptiedCredentialDoubts(stored.spec, spec, guard) : []),
    ];
    raise(write, Name, doubts);
  }
}

/** Call it after the removals, and before any service has its new spec. */
export function withProtections(
  write: StackWrite,
  wanted: readonly WantedService[],
  protect: typeof protectSpec,
): readonly WantedService[] {
  const earlier = earlierIn(write.tx);
  return wanted.map((one) => {
    const { spec, doubts, notes } = protect(earlier, one.spec, one.stored, write.guard);
    raise(write, nameOf(one), doubts);
    write.outcome.warn("service", nameOf(one), notes);
    return { ...one, spec };
  });
}

function raise(write: StackWrite, Name: string, doubts: readonly string[]): void {
  for (const Message of doubts) raiseDoubt(write, { Kind: "service", Name, Message });
}

function tagDoubts(write: StackWrite, { spec, stored, login }: WantedService): readonly string[] {
  const { tx, guard } = write;
  if (stored !== undefined) return movedTagDoubts(tx, { stored, spec, login }, guard);
  const [created] = tx.by("service", "name", spec.Name ?? "");
  return created ? movedSinceRemovalDoubts(tx, created, write) : [];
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
