/** The labels that give a job a schedule. */
import { labelOf } from "../../../shared/domain/labels/label-values.ts";
import {
  DURATION,
  type Label,
  lacks,
  oneOf,
  withSynonyms,
} from "../../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { isTimezone, parseCron } from "./cron-times.ts";
import { respellCron, zoneIn } from "./respell-cron.ts";
import { respellZone } from "./time-zones.ts";

/** What happens to a tick while the run before still goes on. */
export type Overlap = "skip" | "queue" | "replace";

function needsScheduledJob(spec: ServiceSpec): string | undefined {
  const { Global, GlobalJob, ReplicatedJob } = spec.Mode ?? {};
  if (ReplicatedJob !== undefined || GlobalJob !== undefined) return lacks(spec, CRON_LABEL.name);
  const mode = Global === undefined ? "replicated" : "global";
  return `${mode}: expected a service of the mode replicated-job or global-job`;
}

/** The value stays text, because its times depend on the time zone. */
export const CRON_LABEL: Label<string> = {
  name: "skep.cron",
  otherWords: ["schedule", "crontab", "cronschedule", "cronjob"],
  expected: "a cron expression, like 0 3 * * *",
  examples: ["0 3 * * *", "@daily"],
  parse: (text) => (parseCron(text) === undefined ? undefined : text),
  respell: respellCron,
  implies: (text) => {
    const zone = zoneIn(text);
    return zone === undefined ? {} : { [TIMEZONE_LABEL.name]: zone };
  },
  misplaced: needsScheduledJob,
  about: "The job runs [at these times](../guides/jobs.md).",
};

export const TIMEZONE_LABEL: Label<string> = {
  name: "skep.cron.timezone",
  otherWords: ["crontz"],
  expected: "a name like Europe/Berlin",
  examples: ["Europe/Berlin"],
  parse: (text) => (isTimezone(text) ? text : undefined),
  respell: respellZone,
  misplaced: needsScheduledJob,
  about: "The schedule's times are in this time zone. The default is UTC.",
};

export const OVERLAP_LABEL: Label<Overlap> = {
  name: "skep.cron.overlap",
  ...withSynonyms(oneOf("skip", "queue", "replace"), {
    forbid: "skip",
    allow: { problem: "two runs of a job never overlap: with queue, the second one waits" },
  }),
  misplaced: needsScheduledJob,
  about: "This happens when a run is due while the previous one is active. The default is `skip`.",
};

export const WINDOW_LABEL: Label<number> = {
  name: "skep.cron.window",
  ...DURATION,
  misplaced: needsScheduledJob,
  about: "A run may start that late. The default is `1h`.",
};

export const TIMEOUT_LABEL: Label<number> = {
  name: "skep.cron.timeout",
  level: 8,
  otherWords: ["crondeadline", "cronlimit", "cronmaxruntime"],
  ...DURATION,
  misplaced: needsScheduledJob,
  about: "A run that takes longer is stopped, and counts as failed. By default there is no limit.",
};

/** True for a job that runs as its schedule says, and not when its spec changes. */
export function isScheduled(spec: ServiceSpec): boolean {
  return labelOf(spec, CRON_LABEL) !== undefined;
}
