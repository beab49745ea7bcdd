/** Reads `--env` and `--env-file` by docker's rules. A value is literal: quotes are a part of it. */
import { CliError, EXIT } from "../base/exit.ts";

export type Environment = Readonly<Record<string, string | undefined>>;

/** A name alone takes its value from `env`. If it is unset there, it stays a name alone. */
export function withValue(variable: string, env: Environment): string {
  const isSet = !variable.includes("=") && Object.hasOwn(env, variable);
  return isSet ? `${variable}=${env[variable]}` : variable;
}

/** Returns `NAME=VALUE` for each line. A name alone counts only if `env` has it. */
export function parseEnvFile(bytes: Uint8Array, path: string, env: Environment): readonly string[] {
  return decode(bytes, path)
    .split(/\r\n?|\n/)
    .flatMap((raw, at) => {
      const line = raw.trimStart();
      if (line === "" || line.startsWith("#")) return [];
      const [name = ""] = line.split("=", 1);
      if (name === "" || /[\s\0]/.test(name)) {
        // The line may hold a password, so the message shows none of it.
        const expected = "NAME=VALUE, without `export` and without spaces in or after the name";
        throw new CliError(EXIT.usage, `--env-file: ${path}, line ${at + 1}: expected ${expected}`);
      }
      const variable = withValue(line, env);
      return variable.includes("=") ? [variable] : [];
    });
}

/** PowerShell's `>` writes UTF-16 with a byte order mark. */
function decode(bytes: Uint8Array, path: string): string {
  const mark = Buffer.from(bytes.subarray(0, 2)).toString("hex");
  const encoding = { fffe: "utf-16le", feff: "utf-16be" }[mark] ?? "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw new CliError(EXIT.usage, `--env-file: ${path}: expected text in UTF-8`);
  }
}
