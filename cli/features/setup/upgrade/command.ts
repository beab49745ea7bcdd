/** `skep upgrade` installs a new version of Skep on a cluster's nodes, over ssh. */
import type { Command } from "commander";
import { type CliContext, gather, parsed } from "../../../context/context.ts";
import { parseMachineAddress } from "../machines/address.ts";
import { withLoginOptions } from "../machines/login-driver.ts";
import { packageOption } from "../packages/server-packages-driver.ts";
import { type UpgradeOptions, upgrade } from "./upgrade-driver.ts";

/** The timeout is in nanoseconds. */
type Flags = Omit<UpgradeOptions, "timeoutMs"> & { readonly timeout?: number };

const DEFAULT_TIMEOUT_MS = 2 * 60_000;

export function registerUpgrade(program: Command, context: CliContext): void {
  const command = program
    .command("upgrade")
    .summary("Upgrade Skep on all nodes, one at a time")
    .description(
      "Install this version of Skep over ssh: on the followers, the leader, and then the " +
        "workers. Containers keep running. It stops at the first node that " +
        "is not healthy, and rolls back a package that does not start. Run it again to continue.",
    )
    .argument("[machine...]", "[USER@]HOST[:PORT] of nodes whose address Skep can't guess")
    .addOption(packageOption())
    .option("--skip <node>", "Leave this node out; can be repeated", gather)
    .option("--backup <file>", "A new file for an unencrypted backup")
    .addOption(
      parsed("--timeout <duration>", "How long a node may take to be healthy (default: 2m)"),
    );
  withLoginOptions(command)
    .option("--dry-run", "Check the machines and print the plan, and change nothing")
    .option("-y, --yes", "Don't ask")
    .action((machines: string[], flags: Flags) =>
      upgrade(context, machines.map(parseMachineAddress), {
        ...flags,
        timeoutMs: flags.timeout === undefined ? DEFAULT_TIMEOUT_MS : flags.timeout / 1e6,
      }),
    );
}
