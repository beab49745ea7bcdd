/**
 * Holds what a dialog has shown to its user. The dialog's write names this version, so the leader
 * refuses it if somebody else has changed the object in between.
 */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { reasonOf } from "../answer-client.ts";

export interface Conflict {
  /** Shows what came in between. */
  readonly changes: ComponentChildren;
  /** Makes the dialog go on from the version that `changes` has led to. */
  readonly accept: () => void;
}

export interface Seen<T> {
  /** It does not follow the cluster. Only an accepted conflict changes it. */
  readonly value: T | undefined;
  readonly problem: string | undefined;
  readonly retry: () => void;
  readonly findConflict: () => Promise<Conflict>;
}

/** @param read is called when the dialog opens, and after each conflict */
export function useSeen<T>(
  read: (isFirst: boolean) => Promise<T>,
  describe: (seen: T, now: T) => ComponentChildren,
): Seen<T> {
  const [value, setValue] = useState<T>();
  const [problem, setProblem] = useState<string>();
  const retry = (): void => {
    setProblem(undefined);
    read(true).then(setValue, (error: unknown) => setProblem(reasonOf(error)));
  };
  useEffect(retry, []);
  const findConflict = async (): Promise<Conflict> => {
    const now = await read(false);
    return { changes: describe(value ?? now, now), accept: () => setValue(now) };
  };
  return { value, problem, retry, findConflict };
}
