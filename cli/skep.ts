/** The `skep` command. */
import { programFor } from "./program/program.ts";
import { runProgram } from "./program/run-program.ts";

process.exitCode = await runProgram(programFor, process.argv.slice(2));
