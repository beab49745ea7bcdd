/**
 * A leader of 0.5.0 leaves anonymous volumes to its clients, and would lose their data without a
 * word. This file goes when that release is no live peer any more.
 */
import type { ApiService, ApiTask } from "../../../shared/domain/api/api-types.ts";
import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import type { StopRequest } from "../../../shared/domain/specs/stopped.ts";
import { KILLED } from "../../../shared/domain/tasks/interrupted.ts";
import {
  anonymousVolumesIn,
  parseVolumePaths,
} from "../../../shared/domain/volumes/image-volumes.ts";
import {
  decideKeeping,
  keepsAnonymousVolumes,
  keptTexts,
  type NodeAnswer,
  unkeptAmong,
  type Verb,
} from "../../../shared/features/stop/keeping.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { reworded, type Sentence } from "../../../shared/util/sentence.ts";
import { awaitedAmong, managersLevel, nodesAmong } from "../../api/api-verdict.ts";
import { type GuardOptions, guard } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, filtersQuery } from "../../context/context.ts";
import { isWanted } from "../../waiting/rollout.ts";

const DECIDING_LEVEL = 6;

/** Returns the request for an older leader, or undefined if every manager decides for itself. */
export async function keepForOlderLeader(
  context: CliContext,
  verb: Verb,
  request: StopRequest,
  guards: GuardOptions,
): Promise<StopRequest | undefined> {
  const api = context.api();
  const nodes = await api.call("/nodes");
  if (managersLevel(nodes) >= DECIDING_LEVEL) return undefined;
  // `skep plan` sets this variable. A plan's tasks have no containers.
  if (request.OnlyResume || process.env["SKEP_PLAN"] !== undefined) return request;
  const services = affectedAmong(await api.call("/services"), verb, request);
  const Unchecked = services.flatMap((one) => (one.SkepUncheckedVolumes ? one.ID : []));
  const doubts: Sentence[] = [];
  const kept = [];
  for (const service of services) {
    const { ID, Spec: spec, SkepStoppedAt } = service;
    const task = await witnessOf(context, service, verb);
    const node = nodesAmong(nodes)(task?.NodeID ?? "");
    if (!task || !node || (verb === "restore" && node.state === "down")) continue;
    const answer = await ask(context, service, task);
    const facts = { verb, spec, answer, isStopped: SkepStoppedAt !== undefined };
    // The leader itself refuses to keep the volumes during an update.
    const verdict = decideKeeping({ ...facts, isUpdating: false, isStrict: true });
    const exitCode = answer.kind === "silent" ? EXIT.unavailable : EXIT.failed;
    if (verdict.kind === "refuse")
      throw new CliError(exitCode, reworded(verdict.text, escapedLine));
    if (verdict.kind === "guard") doubts.push(verdict.text);
    if (verdict.kind === "later") Unchecked.push(ID);
    if (verdict.kind === "keep") kept.push({ service, TaskID: task.ID, Volumes: verdict.volumes });
  }
  await guard(context, guards, doubts);
  for (const { service, ...body } of request.Check ? [] : kept) {
    await api.call(`/skep/v1/services/${service.ID}/keep-volumes`, { method: "POST", body });
    for (const text of keptTexts(service.Spec, body.Volumes))
      context.note(`${escapedLine(text)}\n`);
  }
  return { ...request, Unchecked };
}

function affectedAmong(
  all: readonly ApiService[],
  verb: Verb,
  { Services, Discard }: StopRequest,
): readonly ApiService[] {
  const reached = new Set(all.filter(({ ID }) => Services.includes(ID)));
  for (const { Spec } of verb === "start" ? reached : []) {
    const names = dependenciesOf(Spec).map(({ service }) => service.toLowerCase());
    for (const one of all) if (names.includes(one.Spec.Name?.toLowerCase() ?? "")) reached.add(one);
  }
  const isStep = awaitedAmong(all);
  return [...reached].filter(
    ({ ID, Spec }) =>
      keepsAnonymousVolumes(Spec) && (Services.includes(ID) ? !Discard : !isStep(Spec)),
  );
}

async function witnessOf(
  { api }: CliContext,
  { ID, SkepStoppedAt, SkepUncheckedVolumes }: ApiService,
  verb: Verb,
): Promise<ApiTask | undefined> {
  if (SkepStoppedAt && (verb === "stop" || !SkepUncheckedVolumes)) return undefined;
  const query = { filters: filtersQuery([`service=${ID}`]) };
  const tasks = await api().call("/tasks", { query });
  if (verb === "start" && !SkepStoppedAt && tasks.some(isWanted)) return undefined;
  const started = tasks
    .filter(({ Status }) => Status.ContainerStatus?.ContainerID && Status.State !== "ready")
    .filter(({ DesiredState }) => DesiredState !== "remove")
    .sort((a, b) => Date.parse(a.CreatedAt ?? "") - Date.parse(b.CreatedAt ?? ""));
  const last =
    started.findLast((task) => isWanted(task) && task.Status.State === "running") ?? started.at(-1);
  return last?.Status.State === "complete" && last.Status.Message !== KILLED ? undefined : last;
}

async function ask(context: CliContext, { Spec }: ApiService, task: ApiTask): Promise<NodeAnswer> {
  const inspect = (kind: "containers" | "images", name = ""): Promise<unknown> =>
    context
      .api()
      .find(`/${kind}/${encodeURIComponent(name)}/json`)
      .catch((error: unknown) => {
        if (!(error instanceof CliError) || context.signal.aborted) throw error;
        return error;
      });
  const container = await inspect("containers", task.Status.ContainerStatus?.ContainerID);
  if (!(container instanceof CliError)) {
    const volumes = unkeptAmong(Spec, anonymousVolumesIn(Object(container).Mounts));
    return { kind: "seen", volumes, areEmpty: false };
  }
  // The engine knows no digest of an image that no registry has.
  const image = imageOf(Spec);
  const { Config } = Object(
    (await inspect("images", image)) ?? (await inspect("images", image.replace(/@.*/, ""))),
  );
  const imagePaths = Config ? parseVolumePaths(Object.keys(Config.Volumes ?? {})) : undefined;
  return { kind: "silent", why: container.message, imagePaths };
}
