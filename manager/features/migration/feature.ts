/** Holds the services that `skep migrate` imports from a Docker Swarm, and releases them. */

import { withKeptMounts } from "../../../shared/domain/volumes/kept-mounts.ts";
import { toSharedHomeLabel } from "../../../shared/domain/volumes/shared-home.ts";
import {
  MIGRATING_PATH,
  type MigratingService,
  STAGES_PATH,
} from "../../../shared/features/migration/api.ts";
import { withKeptFolders } from "../../../shared/features/migration/kept-folders.ts";
import { acting } from "../../api/ask-leader.ts";
import { changeOf } from "../../api/event.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { type HandlerOf, json, read } from "../../api/route.ts";
import { holdService, warnOfHold } from "./hold-service.ts";
import { changeStages } from "./stages.ts";

const listMigrating: HandlerOf<"GET /skep/v1/migration/services"> = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json(
      [...tx.all("service")].flatMap(({ id, meta, spec, migration }): MigratingService[] =>
        migration
          ? [
              {
                ID: id,
                Name: spec.Name ?? id,
                Version: meta.versionIndex,
                Spec: toSharedHomeLabel(spec),
                Migration: migration,
              },
            ]
          : [],
      ),
    ),
  );

export const MIGRATION: ManagerFeature = {
  complete: (spec, stored) => withKeptFolders(withKeptMounts(spec, stored), stored),
  check: warnOfHold,
  clusterActions: { "hold-service": holdService, "change-stages": changeStages },
  serviceEvent: (before, after) =>
    changeOf("migration", before.migration?.stage, after.migration?.stage),
  routes: [
    {
      method: "GET",
      path: MIGRATING_PATH,
      access: "admin",
      handler: listMigrating,
      about: "Lists the services that come from a Docker Swarm (`skep migrate status`).",
    },
    {
      method: "POST",
      path: MIGRATING_PATH,
      access: "admin",
      handler: acting("hold-service"),
      about: "Creates or changes a service that starts no task yet (`skep migrate import`).",
    },
    {
      method: "POST",
      path: STAGES_PATH,
      access: "admin",
      handler: acting("change-stages"),
      about: "Starts and stops such services (`skep migrate move`, `back` and `finish`).",
    },
  ],
};
