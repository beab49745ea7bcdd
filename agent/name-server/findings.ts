/** Builds the findings of `skep network doctor` about the name server's process. */

import type { Finding } from "../../shared/domain/api/node-reports.ts";
import { ok, problem } from "../network/doctor/finding.ts";

export interface NameServerStatus {
  readonly running: boolean;
  /** Says why the last server did not start. It is empty if there was no failure. */
  readonly failing: string;
}

/**
 * @param status is undefined if another agent runs the name server
 * @param wasAsked is true if the doctor has asked from a container, and reports that itself
 */
export function nameServerFindings(
  status: NameServerStatus | undefined,
  wasAsked: boolean,
): readonly Finding[] {
  if (status === undefined) return [];
  if (!status.running) {
    const because = status.failing === "" ? "" : `: ${status.failing}`;
    return [problem("names", `the name server does not run${because}`)];
  }
  return wasAsked ? [] : [ok("names", "the name server runs; no container here uses it")];
}
