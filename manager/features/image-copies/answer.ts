/** Decides from which holder a node gets an image that it has failed to pull. */

import type { Node } from "../../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import type { ImageAnswer, ImageQuestion } from "../../../shared/features/image-copies/topics.ts";
import type { ReadTx } from "../../store/types.ts";
import { specOfTask } from "../problems/service-tasks.ts";
import type { CopiesView, Copy } from "./copies.ts";
import {
  canSupply,
  couldRun,
  type Holder,
  holdersOf,
  type ImageUser,
  isTrusted,
  keyOfUser,
} from "./holders.ts";

export interface Asked extends ImageQuestion {
  readonly node: Node;
  /** The copy that the node has been told to make. */
  readonly copy: Copy | undefined;
  /** The earlier answer to this question. */
  readonly before: ImageAnswer | undefined;
}

/** A node gets only the images of its tasks, of its copy, and those for a volume that moves to it. */
function usersOf(tx: ReadTx, { node, image, copy }: Asked): readonly ImageUser[] {
  const ofTasks = tx
    .by("task", "node", node.id)
    .filter((task) => isWanted(task) && !isTerminal(task.status.state))
    .map((task) => ({ id: task.serviceId, spec: specOfTask(tx, task) }))
    .filter((user) => keyOfUser(user) === image);
  if (ofTasks.length > 0) return ofTasks;
  if (copy?.order.image === image) return [copy.service];
  const moves = [...tx.all("volumeMove")];
  if (!moves.some(({ targetId, step }) => targetId === node.id && step === "copying")) return [];
  return [...tx.all("service")].filter((one) => keyOfUser(one) === image && couldRun(one, node));
}

export function answerQuestion(tx: ReadTx, view: CopiesView, asked: Asked): ImageAnswer {
  const { node, tried, before } = asked;
  const users = usersOf(tx, asked);
  const holders = users[0] === undefined ? [] : holdersOf(tx, view.holdings, users[0]);
  const sources = holders.filter(
    (holder) =>
      view.isConnected(holder.node.id) &&
      !tried.includes(holder.node.id) &&
      users.every((user) => canSupply(tx, user, holder, node)),
  );
  if (before && sources.some((holder) => holder.node.id === before.source?.nodeId)) return before;
  const source: Holder | undefined =
    sources.find((holder) => holder.node.id === node.id) ??
    sources.find((holder) => isTrusted(holder.node)) ??
    sources[0];
  const [newest] = holders;
  if (newest === undefined) return {};
  if (source === undefined) return { held: newest.held };
  return {
    held: { ...source.held, namedMs: newest.held.namedMs },
    source: { nodeId: source.node.id, transferId: view.newId() },
  };
}
