/** Lets a service choose which Docker API its tasks get. read-api-server.ts answers their reads. */
import { API_LABEL } from "../../../shared/domain/labels/api-access.ts";
import { withKeptLimit } from "../../../shared/domain/labels/read-only-socket.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { checkApiAccess } from "./service-check.ts";
import { traefikWarnings } from "./traefik.ts";

export const API_SOCKETS: ManagerFeature = {
  labels: [API_LABEL],
  complete: withKeptLimit,
  check: (_tx, spec, stored) => {
    checkApiAccess(spec, stored?.spec);
    return traefikWarnings(spec);
  },
};
