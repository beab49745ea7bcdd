/** The `skep` command. */
import { programFor } from "./program.ts";
import { runProgram } from "./run-program.ts";

process.exitCode = await runProgram(programFor, process.argv.slice(2));
