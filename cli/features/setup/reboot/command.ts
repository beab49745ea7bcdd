/** `skep node reboot` reboots nodes one at a time, over ssh. */
import { type Command, Option } from "commander";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type CliContext, gather, parsed } from "../../../context/context.ts";
import { parseMachineAddress } from "../machines/address.ts";
import { withLoginOptions } from "../machines/login-driver.ts";
import { withCluster } from "../upgrade/machines-driver.ts";
import { cancelReboot } from "./cancel-driver.ts";
import type { RebootOptions } from "./plan.ts";
import { reboot, refuse } from "./reboot-driver.ts";

/** The timeout is in nanoseconds. */
type Flags = Partial<
  RebootOptions & { all: boolean; cancel: boolean; machine: string[]; timeout: number }
>;

const DEFAULT_TIMEOUT_MS = 10 * 60_000;

export function registerReboot(node: Command, context: CliContext): void {
  const command = node
    .command("reboot")
    .summary("Reboot nodes one at a time, and install their system's updates")
    .description(
      "Reboot nodes over ssh, one at a time. Tasks run elsewhere first; those with data stop " +
        "and wait for their node. It shows the expected gaps and asks, and stops at the first " +
        "node that is not healthy afterwards. After Ctrl-C, run it again to finish.",
    )
    .argument("[node...]", "ids or hostnames")
    .option("--all", "Take all nodes")
    .option("--upgrade", "Install the distribution's updates, but no new Skep")
    .option("--if-needed", "Reboot only a machine whose system asks for it")
    .addOption(
      new Option(
        "--cancel",
        "Cancel an unfinished reboot, of all nodes unless some are named",
      ).conflicts(["upgrade", "ifNeeded", "dryRun"]),
    )
    .option("--machine <address>", "An ssh address that Skep can't guess; can be repeated", gather)
    .option("--unlock-key-file <file>", "With autolock: the unlock key; - is standard input")
    .addOption(parsed("--timeout <duration>", "How long a step may take (default: 10m)"));
  withLoginOptions(command)
    .option("--dry-run", "Check the machines and print the plan, and change nothing")
    .option("-y, --yes", "Don't ask")
    .action((names: string[], flags: Flags) => {
      const { all = false, upgrade = false, ifNeeded = false, machine = [] } = flags;
      if (flags.cancel && !(all && names.length > 0)) return cancelReboot(context, names);
      if (all === names.length > 0) {
        throw new CliError(EXIT.usage, "node: expected either the names of nodes, or --all");
      }
      const timeoutMs = flags.timeout === undefined ? DEFAULT_TIMEOUT_MS : flags.timeout / 1e6;
      const options = { ...flags, named: names.toSorted(), upgrade, ifNeeded, timeoutMs };
      return withCluster(context, machine.map(parseMachineAddress), flags, refuse, (entry) =>
        reboot(context, entry, options),
      );
    });
}
