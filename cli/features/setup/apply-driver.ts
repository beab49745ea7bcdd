/** Carries a plan out, with a progress line for each machine. */
import type { ApiClient } from "../../api-client.ts";
import { type CliContext, warn } from "../../context.ts";
import { CliError, EXIT } from "../../exit.ts";
import { askDoctor, awaitNode, foundCluster, joinCluster } from "./join-driver.ts";
import { type Machine, MachineError } from "./machines/machine.ts";
import { MachineProgress } from "./machines/progress.ts";
import { hasSteps, type MachinePlan, type Plan } from "./plan/plan.ts";
import { prepareMachine } from "./prepare-driver.ts";
import { readCluster } from "./survey/facts-driver.ts";
import type { ClusterNode } from "./survey/survey.ts";

export interface Job {
  readonly own: MachinePlan;
  readonly machine: Machine;
  /** Skep's package, if the machine gets it. */
  readonly file: string | undefined;
}

export interface Work {
  readonly plan: Plan;
  readonly jobs: readonly Job[];
  /** A manager, or the machine that founds the cluster. */
  readonly manager: ApiClient;
  /** Called for one node at a time, as soon as it is ready. */
  readonly onNode: (login: string, node: ClusterNode) => Promise<void>;
}

export interface Applied {
  readonly nodes: readonly ClusterNode[];
  /** Of the machine on which apt took longest. */
  readonly aptMs: number;
}

export async function applyPlan(context: CliContext, work: Work): Promise<Applied> {
  const { plan, jobs, manager, onNode } = work;
  const progress = new MachineProgress(
    context,
    jobs.map(({ own }) => own.login),
  );
  const warnings: string[] = [];
  let aptMs = 0;
  let recorded = Promise.resolve();
  const prepare: Step = async ({ own, machine, file }, show) => {
    const tookMs = await prepareMachine(context, machine, own, file, show);
    aptMs = Math.max(aptMs, tookMs);
    show("waiting for the others");
  };
  const enter: Step = async ({ own, machine }, show) => {
    if (own.entry !== "none") show(own.entry === "init" ? "creating the cluster" : "joining");
    if (own.entry === "init") await foundCluster(context, machine, own, plan);
    if (own.entry === "join") await joinCluster(context, machine, own, manager);
    const node = await awaitNode(context, machine, manager);
    recorded = recorded.then(() => onNode(own.login, node));
    await recorded;
    show("in the cluster");
  };
  const examine =
    (nodes: readonly ClusterNode[]): Step =>
    async ({ own, machine }, show) => {
      show("running the network doctor");
      const findings = await askDoctor(context, machine, nodes);
      const textsOf = (level: string): readonly string[] =>
        findings.flatMap((one) => (one.level === level ? `${one.subject}: ${one.message}` : []));
      warnings.push(...textsOf("warning").map((text) => `${own.login}: ${text}`));
      const problems = textsOf("problem")
        .map((text) => `\n  ${text}`)
        .join("");
      if (problems !== "")
        throw new MachineError(machine.address, `the network doctor has found${problems}`);
      progress.set(
        own.login,
        `${own.facts.name} is a ${own.isManager ? "manager" : "worker"}`,
        "done",
      );
    };
  const members = jobs.filter(({ own }) => own.entry === "none");
  const joining = jobs.filter(({ own }) => own.entry !== "none");
  try {
    await inParallel(progress, joining, prepare);
    // A member's step restarts its skepd, and Raft changes its members one at a time.
    for (const job of members.filter(({ own }) => hasSteps(own))) {
      await inParallel(progress, [job], (...step) => prepare(...step).then(() => enter(...step)));
    }
    await inParallel(progress, members, enter);
    for (const job of joining.filter(({ own }) => own.isManager))
      await inParallel(progress, [job], enter);
    await inParallel(
      progress,
      joining.filter(({ own }) => !own.isManager),
      enter,
    );
    const { nodes } = await readCluster(manager, context.signal);
    await inParallel(progress, jobs, examine(nodes));
    return { nodes, aptMs };
  } finally {
    progress.finish();
    for (const warning of warnings) warn(context, warning);
  }
}

type Step = (job: Job, show: (text: string) => void) => Promise<void>;

/** Lets every machine finish the step, and then throws for all that have failed. */
async function inParallel(
  progress: MachineProgress,
  jobs: readonly Job[],
  step: Step,
): Promise<void> {
  const failures = jobs.map(async (job) => {
    const { login } = job.own;
    try {
      await step(job, (text) => progress.set(login, text));
      return [];
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const isInterrupted = error.exitCode === EXIT.interrupted;
      progress.set(login, isInterrupted ? "interrupted" : "failed", "failed");
      const reason = error instanceof MachineError ? error.reason : error.message;
      return [{ isInterrupted, text: `${login}: ${reason}` }];
    }
  });
  const failed = (await Promise.all(failures)).flat();
  if (failed.some(({ isInterrupted }) => isInterrupted)) {
    throw new CliError(EXIT.interrupted, "interrupted. Run the same command again to finish");
  }
  if (failed.length === 0) return;
  const texts = failed.map(({ text }) => text).join("\n");
  throw new CliError(
    EXIT.failed,
    `${texts}\nWhen that is fixed, run the same command again to finish.`,
  );
}
