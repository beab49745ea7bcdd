/** `skep up` and `skep stack deploy`, which deploy Compose files, and `skep stack`. */
import { type Command, Option } from "commander";
import { type GuardOptions, withGuards } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { usageError } from "../../base/units.ts";
import { type CliContext, gather, parsed } from "../../context/context.ts";
import { DEFAULT_TIMEOUT_MS } from "../../project/convert/lifecycle.ts";
import { PULL_CHOICES } from "../../project/pull-policy.ts";
import { type ProjectOptions, resolveProject } from "../../project/read/project-driver.ts";
import {
  mayHaveVariables,
  parseSetOption,
  readValues,
  type SetOption,
  type ValuesSource,
} from "../../project/variables/values-driver.ts";
import { awaitStack, NotUp } from "../../waiting/await-stack.ts";
import {
  type PreviewDeploy,
  type PreviewOptions,
  upWithPreview,
  withPreviewOptions,
} from "../previews/up-driver.ts";
import { END_STEPS, registerStackCommands } from "./commands.ts";
import { changeLine, deployProject, printStackFile } from "./compose/deploy-driver.ts";
import { RESOLVE_CHOICES } from "./compose/images/choice.ts";
import type { ImageOptions } from "./compose/images/images-driver.ts";
import { readPromoted } from "./compose/images/promotion-driver.ts";
import { withStart } from "./order-driver.ts";
import { withStackValues } from "./stack-values-driver.ts";
import { undoDeploy } from "./undo-driver.ts";

interface CommandOptions extends ProjectOptions, SetOption, ImageOptions, GuardOptions {
  readonly dryRun?: boolean;
  readonly prune?: boolean;
  readonly endSteps?: boolean;
  readonly renewAnonVolumes?: boolean;
  /** Nanoseconds. */
  readonly timeout?: number;
  readonly strict?: boolean;
  readonly wait?: boolean;
  readonly rollback?: boolean;
  /** `docker stack deploy` names unchanged services too, and runs their jobs again. */
  readonly isLikeDocker?: boolean;
  readonly isArgument?: boolean;
}

export interface ComposeNames extends Pick<ProjectOptions, "composeFile"> {
  readonly file?: readonly string[];
  readonly projectName?: string;
}

interface UpOptions extends CommandOptions, PreviewOptions, ComposeNames {
  readonly detach?: boolean;
  readonly removeOrphans?: boolean;
}

export function registerStack(program: Command, context: CliContext): void {
  withComposeOptions(withPreviewOptions(withDeployOptions(program.command("up"))))
    .description("Run a Compose file on the cluster, and wait until it runs")
    .argument("[stack]", "Default: the project's name, as for docker compose")
    .option("-d, --detach", "Do not wait")
    .option("--rollback", "Go back to the last good version if a new task fails")
    // These are for the fingers that know docker compose.
    .option("--remove-orphans", "The same as --prune")
    .option("--wait", "Wait, also with --detach")
    .action((argument: string | undefined, given: UpOptions) => {
      const { stack, wait = !given.detach, ...named } = withComposeNames(argument, given);
      if (given.rollback && !wait)
        throw new CliError(EXIT.usage, "--rollback and --detach exclude each other");
      const prune = given.prune === true || given.removeOrphans === true;
      const options = { ...named, prune, wait, isArgument: stack !== given.projectName };
      return upWithPreview(context, stack, options, (inner, preview) =>
        deploy(inner, preview?.stack ?? stack, { ...options, strict: true }, preview),
      );
    });
  const stacks = program.command("stack").description("Deploy, list and roll back stacks");
  withDeployOptions(stacks.command("deploy"))
    .description("Create or change the services of a Compose file")
    .argument("<stack>")
    .option("--wait", "Wait until the stack runs")
    .option("--strict", "Refuse a file with a field that can't be applied")
    .action((stack: string, options: CommandOptions) =>
      deploy(context, stack, { ...options, isLikeDocker: true }),
    );
  registerStackCommands(stacks, context);
}

/** Adds the names that `docker compose` has for the files and the stack. */
export function withComposeOptions(command: Command): Command {
  return command
    .option("-f, --file <file>", "The same as --compose-file", gather)
    .option("-p, --project-name <stack>", "The same as the argument");
}

export function withComposeNames<Given extends ComposeNames>(
  argument: string | undefined,
  given: Given,
): Given & { readonly stack: string | undefined } {
  const { projectName: stack = argument, composeFile = [], file = [] } = given;
  if (argument !== undefined && stack !== argument)
    throw usageError("--project-name", String(stack), `${argument}, as the argument says`);
  return { ...given, stack, composeFile: [...composeFile, ...file] };
}

export function withProjectOptions(command: Command): Command {
  const resolving = new Option("--resolve-image <when>", "Ask for the digests of images");
  const pulling = new Option(
    "--pull [policy]",
    "Replace the pull_policy of what is not built. Alone: always, and pull the builds' base images",
  );
  const given = new Set<string>();
  const choose = (flag: string) => (): void => {
    if (given.add(flag).size > 1)
      throw new CliError(EXIT.usage, "--build and --no-build exclude each other");
  };
  return command
    .on("option:build", choose("--build"))
    .on("option:no-build", choose("--no-build"))
    .option("--build", "Build each service that has build, whatever its pull_policy")
    .option("--no-build", "Build nothing, and use the images that exist")
    .option("-c, --compose-file <file>", "Default: as docker compose; can be repeated", gather)
    .option("--env-file <file>", "Default: .env; can be repeated", gather)
    .option(
      "--set <name=value>",
      "Store one of the stack's variables with this deploy. A bare name takes the shell's value; can be repeated",
      gather,
    )
    .option(
      "--images-from <stack[@version]>",
      "Build nothing, and take the exact images that this stack runs or ran",
    )
    .option("--profile <name>", "Enable a profile; can be repeated", gather)
    .addOption(pulling.choices(PULL_CHOICES))
    .addOption(resolving.choices(RESOLVE_CHOICES));
}

function withDeployOptions(command: Command): Command {
  return withGuards(withProjectOptions(command))
    .option("--dry-run", "Print the project as a stack file, and change nothing")
    .option("--no-cache", "Build as with --build, and without the build cache")
    .option("--prune", "Remove services that the file no longer has")
    .option(
      "-V, --renew-anon-volumes",
      "Start with empty anonymous volumes, also at an image's VOLUME",
    )
    .option(...END_STEPS)
    .option("--with-registry-auth", "Send the nodes the credentials of docker login")
    .addOption(parsed("--timeout <duration>", "How long the stack may take to run (default: 10m)"));
}

async function deploy(
  context: CliContext,
  stack: string | undefined,
  options: CommandOptions,
  toPreview?: PreviewDeploy,
): Promise<void> {
  const timeoutMs = options.timeout === undefined ? undefined : options.timeout / 1e6;
  if (timeoutMs !== undefined && timeoutMs < 1_000) {
    throw usageError("--timeout", `${timeoutMs}ms`, "at least 1s");
  }
  if (options.cache === false && options.build === false) {
    throw new CliError(EXIT.usage, "--no-cache and --no-build exclude each other");
  }
  const set = parseSetOption(options);
  const { variables, parent } = toPreview ?? {};
  const resolve = (values: ValuesSource) =>
    resolveProject(context, stack, { ...options, values, variables }).then(toPreview?.rewrite);
  const read = () => withStackValues(context, set, resolve, parent);
  if (options.dryRun) {
    if (options.imagesFrom !== undefined)
      throw new CliError(
        EXIT.usage,
        "--dry-run prints no digests. `skep diff --images-from` shows them",
      );
    const resolved = await resolve(async (name) =>
      set.size > 0 || (await mayHaveVariables(context, name))
        ? readValues(context, name, set)
        : undefined,
    );
    return printStackFile(context, resolved, options.strict === true);
  }
  // `skep plan` sets this variable. In a plan the end is reached at once, or never.
  const isPlan = process.env["SKEP_PLAN"] !== undefined;
  const [resolved, began] = isPlan ? [await read()] : await withStart(context, read);
  const { isLikeDocker = false } = options;
  const result = await deployProject(context, resolved, {
    ...options,
    ...(options.cache === false && { build: true }),
    timeoutMs,
    isPlan,
    isNamed: stack !== undefined,
    began,
    promoted: await readPromoted(context, options),
    reread: read,
    toPreview,
    rerunsJobs: isLikeDocker,
  });
  const changes = result.Changes.filter(({ Action }) => isLikeDocker || Action !== "none");
  context.write(changes.map(changeLine).join(""));
  for (const name of result.Started ?? []) context.write(`Starting service ${name}\n`);
  if (options.wait !== true || isPlan) return;
  await awaitStack(context, resolved.project.name, result, timeoutMs ?? DEFAULT_TIMEOUT_MS).catch(
    (error: unknown) => {
      if (!options.rollback || !(error instanceof NotUp)) throw error;
      return undoDeploy(context, error, began);
    },
  );
}
