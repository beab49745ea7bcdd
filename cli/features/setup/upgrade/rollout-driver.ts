/** Upgrades the nodes one at a time, and stops at the first one that is not well afterwards. */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { CliContext } from "../../../context/context.ts";
import { sendPackage } from "../machines/install-driver.ts";
import { type Machine, outputOf } from "../machines/machine.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import { awaitSteady } from "../steady-driver.ts";
import type { Managers } from "./cluster-driver.ts";
import { troubleAfter } from "./health.ts";
import { JOB_TIMEOUT_MS } from "./machines-driver.ts";
import { failureOf, stepText } from "./outcome.ts";
import { type Cluster, inOrder, managerObstacles, needsUpgrade, versionOf } from "./plan.ts";
import { FOLLOW, START } from "./scripts.ts";
import { oneAtATime, type Show, type Taken, type Turn } from "./turns-driver.ts";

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
export async function rollOut(context: CliContext, rollout: Rollout): Promise<Cluster> {
  const { managers, targets, version } = rollout;
  return oneAtATime(context, "upgrade", await managers.read(), ({ nodes }) =>
    inOrder(nodes.filter((node) => needsUpgrade(node, version))).flatMap((node) => {
      const target = targets.get(node.ID);
      return target === undefined ? [] : new NodeUpgrade(context, rollout, node, target);
    }),
  );
}

class NodeUpgrade implements Turn<Cluster> {
  readonly node: ApiNode;
  readonly #context: CliContext;
  readonly #rollout: Rollout;
  readonly #target: Target;
  #isJobRunning = false;

  constructor(context: CliContext, rollout: Rollout, node: ApiNode, target: Target) {
    this.#context = context;
    this.#rollout = rollout;
    this.node = node;
    this.#target = target;
  }

  async take(show: Show): Promise<Taken<Cluster>> {
    const { managers, version } = this.#rollout;
    show("sending the package");
    const path = await sendPackage(this.#target.machine, this.#target.file);
    // The upload may have taken long, so the cluster is read after it.
    const before = await managers.read();
    const [obstacle] = managerObstacles(before.nodes);
    if (obstacle !== undefined) throw new CliError(EXIT.failed, escapedLine(obstacle));
    const node = before.nodes.find(({ ID }) => ID === this.node.ID);
    if (node === undefined || !isReady(node)) {
      throw new CliError(EXIT.failed, `it is ${node?.Status.State ?? "removed"}`);
    }
    await this.#install(path, node, show);
    return { cluster: await this.#awaitHealth(before, show), result: `runs Skep ${version}` };
  }

  async #install(path: string, node: ApiNode, show: Show): Promise<void> {
    const { machine } = this.#target;
    const variables = { package: path, role: isManager(node) ? "manager" : "worker" };
    await outputOf(machine, "cannot begin", START, { variables });
    this.#isJobRunning = true;
    const output = await outputOf(machine, "cannot ask systemd", FOLLOW, {
      variables: { started: "1" },
      timeoutMs: JOB_TIMEOUT_MS,
      onLine: (line) => show(stepText(line)),
    });
    this.#isJobRunning = false;
    const failure = failureOf(output, versionOf(node), this.#rollout.version);
    if (failure !== undefined) throw new CliError(EXIT.failed, failure);
  }

  async #awaitHealth(before: Cluster, show: Show): Promise<Cluster> {
    const { managers, version, timeoutMs } = this.#rollout;
    show("checking the node and its services");
    const { cluster, trouble } = await awaitSteady(this.#context, {
      steadyMs: STEADY_MS,
      timeoutMs,
      look: async () => {
        const cluster = await managers.read();
        return { cluster, trouble: troubleAfter(before, cluster, this.node.ID, version) };
      },
      show: (text) => show(`waiting: ${escapedLine(text)}`),
    });
    if (trouble === undefined) return cluster;
    const what = `it has Skep ${version}, but ${escapedLine(trouble.text)}`;
    throw new CliError(EXIT.notConverged, `${what}. \`skep status\` may say more`);
  }

  async stop(): Promise<readonly string[]> {
    const rest = "finishes its installation automatically, and rolls back if skepd does not start";
    return this.#isJobRunning ? [`${nameOf(this.node)} ${rest}.`] : [];
  }
}
