/** Gets sudo's password from a file, or from a person. */

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { readInputText } from "../../../../shared/node/input-file.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";

/** A command may log in twice, and standard input can be read only once. */
let piped: Promise<string> | undefined;

/** The first line of a file, or of standard input for `-`. */
export async function readPassword(
  file: string,
  expected = "--sudo-password-file: expected a password",
): Promise<string> {
  if (file === "-") piped ??= readInputText(file);
  const text = await ((file === "-" && piped) || readInputText(file));
  const [line = ""] = text.split(/\r?\n/, 1);
  if (line !== "") return line;
  throw new CliError(EXIT.usage, `${expected} on the first line`);
}

/** Reads a line from the terminal without showing it. */
export function askPassword(context: CliContext, prompt: string): Promise<string> {
  const { stdin: input } = process;
  const output = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input, output, terminal: true, signal: context.signal });
  context.note(prompt);
  return new Promise((resolve, reject) => {
    lines.once("line", (line) => {
      resolve(line);
      lines.close();
    });
    lines.once("close", () => {
      context.note("\n");
      reject(new CliError(EXIT.interrupted, "interrupted"));
    });
  });
}
