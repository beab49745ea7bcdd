/** `skep migrate`: moves a running Docker Swarm's services to Skep, on the same machines. */
import type { Command } from "commander";
import type { CliContext } from "../../context/context.ts";
import { registerCheck } from "./check/command.ts";
import { registerImport } from "./import/command.ts";
import { registerMoves } from "./move/command.ts";

export function registerMigrate(program: Command, context: CliContext): void {
  const migrate = program
    .command("migrate")
    .description("Move a running Docker Swarm to Skep, on the same machines");
  registerCheck(migrate, context);
  registerImport(migrate, context);
  registerMoves(migrate, context);
}
