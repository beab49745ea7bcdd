/** Does for a run what needs its project: starts its dependencies, and takes a service from the file. */

import { RESOLVE_IMAGE } from "../../../shared/domain/api/docker-api.ts";
import type {
  CommandStart,
  StackChange,
  StackDeploy,
  StackResult,
} from "../../../shared/domain/api/stack.ts";
import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import type { CreatedRun, RunRequest } from "../../../shared/features/run/api.ts";
import { invariant } from "../../../shared/util/errors.ts";
import { type GuardOptions, guarded } from "../../api/guard-driver.ts";
import { listMembers, NEW_IMAGE_TIMEOUT_MS, stackFilter, stackPath } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { filtersQuery } from "../../context/context.ts";
import { DEFAULT_TIMEOUT_MS } from "../../project/convert/lifecycle.ts";
import type { NamedService } from "../../project/names/meanings.ts";
import type { ProjectChoice } from "../../project/names/read-project-driver.ts";
import type { Project } from "../../project/read/model.ts";
import { resolveProject } from "../../project/read/project-driver.ts";
import type { Config } from "../../project/read/reader-driver.ts";
import { awaitStack } from "../../waiting/await-stack.ts";
import { changeLine, deployProject } from "../stacks/compose/deploy-driver.ts";
import { askStart } from "../stacks/order-driver.ts";
import { sendStack } from "../stacks/send-stack.ts";
import { changeServices, checkOf } from "../stop/stop-driver.ts";
import { type Dependency, dependenciesIn, isMet, partOf } from "./dependencies.ts";

interface PartChoice extends ProjectChoice, GuardOptions {
  readonly build?: boolean;
  readonly began?: CommandStart | undefined;
  /** Compose has printed this with all profiles. */
  readonly config: Config | undefined;
}

/** Deploys the dependencies that the stack lacks, and waits for those that are not ready. */
export async function startDependencies(
  context: CliContext,
  project: Project | undefined,
  { key, service }: NamedService,
  choice: PartChoice,
): Promise<void> {
  const file = key === undefined ? undefined : project;
  const stack = file?.name ?? service?.Spec.Labels?.[STACK_LABEL];
  const needed: readonly Dependency[] =
    file && key ? dependenciesIn(file, key) : dependenciesOf(service?.Spec ?? {});
  if (needed.length === 0 || stack === undefined) return;
  const query = { status: true, filters: filtersQuery([stackFilter(stack)]) };
  const deployed = await context.api().call("/services", { query });
  const found = needed.map((one) => ({
    ...one,
    stored: deployed.find(({ Spec }) => Spec.Name === one.service),
  }));
  const Services = found.flatMap(({ stored }) => (stored?.SkepStoppedAt ? stored.ID : []));
  const changes: StackChange[] = [];
  for (const { stored, service: Name, condition } of found) {
    if (stored === undefined) continue;
    const ofService = { query: { filters: filtersQuery([`service=${stored.ID}`]) } };
    const tasks = condition === "completed" ? await context.api().call("/tasks", ofService) : [];
    if (!Services.includes(stored.ID) && isMet(stored, condition, tasks)) continue;
    changes.push({ Kind: "service", ID: stored.ID, Name, Action: "none" });
  }
  const missing = found.flatMap((one) => (one.stored === undefined && one.key ? one.key : []));
  if (file && key && missing.length > 0) {
    await guarded(context, choice, checkOf(context, "start", { Services }));
    const { Changes } = await deployPart(
      context,
      file,
      { key, wanted: missing },
      { ...choice, began: await askStart(context) },
      (deploy) => sendMissing(context, stack, deploy, choice),
    );
    const made = Changes.filter(({ Action }) => Action !== "none");
    context.write(made.map(changeLine).join(""));
    changes.push(...made);
  }
  // After the deploy, whose guards may refuse.
  if (Services.length > 0) await changeServices(context, "start", { Services }, choice);
  if (changes.length === 0) return;
  const result = { Changes: changes, Warnings: [], Refusals: [] };
  const headline = "The dependencies are up.";
  await awaitStack(context, stack, result, DEFAULT_TIMEOUT_MS, headline).catch((error: unknown) => {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.notConverged) throw error;
    throw new CliError(
      error.exitCode,
      `${error.message}\nTo run the command anyway, add --no-deps.`,
    );
  });
}

/** New data of a secret or a config would replace the tasks that have it. */
async function sendMissing(
  context: CliContext,
  stack: string,
  deploy: StackDeploy,
  guards: GuardOptions,
): Promise<StackResult> {
  const { Spec } = deploy;
  const lacking = async (
    kind: "secret" | "config",
    specs: typeof Spec.Secrets,
  ): Promise<typeof specs> => {
    const stored = await listMembers(context, kind, stack);
    return specs.filter(({ Name }) => !stored.some((one) => one.Spec.Name === Name));
  };
  const Secrets = await lacking("secret", Spec.Secrets);
  const Configs = await lacking("config", Spec.Configs);
  const part = { ...deploy, IsPart: true, Spec: { ...Spec, Secrets, Configs } };
  return sendStack(context, stack, part, "always", guards);
}

/** Creates a run of the service as the file has it. The service itself is not deployed. */
export async function runFromFile(
  context: CliContext,
  project: Project,
  key: string,
  Run: RunRequest,
  choice: PartChoice,
): Promise<CreatedRun> {
  const part = { key, wanted: [key] };
  let created: CreatedRun | undefined;
  await deployPart(context, project, part, choice, async ({ AnonymousVolumes, ...deploy }) => {
    const result = await guarded(context, choice, (guard) =>
      context.api().call(stackPath(project.name, "run"), {
        method: "POST",
        query: { [RESOLVE_IMAGE]: "always", ...guard },
        body: { ...deploy, Run },
        signal: context.signal,
        timeoutMs: NEW_IMAGE_TIMEOUT_MS,
      }),
    );
    created = result.Run;
    return result;
  });
  invariant(created !== undefined, "a deploy that is no plan has sent its request");
  return created;
}

/** Converts, checks and builds as `skep up` does. The request has only the `wanted` services. */
async function deployPart(
  context: CliContext,
  project: Project,
  { key, wanted }: { readonly key: string; readonly wanted: readonly string[] },
  choice: PartChoice,
  send: (deploy: StackDeploy) => Promise<StackResult>,
): Promise<StackResult> {
  const { file = [], envFile = [], build, config, projectName, began } = choice;
  const { services = {} } = partOf(project, key, wanted);
  const profile = Object.values(services).flatMap(({ profiles = [] }) => profiles);
  // Another profile's secrets, networks and volumes must stay out of the stack.
  const isAll = Object.values(project.services ?? {}).every(
    ({ profiles }) => profiles?.some((one) => profile.includes(one)) ?? true,
  );
  const whole = await resolveProject(context, project.name, {
    composeFile: file,
    envFile,
    profile,
    config: isAll ? config : undefined,
  });
  const resolved = { ...whole, project: partOf(whole.project, key, wanted) };
  const others = Object.keys(services)
    .filter((one) => !wanted.includes(one))
    .map((one) => `${project.name}_${one}`);
  return deployProject(context, resolved, {
    isPlan: false,
    isNamed: projectName !== undefined,
    began,
    careful: choice.careful === true,
    yes: choice.yes === true,
    ...(build && { build }),
    strict: true,
    send: ({ Spec, ...deploy }) => {
      const Services = Spec.Services.filter(({ Name = "" }) => !others.includes(Name));
      return send({ ...deploy, Spec: { ...Spec, Services } });
    },
  });
}
