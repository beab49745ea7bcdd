/** `skep run` runs a command once, in a new task with a service's image, settings and data. */

import { type Command, Option } from "commander";
import { RUNS_PATH } from "../../../shared/features/run/api.ts";
import { readInputFile } from "../../../shared/node/input-file.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { withGuards } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, gather, warn } from "../../context/context.ts";
import { mayHaveInput } from "../../context/terminal.ts";
import { parseEnvFile } from "../../flags/environment.ts";
import { oneService } from "../../project/names/meanings.ts";
import { readWholeProject, withProjectChoice } from "../../project/names/read-project-driver.ts";
import { runAttached, runDetached } from "./attach-driver.ts";
import { undeployedField } from "./dependencies.ts";
import { runFromFile, startDependencies } from "./project-driver.ts";
import { REFUSED_FLAGS, type RunOptions, refuseFlags, requestOf } from "./request.ts";

/** Compose's flags that change nothing here, and its other spellings. */
const HIDDEN_FLAGS = [
  ...["--no-TTY", "--interactive=false", "--quiet-pull", "--quiet-build", "--remove-orphans"],
  "--profile <name>",
];

export function registerRun(program: Command, context: CliContext): void {
  const command = program
    .command("run")
    .description("Run a command once, with a service's image, settings, networks and volumes")
    .argument("<service>", "a service of the cluster, or of this folder's Compose file")
    .argument("[command...]", "Default: the service's")
    .option(
      "-d, --detach",
      "Print the run's name and return. The run stays for a day after its end",
    )
    .option("--rm", "With --detach: remove the run at its end, like any other")
    .option("-e, --env <NAME=value>", "Set a variable; can be repeated", gather)
    .option("--env-from-file <file>", "Set the variables of a file; can be repeated", gather)
    .option("--entrypoint <command>", "Replace the entrypoint")
    .option("-u, --user <name|uid>", "User in the container")
    .option("-w, --workdir <folder>", "Folder in the container")
    .option("-v, --volume <source:path>", "Mount a volume, or a folder of the node", gather)
    .option("-l, --label <key=value>", "Label the container; can be repeated", gather)
    .option("--cap-add <name>", "Add a capability; can be repeated", gather)
    .option("--cap-drop <name>", "Drop a capability; can be repeated", gather)
    .option("--write-volumes", "Write the volumes although the service's own task does too")
    .option("-i, --interactive", "Send this command's input (the default)")
    .option("--no-interactive", "Send no input")
    .option("-t, --tty", "Give the command a terminal (the default on a terminal)")
    .option("-T, --no-tty", "Give the command no terminal")
    .option("--build", "Take the service from the file, and build its image first")
    .option("--no-deps", "Do not start the services that it depends on")
    .option("-q, --quiet", "Print only the command's output, and errors");
  for (const flags of [...HIDDEN_FLAGS, ...Object.keys(REFUSED_FLAGS)]) {
    command.addOption(new Option(flags).hideHelp());
  }
  withProjectChoice(withGuards(command))
    .passThroughOptions()
    .action((name: string, words: readonly string[], options: RunOptions) =>
      // Options end at the service's name, so the usual `--` after it arrives as an argument.
      run(context, name, words[0] === "--" ? words.slice(1) : words, options),
    );
}

async function run(
  loud: CliContext,
  name: string,
  words: readonly string[],
  options: RunOptions,
): Promise<void> {
  refuseFlags(options);
  // Standard output is the command's alone.
  const note = options.quiet ? (): void => {} : loud.note;
  const context = { ...loud, note, write: note };
  const variables = (options.envFromFile ?? []).flatMap((path) =>
    parseEnvFile(readInputFile(path), path, process.env),
  );
  context.api().logInEarly();
  const { project, config } =
    (await readWholeProject(context, { ...options, needsValues: true })) ?? {};
  const choice = { ...options, config };
  const request = requestOf(words, options, {
    project,
    variables,
    env: process.env,
    input: process.stdin.isTTY ? "terminal" : mayHaveInput() ? "pipe" : "none",
    isOutputTerminal: process.stdout.isTTY === true,
  });
  const named = await oneService(context, project, name);
  const { key, service } = named;
  if (options.build && key === undefined) {
    throw new CliError(EXIT.usage, `--build: no Compose file of this folder has ${named.name}`);
  }
  if (options.deps !== false) await startDependencies(context, project, named, choice);
  const own = key === undefined ? undefined : project?.services?.[key];
  const changed = own && service && !options.build ? undeployedField(own, service.Spec) : undefined;
  if (changed !== undefined) {
    warn(
      context,
      `the file's ${changed} is not deployed, so the run lacks it. --build takes the file's`,
    );
  }
  const creating =
    key !== undefined && project !== undefined && (service === undefined || options.build)
      ? runFromFile(context, project, key, request, choice)
      : context.api().call(RUNS_PATH, {
          method: "POST",
          query: { service: service?.ID },
          body: request,
        });
  const created = await creating;
  for (const { Name, IsStopping } of created.Others) {
    const state = IsStopping
      ? "is still stopping"
      : `still runs. \`${sh`skep service rm ${Name}`}\` ends it`;
    warn(context, `another run of ${named.name}, ${Name}, ${state}`);
  }
  if (created.ReadOnly.length > 0) {
    const paths = created.ReadOnly.join(", ");
    const way = `To write there, stop ${name} first, or add --write-volumes`;
    note(`Read-only, because another task of ${named.name} writes there: ${paths}. ${way}.\n`);
  }
  if (!options.detach) return runAttached(context, created, request);
  await runDetached(context, created);
  loud.write(`${created.Name}\n`);
}
