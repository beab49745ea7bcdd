import type { Finding } from "../../../shared/domain/api/node-reports.ts";

/** Makes the results of `skep network doctor`. */

type Maker = (subject: string, message: string) => Finding;

const of =
  (level: Finding["level"]): Maker =>
  (subject, message) => ({ level, subject, message });

export const ok: Maker = of("ok");
export const warning: Maker = of("warning");
export const problem: Maker = of("problem");

/** A check that finds nothing is false. */
export function foundBy(checks: readonly (Finding | false)[]): readonly Finding[] {
  return checks.filter((one) => one !== false);
}
