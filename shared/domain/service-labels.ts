/**
 * Declares a `skep.*` label of services: `--label` of `docker service create`, `deploy.labels` of a
 * stack file. label-values.ts reads such labels, and unknown-labels.ts judges all others.
 */
import { parseDuration } from "../duration.ts";
import type { ServiceSpec } from "./spec.ts";

export const LABEL_PREFIX = "skep.";

/** `docker stack deploy` sets it on all that it creates, and puts its value before their names. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** The values that a label takes. */
export interface LabelValues<Value> {
  /** Continues "expected …" in the refusal of another value. */
  readonly expected: string;
  /** Valid values, for the reference of labels. */
  readonly examples: readonly string[];
  /** Returns undefined for an invalid text. */
  readonly parse: (text: string) => Value | undefined;
}

export interface Label<Value = unknown> extends LabelValues<Value> {
  readonly name: string;
  /** A sentence for the reference of labels. Its links start at docs/reference/. */
  readonly about: string;
  /** The feature level that brought the label. Without one, every node of a cluster knows it. */
  readonly level?: number;
  /** Says why this service can't have the label, such as its mode. Returns undefined if it can. */
  readonly misplaced?: (spec: ServiceSpec) => string | undefined;
  /** What people type after `skep.` when they don't remember the name, in letters only. */
  readonly otherWords?: readonly string[];
}

export function oneOf<const Word extends string>(...words: readonly Word[]): LabelValues<Word> {
  return {
    expected: words.join(" or "),
    examples: words,
    parse: (text) => words.find((word) => word === text),
  };
}

/** The value is a number of milliseconds. */
export const DURATION: LabelValues<number> = {
  expected: "a duration of at least 1s, like 10m",
  examples: ["10m"],
  parse: (text) => {
    const ms = parseDuration(text);
    return ms !== undefined && ms >= 1_000 ? ms : undefined;
  },
};

/** For `misplaced`, if a label has a meaning only beside the label `other`. */
export function lacks({ Labels }: ServiceSpec, other: string): string | undefined {
  return Labels?.[other] === undefined ? `expected the label ${other} too` : undefined;
}
