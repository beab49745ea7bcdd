/** The rules about the anonymous volumes that a stop, a start or a restart would lose. */

import type { KeepVerdict } from "../../../shared/features/stop/keeping.ts";
import type { ChangeRule, Fact } from "../../judge/change.ts";

type Loss = Extract<KeepVerdict, { readonly text: string }> & {
  readonly name: string;
  /** The node has not answered. */
  readonly isSilent: boolean;
};

/** From `decideKeeping`. */
export const LOSSES: Fact<Loss> = { name: "losses of anonymous volumes" };

function finding(isMeant: (loss: Loss) => boolean): ChangeRule["check"] {
  return ({ facts }) =>
    facts(LOSSES)
      .filter(isMeant)
      .map(({ name, text, ahead, isSilent }) => ({
        name,
        text,
        ahead,
        // A silent node's error may read differently each time.
        ...(isSilent && { essence: "" }),
      }));
}

const protects = "the data in anonymous volumes";

export const STOP_RULES: readonly ChangeRule[] = [
  {
    id: "anonymous-volumes",
    verdict: "asks",
    protects,
    finds: "remove containers whose volumes Skep can't keep, or can't see",
    instead: "mount a volume there, or add `--discard-anon-volumes`",
    check: finding(({ kind }) => kind === "guard"),
  },
  {
    id: "unkept-volumes",
    verdict: "refuses",
    protects,
    finds: "lose all of them by `skep stop`, `start`, `restart` or `down`",
    instead: "mount a volume there, or add `--discard-anon-volumes`",
    check: finding(({ kind, isSilent }) => kind === "refuse" && !isSilent),
  },
  {
    id: "unseen-volumes",
    verdict: "refuses",
    protects,
    finds:
      "risk losing them by `skep stop`, `start`, `restart` or `down` while their node does not answer",
    instead: "wait for the node, or add `--discard-anon-volumes`",
    code: "UNAVAILABLE",
    check: finding(({ kind, isSilent }) => kind === "refuse" && isSilent),
  },
];
