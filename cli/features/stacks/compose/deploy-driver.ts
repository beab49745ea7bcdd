/** Deploys a Compose project: converts it, has the manager check it, builds, and commits it. */

import {
  type CommandStart,
  commitText,
  type StackChange,
  type StackDeploy,
  type StackImages,
  type StackResult,
  type StackSpec,
} from "../../../../shared/domain/api/stack.ts";
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { type Finding, isBecause } from "../../../../shared/util/error-reason.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { type GuardOptions, guard, withAnswers } from "../../../api/guard-driver.ts";
import { refusalError } from "../../../api/project-rules.ts";
import { poll } from "../../../base/poll.ts";
import { type CliContext, warn } from "../../../context/context.ts";
import { type Holds, withHolds } from "../../../project/build-driver.ts";
import { type Conversion, convert } from "../../../project/convert/convert.ts";
import { untimedServices } from "../../../project/convert/lifecycle.ts";
import { withImagesOfOwners, withSteps } from "../../../project/convert/pre-start.ts";
import type { ClusterFacts } from "../../../project/convert/scope.ts";
import { configFilesOf } from "../../../project/paths/declared-configs.ts";
import { placePaths } from "../../../project/paths/place-paths-driver.ts";
import { readCheckout } from "../../../project/read/git-driver.ts";
import { withoutBuildSecrets } from "../../../project/read/label-secrets.ts";
import { placesIn } from "../../../project/read/lines.ts";
import type { Project } from "../../../project/read/model.ts";
import type { ProjectOptions, ResolvedProject } from "../../../project/read/project-driver.ts";
import type { Remark } from "../../../project/remark.ts";
import { checkVariables } from "../../../project/variables/reader-driver.ts";
import { askStart } from "../order-driver.ts";
import { sendStack } from "../send-stack.ts";
import { clusterFacts, externalNetworkRemarks, findVolumes } from "./cluster-driver.ts";
import { emptiedValueFacts } from "./emptied-values-driver.ts";
import {
  type Builds,
  buildableImages,
  buildImages,
  builtServices,
  type ImageOptions,
  nameImages,
  pullFields,
  withPullFlag,
  yieldNames,
} from "./images/images-driver.ts";
import { promotionRemarks, withPromotedImages } from "./images/promotion.ts";
import { settleRebuilds } from "./images/rebuilds-driver.ts";
import { loginValueRemarks } from "./login-values-driver.ts";
import {
  type EarlierDeploys,
  meantServiceFacts,
  mistakenStackFacts,
  sourceOf,
} from "./mistaken-stack-driver.ts";
import { filesIn, type Pruning, planPruning } from "./orphans-driver.ts";
import { withoutRefusedLabels } from "./refused-labels.ts";
import { alterationsOf, faultsOf, fromManager, reportOn, underRule } from "./remarks-text.ts";
import { toStackFile, unknownLabelWarnings } from "./stack-file/stack-file.ts";

export interface DeployOptions extends ProjectOptions, ImageOptions, GuardOptions {
  /** The command has the stack's name as an argument or a flag. */
  readonly isNamed?: boolean;
  /** The name is the argument of `skep up`, which Compose takes for a service. */
  readonly isArgument?: boolean;
  readonly prune?: boolean;
  readonly rerunsJobs?: boolean;
  readonly endSteps?: boolean;
  readonly renewAnonVolumes?: boolean;
  /** Refuses a file that would lose a field. */
  readonly strict?: boolean;
  /** The command's `--timeout`. A long one becomes the time in which a task must be healthy. */
  readonly timeoutMs?: number | undefined;
  /** As under `docker stack deploy`, the replicas of a new service get a volume on each node. */
  readonly isLikeDocker?: boolean;
  /** The requests go to a plan, so no image is built. */
  readonly isPlan: boolean;
  readonly began?: CommandStart | undefined;
  /** The version that `--images-from` names. Nothing is built then. */
  readonly promoted?: StackImages | undefined;
  /** Resolves the project again, if the stack's variables have changed meanwhile. */
  readonly reread?: () => Promise<ResolvedProject>;
  /** The deploy names the preview by its id, and waits for its data after the build. */
  readonly toPreview?: { readonly id: string; readonly awaitData: () => Promise<void> } | undefined;
  /** For a part of a project: takes the request in place of the stack's deploy. */
  readonly send?: (deploy: StackDeploy) => Promise<StackResult>;
}

/** What a deploy keeps when the stored specs have changed during its build. */
interface Retry {
  readonly builds: Builds;
  readonly reading: Promise<StackDeploy["Checkout"]>;
  readonly at: CommandStart | undefined;
  readonly left: number;
}

interface Prepared {
  readonly cluster: ClusterFacts;
  readonly spec: StackSpec;
  /** What does not depend on the images. */
  readonly request: Pruning &
    Pick<StackDeploy, "Checkout" | "Source" | "FoundVolumes" | "SharesVolumes" | "Variables">;
}

interface Checked extends Conversion {
  readonly earlier: EarlierDeploys;
  readonly findings: readonly Finding[];
}

/** Nodes report their devices every 20 s. */
const LOOKS_FOR_DEVICES = 26;
const LOOK_AGAIN_MS = 1_000;
/** The last try counts in any case, so that other writers can't hold a deploy off. */
const MAX_RETRIES = 3;

export async function deployProject(
  context: CliContext,
  resolved: ResolvedProject,
  options: DeployOptions,
  retriesLeft: number = MAX_RETRIES,
): Promise<StackResult> {
  const { project, stored } = resolved;
  if (stored) checkVariables(context, project.name, stored);
  const pulling = withPullFlag(resolved, options);
  try {
    return await withHolds(context, (holds) => buildAndDeploy(context, pulling, options, holds));
  } catch (error) {
    if (!isBecause(error, "stale-variables") || !options.reread || retriesLeft === 0) throw error;
    // A new value may be an argument of a build, so the images are built again too.
    context.note(`The variables of ${project.name} have changed, so the file is read again.\n`);
    return deployProject(context, await options.reread(), options, retriesLeft - 1);
  }
}

/** Converts the project, has the manager check it, and runs the CLI's rules. Changes no service. */
async function prepare(
  context: CliContext,
  resolved: ResolvedProject,
  options: DeployOptions,
  reading: Promise<StackDeploy["Checkout"]>,
): Promise<Prepared> {
  const { project, folder, sources } = resolved;
  const { name: stack } = project;
  const { prune = false, strict = false, promoted } = options;
  const { cluster, ...converted } = await convertForCluster(context, resolved, options);
  const { running, isLimited = false } = cluster;
  // Before any file that such a value names is packed.
  const ofLogins = await loginValueRemarks(context, resolved, cluster);
  report(context, resolved, underRule("login-variable", ofLogins), strict);
  const paths = await placePaths(context, {
    stack,
    folder,
    spec: converted.spec,
    running,
    sources,
    isLimited,
    configFiles: configFilesOf(project),
  });
  const SharesVolumes = options.isLikeDocker !== true;
  const volumes = await findVolumes(context, project, paths.spec.Services, cluster, SharesVolumes);
  const storage = { SharesVolumes, ...(volumes.found && { FoundVolumes: volumes.found }) };
  const variables = variablesIn(resolved);
  // A part of a project lacks most services. It asks for the orphans only if it could meet their data.
  const isPart = options.send !== undefined;
  const hasMounts = paths.spec.Services.some((one) => mountsOf(one).length > 0);
  const others = isPart && !hasMounts ? { ...cluster, running: [] } : cluster;
  const orphans = await planPruning(resolved, paths.spec, others, prune);
  const pruning = { ...orphans.pruning, ...filesIn(resolved, orphans.names) };
  const remarks = [
    ...underRule("unusable-field", converted.remarks),
    ...underRule("uncopyable-path", paths.remarks),
    ...underRule("unusable-field", volumes.remarks),
    ...underRule("promotion-mismatch", promoted ? promotionRemarks(project, promoted) : []),
    ...underRule("unusable-field", await externalNetworkRemarks(context, project)),
    ...(isPart ? [] : orphans.remarks),
  ];
  // The manager would only repeat what is refused already, in the words of specs.
  const isRefused = remarks.some(({ verdict }) => verdict === "refused");
  const checked = isRefused
    ? undefined
    : await check(context, project, paths.spec, { ...pruning, ...storage, ...variables });
  // The check has seen no digests, so its questions may be wrong. They only join others.
  const foreseen = withAnswers(context, options, checked?.findings ?? []);
  report(context, resolved, [...remarks, ...(checked?.remarks ?? [])], strict, foreseen);
  options.collect?.(alterationsOf(stack, [...converted.remarks, ...paths.remarks]));
  const Checkout = await reading;
  const tested = promoted?.Commit;
  if (tested && Checkout && tested !== Checkout.Commit)
    warn(context, `the images are of another commit than this checkout, ${commitText(Checkout)}`);
  // A part changes no service that runs, so it may read other files than the stack's deploy.
  const earlier = { ...checked?.earlier, ...(isPart && { LastSource: undefined }) };
  const isNew = ({ Name }: ServiceSpec): boolean => !running.some((one) => one.Name === Name);
  const written = isPart
    ? { ...converted.spec, Services: converted.spec.Services.filter(isNew), Configs: [] }
    : converted.spec;
  const mayMeanService = options.isArgument === true && running.length === 0;
  const facts = {
    stack,
    ...(!options.isNamed && (await mistakenStackFacts(resolved, options, Checkout, earlier))),
    ...(mayMeanService && (await meantServiceFacts(context, resolved, options))),
    ...(await emptiedValueFacts(context, resolved, written, cluster)),
  };
  await guard(context, options, facts, { foresee: () => foreseen });
  const { spec } = checked ?? paths;
  const request = {
    ...pruning,
    ...(Checkout && { Checkout }),
    ...(!isPart && { Source: sourceOf(resolved, options) }),
    ...storage,
    ...variables,
  };
  return { cluster, spec, request };
}

function variablesIn({ stored }: ResolvedProject): Pick<StackDeploy, "Variables"> {
  if (stored === undefined) return {};
  const set = [...stored.set].map(([Name, Value]) => ({ Name, Value }));
  return { Variables: { Revision: stored.revision, Set: set, Uses: stored.uses } };
}

async function buildAndDeploy(
  context: CliContext,
  resolved: ResolvedProject,
  options: DeployOptions,
  holds: Holds,
  retry?: Retry,
): Promise<StackResult> {
  const { project, folder } = resolved;
  const { name: stack } = project;
  const { isPlan, began, promoted } = options;
  const reading = retry?.reading ?? readCheckout(folder);
  const prepared = await prepare(context, resolved, options, reading);
  const { cluster, spec, request } = prepared;
  const builds =
    isPlan || promoted
      ? { built: builtServices(resolved, options) }
      : (retry?.builds ?? (await buildImages(context, resolved, cluster, options, holds)));
  const { built } = builds;
  if (isPlan && built.length > 0) context.note(unbuiltNote(built));
  const named = await nameImages(
    context,
    { ...resolved, project: withSteps(project).project },
    spec.Services,
    cluster,
    options,
    builds,
  );
  const rebuilds = { project, cluster, options, builds };
  const images = promoted
    ? withPromotedImages(project, named, promoted)
    : await settleRebuilds(context, named, rebuilds);
  const { services, logins } = images;
  const { at = began, left = MAX_RETRIES } = retry ?? {};
  await options.toPreview?.awaitData();
  const deploy = {
    ...(began && { Began: began }),
    ...(options.toPreview && { Preview: options.toPreview.id }),
    ...(at && left > 0 && { ReadAfter: at.Index }),
    Spec: { ...spec, Services: withImagesOfOwners(project, services) },
    ...request,
    ChecksVariables: true,
    RegistryAuth: logins,
    ...pullFields(images),
    Untimed: options.timeoutMs === undefined ? untimedServices(project) : [],
    RerunJobs: options.rerunsJobs === true,
    ...(options.endSteps && { EndSteps: true }),
    AnonymousVolumes: options.renewAnonVolumes ? ("renew" as const) : ("keep" as const),
    ...(isPlan && cluster.isLimited && { Unbuilt: buildableImages(project) }),
  };
  // These go first, as in a prune, because a new service may take their ports or volumes.
  const resolves = options.resolveImage === "never" ? "never" : "always";
  const sent = options.send?.(deploy) ?? sendStack(context, stack, deploy, resolves, options);
  const result = await sent.catch(async (error: unknown) => {
    // After any other error, the services may have got the builds.
    const refused = isBecause(error, "overtaken", "stale-variables") ? builds : { built: [] };
    await yieldNames(context, project, cluster, refused).catch((failure: unknown) =>
      warn(context, `a refused build keeps its image's name: ${messageOf(failure)}`),
    );
    if (deploy.ReadAfter === undefined || !isBecause(error, "out-of-sequence")) throw error;
  });
  if (result === undefined) {
    context.note(`${stack} has changed meanwhile, so the file is compared with it again.\n`);
    const next = { builds, reading, at: await askStart(context), left: left - 1 };
    return buildAndDeploy(context, resolved, options, holds, next);
  }
  const warnings = result.Warnings.map((warning) => fromManager(project, "notice", warning));
  report(context, resolved, warnings, false);
  return result;
}

export function unbuiltNote(services: readonly string[]): string {
  const names = services.join(", ");
  return `The build of ${names} was not compared, because a plan builds no image. A deploy builds it, and replaces the tasks if the image has changed.\n`;
}

/** A device may be seconds old, so a strict deploy awaits the nodes' next reports before it refuses. */
function convertForCluster(
  context: CliContext,
  resolved: ResolvedProject,
  { strict, isPlan, timeoutMs }: DeployOptions,
): Promise<Conversion & { readonly cluster: ClusterFacts }> {
  return poll(context, {
    everyMs: LOOK_AGAIN_MS,
    maxRounds: strict && !isPlan ? LOOKS_FOR_DEVICES : 1,
    interrupted: "interrupted",
    ask: async () => {
      const cluster = await clusterFacts(context, resolved.project.name);
      return { ...convert({ ...resolved, cluster, startTimeoutMs: timeoutMs }), cluster };
    },
    until: ({ remarks }) => !remarks.some(({ awaitsDevice }) => awaitsDevice),
    meanwhile: (_converted, round) => {
      if (round === 1) context.note("Waiting for the nodes to report their devices.\n");
    },
  });
}

/** The manager names one fault of each service at a time, so a loss leads to another check. */
async function check(
  context: CliContext,
  project: Project,
  Spec: StackSpec,
  request: Prepared["request"],
): Promise<Checked> {
  const {
    Refusals,
    Findings: findings = [],
    ...earlier
  } = await sendStack(context, project.name, {
    Spec,
    ...request,
    Check: true,
    ChecksVariables: true,
  });
  const lost = withoutRefusedLabels(project, Spec, Refusals);
  if (lost.remarks.length === 0) {
    const remarks = Refusals.map((one) => fromManager(project, "refused", one));
    return { spec: Spec, remarks, earlier, findings };
  }
  const next = await check(context, project, lost.spec, request);
  return { ...next, remarks: [...lost.remarks, ...next.remarks], earlier };
}

/** Prints the project as a file for `docker stack deploy`. Needs no cluster. */
export function printStackFile(
  context: CliContext,
  resolved: ResolvedProject,
  isStrict: boolean,
): void {
  if (resolved.stored) checkVariables(context, resolved.project.name, resolved.stored);
  const cluster = { nodes: undefined, running: [] };
  const { remarks } = convert({ ...resolved, cluster, startTimeoutMs: undefined });
  report(context, resolved, remarks, isStrict);
  const printed = withoutBuildSecrets(JSON.parse(resolved.printed));
  const { file, lacks } = toStackFile(resolved.project.name, printed);
  if (lacks.length > 0) context.note(`A stack file cannot express ${lacks.join(", ")}.\n`);
  for (const warning of unknownLabelWarnings(file)) warn(context, warning);
  context.write(`${JSON.stringify(file, null, 2)}\n`);
}

function report(
  context: CliContext,
  { project, sources }: ResolvedProject,
  remarks: readonly Remark[],
  isStrict: boolean,
  leaders: readonly Finding[] = [],
): void {
  if (remarks.length === 0) return;
  const { notes, refusal } = reportOn(remarks, isStrict, placesIn(sources));
  if (refusal !== undefined)
    throw refusalError(refusal, faultsOf(project.name, remarks, isStrict), leaders);
  context.note(notes);
}

/** The lines of `docker stack deploy`, which scripts read. */
export function changeLine({ Kind, Name, ID, Action }: StackChange): string {
  if (Action === "create") return `Creating ${Kind} ${Name}\n`;
  if (Action === "remove") return `Removing ${Kind} ${Name}\n`;
  if (Kind === "service") return `Updating service ${Name} (id: ${ID})\n`;
  return Action === "update" ? `Updating ${Kind} ${Name}\n` : "";
}
