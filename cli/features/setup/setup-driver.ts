/** The course that `skep setup`, `skep node add` and `skep recover` share: survey, plan, ask, apply. */

import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { plainText } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { rememberMachines } from "../../connection/known-clusters.ts";
import { confirm } from "../../context/confirm-driver.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { applyPlan, type Job, type Work } from "./apply-driver.ts";
import type { LocalContext } from "./context-driver.ts";
import { architectureOf } from "./packages/layout.ts";
import { type ServerPackage, serverPackages } from "./packages/server-packages-driver.ts";
import { hasSteps, type Plan, planSetup, type Wanted } from "./plan/plan.ts";
import { count, firewallText, planText } from "./plan/plan-text.ts";
import { nodeOf } from "./survey/survey.ts";
import type { Survey } from "./survey/survey-driver.ts";

export interface SetupOptions extends Omit<Wanted, "version" | "recovers"> {
  readonly package?: readonly string[];
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

export interface Setup {
  readonly survey: Survey;
  readonly options: SetupOptions;
  /** When the machines were logged in to. */
  readonly sinceMs: number;
  /** `skep node add` has no context to write. */
  readonly localContextOf?: (plan: Plan) => LocalContext;
  readonly recover?: Work["recover"];
}

export async function setUp(context: CliContext, setup: Setup): Promise<void> {
  const { survey, options, recover } = setup;
  const recovers = recover !== undefined;
  const { plan, jobs, refusals } = await planMachines(context, survey, { ...options, recovers });
  const hasWork = plan.machines.some(hasSteps);
  if (refusals.size > 0 && (options.yes === true || !hasWork)) {
    if (plan.refusals.size > 0) context.write(firewallText(plan));
    throw unusable(refusals);
  }
  const local = setup.localContextOf?.(plan);
  const changes = hasWork || local?.text !== undefined;
  context.write(`${planText(plan)}${local?.text ?? ""}\n`);
  context.write(
    hasWork ? `${firewallText(plan)}\n` : changes || recover ? "" : "Nothing to change.\n",
  );
  for (const warning of [...survey.warnings, ...plan.warnings]) warn(context, warning);
  if (options.dryRun === true) {
    if (refusals.size > 0) throw unusable(refusals);
    return;
  }
  const askedMs = context.now();
  if (changes && options.yes !== true) {
    const without = refusals.size > 0 ? `, without ${[...refusals.keys()].join(", ")}` : "";
    await confirm(context, `Set up these machines${without}?`);
  }
  const sinceMs = setup.sinceMs + context.now() - askedMs;
  const manager = survey.cluster?.api ?? jobs[0]?.machine.api;
  if (manager === undefined) throw unusable(refusals);
  const { nodes: all, aptMs } = await applyPlan(context, {
    plan,
    jobs,
    manager,
    recover,
    onNode: async (login, { id }) => {
      await local?.onNode(login);
      await rememberMachines([[id, login]]);
    },
  });
  // A recovery says itself what to do with the lost nodes.
  const nodes = all.filter(({ isReady }) => isReady || recover === undefined);
  const usage = (await local?.check()) ?? "";
  const managers = count(nodes.filter(({ isManager }) => isManager).length, "manager");
  const down = nodes.filter(({ isReady }) => !isReady).map(({ name }) => name);
  const state =
    down.length === 0 ? "The cluster is ready" : "These machines are ready. The cluster";
  context.write(`${state}: ${count(nodes.length, "node")}, ${managers}.\n${usage}`);
  if (down.length > 0) warn(context, `not ready: ${down.join(", ")}. See \`skep status\``);
  const [total, apt] = [context.now() - sinceMs, aptMs].map((ms) => Math.round(ms / 1000));
  if (hasWork) context.write(`Took ${total} s, ${apt} s of them in the package manager.\n`);
}

export interface Planned {
  readonly plan: Plan;
  readonly jobs: readonly Job[];
  /** The machines that can't be used, by login. */
  readonly refusals: ReadonlyMap<string, string>;
}

/** Gets the packages, plans, and prints why machines can't be used. */
export async function planMachines(
  context: CliContext,
  survey: Survey,
  options: SetupOptions & Pick<Wanted, "recovers">,
): Promise<Planned> {
  const packages = await packagesFor(context, survey, options.package ?? []);
  const version = [...packages.values()][0]?.version ?? SKEP_VERSION;
  const wanted = { ...options, version };
  const plan = planSetup(survey.machines, survey.cluster?.facts, survey.probes, wanted);
  const refusals = new Map([...survey.refusals, ...plan.refusals]);
  for (const [login, reason] of refusals) {
    const line = `✘ ${login}: ${reason}.\n`;
    // Its commands are for the other cluster, so they must not get the way to this one.
    if (survey.foreign.includes(login)) context.rawNote(plainText(line));
    else context.note(line);
  }
  return { plan, jobs: jobsOf(plan, survey, packages), refusals };
}

function unusable(refusals: ReadonlyMap<string, string>): CliError {
  const names = [...refusals.keys()].join(", ");
  const them = refusals.size === 1 ? "it" : "them";
  return new CliError(
    EXIT.failed,
    `cannot use ${names}, so nothing was changed. Fix that, or run the command without ${them}`,
  );
}

/** By architecture. Machines that have this version already need no package, nor its download. */
function packagesFor(
  { note, signal }: CliContext,
  { machines, cluster }: Survey,
  files: readonly string[],
): Promise<ReadonlyMap<string, ServerPackage>> {
  const newcomers = machines.filter((one) => nodeOf(one, cluster?.facts) === undefined);
  const architectures = newcomers.flatMap(
    ({ facts }) => architectureOf(facts.system.architecture) ?? [],
  );
  const lacking = newcomers.some(
    ({ facts }) => files.length > 0 || facts.skepVersion !== SKEP_VERSION,
  );
  return lacking
    ? serverPackages({ architectures, files, note, signal })
    : Promise.resolve(new Map());
}

function jobsOf(
  plan: Plan,
  survey: Survey,
  packages: ReadonlyMap<string, ServerPackage>,
): readonly Job[] {
  return plan.machines.flatMap((own) => {
    const machine = survey.machines.find(({ login }) => login === own.login)?.machine;
    const given = packages.get(architectureOf(own.facts.system.architecture) ?? "");
    return machine ? { own, machine, file: own.installsSkep ? given?.file : undefined } : [];
  });
}
