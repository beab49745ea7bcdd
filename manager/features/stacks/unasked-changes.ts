/** Guards a stack's services against the changes that no edit of the file has asked for. */

import { emptiedCredentialDoubts } from "../../control/emptied-credentials.ts";
import { movedTagDoubts } from "../../control/moved-tag.ts";
import type { StackWrite } from "./outcome.ts";
import type { Deploy } from "./parse-deploy.ts";
import type { WantedService } from "./service-writes.ts";

export function guardUnaskedChanges(
  { tx, outcome, guard }: StackWrite,
  wanted: readonly WantedService[],
  { guardedTags }: Deploy,
): void {
  for (const { spec, stored, login } of wanted) {
    const { Name = "" } = spec;
    if (stored === undefined) continue;
    const doubts = [
      ...(guardedTags.has(Name) ? movedTagDoubts(tx, { stored, spec, login }, guard) : []),
      // `skep` knows which variables are not set, and so tells a mistake from an empty value.
      ...(guard === undefined ? emptiedCredentialDoubts(stored.spec, spec, guard) : []),
    ];
    if (guard === "accept") outcome.warn("service", Name, doubts);
    else
      for (const Message of doubts)
        outcome.refusals.push({ Kind: "service", Name, Message, IsGuarded: true });
  }
}
