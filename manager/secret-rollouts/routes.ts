/** Lists the versions of a secret or a config. */
import { renderMeta } from "../api/json.ts";
import { lookUp } from "../api/lookup.ts";
import { type Handler, idOf, json, type Route, read } from "../api/route.ts";
import { dataVersionOf, type FileKind, versionsOf } from "./versions.ts";

/** Lists the versions of a file, newest first, and the services that use each. */
function history(kind: FileKind): Handler {
  return (request, ports) =>
    read(ports, request.signal, (tx) => {
      const { spec } = lookUp<FileKind>(tx, kind, idOf(request));
      const versions = versionsOf(tx, kind, spec.Name ?? "").map((version) => ({
        ID: version.id,
        Version: dataVersionOf(version),
        CreatedAt: renderMeta(version.meta).CreatedAt,
        Newest: version.replacedBy === undefined,
        Services: tx.by("service", kind, version.id).map((service) => service.spec.Name),
      }));
      return json(versions);
    });
}

export const HISTORY_ROUTES: readonly Route[] = [
  {
    method: "GET",
    path: "/skep/v1/secrets/:id/history",
    handler: history("secret"),
    plan: true,
    about: "Lists the versions of a secret (`skep secret history`).",
  },
  {
    method: "GET",
    path: "/skep/v1/configs/:id/history",
    handler: history("config"),
    plan: true,
    about: "Lists the versions of a config (`skep config history`).",
  },
];
