/** Keeps the leader's survey of memory current, so that checks and scrapes only read it. */

import type { Instant } from "../../../shared/util/clock.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { TableName } from "../../store/types.ts";
import { SURVEY, type Survey, surveyOf } from "./survey.ts";

const READ: readonly TableName[] = ["task", "node", "service", "nodeMemory", "serviceMemory"];
const REST_MS = 5_000;
/** In a large cluster the duty rests this many times as long as the survey took. */
const REST_PER_SURVEY = 200;

export function startSurveys(ports: ActingPorts, signal: AbortSignal): void {
  const { clock, views } = ports;
  const surveys: { last: Survey | undefined } = { last: undefined };
  views.publish(SURVEY, surveys, signal);
  let restsUntil: Instant = 0;
  let isDue = false;
  runDuty(ports, signal, {
    apply: ({ table }) => !isDue && READ.includes(table),
    plan: (tx, clockWentBack): Instant | null => {
      const now = clock.now();
      isDue = now < restsUntil && !clockWentBack;
      if (isDue) return restsUntil;
      surveys.last = surveyOf(tx, now);
      restsUntil = now + Math.max(REST_MS, REST_PER_SURVEY * (clock.now() - now));
      return null;
    },
    execute: async (wakeAt) => wakeAt,
    failure: "cannot survey the cluster's memory",
  });
}
