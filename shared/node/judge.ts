/** Runs a table of rules over a change. The leader has one table, and the CLI has one for a project's files. */

import { hash } from "node:crypto";
import type { ClientKind } from "../domain/api/findings.ts";
import type { Finding } from "../util/error-reason.ts";

/** One row of a table. Its texts are those of docs/reference/rules.md. */
export interface Rule<Change> {
  /** Scripts name it in `--accept`, so it never changes. */
  readonly id: string;
  /** No yes passes a rule that refuses. */
  readonly verdict: "asks" | "refuses";
  /** Like "a service's data". */
  readonly protects: string;
  /** Continues "The change would …". */
  readonly finds: string;
  /** The way ahead that needs no yes. */
  readonly instead: string;
  /** Says how the kind of client changes the outcome, if it does. */
  readonly clients?: string;
  readonly check: (change: Change) => readonly Harm[];
}

/** What a rule's check finds. Its texts are whole sentences without the last full stop. */
export interface Harm {
  /** The default is `service`. */
  readonly kind?: Finding["Kind"];
  readonly name: string;
  /** The path of the spec's field that has the fault. */
  readonly field?: string;
  readonly text: string;
  /** Stands for `text` in the finding's id, if that has a size or a time, which change by themselves. */
  readonly essence?: string;
  readonly ahead?: string | Readonly<Record<ClientKind, string>>;
}

export interface Yes {
  readonly client: ClientKind;
  readonly acceptsAll: boolean;
  /** The ids of rules and of findings. */
  readonly accepted: ReadonlySet<string>;
}

const ID_LENGTH = 12;
export const FINDING_ID: RegExp = new RegExp(`^[0-9a-f]{${ID_LENGTH}}$`);

export function judge<Change>(
  rules: readonly Rule<Change>[],
  change: Change,
  yes: Yes,
): readonly Finding[] {
  const findings = rules.flatMap(({ id: Rule, verdict: Verdict, check }) =>
    check(change).map((harm): Finding => {
      const finding = { Rule, ...findingOf(harm, Verdict, yes.client, Rule) };
      const isNamed = yes.accepted.has(Rule) || yes.accepted.has(finding.ID);
      const isAccepted = Verdict === "asks" && (yes.acceptsAll || isNamed);
      return isAccepted ? { ...finding, IsAccepted: true } : finding;
    }),
  );
  return Array.from(Map.groupBy(findings, ({ ID }) => ID).values(), ([first]) => first as Finding);
}

/** For what Skep changes in a request by itself, so that it does no harm. */
export function alteration(harm: Harm, client: ClientKind): Finding {
  return findingOf(harm, "alters", client, "");
}

function findingOf(
  { kind = "service", name, field, text, essence = text, ahead = "" }: Harm,
  Verdict: Finding["Verdict"],
  client: ClientKind,
  rule: string,
): Finding {
  return {
    ID: hash("sha256", JSON.stringify([rule, kind, name, field, essence])).slice(0, ID_LENGTH),
    Verdict,
    Kind: kind,
    Name: name,
    ...(field !== undefined && { Field: field }),
    Harm: field === undefined ? text : `${field}: ${text}`,
    WayAhead: typeof ahead === "string" ? ahead : ahead[client],
  };
}
