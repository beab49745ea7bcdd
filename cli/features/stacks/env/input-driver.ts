/** Gets the values for `skep env`: from an env file, a prompt, or standard input. */

import { isUtf8 } from "node:buffer";
import { devNull } from "node:os";
import { isVariableName, type NamedValue } from "../../../../shared/domain/api/stack-variables.ts";
import { readInputBytes } from "../../../../shared/node/input-file.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { runDocker } from "../../../project/docker-driver.ts";
import { ASSIGNMENT } from "../../../project/read/env-limits.ts";
import { checkLimits } from "../../../project/read/limits-driver.ts";
import { parsePrinted, unsetIn } from "../../../project/read/printed.ts";
import { CONFIG, readConfig } from "../../../project/read/reader-driver.ts";
import {
  NEEDED,
  toolsEnvironment,
  withPrivateFile,
} from "../../../project/variables/compose-driver.ts";
import { envFileNames } from "../../../project/variables/env-file.ts";
import { askPassword } from "../../setup/machines/password-driver.ts";

const PROJECT_NAME = "COMPOSE_PROJECT_NAME";

interface EnvFile {
  readonly file: string;
  readonly text: string;
  /** The variables whose values it reads. */
  readonly used: ReadonlySet<string>;
}

/** Bytes that are no UTF-8 would turn into other characters. */
async function readText(file: string): Promise<string> {
  const bytes = await readInputBytes(file);
  if (isUtf8(bytes)) return bytes.toString();
  const name = file === "-" ? "standard input" : file;
  const lines = bytes.toString("latin1").split("\n");
  const line = lines.findIndex((one) => !isUtf8(Buffer.from(one, "latin1"))) + 1;
  const ahead = "Save it as UTF-8, or put other data into a secret";
  throw new CliError(EXIT.failed, `${name}, line ${line}: expected text in UTF-8. ${ahead}`);
}

/** Nothing of this machine gets into a value. The project's name is the file's own, or the stack's. */
export async function readEnvFile(
  context: CliContext,
  file: string,
  stack: string,
): Promise<readonly NamedValue[]> {
  const text = await readText(file);
  refuseWrongName(file, text);
  const used = new Set(envFileNames(text).used);
  // Compose refuses some names of stacks, so a file that needs none gets another.
  const project = used.has(PROJECT_NAME) ? stack : "probe";
  const values = await parse(context, { file, text, used }, project);
  const machine: NodeJS.ProcessEnv = { ...process.env, PWD: process.cwd() };
  const leaked = [...NEEDED, "PWD"].find(
    (name) => used.has(name) && values.some(({ Value }) => Value.includes(machine[name] || "\0")),
  );
  if (leaked !== undefined) {
    const fault = `a value in ${file} uses ${leaked}, and would get this machine's`;
    throw new CliError(EXIT.failed, `${fault}. Write the path out`);
  }
  const own = values.find(({ Name }) => Name === PROJECT_NAME)?.Value || project;
  return used.has(PROJECT_NAME) && own !== project
    ? parse(context, { file, text, used }, own)
    : values;
}

/** What is no name may be a value that has lost its name, so it is not quoted. */
function refuseWrongName(file: string, text: string): void {
  const wrong = text.matchAll(ASSIGNMENT).find(([, name = ""]) => !isVariableName(name));
  if (wrong === undefined) return;
  const line = text.slice(0, wrong.index).split("\n").length;
  const expected = "expected a name with a letter or _ first, of at most 255 characters";
  throw new CliError(EXIT.failed, `${file}, line ${line}: ${expected}`);
}

/** Has Compose parse the file, as a service's `env_file`. */
async function parse(
  context: CliContext,
  { file, text, used }: EnvFile,
  project: string,
): Promise<readonly NamedValue[]> {
  const tools = Object.entries(toolsEnvironment());
  const env = Object.fromEntries(
    tools.filter(([name]) => NEEDED.includes(name) || !used.has(name)),
  );
  const { printed, warnings } = await withPrivateFile(text, (path) => {
    checkLimits([], [path]);
    const input = JSON.stringify({ services: { probe: { image: "probe", env_file: [path] } } });
    const args = ["compose", "--project-name", project, "--env-file", devNull, "--file", "-"];
    const run = { input, env, nextStep: `Compose cannot read ${file}.` };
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
