/** Stops services without changing their specs, and starts and restarts them in their order. */

import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import { asking } from "../../api/ask-leader.ts";
import { changeOf } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { RESTORE_STOPS } from "../../scheduler/restore-stops.ts";
import {
  restartService,
  restartServices,
  startServices,
  staysStopped,
  stopServices,
} from "./actions.ts";
import { STOP_RULES } from "./rules.ts";
import { startDeployed } from "./start.ts";

export const STOP: ManagerFeature = {
  rules: STOP_RULES,
  admit: staysStopped,
  startDeployed,
  actingDuty: ({ views }, signal) => views.publish(RESTORE_STOPS, new Map(), signal),
  routes: [
    {
      method: "POST",
      path: "/skep/v1/stop",
      access: "deploy",
      handler: asking("stop-services"),
      plan: true,
      about:
        "Stops the `Services`, each before those that it depends on, and keeps their specs (`skep " +
        "stop`). Like a start and a restart, it keeps anonymous volumes.",
    },
    {
      method: "POST",
      path: "/skep/v1/start",
      access: "deploy",
      handler: asking("start-services"),
      plan: true,
      about:
        "Starts the `Services` and what they wait for, in their order (`skep start`). Those in " +
        "`Again` also run if they have completed.",
    },
    {
      method: "POST",
      path: "/skep/v1/restart",
      access: "deploy",
      handler: asking("restart-services"),
      plan: true,
      about: "Replaces the tasks of the `Services`, and starts the stopped ones (`skep restart`).",
    },
  ],
  serviceActions: { restart: restartService },
  clusterActions: {
    "stop-services": stopServices,
    "start-services": startServices,
    "restart-services": restartServices,
  },
  serviceEvent: (before, after) =>
    changeOf("stopped", String(isStopped(before)), String(isStopped(after))),
};
