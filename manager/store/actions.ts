/**
 * Applies log entries to the state. Deterministic, so that all managers hold the same state. An
 * action without its object does nothing; an unreadable entry changes nothing.
 */
import { skep } from "../../proto/messages.ts";
import type { Draft } from "../../shared/domain/codec.ts";
import type { Meta, Node, Task } from "../../shared/domain/objects.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { isSame } from "../../shared/util/is-same.ts";
import { whyLater } from "./entry-form.ts";
import { batchOf, raisedLevel } from "./entry-level.ts";
import type { Row } from "./schema.ts";
import { decodeStoreObject, encodeStoreObject, tableNamed } from "./schema.ts";
import type { State } from "./state.ts";
import { applyDelta, taskDelta } from "./task-delta.ts";
import type { Change, Origin, TableName, Tables } from "./types.ts";

export type StoreAction = skep.v1.StoreAction.$Properties;

export function encodeUpdate<T extends TableName>(
  table: T,
  before: Tables[T],
  after: Tables[T],
): StoreAction {
  if (table === "task") {
    const delta = taskDelta(before as Task, after as Task);
    if (delta !== undefined) return { taskDelta: delta };
  }
  return { update: encodeStoreObject(table, after) };
}

export interface AppliedEntry {
  readonly changes: readonly Change[];
  readonly origin: Origin;
}

export function applyBatch(state: State, data: Uint8Array, index: number): AppliedEntry {
  const level = raisedLevel(data);
  const applied = allOrNothing(state, (changes) => {
    const { origin, actions } = applyBytes(state, batchOf(data), index, changes);
    // An unknown action changes nothing, so most entries need no second look.
    const later = level > 0 || changes.length < actions ? whyLater(data) : undefined;
    if (later !== undefined) throw new ClusterError("FAILED_PRECONDITION", later);
    return origin;
  });
  state.level = Math.max(state.level, level);
  return applied;
}

function allOrNothing(state: State, apply: (changes: Change[]) => Origin): AppliedEntry {
  const changes: Change[] = [];
  try {
    const origin = apply(changes);
    return { changes, origin };
  } catch (error) {
    for (const { table, before, after } of changes.reverse()) {
      if (before !== undefined) state.put(table, before as never);
      else if (after !== undefined) state.remove(table, after.id);
    }
    throw error;
  }
}

function applyBytes(
  state: State,
  bytes: Uint8Array,
  index: number,
  changes: Change[],
): { readonly origin: Origin; readonly actions: number } {
  const { actions, writtenMs, raftId } = skep.v1.StoreBatch.decode(bytes);
  for (const action of actions) {
    const change = applyAction(state, action, index);
    if (change !== undefined) changes.push(change);
  }
  return { origin: { writtenMs, raftId }, actions: actions.length };
}

function applyAction(state: State, action: StoreAction, index: number): Change | undefined {
  if (action.taskDelta) return applyDelta(state, action.taskDelta, index);
  const written = action.create ?? action.update;
  if (written) {
    const row = decodeStoreObject(written);
    stamp(row.object, index);
    if (row.table === "node") keepUnchanged(row.object, state.get("node", row.object.id));
    Object.freeze(row.object);
    return putRow(state, row);
  }
  if (action.remove) {
    const table = tableNamed(action.remove.table ?? "");
    const before = state.remove(table, action.remove.id ?? "");
    return before && ({ table, kind: "remove", before } as Change);
  }
  return undefined;
}

function stamp(object: { readonly meta: Meta }, index: number): void {
  (object.meta as Draft<Meta>).versionIndex = index;
}

/**
 * Listeners tell by identity whether a node's spec or description has changed. Most writes of a node
 * change only its state or its networks, and must not make them all look at the node again.
 */
function keepUnchanged(node: Draft<Node>, before: Node | undefined): void {
  const { spec, description } = before ?? {};
  if (spec && isSame(spec, node.spec)) node.spec = spec;
  if (description && isSame(description, node.description)) node.description = description;
}

function putRow(state: State, { table, object: after }: Row): Change {
  const before = state.put(table, after as never);
  return before === undefined
    ? ({ table, kind: "create", after } as Change)
    : ({ table, kind: "update", after, before } as Change);
}
