/**
 * Keeps the data in anonymous volumes, which Compose's verbs do not lose. Only `skep up` gives such
 * a volume a name, so a service of `docker stack deploy` or of an earlier release may still have one.
 */
import { Option } from "commander";
import type { ApiNode, ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import type { SeenContainer } from "../../../shared/domain/api/stack.ts";
import { isHostImage } from "../../../shared/domain/images/host-image.ts";
import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isPerNode } from "../../../shared/domain/specs/service-mode.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { KILLED } from "../../../shared/domain/tasks/interrupted.ts";
import {
  covers,
  discardsImageVolumes,
  hasLastingMounts,
  IMAGE_VOLUMES_LABEL,
  isEngineName,
  isSingleReplica,
  parseVolumePaths,
} from "../../../shared/domain/volumes/image-volumes.ts";
import { isUnnamed, mountsOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { awaitedAmong, isJob, managersLevel, nodesAmong } from "../../api/api-verdict.ts";
import { type GuardOptions, guard } from "../../api/guard-driver.ts";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import { isWanted } from "../../waiting/rollout.ts";

export interface DiscardOption {
  readonly discardAnonVolumes?: boolean;
}

type Verb = "stop" | "start" | "restart" | "down" | "restore" | "run";

/** A command's question for a service's anonymous volumes. */
interface Question {
  readonly service: ApiService;
  readonly verb: Verb;
}

export type Unkept = Question & SeenContainer;

interface Inspected {
  readonly Mounts?: readonly { Type?: string; Name?: string; Destination?: string }[] | null;
}

interface Image {
  readonly Config?: { readonly Volumes?: object | null } | null;
}

/** This feature level brought `StopRequest.Unchecked`. */
const UNCHECKED_LEVEL = 5;
const LOST_AT_START = "If so, its start loses them, because a manager runs a Skep before 0.5.0";

export function discardOption(): Option {
  return new Option("--discard-anon-volumes", "Go on if the data of an anonymous volume are lost");
}

/**
 * Changes nothing. Refuses a service with several replicas, whose anonymous volumes can't be kept.
 * @param verb a start replaces only containers that have ended. A stop removes no container, so it
 *   goes on if a single replica's node does not answer. A restore has its own rule for nodes that are down
 * @returns in `unchecked`, the ids of the stopped services for which the next command must ask
 */
export async function findUnkept(
  context: CliContext,
  all: readonly ApiService[],
  verb: Verb,
  guards: GuardOptions = {},
): Promise<{ readonly unkept: readonly Unkept[]; readonly unchecked: readonly string[] }> {
  const unchecked = all
    .filter(({ SkepUncheckedVolumes }) => SkepUncheckedVolumes)
    .map(({ ID }) => ID);
  // Any other stop has settled the question, and a job's data end with its run anyway.
  const services = all
    .filter(
      ({ SkepStoppedAt, SkepUncheckedVolumes }) =>
        !SkepStoppedAt || (SkepUncheckedVolumes && verb !== "stop"),
    )
    .filter(
      ({ Spec }) => !isJob(Spec) && !discardsImageVolumes(Spec) && !isHostImage(imageOf(Spec)),
    );
  // `skep plan` sets this variable. A plan's tasks have no containers.
  if (services.length === 0 || process.env["SKEP_PLAN"] !== undefined)
    return { unkept: [], unchecked };
  const query = { filters: filtersQuery(services.map(({ ID }) => `service=${ID}`)) };
  const [tasks, nodes] = await Promise.all([
    context.api().call<readonly ApiTask[]>("/tasks", { query }),
    context.api().call<readonly ApiNode[]>("/nodes"),
  ]);
  const nodeOf = nodesAmong(nodes);
  const canAnswer = ({ NodeID = "" }: ApiTask): boolean =>
    (nodeOf(NodeID)?.state ?? "down") !== "down";
  const doubts: CliError[] = [];
  const starts = verb === "start" || verb === "run";
  const found = await Promise.all(
    services.map(async (service): Promise<Unkept | undefined> => {
      const { ID, Spec, SkepStoppedAt } = service;
      const own = tasks.filter(({ ServiceID }) => ServiceID === ID);
      const others = isSingleReplica(Spec) ? [] : own.filter(canAnswer);
      const task = witnessOf(others) ?? witnessOf(own, SkepStoppedAt !== undefined);
      const node = nodeOf(task?.NodeID ?? "");
      if (task === undefined || node === undefined) return undefined;
      if (starts && !SkepStoppedAt && task.Status.State === "running") return undefined;
      if (verb === "restore" && !canAnswer(task)) return undefined;
      const question = { service, verb };
      const answer = canAnswer(task)
        ? await unkeptOf(context, question, task)
        : new CliError(EXIT.unavailable, `${escapedLine(node.name)} is down`);
      if (!(answer instanceof CliError)) return answer;
      const isAway = answer.exitCode === EXIT.unavailable;
      const asksImage = SkepStoppedAt || (isAway && (verb === "stop" || starts));
      const hasOne = asksImage ? await getsAnonymousVolume(context, Spec) : true;
      if (hasOne === false) return undefined;
      const canWait = verb === "stop" && isAway && isSingleReplica(Spec);
      if (canWait && managersLevel(nodes) >= UNCHECKED_LEVEL) unchecked.push(ID);
      else if (canWait && !canAnswer(task)) doubts.push(doubt(question, answer, LOST_AT_START));
      else if (hasOne || canWait) throw doubt(question, answer);
      else doubts.push(doubt(question, answer, "If so, they are lost"));
      return undefined;
    }),
  );
  const unkept = found.filter((one) => one !== undefined);
  const several = unkept.find(({ service }) => !isSingleReplica(service.Spec));
  if (several !== undefined) throw loss(several, "only a single replica can keep one");
  await guard(
    context,
    guards,
    doubts.map(({ message }) => message),
  );
  return { unkept, unchecked };
}

/**
 * Keeps the volumes of these services, and of the dependencies that their start starts too.
 * `--discard-anon-volumes` gives up only those of `ids`.
 */
export async function keepBeforeStart(
  context: CliContext,
  ids: readonly string[],
  verb: "start" | "run",
  options: GuardOptions & DiscardOption = {},
): Promise<void> {
  const all = await context.api().call<readonly ApiService[]>("/services");
  const reached = new Set(all.filter(({ ID }) => ids.includes(ID)));
  for (const { Spec } of reached) {
    const names = dependenciesOf(Spec).map(({ service }) => service.toLowerCase());
    for (const one of all) if (names.includes(one.Spec.Name?.toLowerCase() ?? "")) reached.add(one);
  }
  const query = { filters: filtersQuery([...reached].map(({ ID }) => `service=${ID}`)) };
  const tasks = await context.api().call<readonly ApiTask[]>("/tasks", { query });
  // A step that others await, like a migration with a database's image, has no data to keep.
  const isStep = awaitedAmong(all);
  const asked = [...reached].filter((one) =>
    ids.includes(one.ID)
      ? options.discardAnonVolumes !== true
      : one.SkepStoppedAt || (!isStep(one.Spec) && isRevived(one, tasks)),
  );
  await keepVolumes(context, (await findUnkept(context, asked, verb, options)).unkept);
}

/** A start gives a new task to a service that has none to come, unless no node may run it. */
function isRevived({ ID, Spec }: ApiService, tasks: readonly ApiTask[]): boolean {
  const own = tasks.filter(({ ServiceID }) => ServiceID === ID);
  const last = witnessOf(own)?.Status.State;
  if (isPerNode(Spec) && (last === "shutdown" || last === "orphaned")) return false;
  return !own.some(isWanted);
}

/** Goes by the spec and the image. Returns undefined if the manager can't show the image. */
async function getsAnonymousVolume(
  context: CliContext,
  spec: ServiceSpec,
): Promise<boolean | undefined> {
  if (mountsOf(spec).some(isUnnamed)) return true;
  const read = (name: string): Promise<Image | undefined> =>
    context
      .api()
      .call<Image>(`/images/${encodeURIComponent(name)}/json`)
      .catch((error: unknown) => {
        if (!(error instanceof CliError) || context.signal.aborted) throw error;
        return undefined;
      });
  // The engine knows no digest of an image that no registry has.
  const image = (await read(imageOf(spec))) ?? (await read(imageOf(spec).replace(/@.*/, "")));
  // Whoever gave the service a lasting mount has seen all of its volumes.
  if (image === undefined) return hasLastingMounts(spec) ? false : undefined;
  const paths = parseVolumePaths(Object.keys(image.Config?.Volumes ?? {}));
  return paths.some((path) => !covers(spec, path));
}

/**
 * The last slot speaks for all, because only the first may have a lasting mount.
 * @param isStopped the last task counts, although an earlier one still runs on a node that is down
 */
function witnessOf(tasks: readonly ApiTask[], isStopped = false): ApiTask | undefined {
  const had = tasks
    .filter(
      ({ Status, DesiredState }) =>
        Status.ContainerStatus?.ContainerID && DesiredState !== "remove",
    )
    .filter(({ Status }) => Status.State !== "ready")
    .sort((a, b) => Date.parse(a.CreatedAt ?? "") - Date.parse(b.CreatedAt ?? ""));
  const running = had.filter(({ Status }) => Status.State === "running" && !isStopped);
  const last = running.sort((a, b) => (a.Slot ?? 0) - (b.Slot ?? 0)).at(-1) ?? had.at(-1);
  // A command that has completed, like a migration with a database's image, has no data to keep.
  return last?.Status.State === "complete" && last.Status.Message !== KILLED ? undefined : last;
}

/** Returns the error if the task's node does not tell. */
async function unkeptOf(
  context: CliContext,
  { service, verb }: Question,
  { ID: TaskID, Status }: ApiTask,
): Promise<Unkept | CliError | undefined> {
  // This route finds no container by its task's id, so that `docker inspect TASK` shows the task.
  const container = await context
    .api()
    .find<Inspected>(
      `/containers/${encodeURIComponent(Status.ContainerStatus?.ContainerID ?? "")}/json`,
    )
    .catch((error: unknown) => {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      return error;
    });
  if (container instanceof CliError) return container;
  const anonymous = (container?.Mounts ?? []).flatMap(({ Type, Name = "", Destination }) =>
    Type === "volume" && isEngineName(Name)
      ? parseVolumePaths([Destination]).map((path) => [path, Name] as const)
      : [],
  );
  const open = anonymous.filter(([path]) => !covers(service.Spec, path));
  return open.length === 0
    ? undefined
    : { service, verb, TaskID, Volumes: Object.fromEntries(open) };
}

/** Names the one service, because the flag on a whole stack gives up the others' data too. */
function wayOut({ service, verb }: Question): string {
  const alone = verb === "run" ? "start" : verb === "down" || verb === "restore" ? "stop" : verb;
  const how = verb === "restart" ? "restart it apart from the others, with" : "first run";
  return `If the data may go, ${how} \`skep ${alone} --discard-anon-volumes ${service.Spec.Name}\``;
}

function doubt(
  question: Question,
  { exitCode, message }: CliError,
  next = `Try again when its node answers. ${wayOut(question)}`,
): CliError {
  const what = `cannot tell whether ${question.service.Spec.Name} has data in an anonymous volume`;
  return new CliError(exitCode, `${what}: ${message}. ${next}`);
}

function loss(one: Unkept, why: string): CliError {
  const paths = Object.keys(one.Volumes).join(" and ");
  const what = `${one.service.Spec.Name} would lose the data in its anonymous volume at ${paths}`;
  const ways = `${wayOut(one)}, or give the service the label ${IMAGE_VOLUMES_LABEL.name}=discard`;
  return new CliError(EXIT.failed, escapedLine(`${what}: ${why}. Mount a volume there. ${ways}`));
}

/**
 * Gives the volumes to their services, as `skep up` does. No task is replaced.
 * @param removes the services' last containers will be removed
 */
export async function keepVolumes(
  context: CliContext,
  unkept: readonly Unkept[],
  removes = false,
): Promise<void> {
  for (const one of unkept) {
    const { service, verb: _, ...body } = one;
    const path = `/skep/v1/services/${service.ID}/keep-volumes`;
    const answer = await context
      .api()
      .call<{ Warnings?: readonly string[] }>(path, {
        method: "POST",
        query: { warnings: 1 },
        body,
      })
      .catch((error: unknown) => {
        const isRefused = error instanceof RefusalError && error.exitCode !== EXIT.unavailable;
        throw isRefused ? loss(one, error.message) : error;
      });
    const [warning] = answer.Warnings ?? [];
    if (removes && warning !== undefined) throw loss(one, warning);
    for (const [path, name] of Object.entries(body.Volumes))
      context.note(
        `${service.Spec.Name} keeps the data at ${escapedLine(path)} in the volume ${name}\n`,
      );
  }
}
