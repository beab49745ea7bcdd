/** Asks which copies of volumes the nodes have. */
import { setTimeout as sleep } from "node:timers/promises";
import type { CopySurvey } from "../../shared/features/volume-copies/copy-report.ts";
import type { CliContext } from "../context/context.ts";

export const COPIES = "/skep/v1/volume-copies";
const POLL_MS = 50;
/** A large volume is measured in the background, and a later list shows its size. */
const SURVEY_MS = 2_000;

/** Has the nodes look at their copies. */
export async function surveyCopies(
  context: CliContext,
  volume?: string,
  waitMs: number = SURVEY_MS,
): Promise<CopySurvey> {
  const { signal } = context;
  const ask = (refresh: string): Promise<CopySurvey> =>
    context.api().call(COPIES, { query: { volume, refresh }, signal });
  const until = performance.now() + waitMs;
  let survey = await ask("1");
  while (!survey.IsDone && performance.now() < until) {
    await sleep(POLL_MS, undefined, { signal });
    survey = await ask("0");
  }
  return survey;
}
