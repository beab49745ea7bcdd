/**
 * Retires a node. It decides each step from what the cluster shows at that moment, and keeps no
 * record of its own, so a second run goes on where the first one has ended.
 */

import type { ApiNode } from "../../../../shared/domain/api/api-types.ts";
import { EDGE_LABEL } from "../../../../shared/domain/nodes/edge-nodes.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import type { ProblemList } from "../../../../shared/domain/verdict/problem.ts";
import type { MoveReport } from "../../../../shared/features/volume-moves/move-report.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { getNode, updateNode } from "../../../api/node-calls.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { capital } from "../../../base/output.ts";
import { poll } from "../../../base/poll.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, say, warn } from "../../../context/context.ts";
import { askPatiently, progressPrinter } from "../../../context/follow-progress.ts";
import { followMove, MOVES_PATH, successText } from "../../volume-moves/follow-move.ts";
import { isManager, isReady, nameOf } from "../nodes.ts";
import { awaitSteady } from "../steady-driver.ts";
import type { IsAbandoned } from "./abandon.ts";
import {
  awaitedAfterDrain,
  type Baseline,
  baselineOf,
  runningJobs,
  unwellServices,
} from "./awaited.ts";
import { detourAround } from "./contexts-driver.ts";
import { type ClusterFacts, homesOn, isFolder } from "./facts.ts";
import type { LeftData } from "./left-data.ts";
import { obstaclesToAsking, oldCopyObstacles, roleObstacles } from "./obstacles.ts";
import { asPlainWorker, planRetirement, planText, type Retirement, refusalOf } from "./plan.ts";
import { readCluster, readHoldings, rehearse } from "./read-driver.ts";

export interface RetireOptions {
  readonly yes: boolean;
  readonly dryRun: boolean;
  readonly isAbandoned: IsAbandoned;
  /** Of each wait. Moves have their own limits. */
  readonly timeoutMs: number;
}

const POLL_MS = 1_000;
/** A task without a health check may crash just after its start. */
const STEADY_MS = 5_000;
const SUCCESSOR_MS = 120_000;
export const AGAIN = "run the command again to finish";

export async function retire(own: CliContext, name: string, options: RetireOptions): Promise<void> {
  const node = await getNode(own, name);
  own.nameCluster?.();
  const detour = await detourAround(own, node);
  const { context } = detour;
  const plan = await examine(context, node.ID);
  const hostname = escapedLine(nameOf(plan.facts.node));
  const refuse = (lines: readonly string[]): void => {
    if (lines.length === 0) return;
    const head = `cannot retire ${hostname}, and nothing was changed:`;
    throw new CliError(EXIT.failed, [head, ...lines].join("\n"));
  };
  refuse(refusalOf(plan, options.isAbandoned));
  const { moves, obstacles } = await probeMoves(context, plan.rehearsal.moves);
  const problems = await readProblems(context);
  const ofCopies = oldCopyObstacles(plan.facts, plan.oldCopies, problems);
  refuse(refusalOf({ obstacles: [...ofCopies, ...obstacles], left: [] }, () => true));
  say(context, `${planText(plan, moves)}${detour.text}`);
  for (const unwell of unwellServices(problems)) warn(context, unwell);
  if (options.dryRun) return;
  if (!options.yes) await confirm(context, `Retire ${hostname}?`);
  await detour.begin();
  const baseline = baselineOf(plan.facts, problems, plan.oldCopies);
  await new Run(context, plan, baseline, options).finish();
  context.write(
    `Retired ${hostname}. Its data are still on its disk. ` +
      "Before you use the machine for something else, run `skep leave` there.\n",
  );
  await detour.end();
}

export interface Handover {
  readonly node: ApiNode;
  readonly successorId: string;
  /** The data that the user has given up. */
  readonly left: readonly LeftData[];
  readonly timeoutMs: number;
}

/** Retires a node without a question, and moves its volumes to the node that has just joined for it. */
export async function handOver(own: CliContext, handover: Handover): Promise<void> {
  const { node, successorId, left, timeoutMs } = handover;
  const detour = await detourAround(own, node, successorId);
  const { context } = detour;
  const show = progressPrinter(context);
  // A new edge needs a moment to serve, and a new manager to fetch the cluster's images.
  const { plan, trouble } = await awaitSteady(context, {
    steadyMs: 0,
    timeoutMs: Math.min(timeoutMs, SUCCESSOR_MS),
    look: async () => {
      const plan = await askPatiently(context, AGAIN, () => examine(context, node.ID, successorId));
      const lines = refusalOf(plan, (data) => isAmong(left, data));
      const text = lines.join("\n");
      return { plan, trouble: lines.length === 0 ? undefined : { text } };
    },
    show: () => show("wait", "waiting until the new node can take over"),
  }).finally(() => show("", ""));
  const head = `cannot retire ${escapedLine(nameOf(node))} yet. When this is fixed, ${AGAIN}:`;
  if (trouble) throw new CliError(EXIT.failed, `${head}\n${trouble.text}`);
  await detour.begin();
  const baseline = baselineOf(plan.facts, await readProblems(context), plan.oldCopies);
  await new Run(context, plan, baseline, { timeoutMs, successorId }).finish();
  await detour.end();
}

function isAmong(shown: readonly LeftData[], { key }: LeftData): boolean {
  return shown.some((one) => one.key === key && one.isOnlyCopy);
}

async function examine(
  context: CliContext,
  nodeId: string,
  successorId?: string,
): Promise<Retirement> {
  await followMovesUnderWay(context, await readCluster(context, nodeId));
  const facts = await readCluster(context, nodeId);
  const obstacles = obstaclesToAsking(facts);
  if (obstacles.length === 0) {
    return planRetirement(
      facts,
      await readHoldings(context, facts),
      await rehearse(context, facts, successorId),
    );
  }
  const rehearsal = { moves: [], refusals: [], services: [] };
  const all = isReady(facts.node) ? [...obstacles, ...roleObstacles(facts)] : obstacles;
  return { facts, rehearsal, obstacles: all, left: [], oldCopies: [] };
}

/** A killed run leaves its move under way. Ctrl-C does not cancel it, because it may be another's. */
async function followMovesUnderWay(context: CliContext, first: ClusterFacts): Promise<void> {
  const show = progressPrinter(context);
  await poll(context, {
    everyMs: POLL_MS,
    ask: async (round) => {
      const { node, volumes } = round === 1 ? first : await readCluster(context, first.node.ID);
      if (!isReady(node)) return undefined;
      return volumes.find(
        ({ NodeID, Move }) =>
          Move && !Move.Error && (NodeID === node.ID || Move.To === nameOf(node)),
      );
    },
    until: (moving) => moving === undefined,
    meanwhile: (moving) =>
      show("move", `waiting for the volume ${moving?.Name}, which is ${moving?.State}`),
  });
  show("", "");
}

/** Has both nodes of each move check for rsync, room and what a move refuses. */
async function probeMoves(
  context: CliContext,
  planned: readonly MoveReport[],
): Promise<{ readonly moves: readonly MoveReport[]; readonly obstacles: readonly string[] }> {
  const moves: MoveReport[] = [];
  const obstacles: string[] = [];
  for (const one of planned) {
    try {
      moves.push(await move(context, one, true));
    } catch (error) {
      if (!(error instanceof CliError) || error.exitCode !== EXIT.failed) throw error;
      obstacles.push(`${capital(error.message)}.`);
    }
  }
  return { moves, obstacles };
}

async function move(
  context: CliContext,
  planned: MoveReport,
  DryRun: boolean,
): Promise<MoveReport> {
  const body = { Name: planned.Volumes[0] ?? "", Node: planned.ToID, DryRun };
  const { signal } = context;
  signal.throwIfAborted();
  return followMove(context, await context.api().call(MOVES_PATH, { method: "POST", body }));
}

export function readProblems({ api, signal }: CliContext): Promise<ProblemList> {
  return api().call("/skep/v1/problems", { signal });
}

/** The node's own reports change its version, so a write may be out of sequence. */
export async function updatePatiently(
  context: CliContext,
  nodeId: string,
  change: (spec: NodeSpec) => NodeSpec,
): Promise<void> {
  const refusal = await askPatiently(context, AGAIN, () =>
    updateNode(context, nodeId, change).catch((error: unknown) => {
      const isFinal = error instanceof CliError && error.exitCode === EXIT.failed;
      if (isFinal && !isBecause(error, "out-of-sequence")) return error;
      throw error;
    }),
  );
  if (refusal !== undefined) throw refusal;
}

interface RunOptions {
  readonly timeoutMs: number;
  readonly successorId?: string;
}

class Run {
  readonly #context: CliContext;
  readonly #first: Retirement;
  readonly #id: string;
  readonly #baseline: Baseline;
  readonly #options: RunOptions;
  #hasDrained = false;
  #hasWaited = false;

  constructor(context: CliContext, first: Retirement, baseline: Baseline, options: RunOptions) {
    this.#context = context;
    this.#first = first;
    this.#id = first.facts.node.ID;
    this.#baseline = baseline;
    this.#options = options;
  }

  async finish(): Promise<void> {
    try {
      // Each step comes after a new look, so the removal follows one that has found nothing left.
      for (let isDone = false; !isDone;) isDone = await this.#step(await this.#examine());
    } catch (error) {
      if (this.#context.signal.aborted)
        throw new CliError(EXIT.interrupted, `interrupted; ${AGAIN}`);
      if (!(error instanceof CliError)) throw error;
      throw new CliError(error.exitCode, `${error.message}\n${await this.#undoDrain()}`);
    }
  }

  async #examine(): Promise<Retirement> {
    const context = this.#context;
    const { successorId, timeoutMs } = this.#options;
    const show = progressPrinter(context);
    // Each manager fetches in its own time, so the node may have got an image since the last look.
    const plan = await poll(context, {
      everyMs: POLL_MS,
      deadline: context.now() + Math.min(timeoutMs, SUCCESSOR_MS),
      ask: () => askPatiently(context, AGAIN, () => examine(context, this.#id, successorId)),
      until: ({ awaitsImages }) => !awaitsImages,
      meanwhile: () => show("wait", "waiting until another manager has the cluster's images"),
    }).finally(() => show("", ""));
    const lines = refusalOf(plan, (data) => isAmong(this.#first.left, data));
    if (lines.length === 0) return plan;
    const head = `cannot retire ${escapedLine(nameOf(plan.facts.node))} any more:`;
    throw new CliError(EXIT.failed, [head, ...lines].join("\n"));
  }

  /** Resolves with true after the last step. */
  async #step({ facts, rehearsal }: Retirement): Promise<boolean> {
    const context = this.#context;
    const { node } = facts;
    const name = escapedLine(nameOf(node));
    const isEdge = node.Spec.Labels?.[EDGE_LABEL] === "on";
    if (rehearsal.moves.length > 0) {
      for (const one of rehearsal.moves)
        context.write(successText(await move(context, one, false)));
    } else if (node.Spec.Availability !== "drain" && runningJobs(facts).length > 0) {
      await this.#wait(0, async (now) => runningJobs(now).map((job) => `the job ${job} runs`)[0]);
    } else if (node.Spec.Availability !== "drain") {
      this.#hasDrained = true;
      await updatePatiently(context, this.#id, (spec) => ({ ...spec, Availability: "drain" }));
      await this.#awaitServices();
      context.write(`Drained ${name}.\n`);
    } else if (!this.#hasWaited || (await this.#awaited(facts)) !== undefined) {
      await this.#awaitServices();
    } else if (isManager(node) || isEdge) {
      // An edge that is told so closes its ports in order, and deletes the sites' keys.
      await updatePatiently(context, this.#id, asPlainWorker);
      await this.#wait(POLL_MS, async (now) =>
        isManager(now.node) ? `${name} is still a manager` : undefined,
      );
      context.write(isManager(node) ? `Demoted ${name}.\n` : `${name} is no edge any more.\n`);
    } else {
      const { signal } = context;
      // The node still runs, but has no task any more.
      const query = { force: true };
      await context.api().call(`/nodes/${this.#id}`, { method: "DELETE", query, signal });
      return true;
    }
    return false;
  }

  async #awaited(facts: ClusterFacts): Promise<string | undefined> {
    return awaitedAfterDrain(this.#baseline, facts, await readProblems(this.#context));
  }

  /** Ends early for a new home on the node, whose tasks wait until the next step has moved it. */
  #awaitServices(): Promise<void> {
    this.#hasWaited = true;
    return this.#wait(STEADY_MS, async (facts) => {
      const hasNewHome = homesOn(facts).some((home) => !isFolder(home) || home.Services.length > 0);
      return hasNewHome || !isReady(facts.node) ? undefined : this.#awaited(facts);
    });
  }

  /** Waits until `awaited` has had nothing to say for `steadyMs`. */
  async #wait(
    steadyMs: number,
    awaited: (facts: ClusterFacts) => Promise<string | undefined>,
  ): Promise<void> {
    const context = this.#context;
    const show = progressPrinter(context);
    const ask = async (): Promise<string | undefined> =>
      awaited(await readCluster(context, this.#id));
    const { trouble } = await awaitSteady(context, {
      steadyMs,
      timeoutMs: this.#options.timeoutMs,
      look: async () => {
        const text = await askPatiently(context, AGAIN, ask);
        return { trouble: text === undefined ? undefined : { text } };
      },
      show: (text) => show("wait", `waiting: ${text}`),
    }).finally(() => show("", ""));
    if (trouble) throw new CliError(EXIT.notConverged, `timed out: ${escapedLine(trouble.text)}`);
  }

  /** Lets the tasks that found no other node run here again. Returns what the user reads last. */
  async #undoDrain(): Promise<string> {
    const { node } = this.#first.facts;
    const stays = `${escapedLine(nameOf(node))} stays in the cluster`;
    if (!this.#hasDrained) return `${stays}.`;
    const { Availability = "active" } = node.Spec;
    try {
      await updateNode(this.#context, this.#id, (spec) => ({ ...spec, Availability }));
      return `${stays}, and its availability is ${Availability} again.`;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      return `${stays}, and may still be drained: ${error.message}`;
    }
  }
}
