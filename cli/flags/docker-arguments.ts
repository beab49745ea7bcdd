/** Teaches a command the spellings of docker's flags that commander lacks. */
import type { Command } from "commander";
import { parseBoolean } from "./long-form.ts";

/**
 * The command then reads `--init=false` and `-e=A=b`. A switch that is turned off has the value
 * "false" if `settable` names it, so that an update can clear its field. Any other is left out.
 */
export function readAsDocker(command: Command, settable: ReadonlySet<string>): Command {
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => parseOptions(respelled(command, args, settable));
  return command;
}

function respelled(
  command: Command,
  args: readonly string[],
  settable: ReadonlySet<string>,
): string[] {
  // The arguments after the image belong to the container.
  const endsAtImage = command.registeredArguments.some(({ variadic }) => variadic);
  const result: string[] = [];
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (arg === "--" || (endsAtImage && !arg.startsWith("-"))) return [...result, arg, ...rest];
    const [, flag = arg, value] = /^(--?[\w-]+)=(.*)$/s.exec(arg) ?? [];
    const option = command.options.find(({ short, long }) => flag === short || flag === long);
    if (option === undefined) result.push(arg);
    else if (option.required)
      result.push(flag, ...(value === undefined ? rest.splice(0, 1) : [value]));
    else if (value === undefined || parseBoolean(value, flag)) result.push(flag);
    else if (settable.has(option.name())) command.setOptionValue(option.attributeName(), "false");
  }
  return result;
}
