/** `skep node retire` takes a node out of the cluster, with its services and their data kept. */
import type { Command } from "commander";
import { type CliContext, parsed } from "../../../context/context.ts";
import { parseAbandoned, withAbandonFlag } from "./abandon.ts";
import { retire } from "./retire-driver.ts";

interface Flags {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
  readonly abandonData?: boolean;
  /** In nanoseconds. */
  readonly timeout?: number;
}

export const DEFAULT_TIMEOUT_MS: number = 10 * 60_000;

export function registerRetire(node: Command, context: CliContext): void {
  const command = node
    .command("retire")
    .summary("Move a node's volumes and tasks away, and remove it")
    .description(
      "Move a node's volumes to other nodes, drain it, wait until its services run elsewhere, " +
        "demote it and remove it. If a service or its data would be lost, say so and change " +
        "nothing. After Ctrl-C, run it again to finish.",
    )
    .argument("<node>", "id or hostname")
    .option("-y, --yes", "Don't ask")
    .option("--dry-run", "Print the plan, and change nothing");
  withAbandonFlag(command, "Continue although the data that the plan lists stay behind")
    .addOption(parsed("--timeout <duration>", "The longest wait for services (default: 10m)"))
    .action((name: string, volumes: string[], { yes, dryRun, abandonData, timeout }: Flags) =>
      retire(context, name, {
        yes: yes === true,
        dryRun: dryRun === true,
        isAbandoned: parseAbandoned(abandonData === true, volumes),
        timeoutMs: timeout === undefined ? DEFAULT_TIMEOUT_MS : timeout / 1e6,
      }),
    );
}
