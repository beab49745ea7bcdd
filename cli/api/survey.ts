/** Asks which copies of volumes the nodes have. */
import type { CopySurvey } from "../../shared/features/volume-copies/copy-report.ts";
import { poll } from "../base/poll.ts";
import type { CliContext } from "../context/context.ts";

export const COPIES = "/skep/v1/volume-copies";
const POLL_MS = 50;
/** A large volume is measured in the background, and a later list shows its size. */
const SURVEY_MS = 2_000;

/** Has the nodes look at their copies. */
export function surveyCopies(
  context: CliContext,
  volume?: string,
  waitMs: number = SURVEY_MS,
): Promise<CopySurvey> {
  const { signal } = context;
  return poll(context, {
    everyMs: POLL_MS,
    deadline: context.now() + waitMs,
    ask: (round) =>
      context.api().call(COPIES, { query: { volume, refresh: round === 1 ? 1 : 0 }, signal }),
    until: ({ IsDone }) => IsDone,
  });
}
