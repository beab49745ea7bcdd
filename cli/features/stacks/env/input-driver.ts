/** Gets the values for `skep env`: from an env file, a prompt, or standard input. */

import { isUtf8 } from "node:buffer";
import { devNull } from "node:os";
import type { NamedValue } from "../../../../shared/domain/api/stack-variables.ts";
import { readInputBytes } from "../../../../shared/node/input-file.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { runDocker } from "../../../project/docker-driver.ts";
import { checkLimits } from "../../../project/read/limits-driver.ts";
import { parsePrinted, unsetIn } from "../../../project/read/printed.ts";
import { CONFIG, readConfig } from "../../../project/read/reader-driver.ts";
import { toolsEnvironment, withPrivateFile } from "../../../project/variables/compose-driver.ts";
import { askPassword } from "../../setup/machines/password-driver.ts";

/** Bytes that are no UTF-8 would turn into other characters. */
async function readText(file: string): Promise<string> {
  const bytes = await readInputBytes(file);
  if (isUtf8(bytes)) return bytes.toString();
  const name = file === "-" ? "standard input" : file;
  throw new CliError(EXIT.failed, `${name}: expected text in UTF-8. Put other data into a secret`);
}

/** Has Compose parse the file, as a service's `env_file`. The shell's variables stay out of it. */
export async function readEnvFile(
  context: CliContext,
  file: string,
): Promise<readonly NamedValue[]> {
  const { printed, warnings } = await withPrivateFile(await readText(file), (path) => {
    checkLimits([], [path]);
    const input = JSON.stringify({ services: { probe: { image: "probe", env_file: [path] } } });
    const args = ["compose", "--project-name", "probe", "--env-file", devNull, "--file", "-"];
    const run = { input, env: toolsEnvironment(), nextStep: `Compose cannot read ${file}.` };
    return readConfig(context, (note) =>
      runDocker(context, [...args, ...CONFIG], {
        ...run,
        note: (text) => note(text.replaceAll(path, file)),
      }),
    );
  });
  // Such a name is often the rest of a password with a `$`, so it is not quoted.
  if (unsetIn(warnings).length > 0) {
    const fault = `a value in ${file} uses a variable that the file does not set before, and would lose that part`;
    throw new CliError(EXIT.failed, `${fault}. Put a value with $ into single quotes`);
  }
  const { environment = {} } = parsePrinted(printed).services?.["probe"] ?? {};
  return Object.entries(environment).flatMap(([Name, Value]) =>
    Value === null ? [] : { Name, Value },
  );
}

/** As in a shell's `$(…)`, a value from standard input loses the newline at its end. */
export async function readAssignments(
  context: CliContext,
  given: readonly (readonly [name: string, value: string | undefined])[],
): Promise<readonly NamedValue[]> {
  const bare = given.filter(([, value]) => value === undefined);
  if (bare.length > 1 && !process.stdin.isTTY)
    throw new CliError(
      EXIT.usage,
      "standard input has one value: expected NAME=VALUE for the others",
    );
  const ask = async (name: string): Promise<string> => {
    const value = process.stdin.isTTY
      ? await askPassword(context, `Value of ${name}: `)
      : (await readText("-")).replace(/\r?\n$/, "");
    if (value !== "") return value;
    throw new CliError(EXIT.usage, `${name} got no value. For an empty one, write ${name}=`);
  };
  const values: NamedValue[] = [];
  for (const [Name, value] of given) values.push({ Name, Value: value ?? (await ask(Name)) });
  return values;
}
