/** `skep http claim` lists and drops the protected hosts and paths that no service has any more. */

import type { Command } from "commander";
import { type OutputOptions, renderRows } from "../../base/output.ts";
import { type CliContext, withOutput } from "../../context/context.ts";

const COLUMNS = { Place: "HOST", Service: "LAST SERVICE", Rules: "RULES" };

export function registerClaims(http: Command, context: CliContext): void {
  const claim = http
    .command("claim")
    .description("Manage the protected hosts and paths that stay closed without their service");
  withOutput(claim.command("ls").alias("list").description("List the claims")).action(
    async (options: OutputOptions) => {
      const { Claims = [] } = await context.api().call("/skep/v1/http");
      const rows = Claims.map((one) => ({ ...one, ID: one.Place, Rules: one.Rules.join(",") }));
      context.write(renderRows(rows, COLUMNS, Claims, options));
    },
  );
  claim
    .command("rm")
    .alias("remove")
    .description("Drop claims, so that any service may get their requests")
    .argument("<host[/path]...>")
    .action(async (Places: string[]) => {
      await context.api().call("/skep/v1/http/claims/drop", { method: "POST", body: { Places } });
      for (const place of Places) context.write(`${place}\n`);
    });
}
