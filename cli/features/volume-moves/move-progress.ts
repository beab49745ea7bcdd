/** Puts the progress of a volume's move into words. */

import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { formatBytes } from "../../../shared/util/size.ts";

/** The rate is that of the last seconds, because a pass skips what is there already. */
const RATE_WINDOW_MS = 10_000;
const MIN_WINDOW_MS = 1_000;

const STEP_WORDS: Readonly<Record<MoveReport["Step"], (move: MoveReport) => string>> = {
  probing: () => "checking the nodes",
  copying: ({ Pass }) => (Pass > 1 ? "copying what has changed" : "copying"),
  stopping: ({ Services }) => `stopping ${Services.join(", ") || "the tasks"}`,
  finishing: () => "copying the rest",
  adopting: () => "changing the home",
  starting: ({ Services, To }) => `starting ${Services.join(", ") || "the tasks"} on ${To}`,
  keeping: () => "done",
  undoing: () => "given up",
  failed: () => "given up",
  probed: () => "checked",
};

export function stepText(move: MoveReport): string {
  return STEP_WORDS[move.Step](move);
}

export function isCopying({ Step }: MoveReport): boolean {
  return Step === "copying" || Step === "finishing";
}

export function volumesText({ Volumes }: MoveReport): string {
  return `${Volumes.length === 1 ? "volume" : "volumes"} ${Volumes.join(", ")}`;
}

export class MoveProgress {
  #samples: { readonly at: number; readonly bytes: number }[] = [];
  #pass = 0;

  /** Like `copying: 1.20 GiB of 4.00 GiB, 110 MiB/s, 26 seconds left`. */
  lineOf(move: MoveReport, now: number): string {
    const { Bytes, BytesDone, Waits } = move;
    // A later pass first looks for changes, and then counts all other files as done.
    const isKnown = isCopying(move) && (move.Pass === 1 || BytesDone > 0);
    const rate = isKnown ? this.#rateOf(move, now) : 0;
    const details = isKnown ? [`${formatBytes(BytesDone)} of ${formatBytes(Bytes)}`] : [];
    if (rate > 0 && BytesDone < Bytes) {
      const left = formatAge((1000 * (Bytes - BytesDone)) / rate + 999);
      details.push(`${formatBytes(rate)}/s`, `${left} left`);
    }
    if (Waits !== undefined) details.push(Waits);
    return details.length === 0 ? stepText(move) : `${stepText(move)}: ${details.join(", ")}`;
  }

  /** In bytes a second; 0 while it is unknown. */
  #rateOf({ Pass, BytesDone: bytes }: MoveReport, now: number): number {
    // A pass that was interrupted counts from 0 again.
    if (Pass !== this.#pass || bytes < (this.#samples.at(-1)?.bytes ?? 0)) this.#samples = [];
    this.#pass = Pass;
    this.#samples = [
      ...this.#samples.filter(({ at }) => now - at <= RATE_WINDOW_MS),
      { at: now, bytes },
    ];
    const [first = { at: now, bytes }] = this.#samples;
    const ms = now - first.at;
    return ms < MIN_WINDOW_MS ? 0 : Math.round((1000 * (bytes - first.bytes)) / ms);
  }
}
