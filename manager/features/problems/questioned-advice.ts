/** Turns an advised command into its request, and adds to the advice what the rules say of that. */

import { noteOnAdvice } from "../../../shared/domain/api/findings.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { NextStep } from "../../../shared/domain/verdict/problem.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import type { ClusterActionRequest, ServiceActionRequest } from "../../api/requests.ts";
import type { ReadTx } from "../../store/types.ts";
import type { Ledger } from "./ledger.ts";

export type AdvisedRequest = ClusterActionRequest | ServiceActionRequest;

/** Returns undefined unless the command is a rollback, an abort, a restart or a start. */
export function requestOf(tx: ReadTx, command: string): AdvisedRequest | undefined {
  const [, noun = "", verb = "", name = "", flag, to] = command.split(" ");
  const asking = (action: string, given = {}) => ({ action, argumentsJson: jsonBytes(given) });
  const serviceId = tx.by("service", "name", name)[0]?.id ?? "";
  const To = flag === "--to" ? Number(to) : undefined;
  const EndSteps = flag === "--end-steps";
  if (noun === "start") return asking("start-services", { Services: [verb] });
  if (noun === "stack" && verb === "rollback")
    return { ...asking("roll-back-stack", { To, EndSteps }), subject: name };
  if (noun === "service" && verb === "rollback") return { ...asking(verb, { To }), serviceId };
  if (noun === "update" && verb === "abort") return { ...asking("abort-update"), serviceId };
  return noun === "service" && verb === "restart" ? { ...asking(verb), serviceId } : undefined;
}

export function withQuestions(
  ledger: Ledger,
  findingsOf: (command: string) => readonly Finding[],
): Ledger {
  const open = ledger.open.map(({ problem, ...entry }) => {
    const noted = <Step extends NextStep>(step: Step): Step => {
      // Skep has tried the command as an admin, so a harm may name another team's service.
      const note = noteOnAdvice(findingsOf(step.command ?? ""), !problem.owner);
      // A problem from the last leader has its note already.
      return step.text.endsWith(note) ? step : { ...step, text: step.text + note };
    };
    const alternatives = problem.next.alternatives?.map(noted) ?? [];
    return { ...entry, problem: { ...problem, next: { ...noted(problem.next), alternatives } } };
  });
  return { ...ledger, open };
}
