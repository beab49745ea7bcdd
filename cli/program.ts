/**
 * Declares the commands and options of `skep`, the source of its help and docs/reference/skep.md.
 */

import { Command } from "commander";
import { SKEP_VERSION } from "../shared/domain/version.ts";
import { registerCluster } from "./commands/cluster.ts";
import { registerClusterName } from "./commands/cluster-name.ts";
import { registerContext } from "./commands/context.ts";
import { registerExec } from "./commands/exec.ts";
import { registerFiles } from "./commands/file.ts";
import { registerForward } from "./commands/forward.ts";
import { registerImages } from "./commands/image.ts";
import { registerLogLimit } from "./commands/log-limit.ts";
import { registerNetwork } from "./commands/network.ts";
import { registerNode } from "./commands/node.ts";
import { registerObserve } from "./commands/observe.ts";
import { registerPs } from "./commands/ps.ts";
import { registerRaft } from "./commands/raft.ts";
import { registerService } from "./commands/service.ts";
import { registerTaskLimit } from "./commands/task-limit.ts";
import { registerTrace } from "./commands/trace.ts";
import { registerUi } from "./commands/ui.ts";
import { registerUpdate } from "./commands/update.ts";
import { registerCompletion } from "./completion/command.ts";
import type { CliContext } from "./context.ts";
import { type Choice, chooseEndpoint, type GlobalOptions } from "./endpoint.ts";
import { CliError, EXIT } from "./exit.ts";
import { registerAudit } from "./features/audit/command.ts";
import { registerScale } from "./features/autoscale/command.ts";
import { registerBackup } from "./features/cluster-backups/backup.ts";
import { registerRecover } from "./features/cluster-backups/recover/command.ts";
import { registerCron } from "./features/cron/command.ts";
import { registerLogs } from "./features/logs/command.ts";
import { registerMigrate } from "./features/migration/command.ts";
import { registerNotify } from "./features/notify/command.ts";
import { registerPlan } from "./features/plan/command.ts";
import { registerStatus } from "./features/problems/command.ts";
import { registerRebalance } from "./features/rebalance/command.ts";
import { registerRun } from "./features/run/command.ts";
import { registerSetup } from "./features/setup/command.ts";
import { registerUpgrade } from "./features/setup/upgrade/command.ts";
import { registerHttp } from "./features/sites/command.ts";
import { registerStack } from "./features/stacks/command.ts";
import { registerDown } from "./features/stacks/down/command.ts";
import { registerStop } from "./features/stop/command.ts";
import { registerVolume } from "./features/volumes/command.ts";
import { registerLocal } from "./local/command.ts";
import { refuseWrongTarget } from "./wrong-target.ts";

type Register = (program: Command, context: CliContext) => void;

/** The commands are grouped by their heading in the help text. */
const COMMANDS: Readonly<Record<string, readonly Register[]>> = {
  "Services:": [
    ...[registerService, registerUpdate, registerScale, registerCron],
    ...[registerRebalance, registerStack, registerDown, registerStop],
    ...[
      registerPs,
      registerLogs,
      registerExec,
      registerRun,
      registerForward,
      registerFiles,
      registerImages,
    ],
  ],
  "Questions:": [
    registerStatus,
    registerPlan,
    registerTrace,
    registerObserve,
    registerAudit,
    registerRaft,
    registerUi,
  ],
  "Cluster:": [
    registerSetup,
    registerContext,
    registerCluster,
    registerClusterName,
    registerLogLimit,
    registerNode,
    registerNetwork,
    registerVolume,
    registerHttp,
    registerNotify,
    registerBackup,
    registerRecover,
    registerUpgrade,
    registerTaskLimit,
    registerMigrate,
  ],
  "Other:": [registerLocal, registerCompletion],
};

export function programFor(context: CliContext): Command {
  const program = new Command("skep")
    .description("Run services on many machines. The docker CLI works too, for Swarm's features.")
    .version(SKEP_VERSION, "-v, --version")
    .option("-H, --host <address>", "skepd to talk to (SKEP_HOST, DOCKER_HOST)")
    .option("-c, --context <name>", "One of docker's contexts (DOCKER_CONTEXT)")
    .option("--tls", "Use TLS")
    .option("--tlsverify", "Use TLS and verify skepd")
    .option("--tlscacert <file>", "Trust skepd's certificate if signed by this CA")
    .option("--tlscert <file>", "TLS certificate file")
    .option("--tlskey <file>", "TLS key file")
    .enablePositionalOptions()
    .exitOverride()
    .hook("preAction", (_program, command) => refuseEmptyNames(command))
    .hook("preAction", (root, command) => {
      const choose = (): Choice => chooseEndpoint(root.opts<GlobalOptions>(), process.env);
      refuseWrongTarget(wordsOf(command).join(" "), process.env, choose);
    })
    .showHelpAfterError("(see --help)")
    .addHelpText(
      "after",
      "\nExit codes: 0 done, 1 refused or failed, 2 wrong usage, 3 not found, 4 unreachable," +
        "\n5 accepted but not converged (of status: problems), 130 interrupted.\nWith --exit-code, 2 is: would change.",
    );
  for (const [heading, registers] of Object.entries(COMMANDS)) {
    program.commandsGroup(heading);
    for (const register of registers) register(program, context);
  }
  return program.helpCommand(true);
}

function wordsOf(command: Command): readonly string[] {
  return command.parent ? [...wordsOf(command.parent), command.name()] : [];
}

/** A shell's unset variable gives an empty name, with which a path would name the whole list. */
function refuseEmptyNames({ registeredArguments, processedArgs }: Command): void {
  for (const [at, argument] of registeredArguments.entries()) {
    const isName = /^(?:name|service|stack|task|node|volume)(?:\||$)/.test(argument.name());
    const isEmpty = [processedArgs[at]].flat().includes("");
    if (!isName || !argument.required || !isEmpty) continue;
    throw new CliError(EXIT.failed, "a name is empty. Is one of the shell's variables not set?");
  }
}
