/** Reads the surface of skep's commands, hidden ones too. */
import type { Argument, Command, Option } from "commander";
import { type Items, literal, type Surface, typeText } from "./surface.ts";

/** Has a subject for each spelling, so that a command may be renamed if it keeps an alias. */
export function commandsOf(command: Command, parents: readonly string[] = []): Surface {
  const takes: Items = Object.fromEntries([
    ...command.registeredArguments.flatMap(argumentItems),
    ...command.options.flatMap(optionItems),
  ]);
  const spellings = [command.name(), ...command.aliases()].map((name) => [...parents, name]);
  return Object.assign(
    {},
    ...spellings.flatMap((words) => [
      { [words.join(" ")]: { takes: { ...takes } } },
      ...command.commands.map((below) => commandsOf(below, words)),
    ]),
  );
}

function valuesOf({ argChoices }: Argument | Option): readonly string[] {
  return argChoices?.map(literal) ?? ["string"];
}

function argumentItems(argument: Argument, at: number): readonly string[][] {
  const values = valuesOf(argument);
  return [
    [`argument ${at + 1}`, typeText(values, argument.required)],
    ...(argument.variadic ? [["more arguments", typeText(values, false)]] : []),
  ];
}

/** `switch` and `none` differ, because a switch that began to take a value would swallow an argument. */
function optionItems(option: Option): readonly string[][] {
  const values = [...valuesOf(option), ...(option.optional ? ["none"] : [])];
  const text = typeText(option.required || option.optional ? values : ["switch"], option.mandatory);
  return [option.short, option.long].flatMap((flag) => (flag ? [[flag, text]] : []));
}
