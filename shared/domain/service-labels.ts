/**
 * The labels of a service that Skep reads: `--label` of `docker service create`, `deploy.labels` of
 * a stack file. label-values.ts reads them, and unknown-labels.ts judges all others.
 */
import { isTimezone, parseCron } from "../cron.ts";
import { parseDuration } from "../duration.ts";
import { parseIp } from "../ip.ts";
import { CONDITIONS, parseAfter } from "./start-condition.ts";

export interface LabelRule {
  /** Continues "expected …". */
  readonly expected: string;
  readonly accepts: (value: string) => boolean;
  /** The feature level that brought the label. Absent: every node of a cluster knows it. */
  readonly level?: number;
}

export const LABEL_PREFIX = "skep.";

/** `docker stack deploy` sets it on all that it creates, and puts its value before their names. */
export const STACK_LABEL = "com.docker.stack.namespace";

const oneOf = (...words: readonly string[]): LabelRule => ({
  expected: words.join(" or "),
  accepts: (value) => words.includes(value),
});

const ADDRESS: LabelRule = {
  expected: "an address of a host",
  accepts: (value) => parseIp(value) !== undefined,
};

const TIME: LabelRule = {
  expected: "a duration of at least 1s, like 10m",
  accepts: (value) => (parseDuration(value) ?? 0) >= 1_000,
};

const PART: LabelRule = {
  expected: "a number of tasks from 1, or a part from 1% to 100%",
  accepts: (value) => /^([1-9]\d{0,6}|([1-9]\d?|100)%)$/.test(value),
};

/** Sent to each node that is on a network of the service. */
export const NETWORK_LABELS: Readonly<Record<string, LabelRule>> = {
  "skep.lb.sticky": oneOf("on", "off"),
  "skep.ingress.client-ip": oneOf("on", "off"),
  "skep.publish.address": ADDRESS,
};

export const REBALANCE_LABEL = "skep.rebalance";
export const AFTER_LABEL = "skep.after";
export const FAILOVER_LABEL = "skep.failover";
export const VOLUME_LABEL = "skep.volume";
export const API_LABEL = "skep.api";

export const SERVICE_LABELS: Readonly<Record<string, LabelRule>> = {
  ...NETWORK_LABELS,
  "skep.update.canary": PART,
  "skep.update.canary.wait": TIME,
  "skep.update.timeout": TIME,
  "skep.cron": {
    expected: "a cron expression, like 0 3 * * *",
    accepts: (value) => parseCron(value) !== undefined,
  },
  "skep.cron.timezone": { expected: "a name like Europe/Berlin", accepts: isTimezone },
  "skep.cron.overlap": oneOf("skip", "queue", "replace"),
  "skep.cron.window": TIME,
  [REBALANCE_LABEL]: oneOf("auto", "off"),
  [FAILOVER_LABEL]: {
    expected: `never, or ${TIME.expected}`,
    accepts: (value) => value === "never" || TIME.accepts(value),
    level: 3,
  },
  [VOLUME_LABEL]: { ...oneOf("home", "anywhere", "shared"), level: 3 },
  [API_LABEL]: { ...oneOf("read", "engine"), level: 3 },
  [AFTER_LABEL]: {
    expected: `SERVICE:CONDITION,… with the conditions ${CONDITIONS.join(", ")}`,
    accepts: (value) => parseAfter(value) !== undefined,
  },
};
