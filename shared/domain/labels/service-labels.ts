/**
 * Declares a `skep.*` label of services: `--label` of `docker service create`, `deploy.labels` of a
 * stack file. label-values.ts reads such labels, and unknown-labels.ts judges all others.
 */
import { parseDuration, respellDuration } from "../../util/duration.ts";
import { parseSize } from "../../util/size.ts";
import { lettersOf } from "../../util/spelling.ts";
import { parseSwitch, type Unclear } from "../../util/typed-text.ts";
import type { Labels, ServiceSpec } from "../spec.ts";

export const LABEL_PREFIX = "skep.";

/** Ends a protection on purpose. The leader then stores the spec without that label. */
export const OFF = "off";

/** `docker stack deploy` sets it on all that it creates, and puts its value before their names. */
export const STACK_LABEL = "com.docker.stack.namespace";

/** A label of nodes. A worker's images count only with `on`, because they run on all others. */
export const BUILDER_LABEL = "skep.builder";

/** A container label, so that a new image of the same name replaces the tasks. `skep up` sets it. */
export const IMAGE_ID_LABEL = "skep.image-id";

/** `skep up` notes here what a service's build was made from. */
export const BUILD_RECORD_LABEL = "io.skep.build";

export function isInStack({ Labels }: ServiceSpec): boolean {
  return Labels?.[STACK_LABEL] !== undefined;
}

/**
 * Lists the full names that a label's name of a secret or a service may mean. The first that exists
 * counts. A stack file does not know its stack's name, so `site` is `STACK_site` before it is `site`.
 */
export function fullNamesOf({ Labels }: ServiceSpec, name: string): readonly string[] {
  const stack = Labels?.[STACK_LABEL];
  return stack === undefined ? [name] : [`${stack}_${name}`, name];
}

/** The values that a label takes. */
export interface LabelValues<Value> {
  /** Continues "expected …" in the refusal of another value. */
  readonly expected: string;
  /** Valid values, for the reference of labels. */
  readonly examples: readonly string[];
  /**
   * Reads a stored value, and returns undefined for an invalid one. Once a release has the label,
   * this function must accept no more than that release did: put other spellings into `respell`.
   */
  readonly parse: (text: string) => Value | undefined;
  /**
   * Rewrites a value that a request sets, such as `True` to `on`, before it is parsed and stored.
   * It gets the text without surrounding spaces and quotes. It returns the text itself if `parse`
   * reads that correctly, or if it can't make sense of it.
   */
  readonly respell?: (text: string) => string | Unclear;
}

export interface Label<Value = unknown> extends LabelValues<Value> {
  readonly name: string;
  /** A sentence for the reference of labels. Its links start at docs/reference/. */
  readonly about: string;
  /** The feature level that brought the label. Without one, every node of a cluster knows it. */
  readonly level?: number;
  /** Says why this service can't have the label, such as its mode. Returns undefined if it can. */
  readonly misplaced?: (spec: ServiceSpec) => string | undefined;
  /** Returns the other labels that a typed value sets, as `CRON_TZ=` sets the time zone. */
  readonly implies?: (text: string) => Readonly<Record<string, string>>;
  /** The label keeps strangers out, so a request ends it only with the value `OFF`. */
  readonly isProtection?: true;
  /** The value `OFF` removes the label, so that a variable can switch it off in one environment. */
  readonly takesOff?: true;
  /** What people type after `skep.` when they don't remember the name, in letters only. */
  readonly otherWords?: readonly string[];
}

/** Also accepts other words for the values, such as Kubernetes' `Forbid` for `skip`. */
export function withSynonyms<Value>(
  values: LabelValues<Value>,
  synonyms: Readonly<Record<string, string | Unclear>>,
): LabelValues<Value> {
  const meanings = new Map(Object.entries(synonyms));
  return {
    ...values,
    respell: (text) => meanings.get(lettersOf(text)) ?? values.respell?.(text) ?? text,
  };
}

export function oneOf<const Word extends string>(...words: readonly Word[]): LabelValues<Word> {
  return {
    expected: words.join(" or "),
    examples: words,
    parse: (text) => words.find((word) => word === text),
    respell: (text) => words.find((word) => word === text.toLowerCase()) ?? text,
  };
}

/** Two words, for which people also type `true` and `false`, `yes` and `no`, or `1` and `0`. */
export function switchOf<const Word extends string>(on: Word, off: Word): LabelValues<Word> {
  const words = oneOf(on, off);
  return {
    ...words,
    respell: (text) => {
      const isOn = parseSwitch(text);
      return isOn === undefined ? (words.parse(text.toLowerCase()) ?? text) : isOn ? on : off;
    },
  };
}

export const SWITCH: LabelValues<"on" | "off"> = switchOf("on", "off");

/** The value is a number of bytes. */
export const SIZE: LabelValues<number> = {
  expected: "a size, like 256m or 1g",
  examples: ["256m"],
  parse: parseSize,
  respell: (text) => {
    const size = text.replace(/^(\d+),(?=\d\d?\s*[a-z])/i, "$1.").replace(/\s+(?=[a-z]+$)/i, "");
    return parseSize(text) === undefined && parseSize(size) !== undefined ? size : text;
  },
};

/** The value is a number of milliseconds. */
export const DURATION: LabelValues<number> = {
  expected: "a duration of at least 1s, like 10m",
  examples: ["10m"],
  parse: (text) => {
    const ms = parseDuration(text);
    return ms !== undefined && ms >= 1_000 ? ms : undefined;
  },
  respell: respellDuration,
};

/** For `misplaced`, if a label has a meaning only beside the label `other`. */
export function lacks({ Labels }: ServiceSpec, other: string): string | undefined {
  return Labels?.[other] === undefined ? `expected the label ${other} too` : undefined;
}

/** These labels hold commands and variables, which readers of labels must not see. */
export const HOOK_LABEL_NAMES = {
  postStart: "skep.post-start",
  preStop: "skep.pre-stop",
  backup: "skep.backup.command",
  check: "skep.lb.check",
  standby: "skep.lb.check.standby",
} as const;

export function withoutHooks(labels: Labels): Labels {
  const hidden: readonly string[] = Object.values(HOOK_LABEL_NAMES);
  if (hidden.every((name) => labels[name] === undefined)) return labels;
  return Object.fromEntries(Object.entries(labels).filter(([name]) => !hidden.includes(name)));
}
