/** A text for people, which keeps the commands that it advises as data. The reader addresses them. */
import { type AdvisedCommand, type CommandLine, type CommandTarget, sh } from "./command-line.ts";

class Advising {
  readonly text: string;
  /** INVARIANT: `text` has each of these word for word. */
  readonly commands: readonly AdvisedCommand[];

  constructor(text: string, commands: readonly AdvisedCommand[]) {
    this.text = text;
    this.commands = commands;
  }

  toString(): string {
    return this.text;
  }

  toJSON(): string {
    return this.text;
  }
}

/**
 * Compare two by their `sentenceText`. `symbol` makes the compiler refuse a sentence in a plain
 * template and after a `+`, where it would lose its commands.
 */
export type Sentence = string | (Advising & symbol);

/** A document in which any text may advise commands. Its JSON is that of `Document`. */
export type WithSentences<Document> = Document extends string
  ? string extends Document
    ? Sentence
    : Document
  : Document extends number | boolean | symbol
    ? Document
    : Document extends object
      ? { readonly [Field in keyof Document]: WithSentences<Document[Field]> }
      : Document;

export function isSentence(value: unknown): value is Sentence {
  return typeof value === "string" || value instanceof Advising;
}

/** Drops the commands, as for a log, the store or a comparison. */
export function sentenceText(sentence: Sentence): string {
  return String(sentence);
}

export function sentenceCommands(sentence: Sentence): readonly AdvisedCommand[] {
  return typeof sentence === "string" ? [] : sentence.commands;
}

/** Takes those of the commands that the text has. Without any, the sentence is a string. */
export function toSentence(text: string, commands: readonly AdvisedCommand[] = []): Sentence {
  const own = commands.filter(({ command }) => text.includes(command));
  return own.length === 0 ? text : (new Advising(text, own) as Sentence);
}

/**
 * Like a plain template, but keeps the commands of its values.
 *
 * @example advising`${name} has no home; ${cmd`skep volume ls`} lists the volumes`
 */
export function advising(
  parts: TemplateStringsArray,
  ...values: readonly (Sentence | number)[]
): Sentence {
  const pieces = values.map((value) => (typeof value === "number" ? String(value) : value));
  return joinSentences(parts.flatMap((part, at) => [part, pieces[at] ?? ""]));
}

/** A command for the cluster, in backticks. It takes its values as `sh` does. */
export function cmd(...template: Parameters<typeof sh>): Sentence {
  return quotedCommand(sh(...template));
}

/** Like `cmd`, without the backticks. */
export function bareCmd(...template: Parameters<typeof sh>): Sentence {
  return commandSentence(sh(...template));
}

/** A sentence says in its own words that a command is for one node, so such a command stays as it is. */
export function commandSentence(
  command: CommandLine,
  runsOn: CommandTarget = { kind: "cluster" },
): Sentence {
  return "node" in runsOn ? command : toSentence(command, [{ command, runsOn }]);
}

/** Like `commandSentence`, in backticks. */
export function quotedCommand(command: CommandLine, runsOn?: CommandTarget): Sentence {
  return advising`\`${commandSentence(command, runsOn)}\``;
}

/** An array's own `join` would drop the commands. */
export function joinSentences(sentences: readonly Sentence[], separator = ""): Sentence {
  return toSentence(sentences.join(separator), sentences.flatMap(sentenceCommands));
}

/** A `Set` would keep two sentences that have the same text. */
export function distinctSentences(sentences: readonly Sentence[]): readonly Sentence[] {
  return [...new Map(sentences.map((one) => [sentenceText(one), one])).values()];
}

/** Joins the sentences that are there. */
export function paragraphOf(sentences: readonly (Sentence | false | undefined)[]): Sentence {
  return joinSentences(
    sentences.flatMap((one) => one || []),
    " ",
  );
}

/** Changes the text, and keeps the commands that are still whole. */
export function reworded(sentence: Sentence, change: (text: string) => string): Sentence {
  return toSentence(change(sentenceText(sentence)), sentenceCommands(sentence));
}
