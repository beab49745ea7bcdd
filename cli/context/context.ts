/** What every command receives. */

import { type Command, Option } from "commander";
import type { Address } from "../../shared/domain/advice.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { type OutputOptions, type OutputRow, renderObject } from "../base/output.ts";
import { FORMATS, type Parse } from "../base/units.ts";
import type { ApiClient } from "../connection/api-client.ts";
import type { GlobalOptions } from "../connection/endpoint.ts";

export type Screen = "none" | "plain" | "colour";

export interface CliContext {
  readonly api: () => ApiClient;
  /** The flags that lead the docker CLI to the same skepd. */
  readonly dockerFlags: () => Promise<readonly string[]>;
  /** Names the cluster that `api` has reached, if it is remote and not named yet. */
  readonly nameCluster?: () => void;
  /** Makes an advised command work from here. */
  readonly address: Address;
  /** Does so for the commands in a text. `note` calls it. */
  readonly advise?: (text: string) => string;
  /** From now on, advice is about the cluster that these flags lead to. */
  readonly adviseFor?: (flags: GlobalOptions) => void;
  /** Removes control characters on a terminal. A text that may name a command needs `say`. */
  readonly write: (text: string) => void;
  /** Writes text unchanged. */
  readonly raw: (text: string) => void;
  /** Writes to standard error, without control characters. */
  readonly note: (text: string) => void;
  /** Writes to standard error unchanged, as progress that moves the cursor needs. */
  readonly rawNote: (text: string) => void;
  /** Standard error is a terminal. */
  readonly interactive: boolean;
  /** What standard output is: a file or a pipe, or a terminal without or with colours. */
  readonly screen: Screen;
  /** Aborts at Ctrl-C. */
  readonly signal: AbortSignal;
  /** Ignores further Ctrl-Cs during clean-up. npm forwards Ctrl-C, so it may arrive twice. */
  readonly finishFirst: () => void;
  /**
   * Makes the process exit when its output has lost its reader. A command that prints without end
   * calls it. Any other goes on unread, so that it leaves no change half done.
   *
   * @param exitCode for a command that has not succeeded if it ends in this way
   */
  readonly endWithReader?: (exitCode?: number) => void;
  readonly now: () => number;
  /** The ids of the rules in `--accept`, and of the findings that the person has accepted so far. */
  readonly accepted?: Set<string>;
}

/** Writes a message for people to standard output, or `json` in its place. Data stay as they are. */
export function say(
  { write, advise = String }: CliContext,
  text: string,
  json?: object | false,
): void {
  write(json ? `${JSON.stringify(json, null, 2)}\n` : advise(text));
}

/** Writes a message for people, or the object if the options ask for that. */
export function sayObject(
  { write, advise = String }: CliContext,
  object: unknown,
  options: OutputOptions,
  text: () => string,
): void {
  write(renderObject(object, options, () => advise(text())));
}

/** Returns the rows with advice in this column, unless a script asks for them in a format. */
export function advisedRows(
  { advise = String }: CliContext,
  rows: readonly OutputRow[],
  column: string,
  { format = "table" }: OutputOptions,
): readonly OutputRow[] {
  if (format !== "table") return rows;
  return rows.map((row) => ({ ...row, [column]: advise(String(row[column] ?? "")) }));
}

/** A warning may quote a user's text, and stays one line. */
export function warn({ note }: Pick<CliContext, "note">, warning: string): void {
  note(`warning: ${escapedLine(warning)}\n`);
}

export function withOutput(command: Command, quiet = true): Command {
  command
    .option("--format <template>", "table, json, or a template like '{{.ID}} {{.Name}}'")
    .option("--json", "Print the API's objects as JSON");
  return quiet ? command.option("-q, --quiet", "Print only ids") : command;
}

export interface ValuesOption {
  readonly showValues?: boolean;
}

/** For a command that hides the private values of specs, because the logs of CI keep its output. */
export function withShowValues(command: Command): Command {
  return command.option(
    "--show-values",
    "Show variables, commands and other values that may hold passwords",
  );
}

export function withFilter(command: Command): Command {
  return command.option(
    "-f, --filter <key=value>",
    "Show only what matches; can be repeated",
    gather,
  );
}

/** An option with a parsed value, by default in the format of its placeholder. */
export function parsed(syntax: string, help: string, parse?: Parse): Option {
  const format = parse ?? FORMATS[/<(.+)>/.exec(syntax)?.[1] ?? ""];
  const option = new Option(syntax, help);
  return option.argParser((text) => format?.(text, `--${option.name()}`) ?? text);
}

export function gather(value: string, before: readonly string[] | undefined): readonly string[] {
  return [...(before ?? []), value];
}

export interface ListOptions extends OutputOptions, ValuesOption {
  readonly filter?: readonly string[];
}

export function filtersQuery(filters: readonly string[] | undefined): string | undefined {
  if (filters === undefined) return undefined;
  const query: Record<string, string[]> = {};
  for (const filter of filters) {
    const at = filter.indexOf("=");
    const key = at < 0 ? filter : filter.slice(0, at);
    query[key] = [...(query[key] ?? []), at < 0 ? "" : filter.slice(at + 1)];
  }
  return JSON.stringify(query);
}
