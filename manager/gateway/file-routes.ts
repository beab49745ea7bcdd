/** /secrets and /configs. */
import type { Config, Secret } from "../../shared/domain/objects.ts";
import { filtersOf, versionOf } from "../../shared/node/docker-query.ts";
import { lookUp } from "../api/lookup.ts";
import type { GatewayPorts } from "../api/ports.ts";
import { NO_BYTES, updateRequest } from "../api/requests.ts";
import {
  type ApiRequest,
  type EmptyAnswer,
  empty,
  type Handler,
  idOf,
  json,
  type Route,
  read,
  write,
} from "../api/route.ts";
import { FILE_KINDS, type FileKind } from "../control/file-versions.ts";
import { CONFIG_FILTERS, fileMatches, SECRET_FILTERS } from "./list-filters.ts";
import { renderConfig, renderSecret } from "./render-file.ts";

function idIn(kind: FileKind, request: ApiRequest, ports: GatewayPorts): Promise<string> {
  return read(ports, request.signal, (tx) => lookUp(tx, kind, idOf(request)).id);
}

function isNewest({ replacedBy }: Secret | Config): boolean {
  return replacedBy === undefined;
}

function render(kind: FileKind, file: Secret | Config): object {
  return kind === "secret" ? renderSecret(file as Secret) : renderConfig(file as Config);
}

function list(kind: FileKind): Handler {
  return (request, ports) => {
    const filters = filtersOf(request.query, kind === "secret" ? SECRET_FILTERS : CONFIG_FILTERS);
    return read(ports, request.signal, (tx) => {
      const files = [...tx.all(kind)].filter((one) => isNewest(one) && fileMatches(filters, one));
      return json(files.map((file) => render(kind, file)));
    });
  };
}

function inspect(kind: FileKind): Handler {
  return (request, ports) =>
    read(ports, request.signal, (tx) => json(render(kind, lookUp(tx, kind, idOf(request)))));
}

function create(kind: FileKind): Handler {
  return async (request, ports) => {
    const { id } = await write(
      ports.control.create(
        { kind, specJson: request.body, registryAuth: NO_BYTES },
        request.signal,
      ),
    );
    return json({ ID: id }, 201);
  };
}

function update(
  kind: FileKind,
  { replaceData = false } = {},
): Handler<EmptyAnswer<200>, "version"> {
  return async (request, ports) => {
    const versionIndex = versionOf(request.query, kind);
    const id = await idIn(kind, request, ports);
    await write(
      ports.control.update(
        updateRequest({ kind, id, versionIndex, specJson: request.body, replaceData }),
        request.signal,
      ),
    );
    return empty(200);
  };
}

function remove(kind: FileKind): Handler {
  return async (request, ports) => {
    const id = await idIn(kind, request, ports);
    await write(ports.control.remove({ kind, id, force: false }, request.signal));
    return empty(204);
  };
}

export const FILE_ROUTES: readonly Route[] = FILE_KINDS.flatMap((kind): Route[] => [
  { method: "GET", path: `/${kind}s`, access: "read", handler: list(kind), plan: true },
  { method: "GET", path: `/${kind}s/:id`, access: "read", handler: inspect(kind), plan: true },
  {
    method: "POST",
    path: `/${kind}s/create`,
    access: "deploy",
    handler: create(kind),
    plan: true,
  },
  {
    method: "POST",
    path: `/${kind}s/:id/update`,
    access: "deploy",
    handler: update(kind),
    plan: true,
  },
  {
    method: "DELETE",
    path: `/${kind}s/:id`,
    access: "deploy",
    handler: remove(kind),
    plan: true,
  },
  {
    method: "POST",
    path: `/skep/v1/${kind}s/:id/update`,
    access: "deploy",
    handler: update(kind, { replaceData: true }),
    plan: true,
    about: `Takes Docker's update, which may have new \`Data\` here (\`skep ${kind} set\`).`,
  },
]);
