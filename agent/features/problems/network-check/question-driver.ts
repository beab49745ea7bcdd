/** Asks from inside one container for a name, another node and a task beside it. */
import type { NodeId } from "../../../../shared/util/ids.ts";
import { questionOf } from "../../../network/doctor/containers.ts";
import { droppingChains } from "../../../network/doctor/firewall.ts";
import { SMALL_BYTES } from "../../../network/doctor/probe.ts";
import { askFrom } from "../../../network/doctor/probe-driver.ts";
import { NetCommands } from "../../../network/kernel/commands/commands-driver.ts";
import { probeTable } from "../../../network/kernel/container/probe-driver.ts";
import type { NetworkModel } from "../../../network/model.ts";
import { answerFaults, type Fault } from "./faults.ts";
import { type LocalTask, peersOf, tasksBeside } from "./local-tasks.ts";
import { BURST, measureLoss } from "./packets-driver.ts";
import { pathsTo } from "./plan-paths.ts";
import { inTurn } from "./turns.ts";

export interface QuestionOptions {
  readonly model: NetworkModel;
  readonly hasTrouble: (peer: NodeId) => boolean;
  readonly signal: AbortSignal;
}

/** The container tries only those that answer the host, so a failure lies between the two. */
export async function askInside(
  { model, hasTrouble, signal }: QuestionOptions,
  task: LocalTask,
  all: readonly LocalTask[],
  round: number,
): Promise<readonly Fault[]> {
  const peers = peersOf(model, task).filter((id) => !hasTrouble(id));
  const [path] = inTurn(peers, 1, round).flatMap((id) => pathsTo(model, [task.overlay], id));
  const [beside] = inTurn(tasksBeside(task, all), 1, round);
  const answering =
    path && (await measureLoss(path, SMALL_BYTES, BURST)) === 0 ? [path.address] : [];
  const neighbour = beside && (await probeTable(beside.address)) ? beside.address : undefined;
  const question = questionOf(model, task.member, task.pid, answering);
  const [answer] = question ? await askFrom({ ...question, neighbour }, signal) : [];
  if (answer === undefined) return [];
  const isForwarded = answer.reachesPeer ?? answer.reachesNeighbour ?? false;
  return answerFaults(task, answer, isForwarded ? [] : await blockingChains(signal));
}

async function blockingChains(signal: AbortSignal): Promise<readonly string[]> {
  const chains = await new NetCommands([]).must("nft", ["-j", "list", "chains"], signal);
  return droppingChains(chains, "forward");
}
