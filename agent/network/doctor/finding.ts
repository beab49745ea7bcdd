/** One result of `skep network doctor`. */
export type FindingLevel = "ok" | "warning" | "problem";

export interface Finding {
  readonly level: FindingLevel;
  /** Such as "kernel" or "peer host-2". */
  readonly subject: string;
  readonly message: string;
}

type Maker = (subject: string, message: string) => Finding;

const of =
  (level: FindingLevel): Maker =>
  (subject, message) => ({ level, subject, message });

export const ok: Maker = of("ok");
export const warning: Maker = of("warning");
export const problem: Maker = of("problem");

/** A check that finds nothing is false. */
export function foundBy(checks: readonly (Finding | false)[]): readonly Finding[] {
  return checks.filter((one) => one !== false);
}
