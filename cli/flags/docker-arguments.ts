/** Teaches `skep service create` and `update` the spellings of docker's that commander lacks. */
import type { Command } from "commander";
import { parseBoolean } from "./long-form.ts";

/** These switches keep the value "false", so that an update can clear their fields. */
const CLEARED: readonly string[] = ["tty", "init", "read-only"];

/** The command then reads `--init=false`, `-e=A=b` and `--with-registry-auth IMAGE`. */
export function readAsDocker(command: Command): void {
  const parseOptions = command.parseOptions.bind(command);
  command.parseOptions = (args) => parseOptions(respelled(command, args));
}

function respelled(command: Command, args: readonly string[]): string[] {
  // The arguments after the image belong to the container.
  const endsAtImage = command.registeredArguments.some(({ variadic }) => variadic);
  const result: string[] = [];
  const rest = [...args];
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    if (arg === "--" || (endsAtImage && !arg.startsWith("-"))) return [...result, arg, ...rest];
    const [, flag = arg, value] = /^(--?[\w-]+)=(.*)$/s.exec(arg) ?? [];
    const option = command.options.find(({ short, long }) => flag === short || flag === long);
    if (option === undefined) {
      result.push(arg);
    } else if (option.required || (option.optional && isLogin(value ?? rest[0]))) {
      result.push(flag, ...(value === undefined ? rest.splice(0, 1) : [value]));
    } else if (value !== undefined && !parseBoolean(value, flag)) {
      if (CLEARED.includes(option.name())) command.setOptionValue(option.attributeName(), "false");
    } else if (option.optional) {
      command.setOptionValue(option.attributeName(), true);
    } else {
      result.push(flag);
    }
  }
  return result;
}

/**
 * Only `--with-registry-auth` has an optional value: a JSON object in base64, or nothing. In docker
 * it has none, so any other word after it is the next argument.
 */
function isLogin(word: string | undefined): boolean {
  const decoded = Buffer.from(word ?? "", "base64").toString();
  return word === "" || /^\s*\{\s*(?:".*)?\}\s*$/s.test(decoded);
}
