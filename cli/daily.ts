/**
 * `skep` with only the commands that people wait for many times a day. Its bundle has a third of the
 * size, and starts faster. bin/skep.js names the same commands, and chooses the bundle.
 */
import type { Command } from "commander";
import type { CliContext } from "./context/context.ts";
import { registerStatus } from "./features/problems/command.ts";
import { registerRun } from "./features/run/command.ts";
import { registerStack } from "./features/stacks/command.ts";
import { programWith } from "./program/root-command.ts";
import { runProgram } from "./program/run-program.ts";

const programFor = (context: CliContext): Command =>
  programWith(context, [registerStack, registerRun, registerStatus]);

process.exitCode = await runProgram(programFor, process.argv.slice(2));
