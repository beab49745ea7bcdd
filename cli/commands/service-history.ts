/** `skep service history` lists the versions that a service can go back to. */
import type { Command } from "commander";
import { imageText } from "../api/task-rows.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { formatAgo } from "../base/units.ts";
import { type CliContext, withOutput } from "../context/context.ts";

const COLUMNS = {
  Version: "VERSION",
  CreatedAt: "CREATED",
  Image: "IMAGE",
  State: "STATE",
  Client: "BY",
  Change: "CHANGE",
};

export function registerHistory(service: Command, context: CliContext): void {
  withOutput(service.command("history"), false)
    .description("List the versions that a service can go back to")
    .argument("<service>")
    .action(async (name: string, options: OutputOptions) => {
      const at = `/skep/v1/services/${encodeURIComponent(name)}/history` as const;
      const versions = await context.api().call(at);
      const rows = versions.map(({ Changes, Cause, CreatedAt, Image, ...version }) => ({
        ...version,
        CreatedAt: formatAgo(CreatedAt, context.now()),
        Image: imageText(Image),
        Change: Changes.length === 0 ? Cause : `${Cause}: ${Changes.join(", ")}`,
      }));
      context.write(renderRows(rows, COLUMNS, versions, options));
    });
}
