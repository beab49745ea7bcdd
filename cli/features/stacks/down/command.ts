/** `skep down` removes a stack, and says what becomes of each of its volumes. */
import type { Command } from "commander";
import type { ApiService } from "../../../../shared/domain/api/api-types.ts";
import type { StackVolumes } from "../../../../shared/domain/api/stack-volumes.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { guard, guarded, questionsOf, withGuards } from "../../../api/guard-driver.ts";
import { listMembers, stackPath } from "../../../api/stack-api.ts";
import { runsOfStack } from "../../../api/stack-runs.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { usageError } from "../../../base/units.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, parsed, say } from "../../../context/context.ts";
import { twoMeanings } from "../../../project/names/meanings.ts";
import { servicesCalled } from "../../../project/names/project-names.ts";
import {
  isRenamed,
  noProject,
  type ProjectChoice,
  projectForNames,
  readProject,
  withProjectChoice,
} from "../../../project/names/read-project-driver.ts";
import type { Project } from "../../../project/read/model.ts";
import { mayHaveVariables } from "../../../project/variables/values-driver.ts";
import { type TimeoutOption, timeoutMsOf } from "../../../waiting/await-stack.ts";
import { stopOrder } from "../../stop/order.ts";
import {
  changeServices,
  checkOf,
  discardOption,
  readLeft,
  refuseUnseen,
  type StopOptions,
} from "../../stop/stop-driver.ts";
import { announceRemoval } from "../order-driver.ts";
import { removeStack } from "../remove-stack.ts";
import { deleteVolumes, readStackVolumes, spareForeign } from "./volumes-driver.ts";
import { keptText, questionText, volumeText } from "./words.ts";

interface DownOptions extends ProjectChoice, StopOptions, TimeoutOption {
  readonly volumes?: boolean;
}

interface Chosen {
  readonly stack: string;
  readonly project: Project | undefined;
  /** The file may be another project's. It protects its external volumes, and tells nothing else. */
  readonly isDoubtful?: boolean;
  /** The flags that have chosen the project, if the command has not named the stack. */
  readonly unnamed?: ProjectChoice;
}

export function registerDown(program: Command, context: CliContext): void {
  withGuards(withProjectChoice(program.command("down")), "Do not ask; needed without a terminal")
    .description("Remove a stack, and list the volumes that stay. It asks first")
    .argument("[stack]", "Default: the project's name, as for docker compose")
    .option(
      "-v, --volumes",
      "Also delete the volumes that it created and nothing else mounts, and its variables",
    )
    .option("--remove-orphans", "Also remove services that the file lacks, which it always does")
    .addOption(discardOption())
    .addOption(parsed("--timeout <duration>", "Wait at most this long for tasks. Default: 10m"))
    .action(async (name: string | undefined, options: DownOptions) => {
      const choice = { ...options, needsValues: options.volumes === true };
      await down(context, await chooseStack(context, name, choice), options);
    });
}

async function chooseStack(
  context: CliContext,
  name: string | undefined,
  choice: ProjectChoice,
): Promise<Chosen> {
  if (name === "")
    throw usageError("stack", name, "a name. Is one of the shell's variables not set?");
  const { projectName = name } = choice;
  if (projectName === undefined) {
    const project = await readProject(context, choice);
    if (project === undefined) throw noProject();
    return { stack: project.name, project, unnamed: choice };
  }
  const { project, unreadable, isFromFile } = await projectForNames(context, choice);
  // The name may be one of the file's services.
  if (unreadable !== undefined)
    throw new CliError(
      EXIT.failed,
      `${unreadable}\nTo remove the stack anyway, type \`${sh`skep down -p ${projectName}`}\``,
    );
  // `docker compose down web` removes one service.
  const [service] = project && name !== undefined ? servicesCalled(project, name) : [];
  if (service !== undefined && name !== undefined) {
    const remove = sh`skep service rm ${service.name}`;
    const one = `the project's service ${service.key} (type \`${remove}\`)`;
    if ((await listMembers(context, "service", name)).length > 0)
      throw twoMeanings(name, [one, `the stack (type \`${sh`skep down -p ${name}`}\`)`]);
    throw new CliError(EXIT.usage, `\`skep down\` removes whole stacks, and ${name} is ${one}`);
  }
  if (name !== undefined && name !== projectName)
    throw usageError("--project-name", projectName, `${name}, as the argument says`);
  // Another project's file says nothing about this stack's volumes.
  if (!isFromFile || project?.name !== projectName)
    return { stack: projectName, project: undefined };
  if (!(await isRenamed(context, choice))) return { stack: projectName, project };
  const external = Object.entries(project.volumes ?? {}).filter(([, one]) => one.external === true);
  const volumes = Object.fromEntries(external);
  return { stack: projectName, project: { ...project, volumes }, isDoubtful: true };
}

async function down(
  context: CliContext,
  { stack, project, isDoubtful, unnamed }: Chosen,
  options: DownOptions,
): Promise<void> {
  const { volumes: deletes = false, yes = false, careful = false, discardAnonVolumes } = options;
  const timeoutMs = timeoutMsOf(options);
  // `skep plan` sets this variable.
  if (process.env["SKEP_PLAN"] !== undefined) {
    if (deletes) throw new CliError(EXIT.usage, "--volumes: a plan can't try to delete volumes");
    return removeStack(context, stack, timeoutMs);
  }
  const services = await listMembers(context, "service", stack);
  if (deletes && services.length === 0 && (project === undefined || isDoubtful))
    throw needsFile(stack);
  const kinds = ["network", "secret", "config"] as const;
  const others = await Promise.all(kinds.map((kind) => listMembers(context, kind, stack)));
  const members = [...services, ...(await runsOfStack(context, stack))];
  const exists = members.length + others.flat().length > 0;
  const read = async (): Promise<StackVolumes> =>
    spareForeign(
      context,
      stack,
      unnamed,
      await readStackVolumes(context, stack, { project, deletes }),
    );
  let listed = await read();
  const foreign = exists ? listed.Repository : undefined;
  const guards = { careful, yes };
  const discards = (deletes && !foreign) || discardAnonVolumes === true;
  const order = stopOrder(services).map((group) => group.map(({ ID }) => ID));
  const stop = { Services: order.flat(), Before: "down", Discard: discards } as const;
  const check = checkOf(context, "stop", stop);
  const foresee = () => questionsOf(check);
  await guard(context, guards, { stack, foreignDeployer: foreign }, { foresee });
  const doomed = deletes ? listed.Volumes.filter(({ Kept }) => Kept === undefined) : [];
  const hasVariables = await mayHaveVariables(context, stack);
  if (!yes && (exists || doomed.length > 0 || (deletes && hasVariables))) {
    await guarded(context, guards, check);
    const names = exists ? members.map(({ Spec }) => Spec.Name ?? "") : undefined;
    const variables =
      deletes && hasVariables ? `The variables of ${stack} go with its last volume.\n` : "";
    await ask(context, questionText(stack, names, doomed, discards && exists) + variables);
  }
  if (services.length > 0) {
    // From here on the leader ends all tasks, even if this command is killed.
    await changeServices({ ...context, write() {} }, "stop", stop, guards);
    // The stop may have named anonymous volumes.
    const stopped = await listMembers(context, "service", stack);
    if (countMounts(stopped) > countMounts(services)) listed = await read();
  }
  const { unseen } = await readLeft(context, members);
  if (exists) await removeStack(context, stack, timeoutMs, order);
  else {
    await announceRemoval(context, stack);
    context.note(`There is no stack ${escapedLine(stack)}. \`skep stack ls\` lists the stacks.\n`);
  }
  const spared = await deleteVolumes(context, doomed, yes);
  const kept = [...listed.Volumes.filter((one) => !doomed.includes(one)), ...spared];
  say(context, keptText(kept, deletes));
  if (deletes) refuseLeftovers({ ...listed, Volumes: kept });
  refuseUnseen(unseen);
  if (hasVariables) await settleVariables(context, stack, deletes && kept.length === 0);
}

/** A database that stays still needs its password. */
async function settleVariables(
  context: CliContext,
  stack: string,
  removes: boolean,
): Promise<void> {
  if (removes) {
    await context.api().call(stackPath(stack, "variables"), { method: "DELETE" });
    return say(context, `Removed the variables of ${stack}.\n`);
  }
  const remove = sh`skep env rm --all -p ${stack}`;
  say(context, `The variables of ${stack} stay for its next deploy. \`${remove}\` removes them.\n`);
}

function countMounts(services: readonly ApiService[]): number {
  return services.flatMap(({ Spec }) => mountsOf(Spec)).length;
}

/** The stack may have made a volume that its file has declared external since, to protect it. */
function needsFile(stack: string): CliError {
  const why = `${escapedLine(stack)} has no services, so only its file can say which volumes are external`;
  const next = "Name that file with -f, or use `skep volume rm`";
  return new CliError(EXIT.failed, `--volumes: ${why}. ${next}`);
}

async function ask(context: CliContext, text: string): Promise<void> {
  context.nameCluster?.();
  context.note(text);
  // A pipe may carry anything, such as the rest of the script that runs this command.
  if (process.stdin.isTTY !== true) {
    const only = context.accepted?.size ? ", and --careful to accept no other rule" : "";
    throw new CliError(EXIT.usage, `nothing was changed: without a terminal, add --yes${only}`);
  }
  await confirm(context, "Go on?");
}

function refuseLeftovers({ IsDone, Volumes, Unlisted }: StackVolumes): void {
  const left = [
    ...Volumes.filter(({ IsOutOfReach }) => IsOutOfReach).map(volumeText),
    ...Unlisted.map(
      (node) => `any volume on ${escapedLine(node)}, which is down or does not answer`,
    ),
    ...(IsDone ? [] : ["any volume of a node that has not answered"]),
  ];
  if (left.length === 0) return;
  throw new CliError(EXIT.failed, `not deleted: ${left.join("; ")}. Run the command again later`);
}
