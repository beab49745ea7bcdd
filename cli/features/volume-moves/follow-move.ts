/** Follows a move or a restore to its end. Ctrl-C cancels it while that is possible. */

import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { escapedTexts } from "../../base/output.ts";
import type { CliContext } from "../../context/context.ts";
import { pollPatiently, progressPrinter } from "../../context/follow-progress.ts";
import { MoveProgress, volumesText } from "./move-progress.ts";

export const MOVES_PATH = "/skep/v1/volume-moves";

/** Resolves with the last report of a move that has succeeded, and throws a CliError otherwise. */
export async function followMove(context: CliContext, first: MoveReport): Promise<MoveReport> {
  const show = progressPrinter(context);
  const progress = new MoveProgress();
  let move = first;
  const { signal } = context;
  const hint = "the move continues when the managers are back: see `skep volume moves`";
  const ask = (): Promise<MoveReport> => context.api().call(`${MOVES_PATH}/${move.ID}`, { signal });
  const meanwhile = (next: MoveReport): void => {
    move = next;
    show(`${move.Step} ${move.Pass}`, progress.lineOf(move, context.now()));
  };
  try {
    if (!hasEnded(move)) {
      meanwhile(move);
      move = await pollPatiently(context, hint, { ask, until: hasEnded, meanwhile });
    }
  } catch (error) {
    show("", "");
    throw signal.aborted ? await interrupt(context, move) : error;
  }
  show("", "");
  if (move.Error !== undefined) throw new CliError(EXIT.failed, escapedLine(failureText(move)));
  if (move.TaskError === undefined) return move;
  const what = `${move.To} is the home of ${volumesText(move)}, but a task has failed there`;
  throw new CliError(EXIT.notConverged, escapedLine(`${what}: ${move.TaskError}`));
}

/** The last line of a command whose move has succeeded. */
export function successText(given: MoveReport): string {
  const move = escapedTexts(given);
  const { From, To, Bytes, DowntimeMs, Step } = move;
  const what = `${volumesText(move)} (${formatBytes(Bytes)})`;
  const places =
    move.Cause === "restore" || move.Cause === "use" ? `on ${To}` : `from ${From} to ${To}`;
  const [would, did] = verbsOf(move);
  const services = move.Services.join(", ");
  if (Step === "probed") {
    return `Would ${would} ${what} ${places}${services && `, with a stop of ${services}`}.\n`;
  }
  const seconds = DowntimeMs === undefined ? "" : (DowntimeMs / 1000).toFixed(1);
  return `${did} ${what} ${places}.${seconds && ` ${services} ran again after ${seconds} s.`}\n`;
}

function verbsOf({ Cause }: MoveReport): readonly [string, string] {
  if (Cause === "use") return ["use that copy of", "Changed to the copy of"];
  return Cause === "restore" ? ["restore", "Restored"] : ["move", "Moved"];
}

function hasEnded({ Step, Error: error, TaskError }: MoveReport): boolean {
  return ["keeping", "probed"].includes(Step) || (error ?? TaskError) !== undefined;
}

function failureText(move: MoveReport): string {
  const [verb] = verbsOf(move);
  const left = move.From === "" ? "Nothing was changed" : `The data on ${move.From} are untouched`;
  return `cannot ${verb} ${volumesText(move)}: ${move.Error}. ${left}`;
}

export function cancelMove(context: CliContext, subject: string): Promise<MoveReport> {
  const path = `${MOVES_PATH}/${encodeURIComponent(subject)}/cancel` as const;
  return context.api().call(path, { method: "POST" });
}

async function interrupt(context: CliContext, move: MoveReport): Promise<CliError> {
  context.finishFirst();
  const goesOn = "the move continues; `skep volume moves` shows it";
  try {
    await cancelMove(context, move.ID);
    const left = move.From === "" ? "nothing was changed" : `the home is still ${move.From}`;
    return new CliError(EXIT.interrupted, `cancelled; ${left}`);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return new CliError(EXIT.interrupted, `${error.message}; ${goesOn}`);
  }
}
