/** Runs a command once, in a copy of a service (README.md). */

import { RUN_LABEL, runOf } from "../../../shared/domain/labels/run-label.ts";
import { refuse } from "../../../shared/util/document.ts";
import type { ManagerFeature, ServiceCheck } from "../../api/feature.ts";
import { RUN_ACTIONS } from "./actions.ts";
import { RUN_ROUTES } from "./routes.ts";
import { endRuns } from "./runs-loop.ts";

const check: ServiceCheck = (_tx, spec, stored) => {
  if (runOf(spec) === undefined && runOf(stored?.spec) === undefined) return [];
  const message = `${spec.Name} is a one-off run, which only \`skep run\` makes and nobody changes`;
  return refuse("", message, "FAILED_PRECONDITION");
};

export const RUN: ManagerFeature = {
  labels: [RUN_LABEL],
  check,
  actingDuty: endRuns,
  routes: RUN_ROUTES,
  clusterActions: RUN_ACTIONS,
};
