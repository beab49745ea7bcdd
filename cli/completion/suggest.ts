/** Finds what may come next on a command line, from the commands' own declarations. */
import type { Argument, Command, Option } from "commander";
import { ASKING_RULES } from "../../shared/domain/gen/rules.ts";

export const NAMED_KINDS = [
  "service",
  "stack",
  "node",
  "secret",
  "config",
  "network",
  "volume",
  "receiver",
] as const;
export type NamedKind = (typeof NAMED_KINDS)[number];

export interface Suggestions {
  readonly words: readonly string[];
  /** The cluster's objects of these kinds fit too. */
  readonly kinds: readonly NamedKind[];
  /** Like `--role=`, if the value is in one word with its flag. */
  readonly prefix?: string;
}

/** Placeholders for which the names of another kind fit. */
const ALIASES: ReadonlyMap<string, NamedKind> = new Map([
  ["task", "service"],
  ["manager", "node"],
]);
/** A help text like "active, pause or drain" lists the values. */
const LISTED_VALUES = /^[a-z-]+(?:, [a-z-]+)* or [a-z-]+$/;

const NOTHING: Suggestions = { words: [], kinds: [] };

/** @param typed the words after `skep`; the last one is unfinished, and may be empty */
export function suggest(program: Command, typed: readonly string[]): Suggestions {
  let command = program;
  let operands = 0;
  let awaited: Option | undefined;
  for (const word of typed.slice(0, -1)) {
    const next = command.commands.find((one) => [one.name(), ...one.aliases()].includes(word));
    if (word === "--") return NOTHING;
    if (word === "help" && command.commands.length > 0) continue;
    if (awaited !== undefined) awaited = undefined;
    else if (word.startsWith("-")) {
      awaited = command.options.find(
        ({ short, long, required }) => required && [short, long].includes(word),
      );
    } else if (next !== undefined && operands === 0) command = next;
    else operands++;
  }
  if (awaited !== undefined) return valuesOfOption(awaited);
  const [, flag] = /^(--[\w-]+)=/.exec(typed.at(-1) ?? "") ?? [];
  const joined = command.options.find(({ long }) => long !== undefined && long === flag);
  if (joined !== undefined) return { ...valuesOfOption(joined), prefix: `${flag}=` };
  const help = command.createHelp();
  if (typed.at(-1)?.startsWith("-")) {
    return { words: help.visibleOptions(command).flatMap(({ long }) => long ?? []), kinds: [] };
  }
  const words = help.visibleCommands(command).map((one) => one.name());
  if (words.length > 0 && operands === 0) return { words, kinds: [] };
  const last = command.registeredArguments.at(-1);
  const argument = command.registeredArguments[operands] ?? (last?.variadic ? last : undefined);
  // In `skep secret rm <name>`, the group says what is named.
  const placeholder = argument?.name() === "name" ? command.parent?.name() : argument?.name();
  return argument === undefined ? NOTHING : valuesOf(placeholder ?? "", argument);
}

/** In `--secret-add <name>`, the flag says what is named. */
function valuesOfOption(option: Option): Suggestions {
  const [, placeholder = ""] = /<(.+)>/.exec(option.flags) ?? [];
  if (option.long === "--accept") return { words: ASKING_RULES, kinds: [] };
  return valuesOf(`${placeholder}|${option.name().replace(/-(?:add|rm)$/, "")}`, option);
}

/** A placeholder like `service|stack` names the kinds. */
function valuesOf(
  placeholder: string,
  { argChoices, description }: Argument | Option,
): Suggestions {
  const parts = placeholder.split(/[|=]/).map((part) => ALIASES.get(part) ?? part);
  const kinds = NAMED_KINDS.filter((kind) => parts.includes(kind));
  const isListed = kinds.length === 0 && LISTED_VALUES.test(description);
  return { words: argChoices ?? (isListed ? description.split(/, | or /) : []), kinds };
}
