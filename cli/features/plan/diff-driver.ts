/** Finds what a deploy of a Compose file would change. */

import type { PlanReport } from "../../../shared/domain/api/plan-report.ts";
import { LABELS } from "../../../shared/domain/gen/labels.ts";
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

/** What a way to deploy would change, or why it would fail. */
type Attempt = { readonly notes: string } & (
  | { readonly report: PlanReport }
  | { readonly error: CliError }
);

/**
 * `docker stack deploy` reads a file in its own way. A stack that it may have deployed is therefore
 * compared in both ways, and the way that explains more of the running stack counts. If that is
 * Docker's, a note has what Skep's own deploy would change.
 */
export async function diffOf(
  context: CliContext,
  stack: string | undefined,
  options: DiffOptions,
): Promise<PlanReport> {
  let built: readonly string[] = [];
  const set = parseSetOption(options);
  const values = (name: string) => readValues(context, name, set);
  let best = await attempt(context, async (quiet) => {
    const resolved = await resolveProject(quiet, stack, { ...options, values });
    built = builtServices(resolved, options);
    return planOfSkep(quiet, resolved, { ...options, isNamed: stack !== undefined });
  });
  if (
    stack !== undefined &&
    sizeOf(best) > 0 &&
    (await mayBeDockers(context, stack, options, best))
  ) {
    const dockers = await attempt(context, (quiet) => planOfDocker(quiet, stack, options));
    if (sizeOf(dockers) < sizeOf(best)) {
      if ("report" in best) context.note(`${DOCKERS_WAY}\n${diffText(best.report)}`);
      best = dockers;
    }
  }
  if (sizeOf(best) > 0) context.note(best.notes);
  // Silence would say that a deploy changes nothing.
  else if (built.length > 0) context.note(unbuiltNote(built));
  if ("error" in best) throw best.error;
  return best.report;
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
  if (running.length === 0) return "error" in skeps;
  // The conversion gives each new service this label.
  if (running.every(({ Labels }) => Labels?.[LABELS.startTimeout.name] !== undefined)) return false;
  const path = `/skep/v1/stacks/${encodeURIComponent(stack)}/history` as const;
  const [newest] = (await context.api().find(path)) ?? [];
  return newest?.Origin !== "deploy" && newest?.Origin !== "rollback";
}

async function attempt(
  context: CliContext,
  plan: (quiet: CliContext) => Promise<PlanReport>,
): Promise<Attempt> {
  let notes: string = "";
  const note = (text: string): void => {
    notes = [notes, text].join("");
  };
  try {
    const report = await plan({ ...context, note });
    return {
      notes,
      report: { ...report, Objects: report.Objects.filter(({ Action }) => Action !== "none") },
    };
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode === EXIT.interrupted) throw error;
    return { notes, error };
  }
}

function sizeOf(one: Attempt): number {
  if ("error" in one) return Number.POSITIVE_INFINITY;
  return one.report.Objects.reduce((sum, { Changes }) => sum + 1 + Changes.length, 0);
}

async function planOfSkep(
  context: CliContext,
  resolved: ResolvedProject,
  options: DiffOptions & { readonly isNamed: boolean },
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
