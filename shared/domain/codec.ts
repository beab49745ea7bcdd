/** What the generated mapping between messages and objects (gen/objects.ts) calls. */
import { ClusterError } from "../util/errors.ts";
import type { DesiredState, TaskState } from "./task-state.ts";
import { DESIRED_STATES, taskStateFromNumber, taskStateNumber } from "./task-state.ts";

export type Draft<T> = { -readonly [K in keyof T]: T[K] };

export const encodeTaskState = taskStateNumber;
export const encodeDesiredState = taskStateNumber;

export function decodeTaskState(number: number): TaskState {
  const state = taskStateFromNumber(number);
  if (state === undefined) throw new ClusterError("DATA_LOSS", `task state ${number}: unknown`);
  return state;
}

const desiredStates: ReadonlySet<string> = new Set(DESIRED_STATES);

export function decodeDesiredState(number: number): DesiredState {
  const state = decodeTaskState(number);
  if (!desiredStates.has(state)) {
    throw new ClusterError("DATA_LOSS", `desired state ${state}: not a valid desired state`);
  }
  return state as DesiredState;
}

const NONE: readonly never[] = Object.freeze([]);

/** Empty lists share one object. Others are copied, because the decoder's have room to grow. */
export function decodeList<From, To = From>(
  list: readonly From[] | null | undefined,
  decode?: (item: From) => To,
): readonly To[] {
  if (!list?.length) return NONE;
  return decode ? list.map(decode) : (list.slice() as unknown as To[]);
}

/** A decoded view would keep the whole message in memory. */
export function copyBytes(bytes: Uint8Array | null | undefined): Uint8Array {
  return new Uint8Array(bytes ?? NONE);
}

/** Interns strings, because a million tasks repeat a few names. */
const POOL_LIMIT = 65_536;
const POOLED_LENGTH = 128;
const pool = new Map<string, string>();

export function intern(text: string): string {
  if (text.length > POOLED_LENGTH) return text;
  const pooled = pool.get(text);
  if (pooled !== undefined) return pooled;
  if (pool.size >= POOL_LIMIT) pool.clear();
  pool.set(text, text);
  return text;
}
