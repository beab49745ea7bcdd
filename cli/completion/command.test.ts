import { execFileSync } from "node:child_process";
import { Command } from "commander";
import { expect, test } from "vitest";
import type { CliContext } from "../context/context.ts";
import { registerCompletion } from "./command.ts";

test.each([
  ["skep service ", "<service>\n<>\n"],
  ["skep service l", "<service>\n<l>\n"],
])("bash's script passes the words of %o, and takes each line of the answer", (line, replies) => {
  let script = "";
  const raw = (text: string): void => {
    script = text;
  };
  const program = new Command();
  registerCompletion(program, { raw } as CliContext);
  program.parse(["completion", "bash"], { from: "user" });
  const tab = `skep() { printf '<%s>\\n' "\${@:3}"; }; _skep skep; printf '%s\\n' "\${COMPREPLY[@]}"`;
  const env = { ...process.env, COMP_LINE: line, COMP_POINT: String(line.length) };
  expect(execFileSync("bash", ["-ec", script + tab], { env }).toString()).toBe(replies);
});
