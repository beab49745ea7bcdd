/** Makes a task's error from its reason, and keeps the two together. */

import type { TaskStatus } from "../objects.ts";
import { CONTAINER_WORDS } from "./container.ts";
import { LISTENING_WORDS } from "./listening.ts";
import { PLACEMENT_WORDS } from "./placement.ts";
import type { Rejection, TaskReason } from "./reason.ts";
import { CHOICE_WORDS, VOLUME_WORDS } from "./volumes.ts";
import type { WordsTable } from "./words-table.ts";

/** A reason with its words. They are a task's error, because `docker service ps` shows no other text. */
export interface TaskError {
  readonly err: string;
  readonly reason: TaskReason;
}

/** A rejected task's message. */
export const REJECTIONS: Readonly<Record<Rejection["kind"], string>> = {
  "no-longer-fits": "assigned node no longer meets constraints",
  "cannot-take-over": "cannot take over from the running task",
};

const obstacleText = ({ obstacle }: Rejection, rest: string): string =>
  obstacle === undefined ? rest : wordsOf(obstacle, rest);

const WORDS: WordsTable<TaskReason> = {
  ...CONTAINER_WORDS,
  ...LISTENING_WORDS,
  ...CHOICE_WORDS,
  ...VOLUME_WORDS,
  ...PLACEMENT_WORDS,
  "no-longer-fits": obstacleText,
  "cannot-take-over": obstacleText,
  "update-held": ({ obstacle }, rest) => `update ${wordsOf(obstacle, rest)}`,
  "node-down": (_, text) => text,
  other: (_, text) => text,
};

/** A later release may send other kinds. */
export const REASON_KINDS: ReadonlySet<string> = new Set(Object.keys(WORDS));

/** @param rest advice or remarks, or the whole text of a reason that has no words of its own */
export function wordsOf(reason: TaskReason, rest = ""): string {
  return (WORDS[reason.kind] as (reason: TaskReason, rest: string) => string)(reason, rest);
}

export function taskError(reason: TaskReason, rest = ""): TaskError {
  return { err: wordsOf(reason, rest), reason };
}

export function otherError(text: string): TaskError {
  return taskError({ kind: "other" }, text);
}

/** Replaces a status's error and reason. An empty error is none. */
export function withError(status: TaskStatus, error: TaskError | undefined): TaskStatus {
  const { err: _err, reason: _reason, ...rest } = status;
  return error?.err ? { ...rest, ...error } : rest;
}
