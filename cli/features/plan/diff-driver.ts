/** Finds what a deploy of a Compose file would change. */

import { blocks } from "../../../shared/domain/api/findings.ts";
import type { PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { type GuardOptions, lacksYes } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { ApiClient, targetFrom } from "../../connection/api-client.ts";
import type { CliContext, ValuesOption } from "../../context/context.ts";
import {
  type ProjectOptions,
  type ResolvedProject,
  resolveProject,
} from "../../project/read/project-driver.ts";
import {
  parseSetOption,
  readValues,
  type SetOption,
} from "../../project/variables/values-driver.ts";
import { clusterFacts } from "../stacks/compose/cluster-driver.ts";
import { deployProject, unbuiltNote } from "../stacks/compose/deploy-driver.ts";
import { builtServices, type ImageOptions } from "../stacks/compose/images/images-driver.ts";
import { readPromoted } from "../stacks/compose/images/promotion-driver.ts";
import { planOf, planOfCommand } from "./plan-driver.ts";
import type { PlanSocket } from "./plan-socket-server.ts";
import { diffText } from "./words.ts";

export interface DiffOptions extends ProjectOptions, SetOption, ImageOptions, ValuesOption {}

const DOCKERS_WAY =
  "This compares the file as `docker stack deploy` reads it. `skep stack deploy` would change:";

export interface Diff {
  /** Absent if the deploy has failed for another reason than a rule. */
  readonly report?: PlanReport;
  /** Why the deploy would fail, or ask. */
  readonly error?: CliError;
}

type Attempt = Diff & { readonly notes: string };
type Collect = NonNullable<GuardOptions["collect"]>;

/**
 * `docker stack deploy` reads a file in its own way. A stack that it may have deployed is therefore
 * compared in both ways, and the way that explains more of the running stack counts. If that is
 * Docker's, a note has what Skep's own deploy would change.
 */
export async function diffOf(
  context: CliContext,
  stack: string | undefined,
  options: DiffOptions,
): Promise<Diff> {
  let built: readonly string[] = [];
  const set = parseSetOption(options);
  const values = (name: string) => readValues(context, name, set);
  let best = await attempt(context, async (quiet, collect) => {
    const resolved = await resolveProject(quiet, stack, { ...options, values });
    built = builtServices(resolved, options);
    return planOfSkep(quiet, resolved, { ...options, isNamed: stack !== undefined, collect });
  });
  if (
    stack !== undefined &&
    sizeOf(best) > 0 &&
    (await mayBeDockers(context, stack, options, best))
  ) {
    const dockers = await attempt(context, (quiet) => planOfDocker(quiet, stack, options));
    if (sizeOf(dockers) < sizeOf(best)) {
      if (best.report && !best.error) context.note(`${DOCKERS_WAY}\n${diffText(best.report)}`);
      best = dockers;
    }
  }
  if (sizeOf(best) > 0) context.note(best.notes);
  // Silence would say that a deploy changes nothing.
  else if (built.length > 0) context.note(unbuiltNote(built));
  return best;
}

async function mayBeDockers(
  context: CliContext,
  stack: string,
  options: DiffOptions,
  skeps: Attempt,
): Promise<boolean> {
  const { composeFile = [], envFile, profile } = options;
  if (options.imagesFrom !== undefined || options.set !== undefined) return false;
  if (
    composeFile.length === 0 ||
    composeFile.includes("-") ||
    envFile !== undefined ||
    profile !== undefined
  )
    return false;
  const { running } = await clusterFacts(context, stack);
  if (running.length === 0) return skeps.error !== undefined;
  // The conversion gives each new service this label.
  if (running.every(({ Labels }) => Labels?.[LABELS.startTimeout.name] !== undefined)) return false;
  const path = `/skep/v1/stacks/${encodeURIComponent(stack)}/history` as const;
  const [newest] = (await context.api().find(path)) ?? [];
  return newest?.Origin !== "deploy" && newest?.Origin !== "rollback";
}

async function attempt(
  context: CliContext,
  plan: (quiet: CliContext, collect: Collect) => Promise<PlanReport>,
): Promise<Attempt> {
  let notes = "";
  const collected: Finding[] = [];
  // Past a question, the warnings would repeat its findings as accepted ones.
  const note = (text: string): void => {
    if (!collected.some((one) => blocks(one) && text.includes(one.Harm))) notes += text;
  };
  const withFindings = (report: PlanReport): PlanReport => {
    const Objects = report.Objects.filter(({ Action }) => Action !== "none");
    // The CLI reads a file in the same way at each deploy, which is no news for an unchanged service.
    const own = collected.filter(
      ({ Verdict, Name }) => Verdict !== "alters" || Objects.some((one) => one.Name === Name),
    );
    const all = Map.groupBy([...own, ...(report.Findings ?? [])], ({ ID }) => ID);
    return { ...report, Objects, Findings: [...all.values()].flatMap(([first]) => first ?? []) };
  };
  try {
    const collect: Collect = (findings) => collected.push(...findings);
    const report = withFindings(await plan({ ...context, note }, collect));
    return { notes, report, ...(collected.some(blocks) && { error: lacksYes(collected) }) };
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) throw error;
    const Findings = error.reason?.findings ?? [];
    const report = withFindings({ Objects: [], Findings, Finished: true });
    return report.Findings?.length ? { notes, report, error } : { notes, error };
  }
}

function sizeOf({ report, error }: Attempt): number {
  if (error || !report) return Number.POSITIVE_INFINITY;
  return report.Objects.reduce((sum, { Changes }) => sum + 1 + Changes.length, 0);
}

async function planOfSkep(
  context: CliContext,
  resolved: ResolvedProject,
  options: DiffOptions & GuardOptions & { readonly isNamed: boolean },
): Promise<PlanReport> {
  const promoted = await readPromoted(context, options);
  const deploy = ({ path }: PlanSocket): Promise<unknown> => {
    const api = new ApiClient(targetFrom(`unix://${path}`));
    return deployProject({ ...context, api: () => api, interactive: false }, resolved, {
      ...options,
      promoted,
      prune: true,
      isPlan: true,
    });
  };
  return await planOf(context, deploy, options);
}

function planOfDocker(
  context: CliContext,
  stack: string,
  options: DiffOptions,
): Promise<PlanReport> {
  const { composeFile = [], resolveImage } = options;
  const command = [
    ...["docker", "stack", "deploy", "--prune"],
    ...composeFile.flatMap((file) => ["--compose-file", file]),
    ...(resolveImage === undefined ? [] : ["--resolve-image", resolveImage]),
    stack,
  ];
  return planOfCommand(context, command, options);
}
