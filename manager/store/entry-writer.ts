/**
 * Writes one log entry (a StoreBatch) into a buffer.
 *
 * The most frequent change, a task's state or node, has a handwritten encoder, because the
 * generated one costs several times as much as the decision. Both write the same bytes; unusual
 * values (non-ASCII text, ports, withdrawn tasks, generic resources, integers above 53 bits) use
 * the generated one.
 *
 * The writer also keeps the object that decoding would give, to save the leader the decoding.
 */

import { skep } from "../../proto/messages.ts";
import type { Instant } from "../../shared/clock.ts";
import type { Draft } from "../../shared/domain/codec.ts";
import { intern } from "../../shared/domain/codec.ts";
import { copyTask } from "../../shared/domain/gen/objects.ts";
import type { Meta, Task, TaskStatus } from "../../shared/domain/objects.ts";
import { TASK_STATES } from "../../shared/domain/task-state.ts";
import { sameButForHotFields, sameGeneric } from "./task-delta.ts";

const FIRST_BYTES = 4_096;
/** StoreBatch.actions and StoreAction.task_delta, both with a length. */
const ACTIONS = 0x0a;
const TASK_DELTA = 0x22;
const BATCH = { writtenMs: 0x10, raftId: 0x18 };
/** Tags: field number * 8 + wire type. */
const DELTA = {
  id: 0x0a,
  status: 0x12,
  nodeId: 0x1a,
  desiredState: 0x20,
  updatedMs: 0x28,
  milestonesMs: 0x42,
};
const STATUS = { state: 0x08, timestampMs: 0x10, message: 0x1a, err: 0x22, container: 0x2a };
const CONTAINER = { containerId: 0x0a, pid: 0x10, exitCode: 0x18 };
const MAX_INT32 = 0x7fff_ffff;
/** More than all tags, lengths and numbers of a delta take. */
const FIXED_BYTES = 128;
const VARINT_BYTES = 8;
const UNCHANGED: readonly number[] = [];

export type StoreAction = skep.v1.StoreAction.$Properties;

/** By whom and when an entry was written. Zeros if unknown. */
export interface Origin {
  /** The leader's clock. */
  readonly writtenMs: Instant;
  /** The leader's. */
  readonly raftId: number;
}

/** With each action's result, if known without decoding. */
export interface WrittenEntry {
  readonly origin: Origin;
  readonly bytes: Uint8Array;
  readonly ends: readonly number[];
  readonly tasks: readonly (Task | undefined)[];
}

export interface WriterPosition {
  readonly bytes: number;
  readonly actions: number;
}

export class EntryWriter {
  #bytes: Uint8Array = new Uint8Array(FIRST_BYTES);
  #at = 0;
  readonly #ends: number[] = [];
  readonly #tasks: (Task | undefined)[] = [];

  get bytes(): number {
    return this.#at;
  }

  get actions(): number {
    return this.#ends.length;
  }

  mark(): WriterPosition {
    return { bytes: this.#at, actions: this.#ends.length };
  }

  rewind({ bytes, actions }: WriterPosition): void {
    this.#at = bytes;
    this.#ends.length = actions;
    this.#tasks.length = actions;
  }

  add(action: StoreAction): void {
    const body = skep.v1.StoreAction.encode(action).finish();
    this.#reserve(body.length + 16);
    this.#int(ACTIONS, body.length);
    this.#bytes.set(body, this.#at);
    this.#at += body.length;
    this.#end(undefined);
  }

  /**
   * Writes a task's change as a delta. Returns the new task without its version, or undefined if
   * the change needs the generated encoder.
   */
  addTask(before: Task, after: Task, meta: Meta): Task | undefined {
    const moved = before.nodeId !== after.nodeId;
    const status = before.status === after.status ? undefined : after.status;
    const desired =
      before.desiredState === after.desiredState ? 0 : TASK_STATES[after.desiredState];
    const milestones =
      before.milestonesMs === after.milestonesMs ? UNCHANGED : (after.milestonesMs ?? []);
    // A delta can't express an empty node id, a desired state of 0, or the loss of milestones.
    const plain =
      sameButForHotFields(before, after) &&
      sameGeneric(before, after) &&
      (after.nodeId !== "" || !moved) &&
      (desired > 0 || before.desiredState === after.desiredState) &&
      (status === undefined || isPlain(status)) &&
      (milestones === UNCHANGED || (milestones.length > 0 && milestones.every(isVarint))) &&
      isVarint(meta.updatedMs);
    if (!plain) return undefined;
    const start = this.#at;
    const nodeId = moved ? after.nodeId : "";
    if (!this.#delta(after.id, status, nodeId, desired, meta.updatedMs, milestones)) {
      this.#at = start;
      return undefined;
    }
    // Built from `before`, as a decoder does.
    const task = copyTask(before);
    task.meta = meta;
    if (status !== undefined) task.status = ownStatus(status);
    task.nodeId = after.nodeId;
    task.desiredState = after.desiredState;
    if (milestones !== UNCHANGED) task.milestonesMs = milestones;
    this.#end(Object.freeze(task));
    return task;
  }

  finish(origin: Origin): WrittenEntry {
    this.#reserve(FIXED_BYTES);
    this.#int(BATCH.writtenMs, origin.writtenMs);
    this.#int(BATCH.raftId, origin.raftId);
    const bytes = this.#bytes.slice(0, this.#at);
    return { origin, bytes, ends: this.#ends, tasks: this.#tasks };
  }

  #end(task: Task | undefined): void {
    this.#ends.push(this.#at);
    this.#tasks.push(task);
  }

  #delta(
    id: string,
    status: TaskStatus | undefined,
    nodeId: string,
    desired: number,
    updatedMs: number,
    milestones: readonly number[],
  ): boolean {
    const textBytes = id.length + nodeId.length + textLengthOf(status);
    this.#reserve(FIXED_BYTES + textBytes + VARINT_BYTES * milestones.length);
    const action = this.#open(ACTIONS);
    const delta = this.#open(TASK_DELTA);
    if (!this.#text(DELTA.id, id)) return false;
    if (status !== undefined && !this.#status(status)) return false;
    if (!this.#text(DELTA.nodeId, nodeId)) return false;
    this.#int(DELTA.desiredState, desired);
    this.#int(DELTA.updatedMs, updatedMs);
    if (milestones.length > 0) {
      const packed = this.#open(DELTA.milestonesMs);
      for (const ms of milestones) this.#varint(ms);
      this.#close(packed);
    }
    this.#close(delta);
    this.#close(action);
    return true;
  }

  #status(status: TaskStatus): boolean {
    const start = this.#open(DELTA.status);
    this.#int(STATUS.state, TASK_STATES[status.state]);
    this.#int(STATUS.timestampMs, status.timestampMs);
    if (!this.#text(STATUS.message, status.message)) return false;
    if (!this.#text(STATUS.err, status.err ?? "")) return false;
    const { container } = status;
    if (container !== undefined) {
      const inner = this.#open(STATUS.container);
      if (!this.#text(CONTAINER.containerId, container.containerId)) return false;
      this.#int(CONTAINER.pid, container.pid);
      this.#int(CONTAINER.exitCode, container.exitCode);
      this.#close(inner);
    }
    this.#close(start);
    return true;
  }

  /** Starts a message and returns where its content starts. Leaves one byte for its length. */
  #open(tag: number): number {
    this.#bytes[this.#at] = tag;
    this.#at += 2;
    return this.#at;
  }

  #close(start: number): void {
    const size = this.#at - start;
    const lengthBytes = varintSize(size);
    if (lengthBytes > 1) this.#bytes.copyWithin(start + lengthBytes - 1, start, this.#at);
    this.#at = start - 1;
    this.#varint(size);
    this.#at += size;
  }

  #int(tag: number, value: number): void {
    if (value === 0) return;
    this.#bytes[this.#at++] = tag;
    this.#varint(value);
  }

  #varint(value: number): void {
    const bytes = this.#bytes;
    let rest = value;
    while (rest > 0x7f) {
      bytes[this.#at++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    bytes[this.#at++] = rest;
  }

  /** Returns false for non-ASCII text. */
  #text(tag: number, text: string): boolean {
    const { length } = text;
    if (length === 0) return true;
    this.#int(tag, length);
    const bytes = this.#bytes;
    let at = this.#at;
    for (let i = 0; i < length; i++) {
      const code = text.charCodeAt(i);
      if (code > 0x7f) return false;
      bytes[at++] = code;
    }
    this.#at = at;
    return true;
  }

  #reserve(size: number): void {
    const needed = this.#at + size;
    if (needed <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(needed, 2 * this.#bytes.length));
    grown.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = grown;
  }
}

function ownStatus(status: TaskStatus): TaskStatus {
  const { state, timestampMs, err, container } = status;
  const own: Draft<TaskStatus> = { state, timestampMs, message: intern(status.message) };
  if (err !== undefined && err !== "") own.err = intern(err);
  if (container !== undefined) {
    const { containerId, pid, exitCode } = container;
    own.container = { containerId, pid, exitCode };
  }
  return own;
}

function isVarint(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 0;
}

function isPlain({ timestampMs, container, ports, withdrawn }: TaskStatus): boolean {
  return (
    isVarint(timestampMs) &&
    withdrawn !== true &&
    (ports === undefined || ports.length === 0) &&
    (container === undefined || (isInt32(container.pid) && isInt32(container.exitCode)))
  );
}

function isInt32(value: number): boolean {
  return isVarint(value) && value <= MAX_INT32;
}

function textLengthOf(status: TaskStatus | undefined): number {
  if (status === undefined) return 0;
  const { message, err, container } = status;
  return message.length + (err?.length ?? 0) + (container?.containerId.length ?? 0);
}

function varintSize(value: number): number {
  let size = 1;
  for (let rest = value; rest > 0x7f; rest = Math.floor(rest / 0x80)) size++;
  return size;
}
