/** Words a service's spec for people. README.md has the picture. */

import { toSharedHomeLabel } from "../../../shared/domain/volumes/shared-home.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { lookUp } from "../../api/lookup.ts";
import { type HandlerOf, idOf, json, read } from "../../api/route.ts";
import { namesIn } from "./names.ts";
import { settingsOf } from "./settings.ts";

const listSettings: HandlerOf<"GET /skep/v1/services/:id/settings"> = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json(settingsOf(toSharedHomeLabel(lookUp(tx, "service", idOf(request)).spec), namesIn(tx))),
  );

export const SETTINGS: ManagerFeature = {
  routes: [
    {
      method: "GET",
      path: "/skep/v1/services/:id/settings",
      access: "read",
      handler: listSettings,
      page: true,
      about: "Lists a service's whole spec in ordinary words, with the names of its networks.",
    },
  ],
};
