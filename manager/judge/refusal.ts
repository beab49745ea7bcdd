/** Turns the findings that block a change into an error. */

import { blocks, findingText, questionError } from "../../shared/domain/api/findings.ts";
import type { Yes } from "../../shared/node/judge.ts";
import type { ErrorReason, Finding } from "../../shared/util/error-reason.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { ChangeRule } from "./change.ts";

interface Rules {
  readonly yes: Yes;
  ruleOf(finding: Finding): ChangeRule | undefined;
}

/** The message begins with a finding that no yes can pass, if there is one. */
export function refusalFor(findings: readonly Finding[], rules: Rules): ClusterError {
  const { client } = rules.yes;
  const first = findings.find(({ Verdict }) => Verdict === "refuses");
  const others = findings.filter((one) => blocks(one) && one !== first);
  const texts = others.map((one) => findingText(one, client));
  if (first === undefined) return questionError(texts, findings);
  const message = [findingText(first, client), ...texts].join("\n  ");
  const rule = rules.ruleOf(first);
  const reason = { ...reasonOf(first, rule), findings };
  return new ClusterError(rule?.code ?? "FAILED_PRECONDITION", message, { reason });
}

export function reasonOf({ Field: field }: Finding, rule: ChangeRule | undefined): ErrorReason {
  return field === undefined ? { kind: rule?.reason ?? "refused" } : { kind: "bad-field", field };
}
