/** Reads `--env` and `--env-file` by docker's rules. A value is literal: quotes are a part of it. */
import { decodeSavedText, isMisread } from "../../shared/util/saved-text.ts";
import { CliError, EXIT } from "../base/exit.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** A name alone takes its value from `env`. If it is unset there, it stays a name alone. */
export function withValue(variable: string, env: Environment): string {
  const isSet = !variable.includes("=") && Object.hasOwn(env, variable);
  return isSet ? `${variable}=${env[variable]}` : variable;
}

/** Returns `NAME=VALUE` for each line. A name alone counts only if `env` has it. */
export function parseEnvFile(bytes: Uint8Array, path: string, env: Environment): readonly string[] {
  return decodeSavedText(bytes)
    .split(/\r\n?|\n/)
    .flatMap((raw, at) => {
      // The line may hold a password, so a message shows none of it.
      const refusal = (expected: string): CliError =>
        new CliError(EXIT.usage, `--env-file: ${path}, line ${at + 1}: expected ${expected}`);
      const line = raw.trimStart();
      if (line === "" || line.startsWith("#")) return [];
      if (isMisread(line)) throw refusal("text in UTF-8");
      const [name = ""] = line.split("=", 1);
      if (name === "" || /\s/.test(name)) {
        throw refusal("NAME=VALUE, without `export` and without spaces in or after the name");
      }
      const variable = withValue(line, env);
      return variable.includes("=") ? [variable] : [];
    });
}
