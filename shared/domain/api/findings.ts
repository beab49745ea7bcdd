/** What the rules find in a change, and how a client accepts that. docs/reference/rules.md lists the rules. */

import type { Finding } from "../../util/error-reason.ts";
import { ClusterError, type ErrorCode } from "../../util/errors.ts";

export const GUARDS = ["refuse", "accept"] as const;
export type Guard = (typeof GUARDS)[number];

/** The parameters with which a request says yes. */
export interface Consent {
  /** `accept` accepts all findings that ask. `refuse` says that the client can ask its user. */
  readonly guard?: Guard;
  /** Accepts the findings with these `ID`s, and all of these rules. Commas separate them. */
  readonly accept?: string;
}

/** `skep` and the page can say yes. The docker CLI can't, and stands for all other clients. */
export type ClientKind = "skep" | "docker";

/** Accepts these findings, and no others. */
export function consentTo(findings: readonly Finding[], rules: readonly string[] = []): Consent {
  const ids = findings.flatMap(({ ID, Verdict }) => (Verdict === "asks" ? ID : []));
  const accept = [...new Set([...rules, ...ids])].join(",");
  return { guard: "refuse", ...(accept !== "" && { accept }) };
}

/** True if the finding keeps the change from being made. */
export function blocks({ Verdict, IsAccepted }: Finding): boolean {
  return Verdict !== "alters" && !IsAccepted;
}

export function findingText(finding: Finding, client: ClientKind): string {
  const { Rule, Verdict, Harm, WayAhead } = finding;
  const text = WayAhead === "" ? Harm : `${Harm}. ${WayAhead}`;
  if (Verdict !== "asks") return text;
  const flag = `--accept ${Rule}`;
  const yes = client === "skep" ? flag : `skep's flag ${flag}, or accept=${Rule} in the API`;
  return `${text}. To continue anyway: ${yes}`;
}

/** The error for a change that only lacks a yes. `doubts` are the texts of the findings that block it. */
export function questionError(
  doubts: readonly string[],
  findings: readonly Finding[],
  code: ErrorCode = "FAILED_PRECONDITION",
): ClusterError {
  const lines = ["nothing was changed, because of these consequences:", ...doubts];
  const reason = { kind: "guarded", doubts, findings } as const;
  return new ClusterError(code, lines.join("\n  "), { reason });
}

const MAX_HARMS = 2;

/** The sentences that follow an advised command with these findings. They start with a space. */
export function noteOnAdvice(findings: readonly Finding[], showsHarms = true): string {
  const found = findings.filter(blocks);
  if (found.length === 0) return "";
  const harms = found.slice(0, MAX_HARMS).map(({ Harm }) => Harm);
  if (found.length > MAX_HARMS) harms.push(`and ${found.length - MAX_HARMS} more`);
  const why = showsHarms ? `: ${harms.join("; ")}` : "";
  if (found.some(({ Verdict }) => Verdict === "refuses")) return ` Skep refuses that now${why}.`;
  // Nobody is advised to accept a harm unseen.
  if (!showsHarms) return " The command asks first.";
  const flags = new Set(found.map(({ Rule }) => `--accept ${Rule}`));
  return ` The command asks first${why}. In a script, add \`${[...flags].join(" ")}\`.`;
}
