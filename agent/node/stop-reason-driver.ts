/** Asks the init system and the engine why skepd is stopping. */

import { outputOf } from "../../shared/node/programs/run.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { StopReason } from "../membership/lifecycle.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { endsTasks } from "./stop-reason.ts";

const TIMEOUT_MS = 2_000;

export async function findStopReason(
  runtime: Pick<Runtime, "describe">,
  logger: Logger,
): Promise<Extract<StopReason, "restart" | "shutdown">> {
  const [jobs, runlevel, answers] = await Promise.all([
    answerOf("systemctl", "list-jobs", "--no-legend", "--no-pager"),
    answerOf("runlevel"),
    engineAnswers(runtime, logger),
  ]);
  return answers && !endsTasks({ jobs, runlevel }) ? "restart" : "shutdown";
}

/** Empty if the program is missing or fails, as under another init system. */
function answerOf(...words: readonly string[]): Promise<string> {
  return outputOf(words, { limitMs: TIMEOUT_MS }).catch(() => "");
}

/** A slow engine still runs its containers. */
async function engineAnswers(runtime: Pick<Runtime, "describe">, logger: Logger): Promise<boolean> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  try {
    await runtime.describe(signal);
    return true;
  } catch (error) {
    logger.info({ err: messageOf(error) }, "the container engine does not answer");
    return signal.aborted;
  }
}
