/** `skep migrate`: moves a running Docker Swarm's services to Skep, on the same machines. */
import type { Command } from "commander";
import type { CliContext } from "../context.ts";

export function registerMigrate(program: Command, _context: CliContext): void {
  program
    .command("migrate")
    .description("Move a running Docker Swarm to Skep, on the same machines");
}
