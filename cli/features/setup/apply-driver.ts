/** Carries a plan out, with a progress line for each machine. */
import { SerialQueue } from "../../../shared/node/slots.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { asCliError, CliError, EXIT } from "../../base/exit.ts";
import type { ApiClient } from "../../connection/api-client.ts";
import { type CliContext, warn } from "../../context/context.ts";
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
  /** Runs on the manager before any machine joins. It has the terminal to itself. */
  readonly recover?: ((job: Job, plan: Plan) => Promise<void>) | undefined;
  /** Runs when all machines have Skep. */
  readonly beforeJoin?: () => Promise<void>;
  /** The id of a node that is known to be lost, so that its silence is no finding. */
  readonly lostId?: string | undefined;
}

export interface Applied {
  readonly nodes: readonly ClusterNode[];
  /** Of the machine on which apt took longest. */
  readonly aptMs: number;
}

export async function applyPlan(context: CliContext, work: Work): Promise<Applied> {
  const { jobs, manager } = work;
  const members = jobs.filter(({ own }) => own.entry === "none");
  const joining = jobs.filter(({ own }) => own.entry !== "none");
  const managers = joining.filter(({ own }) => own.isManager);
  const workers = joining.filter(({ own }) => !own.isManager);
  const steps = new Steps(context, work);
  try {
    await steps.prepare(jobs.filter(({ own }) => hasSteps(own)));
    await steps.recover();
    await work.beforeJoin?.();
    await steps.enter(members);
    // Raft changes its members one at a time.
    for (const job of managers) await steps.enter([job]);
    await steps.enter(workers);
    const { nodes } = await readCluster(manager, context.signal);
    await steps.examine(jobs, nodes);
    return { nodes, aptMs: steps.aptMs };
  } finally {
    steps.finish();
  }
}

/** Each step runs on its machines in parallel. It lets all finish, and throws for those that fail. */
class Steps {
  aptMs = 0;
  readonly #context: CliContext;
  readonly #work: Work;
  #progress: MachineProgress;
  readonly #records = new SerialQueue();
  readonly #warnings: string[] = [];

  constructor(context: CliContext, work: Work) {
    const logins = work.jobs.map(({ own }) => own.login);
    this.#context = context;
    this.#work = work;
    this.#progress = new MachineProgress(context, logins);
  }

  prepare(jobs: readonly Job[]): Promise<void> {
    return this.#onEach(jobs, async ({ own, machine, file }, show) => {
      const aptMs = await prepareMachine(this.#context, machine, own, file, show);
      this.aptMs = Math.max(this.aptMs, aptMs);
      show("waiting for the others");
    });
  }

  async recover(): Promise<void> {
    const { jobs, manager, recover, plan } = this.#work;
    const job = jobs.find(({ machine }) => machine.api === manager);
    if (recover === undefined || job === undefined) return;
    this.#progress.finish();
    await recover(job, plan);
    this.#progress = new MachineProgress(
      this.#context,
      jobs.map(({ own }) => own.login),
    );
  }

  enter(jobs: readonly Job[]): Promise<void> {
    const { plan, manager, onNode } = this.#work;
    return this.#onEach(jobs, async ({ own, machine }, show) => {
      if (own.entry === "init") {
        show("creating the cluster");
        await foundCluster(this.#context, machine, own, plan);
      } else if (own.entry === "join") {
        show("joining");
        await joinCluster(this.#context, machine, own, manager);
      }
      const node = await awaitNode(this.#context, machine, manager);
      await this.#records.run(() => onNode(own.login, node));
      show("in the cluster");
    });
  }

  examine(jobs: readonly Job[], nodes: readonly ClusterNode[]): Promise<void> {
    return this.#onEach(jobs, async ({ own, machine }, show) => {
      show("running the network doctor");
      const problems: string[] = [];
      const findings = await askDoctor(this.#context, machine, nodes, this.#work.lostId);
      for (const { level, subject, message } of findings) {
        if (level === "problem") problems.push(`\n  ${plainLine(`${subject}: ${message}`)}`);
        else this.#warnings.push(`${own.login}: ${subject}: ${message}`);
      }
      if (problems.length > 0) {
        throw new MachineError(machine.address, `the network doctor has found${problems.join("")}`);
      }
      const role = own.isManager ? "manager" : "worker";
      this.#progress.set(own.login, `${own.facts.name} is a ${role}`, "done");
    });
  }

  finish(): void {
    this.#progress.finish();
    for (const warning of this.#warnings) warn(this.#context, warning);
  }

  async #onEach(
    jobs: readonly Job[],
    step: (job: Job, show: (text: string) => void) => Promise<void>,
  ): Promise<void> {
    const { signal } = this.#context;
    const attempts = jobs.map(async (job) => {
      const { login } = job.own;
      try {
        await step(job, (text) => this.#progress.set(login, text));
        return [];
      } catch (error) {
        const known = asCliError(error);
        if (known === undefined) throw error;
        this.#progress.set(login, signal.aborted ? "interrupted" : "failed", "failed");
        return `${login}: ${known instanceof MachineError ? known.why : known.message}\n`;
      }
    });
    const failures = (await Promise.all(attempts)).flat().join("");
    const again = "the same command again to finish";
    if (signal.aborted) throw new CliError(EXIT.interrupted, `interrupted. Run ${again}`);
    if (failures === "") return;
    throw new CliError(EXIT.failed, `${failures}When that is fixed, run ${again}.`);
  }
}
