/** `skep node replace` puts a new machine in the place of a node, whether that is lost or still works. */
import type { Command } from "commander";
import { type CliContext, parsed } from "../../../context/context.ts";
import { type Options, withMachineFlags } from "../command.ts";
import { parseAbandoned, withAbandonFlag } from "../retire/abandon.ts";
import { DEFAULT_TIMEOUT_MS } from "../retire/command.ts";
import { replace } from "./replace-driver.ts";

interface Flags extends Options {
  readonly abandonData?: boolean;
  /** In nanoseconds. */
  readonly timeout?: number;
}

export function registerReplace(node: Command, context: CliContext): void {
  const command = node
    .command("replace")
    .summary("Put a new machine in the place of a node")
    .description(
      "Install Skep on a machine over ssh, give it a node's role, labels and volumes, and remove " +
        "that node. The volumes of a node that is down come from replicas, copies or backups, and " +
        "you confirm that it is off for good. After Ctrl-C, run it again to finish.",
    )
    .argument("<node>", "id or hostname")
    .argument("<machine>", "[USER@]HOST[:PORT]; the user is root, or may use sudo")
    .option("-y, --yes", "Don't ask")
    .option("--dry-run", "Check the machine and print the plan; change nothing");
  withAbandonFlag(
    command,
    "Continue although the data that the plan lists have no other source",
  ).addOption(parsed("--timeout <duration>", "The longest wait for services (default: 10m)"));
  withMachineFlags(command).action(
    (name: string, machine: string, volumes: string[], { timeout, abandonData, ...flags }: Flags) =>
      replace(context, name, machine, {
        ...flags,
        isAbandoned: parseAbandoned(abandonData === true, volumes),
        timeoutMs: timeout === undefined ? DEFAULT_TIMEOUT_MS : timeout / 1e6,
      }),
  );
}
