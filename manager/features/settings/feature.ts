/** Words a service's spec for people. README.md has the picture. */

import { compareSettings } from "../../../shared/domain/api/compare-settings.ts";
import type { Setting } from "../../../shared/domain/api/settings-report.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { withReplicasOf } from "../../../shared/domain/specs/spec-parts.ts";
import { toSharedHomeLabel } from "../../../shared/domain/volumes/shared-home.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { lookUp } from "../../api/lookup.ts";
import { type HandlerOf, idOf, json, read } from "../../api/route.ts";
import type { ReadTx } from "../../store/types.ts";
import { namesIn } from "./names.ts";
import { settingsOf } from "./settings.ts";

const listSettings: HandlerOf<"GET /skep/v1/services/:id/settings"> = (request, ports) =>
  read(ports, request.signal, (tx) =>
    json(settingsIn(tx, lookUp(tx, "service", idOf(request)).spec)),
  );

/** A rollback keeps the number of replicas. */
const compareVersion: HandlerOf<"GET /skep/v1/services/:id/difference"> = (request, ports) =>
  read(ports, request.signal, (tx) => {
    const { id, spec } = lookUp(tx, "service", idOf(request));
    const to = request.query.get("to") ?? refuse("to", "missing: expected a version");
    const { spec: other } =
      tx.get("specRevision", specRevisionId(id, Number(to))) ??
      refuse("to", `${spec.Name} has no version ${show(to)}`, "NOT_FOUND");
    return json(compareSettings(settingsIn(tx, spec), settingsIn(tx, withReplicasOf(spec, other))));
  });

function settingsIn(tx: ReadTx, spec: ServiceSpec): readonly Setting[] {
  return settingsOf(toSharedHomeLabel(spec), namesIn(tx));
}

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
    {
      method: "GET",
      path: "/skep/v1/services/:id/difference",
      // An earlier version may have a password that is a secret today.
      access: "deploy",
      handler: compareVersion,
      page: true,
      about: "Lists the settings that a service's rollback to a version would change.",
    },
  ],
};
