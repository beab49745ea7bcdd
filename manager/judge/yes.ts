/** Reads from a request who sends it, and what it accepts. No other code looks at those parameters. */

import { GUARDS } from "../../shared/domain/api/findings.ts";
import { FINDING_ID, type Yes } from "../../shared/node/judge.ts";
import { refuse, show } from "../../shared/util/document.ts";
import type { ChangeRule } from "./change.ts";

/** Skep's own clients always send `guard`, which the docker CLI can't. */
export function parseYes(
  { guard = "", accept = "" }: { readonly guard?: string; readonly accept?: string },
  rules: readonly ChangeRule[],
): Yes {
  if (guard !== "" && !GUARDS.some((one) => one === guard))
    refuse("guard", `${guard.slice(0, 40)}: expected one of ${GUARDS.join(", ")}`);
  const accepted = new Set(accept.split(",").filter(Boolean));
  for (const id of accepted) {
    if (FINDING_ID.test(id)) continue;
    const asking = rules.flatMap((rule) => (rule.verdict === "asks" ? rule.id : []));
    if (!asking.includes(id))
      refuse("accept", `${show(id)}: expected a finding's ID, or one of ${asking.join(", ")}`);
  }
  const client = guard === "" ? "docker" : "skep";
  return { client, acceptsAll: guard === "accept", accepted };
}
