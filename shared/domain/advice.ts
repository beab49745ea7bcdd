/** What a person can do about a trouble. The terminal, the page and notifications show it as a choice. */
import type { CommandLine } from "../util/command-line.ts";

export interface Advice {
  /** Whole sentences that come before the choice. */
  readonly intro?: string;
  /** The best one is first. A person takes one of them, not all. */
  readonly alternatives: readonly Alternative[];
}

export interface Alternative {
  readonly command: CommandLine;
  /** What the command does, in whole sentences. */
  readonly text: string;
  /** The data that the command gives up, like "what was written to data after 04:00". */
  readonly loses?: string;
}

/** For readers of plain text: each alternative's sentences, with a number if there is a choice. */
export function numbered({
  alternatives,
}: Advice): readonly { readonly mark: string; readonly text: string; readonly command: string }[] {
  return alternatives.map(({ command, text, loses }, at) => ({
    mark: alternatives.length > 1 ? `${at + 1}. ` : "",
    text: loses === undefined ? text : `${text} This loses ${loses}.`,
    command,
  }));
}

/** Returns the sentences before the choice, which say that it is one. */
export function introOf({ intro = "", alternatives }: Advice): string {
  return alternatives.length > 1 ? `${intro} Choose one:`.trim() : intro;
}

export function isSameChoice(a: Advice, b: Advice): boolean {
  const commandsOf = ({ alternatives }: Advice): string =>
    alternatives.map(({ command }) => command).join("\n");
  return a.alternatives.length > 0 && commandsOf(a) === commandsOf(b);
}
