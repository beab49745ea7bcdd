/** Lays out advice as a choice. Each command has a line to itself, so that it can be pasted. */
import {
  type Address,
  type Advice,
  introOf,
  isSameChoice,
  numbered,
} from "../../shared/domain/advice.ts";
import { plainLine } from "../../shared/util/plain-text.ts";

export interface Layout {
  /** Breaks sentences into lines that leave this many columns free. */
  wrap(text: string, indent: number): readonly string[];
  readonly highlight: Address;
}

/** A command follows its sentences, so that a screen never shows it without its warning. */
export function choiceLines(advice: Advice, layout: Layout): readonly string[] {
  return [
    ...layout.wrap(introOf(advice), 0),
    ...numbered(advice).flatMap(({ mark, text, command, runsOn }) =>
      [...layout.wrap(text, mark.length), layout.highlight(plainLine(command), runsOn)].map(
        (line, at) => (at === 0 ? mark : " ".repeat(mark.length)) + line,
      ),
    ),
  ];
}

/** The volumes of one task share their commands, which are printed once. */
export function choicesOf(reports: readonly { readonly Choice?: Advice }[]): readonly Advice[] {
  const all = reports.flatMap(({ Choice }) => Choice ?? []);
  return all.filter(
    (one) => one === all.find((other) => other === one || isSameChoice(one, other)),
  );
}

/** Begins the first line with `head`, and indents the others as far. */
export function choiceText(head: string, advice: Advice, address?: Address): string {
  const wrap = (text: string): readonly string[] => (text === "" ? [] : [plainLine(text)]);
  return choiceLines(advice, { wrap, highlight: address ?? ((command) => command) })
    .map((line, at) => `${at === 0 ? head : " ".repeat(head.length)}${line}\n`)
    .join("");
}
