/** `skep migrate import` */
import type { Command } from "commander";
import { MIGRATING_PATH } from "../../../../shared/features/migration/api.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { parsePairs } from "../../../base/units.ts";
import { type CliContext, gather, say } from "../../../context/context.ts";
import { type EngineOption, engineFrom, withEngine } from "../engine-option.ts";
import { locked } from "../nodes-driver.ts";
import { remarkLine } from "../swarm/obstacles.ts";
import { runImport } from "./import-driver.ts";

export function registerImport(migrate: Command, context: CliContext): void {
  withEngine(migrate.command("import"))
    .description(
      "Copy the Swarm's services, networks, secrets and configs; nothing starts or stops",
    )
    .option("--subnet <network=cidr>", "A network's subnet in Skep; can be repeated", gather)
    .action(async (options: EngineOption & { readonly subnet?: readonly string[] }) => {
      const subnets = new Map(Object.entries(parsePairs(options.subnet ?? [], "--subnet")));
      const skep = context.api();
      if ((await skep.find(MIGRATING_PATH)) === undefined) {
        const message = `${skep.target.name} is no skepd, or one that is too old. Name skepd with -H`;
        throw new CliError(EXIT.failed, message);
      }
      const { changes, left, warnings } = await locked(skep, (lost) =>
        runImport({
          skep,
          engine: engineFrom(options),
          subnets,
          signal: AbortSignal.any([context.signal, lost]),
          onChange: ({ kind, name, text }) =>
            say(context, `${plainLine(`${kind} ${name}: ${text}`)}\n`),
        }),
      );
      for (const one of warnings) context.note(`warning: ${remarkLine(one)}\n`);
      if (left.length > 0) {
        const lines = [
          "these were not imported:",
          ...left.map((one) => `  ${remarkLine(one)}`),
          "Their groups can't move yet. Fix what is named, and run `skep migrate import` again.",
        ];
        throw new CliError(EXIT.failed, lines.join("\n"));
      }
      say(
        context,
        changes === 0
          ? "Nothing has changed: Skep has everything of the Swarm.\n"
          : "Skep has everything of the Swarm. No service starts before `skep migrate move`.\n",
      );
    });
}
