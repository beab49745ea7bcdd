/** Declares the options and checks that all commands of `skep` share. */

import { Command } from "commander";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type Choice, chooseEndpoint, type GlobalOptions } from "../connection/endpoint.ts";
import { refuseWrongTarget } from "../connection/wrong-target.ts";
import type { CliContext } from "../context/context.ts";
import { exampleLines } from "./examples.ts";

export type Register = (program: Command, context: CliContext) => void;

export function programWith(context: CliContext, commands: readonly Register[]): Command {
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
    .hook("preAction", (_program, command) => {
      for (const id of command.opts()["accept"] ?? []) context.accepted?.add(id);
    })
    .showHelpAfterError("(see --help)")
    .addHelpText(
      "after",
      "\nExit codes: 0 done, 1 refused or failed, 2 wrong usage, 3 not found, 4 unreachable," +
        "\n5 accepted but not converged (of status: problems), 130 interrupted.\nWith --exit-code, 2 is: would change.",
    );
  for (const register of commands) register(program, context);
  for (const command of program.commands) addExamples(command);
  return program.helpCommand(true);
}

function addExamples(command: Command): void {
  const lines = exampleLines(command.name());
  if (lines.length > 0) command.addHelpText("after", ["\nExamples:", ...lines].join("\n  "));
}

export function wordsOf(command: Command): readonly string[] {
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
