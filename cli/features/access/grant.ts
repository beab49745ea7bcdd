/** `skep access grant` gives, lists and takes the grants that all logins of a stack share. */
import type { Command } from "commander";
import { rootWarning } from "../../../shared/features/access/grants.ts";
import { joinLines, type OutputOptions, renderObject } from "../../base/output.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { grantsIn, withGrants } from "./rights.ts";

export function registerGrant(access: Command, context: CliContext): void {
  const command = access
    .command("grant")
    .description("Give, take or list the grants that all deploy logins of a stack share")
    .argument("<stack>");
  withGrants(withGrants(command), "-rm")
    .option("--json", "Print the stack's grants as JSON")
    .action(async (stack: string, options: OutputOptions) => {
      const path = `/skep/v1/access/stacks/${encodeURIComponent(stack)}/grants` as const;
      const body = { Grants: grantsIn(options), RemoveGrants: grantsIn(options, "-rm") };
      const report = await context.api().call(path, { method: "POST", body });
      const warning = rootWarning(report.Grants);
      if (warning !== undefined) warn(context, warning);
      context.write(renderObject(report, options, () => joinLines(report.Grants)));
    });
}
