/** What a person can do about a trouble. The terminal, the page and notifications show it as a choice. */
import type {
  AdvisedCommand,
  CommandLine,
  CommandTarget,
  NamedNode,
} from "../util/command-line.ts";

export interface Advice {
  /** Whole sentences that come before the choice. */
  readonly intro?: string;
  /** The best one is first. A person takes one of them, not all. */
  readonly alternatives: readonly Alternative[];
}

/** Returns the command line as the reader can paste it. Without a target, it is for the cluster. */
export type Address = (command: string, runsOn?: CommandTarget) => string;

/** @param node undefined if the cluster no longer knows it */
export function onSystem(node: NamedNode | undefined, command: CommandLine): AdvisedCommand {
  return { command, runsOn: { kind: "system", node } };
}

export function onSkepd(node: NamedNode | undefined, command: CommandLine): AdvisedCommand {
  return { command, runsOn: { kind: "skepd", node } };
}

export function inUserShell(node: NamedNode, command: CommandLine): AdvisedCommand {
  return { command, runsOn: { kind: "user-shell", node } };
}

export interface Alternative extends AdvisedCommand {
  /** What the command does, in whole sentences. */
  readonly text: string;
  /** The data that the command gives up, like "what was written to data after 04:00". */
  readonly loses?: string;
}

/** For readers of plain text: each alternative's sentences, with a number if there is a choice. */
export function numbered({
  alternatives,
}: Advice): readonly (AdvisedCommand & { readonly mark: string; readonly text: string })[] {
  return alternatives.map(({ text, loses, ...command }, at) => ({
    mark: alternatives.length > 1 ? `${at + 1}. ` : "",
    text: loses === undefined ? text : `${text} This loses ${loses}.`,
    ...command,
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
