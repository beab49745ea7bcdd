/** Decides from which holder a node gets an image that it has failed to pull. */

import { isSameTemplate } from "../../../shared/domain/images/unpinned-writer.ts";
import type { Node } from "../../../shared/domain/objects.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import {
  type ImageAnswer,
  type ImageQuestion,
  MAX_LIST_ITEMS,
  TASK_KEY,
  withDigests,
} from "../../../shared/features/image-copies/topics.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { lastRunElsewhereIn, storedImageOf } from "../../dispatcher/other-node.ts";
import type { ReadTx } from "../../store/types.ts";
import { isReachable } from "../../volumes/home.ts";
import { specOfTask } from "../problems/services/service-tasks.ts";
import type { CopiesView, Copy } from "./copies.ts";
import {
  couldRun,
  type Holder,
  holdersOf,
  type ImageUser,
  isTrusted,
  keyOfUser,
  vouchersOf,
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

/** Tells a node that gets no source whether it should wait for others. */
function absenceIn(tx: ReadTx, view: CopiesView): ImageAnswer {
  const nodes = [...tx.all("node")];
  // A node whose join has failed has no description and no image, and may never count as down.
  const isAwaited = (node: Node): boolean =>
    node.description !== undefined && isReachable(node) && !view.isConnected(node.id);
  if (nodes.some(isAwaited)) return { isIncomplete: true };
  const down = nodes.filter(({ role, status }) => role === "manager" && status.state === "down");
  return down.length > 0 ? { downManagers: down.map(({ id }) => id) } : {};
}

/** Names the image that last ran with a moved task's data, unless an update asks for the tag's. */
function imageOfLastRun(tx: ReadTx, view: CopiesView, node: Node, id: TaskId): ImageAnswer {
  const task = tx.get("task", id);
  if (task?.nodeId !== node.id) return {};
  const [, digest] = storedImageOf(tx, task)?.split("@") ?? [];
  if (digest !== undefined) return { held: withDigests(digest, [digest]) };
  const spec = specOfTask(tx, task);
  const last = lastRunElsewhereIn(tx)(task, spec);
  if (last === undefined || !isSameTemplate(specOfTask(tx, last), spec)) return {};
  const held = view.holdings.get(TASK_KEY + last.id)?.get(last.nodeId);
  if (held !== undefined) return held.isLocal ? {} : { held };
  if (absenceIn(tx, view).isIncomplete) return { isIncomplete: true };
  // A node that was lost before this leader's election has reported nothing, but it has left a copy.
  const [newest] = holdersOf(tx, view, { id: task.serviceId, spec });
  return newest === undefined ? {} : { held: newest.held };
}

export function answerQuestion(tx: ReadTx, view: CopiesView, asked: Asked): ImageAnswer {
  const { node, tried, before, movedTaskId } = asked;
  if (movedTaskId !== undefined) return imageOfLastRun(tx, view, node, movedTaskId);
  const users = usersOf(tx, asked);
  const holders = users[0] === undefined ? [] : holdersOf(tx, view, users[0]);
  const [newest] = holders;
  if (newest === undefined) return absenceIn(tx, view);
  const untried = holders.filter(({ node: { id } }) => view.isConnected(id) && !tried.includes(id));
  const sourcesOf = (isLastResort: boolean): readonly Holder[] =>
    untried.flatMap((holder) => {
      const words = users.map((user) =>
        vouchersOf(tx, view, { user, holder, target: node, isLastResort }),
      );
      if (words.includes(undefined)) return [];
      const via = [...new Set(words.flatMap((ids) => ids ?? []))].filter((id) => id !== node.id);
      return [{ node: holder.node, held: { ...holder.held, via } }];
    });
  const vouched = sourcesOf(false);
  const sources = vouched.length > 0 ? vouched : sourcesOf(true);
  const earlier = sources.find((holder) => holder.node.id === before?.source?.nodeId);
  if (before && earlier && earlier.held.id === before.held?.id) return before;
  const own = sources.find((holder) => holder.node.id === node.id);
  const source = own ?? sources.find((holder) => isTrusted(holder.node)) ?? sources[0];
  if (source === undefined) return { held: newest.held, ...absenceIn(tx, view) };
  const accepted = new Set([...users.map(({ id }) => id), ...(own?.held.services ?? [])]);
  const services = [...accepted].slice(0, MAX_LIST_ITEMS);
  return {
    held: { ...source.held, services, namedMs: newest.held.namedMs },
    source: { nodeId: source.node.id, transferId: view.newId() },
  };
}
