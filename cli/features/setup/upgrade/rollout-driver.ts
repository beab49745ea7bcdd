/** Upgrades the nodes one at a time, and stops at the first one that is not well afterwards. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { sendPackage } from "../machines/install-driver.ts";
import { type Machine, outputOf } from "../machines/machine.ts";
import { MachineProgress } from "../machines/progress.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import { awaitSteady } from "../steady-driver.ts";
import type { Managers } from "./cluster-driver.ts";
import { troubleAfter } from "./health.ts";
import { JOB_TIMEOUT_MS } from "./machines-driver.ts";
import { failureOf, stepText } from "./outcome.ts";
import { type Cluster, inOrder, managerObstacles, needsUpgrade, versionOf } from "./plan.ts";
import { FOLLOW, START } from "./scripts.ts";

export interface Target {
  readonly machine: Machine;
  /** The package for its architecture. */
  readonly file: string;
}

export interface Rollout {
  readonly managers: Managers;
  /** By node id. */
  readonly targets: ReadonlyMap<string, Target>;
  readonly version: string;
  /** How long a node may take to be well after its restart. */
  readonly timeoutMs: number;
}

/** The managers need some seconds to notice a problem. */
const STEADY_MS = 3_000;

/** Resolves with the cluster as it is in the end. */
export async function rollOut(
  context: CliContext,
  rollout: Rollout,
  first: Cluster,
): Promise<Cluster> {
  const { managers, targets, version } = rollout;
  const pending = ({ nodes }: Cluster): readonly ApiNode[] =>
    inOrder(nodes.filter((node) => targets.has(node.ID) && needsUpgrade(node, version)));
  const progress = new MachineProgress(context, pending(first).map(nameOf));
  try {
    // The lead may move, so the order is decided again for each node.
    for (let cluster = await managers.read(); ; ) {
      const [node, ...later] = pending(cluster);
      const target = node && targets.get(node.ID);
      if (node === undefined || target === undefined) return cluster;
      const run = new NodeUpgrade(context, rollout, node, target, progress);
      cluster = await run.finish().catch((error: unknown) => {
        throw run.stopped(error, later);
      });
    }
  } finally {
    progress.finish();
  }
}

class NodeUpgrade {
  readonly #context: CliContext;
  readonly #rollout: Rollout;
  readonly #node: ApiNode;
  readonly #target: Target;
  readonly #progress: MachineProgress;
  #isJobRunning = false;

  constructor(
    context: CliContext,
    rollout: Rollout,
    node: ApiNode,
    target: Target,
    progress: MachineProgress,
  ) {
    this.#context = context;
    this.#rollout = rollout;
    this.#node = node;
    this.#target = target;
    this.#progress = progress;
  }

  async finish(): Promise<Cluster> {
    const { managers, version } = this.#rollout;
    this.#show("sending the package");
    const path = await sendPackage(this.#target.machine, this.#target.file);
    // The upload may have taken long, so the cluster is read after it.
    const before = await managers.read();
    const [obstacle] = managerObstacles(before.nodes);
    if (obstacle !== undefined) throw new CliError(EXIT.failed, escapedLine(obstacle));
    const node = before.nodes.find(({ ID }) => ID === this.#node.ID);
    if (node === undefined || !isReady(node)) {
      throw new CliError(EXIT.failed, `it is ${node?.Status.State ?? "removed"}`);
    }
    await this.#install(path, node);
    const after = await this.#awaitHealth(before);
    this.#progress.set(nameOf(node), `runs Skep ${version}`, "done");
    return after;
  }

  async #install(path: string, node: ApiNode): Promise<void> {
    const { machine } = this.#target;
    const variables = { package: path, role: isManager(node) ? "manager" : "worker" };
    await outputOf(machine, "cannot begin", START, { variables });
    this.#isJobRunning = true;
    const output = await outputOf(machine, "cannot ask systemd", FOLLOW, {
      variables: { started: "1" },
      timeoutMs: JOB_TIMEOUT_MS,
      onLine: (line) => this.#show(stepText(line)),
    });
    this.#isJobRunning = false;
    const failure = failureOf(output, versionOf(node), this.#rollout.version);
    if (failure !== undefined) throw new CliError(EXIT.failed, failure);
  }

  async #awaitHealth(before: Cluster): Promise<Cluster> {
    const { managers, version, timeoutMs } = this.#rollout;
    this.#show("checking the node and its services");
    const { cluster, trouble } = await awaitSteady(this.#context, {
      steadyMs: STEADY_MS,
      timeoutMs,
      look: async () => {
        const cluster = await managers.read();
        return { cluster, trouble: troubleAfter(before, cluster, this.#node.ID, version) };
      },
      show: (text) => this.#show(`waiting: ${escapedLine(text)}`),
    });
    if (trouble === undefined) return cluster;
    const what = `it has Skep ${version}, but ${escapedLine(trouble.text)}`;
    throw new CliError(EXIT.notConverged, `${what}. \`skep status\` may say more`);
  }

  #show(text: string | undefined): void {
    if (text !== undefined) this.#progress.set(nameOf(this.#node), text);
  }

  /** Returns the error that says where the upgrade has stopped, and what is left. */
  stopped(error: unknown, later: readonly ApiNode[]): unknown {
    const isInterrupted = this.#context.signal.aborted;
    const known = isInterrupted ? new CliError(EXIT.interrupted, "interrupted") : error;
    if (!(known instanceof CliError)) return error;
    const name = escapedLine(nameOf(this.#node));
    this.#progress.set(nameOf(this.#node), isInterrupted ? "interrupted" : "failed", "failed");
    const lines = [
      `the upgrade stopped at ${name}: ${known.message.replace(/\.$/, "")}.`,
      this.#isJobRunning &&
        `${name} finishes its installation automatically, and rolls back if skepd does not start.`,
      later.length > 0 && `Not touched: ${escapedLine(later.map(nameOf).join(", "))}.`,
      isInterrupted ? "Run the command again to finish." : "Fix that, and run the command again.",
    ];
    return new CliError(known.exitCode, lines.filter(Boolean).join("\n"));
  }
}
