/**
 * The labels of a traffic check, which chooses the tasks that get new connections. The check itself
 * takes effect through `FromLabels`, so each task has the check of its own spec.
 */
import { parsePort } from "../network/values.ts";
import type { Task } from "../objects.ts";
import type { ServiceSpec, TrafficCheck } from "../spec.ts";
import { labelOf } from "./label-values.ts";
import { DURATION, HOOK_LABEL_NAMES, type Label, lacks, oneOf } from "./service-labels.ts";

/** How many of a service's tasks should pass its check. */
export type Serve = "all" | "one";

const HTTP = /^(\d{1,5})(\/[!-~]{0,1000})$/;
const SHELL = /^cmd:\s*(\S.*)$/s;
const OWN_URL = /^(?:http:\/\/)?(?:localhost|127\.0\.0\.1)?(?::(\d+))?(\/\S*)?$/i;

function parseCheck(text: string): TrafficCheck | undefined {
  if (text.includes("\0")) return undefined;
  const [, port, Path = "/"] = HTTP.exec(text) ?? [];
  const Port = parsePort(Number(port));
  if (Port !== undefined) return { Port, Path };
  const [, script] = SHELL.exec(text) ?? [];
  const Cmd = script === undefined ? parseWords(text) : ["/bin/sh", "-c", script];
  return Cmd && { Cmd };
}

function parseWords(text: string): readonly string[] | undefined {
  try {
    const words: unknown = JSON.parse(text);
    const isWord = (word: unknown): boolean => typeof word === "string" && !word.includes("\0");
    return Array.isArray(words) && words[0] && words.every(isWord) ? words : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

export const CHECK_LABEL: Label<TrafficCheck> = {
  name: HOOK_LABEL_NAMES.check,
  otherWords: ["readiness", "readinessprobe", "lbhealthcheck"],
  expected: 'PORT/PATH for HTTP, cmd:COMMAND for a shell, or a command as a JSON list like ["ok"]',
  examples: ["8008/primary", "cmd:test -e /run/ready", '["/app","ready"]'],
  parse: parseCheck,
  respell: (text) => {
    const [, port, path = "/"] = OWN_URL.exec(text) ?? [];
    return port === undefined ? text : port + path;
  },
  misplaced: ({ Mode }) =>
    Mode?.ReplicatedJob || Mode?.GlobalJob
      ? "expected no job, because a job serves nobody"
      : undefined,
  about:
    "A task gets new connections only while it [passes this check](../guides/traffic-checks.md).",
};

export const CHECK_INTERVAL_LABEL: Label<number> = {
  name: "skep.lb.check.interval",
  ...DURATION,
  examples: ["5s"],
  misplaced: (spec) => lacks(spec, CHECK_LABEL.name),
  about: "The pause between two runs of `skep.lb.check`. The default is `1s`.",
};

export const SERVE_LABEL: Label<Serve> = {
  name: "skep.lb.serve",
  ...oneOf("all", "one"),
  misplaced: (spec) => lacks(spec, CHECK_LABEL.name),
  about:
    "[How many tasks](../guides/traffic-checks.md#all-or-one) should pass `skep.lb.check`. The default is `all`.",
};

export const STANDBY_LABEL: Label<TrafficCheck> = {
  ...CHECK_LABEL,
  name: HOOK_LABEL_NAMES.standby,
  otherWords: [],
  examples: ["8008/replica"],
  misplaced: (spec) =>
    labelOf(spec, SERVE_LABEL) === "one"
      ? undefined
      : `expected the label ${SERVE_LABEL.name}=one too`,
  about:
    "A task that does not serve [could take over](../guides/traffic-checks.md#standbys) only while it passes this check.",
};

export function checkOf(spec: ServiceSpec | undefined): TrafficCheck | undefined {
  return spec?.TaskTemplate?.ContainerSpec?.FromLabels?.Check;
}

/** For a stored spec. Undefined without a check. */
export function serveOf(spec: ServiceSpec | undefined): Serve | undefined {
  return spec && checkOf(spec) && (labelOf(spec, SERVE_LABEL) ?? "all");
}

/** A task without a check neither passes nor fails. */
export const passesCheck = ({ status }: Task): boolean => status.check?.passes === true;
export const failsCheck = ({ status }: Task): boolean => status.check?.passes === false;
export const isUnfit = ({ status }: Task): boolean => status.check?.isUnfit === true;
